// Single values of columns. A column that is absent, or has another type, reads as null.
import { type Column, type Columns, pathOf, type RowGroup, type Values } from '@signaldb/columns';
import { textOf } from '@signaldb/query-kit';
import { textOfJson } from '@signaldb/query-kit/label-values';

/** The milliseconds of a time in nanoseconds, rounded down. A double can't hold the nanoseconds, so 2^32 is split. */
export const millisecondsOfWords = (high: number, unsignedLow: number): number =>
  high * 4294 + Math.floor((high * 967_296 + unsignedLow) / 1e6);

export const millisecondsOf = (words: Int32Array, code: number): number =>
  millisecondsOfWords(words[2 * code + 1]!, words[2 * code]! >>> 0);

/** An unsigned 64-bit number, as the nearest double. */
export const countOf = (words: Int32Array, code: number): number =>
  (words[2 * code + 1]! >>> 0) * 2 ** 32 + (words[2 * code]! >>> 0);

/** OTLP's flag "no recorded value". */
const staleFlag = 1;

/** Whether a code of the column `flags` marks its sample as stale. */
export const isStaleCode = (flags: Values, code: number): boolean =>
  flags.kind === 'long' && (flags.words[2 * code]! & staleFlag) !== 0;

/** Adds the column `flags`, unless no row of the group has one. */
export function withFlags(rows: RowGroup, paths: string[]): string[] {
  const flags = rows.range('flags');
  return flags?.min === 0n && flags.max === 0n ? paths : [...paths, 'flags'];
}

/** The number in a row or element. Integers are read as unsigned. */
export function numberAt(column: Column | undefined, at: number): number | undefined {
  const code = column?.codes[at];
  if (!code) return undefined;
  const { values } = column!;
  if (values.kind === 'double') return values.doubles[code];
  return values.kind === 'long' ? countOf(values.words, code) : undefined;
}

/** The lower 32 bits of an integer, with their sign. Null is 0. */
export function integerAt(column: Column | undefined, at: number): number {
  const code = column?.codes[at];
  return code && column!.values.kind === 'long' ? column!.values.words[2 * code]! : 0;
}

export function timeMsAt(column: Column | undefined, at: number): number | undefined {
  const code = column?.codes[at];
  return code && column!.values.kind === 'long' ? millisecondsOf(column!.values.words, code) : undefined;
}

/** The text in a row or element. Null is "". */
export function textAt(column: Column | undefined, at: number): string {
  const code = column?.codes[at];
  return code && column!.values.kind === 'text' ? textOf(column!.values, code) : '';
}

/** Converts the elements of a list. `level` counts the lists around it. */
export function mapList<T>(column: Column | undefined, at: number, convert: (element: number) => T, level = 0): T[] {
  const offsets = column?.lists[level];
  const list: T[] = [];
  for (let i = offsets?.[at] ?? 0, end = offsets?.[at + 1] ?? 0; i < end; i++) list.push(convert(i));
  return list;
}

export const numbersAt = (column: Column | undefined, row: number): number[] =>
  mapList(column, row, (element) => numberAt(column, element) ?? 0);

/** The paths of the two columns of a list of keys and values. */
export const entryPaths = (...names: string[]): [string, string] => [
  pathOf(...names, 'key'),
  pathOf(...names, 'value'),
];

/** The entries of a list of keys and values in OTLP's JSON, as texts. */
export function entriesAt(
  columns: Columns,
  paths: readonly [string, string],
  at: number,
  level = 0,
): [string, string][] {
  const keys = columns.get(paths[0]);
  const values = columns.get(paths[1]);
  return mapList(keys, at, (element) => [textAt(keys, element), textOfJson(textAt(values, element))], level);
}
