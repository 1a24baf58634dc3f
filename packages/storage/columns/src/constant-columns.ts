import { type Column, type Columns, type RowGroup, truthValues, type Values } from './column.ts';

/** A value that all rows have. */
export type Constant = string | Uint8Array | bigint | number | boolean;

/** A row group with further columns, by path, each of which has the same value in all rows. */
export function withConstants(group: RowGroup, constants: ReadonlyMap<string, Constant>): RowGroup {
  if (constants.size === 0) return group;
  const add = (columns: Columns, paths: readonly string[], rows: number): Columns => {
    const all = new Map(columns);
    for (const path of paths) if (constants.has(path)) all.set(path, columnOf(constants.get(path)!, rows));
    return all;
  };
  return {
    rows: group.rows,
    leaves: new Map([...group.leaves, ...[...constants].map(([path, value]) => [path, valuesOf(value).kind] as const)]),
    range(path) {
      const value = constants.get(path);
      return typeof value === 'bigint' ? { min: value, max: value } : group.range(path);
    },
    read: async (paths, signal) => add(await group.read(paths, signal), paths, group.rows),
    readRows: async (paths, from, to, signal) => add(await group.readRows(paths, from, to, signal), paths, to - from),
    derived: (key, make) => group.derived(key, make),
    known: (key) => group.known(key),
  };
}

const columnOf = (value: Constant, length: number): Column => ({
  length,
  lists: [],
  values: valuesOf(value),
  isIdentity: false,
  codes: new Uint8Array(length).fill(value === true ? 2 : 1),
});

function valuesOf(value: Constant): Values {
  if (typeof value === 'boolean') return truthValues;
  if (typeof value === 'number') return { kind: 'double', count: 1, doubles: Float64Array.of(0, value) };
  if (typeof value === 'bigint') {
    const longs = BigInt64Array.of(0n, value);
    return { kind: 'long', count: 1, longs, words: new Int32Array(longs.buffer) };
  }
  const bytes = Buffer.from(value);
  return { kind: 'text', count: 1, bytes, starts: Uint32Array.of(0, 0), ends: Uint32Array.of(0, bytes.length) };
}
