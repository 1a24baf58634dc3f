// Deriving labels has a price for each slice, and for each stream and row in it. A few rows of many slices are therefore
// copied into one group first.
import { type Column, type Columns, gatherColumn, type RowGroup, sliceColumn } from '@signaldb/columns';
import type { Part } from './rows.ts';

export interface GatheredPart extends Omit<Part, 'first'> {
  /** Columns of the slice that were read already. */
  readonly columns?: Columns;
}

/** The rows of some parts as one group. Their slices must have the same columns, with the same types. */
export function gatheredRows(parts: readonly GatheredPart[]): RowGroup {
  const gathered = new Map<string, Promise<Column | undefined>>();
  const derived = new Map<string, { readonly value: unknown }>();
  async function gather(path: string, signal: AbortSignal | undefined): Promise<Column | undefined> {
    const take = async ({ slice, rows, columns }: GatheredPart) => ({
      rows,
      column: columns?.get(path) ?? (await slice.read([path], signal)).get(path),
    });
    return gatherColumn(await Promise.all(parts.map(take)));
  }
  async function read(paths: readonly string[], signal?: AbortSignal): Promise<Columns> {
    for (const path of paths) if (!gathered.has(path)) gathered.set(path, gather(path, signal));
    const columns = await Promise.all(paths.map((path) => gathered.get(path)));
    return new Map(columns.flatMap((column, i) => (column ? [[paths[i]!, column] as const] : [])));
  }
  return {
    rows: parts.reduce((sum, { rows }) => sum + rows.length, 0),
    leaves: parts[0]!.slice.leaves,
    range: () => undefined,
    read,
    readRows: async (paths, from, to, signal) =>
      new Map(Array.from(await read(paths, signal), ([path, column]) => [path, sliceColumn(column, from, to)])),
    known: <T>(key: string) => derived.get(key) as { readonly value: T } | undefined,
    derived: <T>(key: string, make: () => { readonly value: T }) =>
      (derived.get(key) ?? derived.set(key, make()).get(key)!).value as T,
  };
}
