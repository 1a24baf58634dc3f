// Counts the values of all attributes of some spans, for a query or for the stored counts of a file.

import { pathOf, type RowGroup } from '@signaldb/columns';
import { ScratchInts } from '@signaldb/parquet/scan';
import type { Mask } from '@signaldb/query-kit';
import { QueryError } from '@signaldb/query-kit/errors';
import { type Field, type Intrinsic, labelOf } from '@signaldb/traceql';
import { visitOverflow } from '../fields/overflow.ts';
import { codesOfRows } from '../pipeline/group-rows.ts';
import { isUnsent } from '../spans/sources.ts';
import type { Spans } from '../spans/spans.ts';
import type { Side, ValueCounts } from './value-counts.ts';

const at = { line: 1, column: 1 };
const intrinsicsOf = (...names: Intrinsic[]) => names.map((intrinsic): Field => ({ node: 'intrinsic', intrinsic, at }));
export const ofSpans = intrinsicsOf('span:name', 'span:kind', 'span:status', 'span:statusMessage');
export const ofRoots = intrinsicsOf('trace:rootName', 'trace:rootService');

const scopes = ['resource', 'span'] as const;
const attribute = (scope: (typeof scopes)[number], name: string): Field => ({ node: 'attribute', scope, name, at });

export const overflowPaths = scopes.flatMap((scope) => ['key', 'value'].map((own) => pathOf(`${scope}_overflow`, own)));

/** The attributes that have a column in a row group. */
export const attributesIn = ({ leaves }: RowGroup): Field[] =>
  [...leaves.keys()].flatMap((path) => {
    if (path === 'service_name') return attribute('resource', 'service.name');
    const scope = scopes.find((prefix) => path.startsWith(`${prefix}.`));
    return scope === undefined ? [] : attribute(scope, path.slice(scope.length + 1));
  });

const attributesMax = 10_000;

/** @throws QueryError if one more attribute than these would be too many */
export function expectRoomBeside(attributes: number): void {
  if (attributes >= attributesMax)
    throw new QueryError(
      'LIMIT',
      `the spans have more than ${attributesMax} different attributes, too many to compare: narrow the spans down, for instance to one service`,
    );
}

export interface CountedRows {
  readonly mask: Mask;
  /** The rows in the mask. */
  readonly rows: Uint32Array;
  /** For each row, twice the number of its step, counted from `first`, plus 1 if the row is in the selection. */
  readonly cells: Uint32Array;
  /** The number of cells. */
  readonly width: number;
  readonly first: number;
  /** -1 takes back rows that were counted. */
  readonly weight: 1 | -1;
}

/** Where the values of one attribute are counted. */
export type Counts = Pick<ValueCounts, 'numberOf' | 'numberOfText' | 'add'>;

export const sideOf = (cell: number): Side => ((cell & 1) === 1 ? 'selection' : 'baseline');

/** Instead of the number of a value that isn't counted. */
const notCounted = -1;

/** Codes have one of three types. Loops that see only one type are several times faster. */
const wideCodes = new ScratchInts();

/** Counts the values of a field. `countsOf` is only called if a row has a value. */
export function countField(spans: Spans, field: Field, counted: CountedRows, countsOf: () => Counts): void {
  const { mask, rows, cells, width, first, weight } = counted;
  const { codes: narrow, codeMax, valueAt, texts } = codesOfRows(spans, field, mask);
  if (narrow === undefined) return;
  const codes = wideCodes.take(narrow.length);
  codes.set(narrow);
  let counts: Counts | undefined;
  const numberOf = (code: number): number => {
    const isText = texts !== undefined && texts.starts[code]! < texts.ends[code]!;
    const value = isText ? undefined : valueAt(code);
    if (!isText && (value === undefined || isUnsent(field, value))) return notCounted;
    counts ??= countsOf();
    return isText ? counts.numberOfText(texts.bytes, texts.starts[code]!, texts.ends[code]!) : counts.numberOf(value);
  };
  const known = new Int32Array(codeMax + 1);
  const add = (code: number, cell: number, count: number): void => {
    if (known[code] === 0) known[code] = numberOf(code);
    if (known[code] !== notCounted) counts!.add(sideOf(cell), known[code]!, first + (cell >> 1), weight * count);
  };
  if (known.length * width > rows.length) {
    // Most attributes are missing in most rows.
    const skipped = valueAt(0) === undefined ? 0 : -1;
    for (let i = 0; i < rows.length; i++) if (codes[rows[i]!] !== skipped) add(codes[rows[i]!]!, cells[rows[i]!]!, 1);
  } else {
    // Neighbouring spans start in few steps, so most rows have a value and a step that others have, too.
    const found = countCells(codes, rows, cells, new Uint32Array(known.length * width), width);
    for (let at = 0; at < found.length; at++) if (found[at]! > 0) add(Math.floor(at / width), at % width, found[at]!);
  }
}

/** Adds each row to `found`, at its code times `width` plus its cell. */
function countCells(
  codes: Int32Array,
  rows: Uint32Array,
  cells: Uint32Array,
  found: Uint32Array,
  width: number,
): Uint32Array {
  if (rows.length === cells.length)
    for (let row = 0; row < cells.length; row++) found[Math.imul(codes[row]!, width) + cells[row]!]!++;
  else for (let i = 0; i < rows.length; i++) found[Math.imul(codes[rows[i]!]!, width) + cells[rows[i]!]!]!++;
  return found;
}

/** Counts the attributes in the overflow columns, except for those for whose label `countsOf` returns undefined. */
export function countOverflow(
  spans: Spans,
  { mask, cells, first, weight }: CountedRows,
  countsOf: (label: string) => Counts | undefined,
): void {
  for (const scope of scopes)
    visitOverflow(spans, `${scope}_overflow`, mask, (name) => {
      const counts = countsOf(labelOf(attribute(scope, name)));
      if (counts === undefined) return undefined;
      const known = new Map<number | undefined, number>();
      return (row, value, code) => {
        const number = (code === undefined ? undefined : known.get(code)) ?? counts.numberOf(value());
        known.set(code, number);
        counts.add(sideOf(cells[row]!), number, first + (cells[row]! >> 1), weight);
      };
    });
}
