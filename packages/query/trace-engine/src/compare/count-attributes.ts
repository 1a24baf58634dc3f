// Counts the values of attributes by bin, for a query or for the stored counts of a file. Rows are counted by their
// dictionary codes, so each distinct value is looked up once.
import { pathOf, type RowGroup } from '@signaldb/columns';
import { ScratchInts } from '@signaldb/parquet/scan';
import type { Mask } from '@signaldb/query-kit';
import { QueryError } from '@signaldb/query-kit/errors';
import { type Field, type Intrinsic, labelOf } from '@signaldb/traceql';
import { visitOverflow } from '../fields/overflow.ts';
import { codesOfRows } from '../pipeline/group-rows.ts';
import { isUnsent } from '../spans/sources.ts';
import type { Spans } from '../spans/spans.ts';
import type { ValueDictionary } from './value-dictionary.ts';

const at = { line: 1, column: 1 };
const intrinsicsOf = (...names: Intrinsic[]) => names.map((intrinsic): Field => ({ node: 'intrinsic', intrinsic, at }));
/** The fields that are compared besides the attributes. Those of the root need all spans of a trace. */
export const spanFields = intrinsicsOf('span:name', 'span:kind', 'span:status', 'span:statusMessage');
export const rootFields = intrinsicsOf('trace:rootName', 'trace:rootService');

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

/** @throws QueryError if the number of attributes exceeds the limit */
export function checkAttributeCount(count: number): void {
  if (count <= attributesMax) return;
  const message = `the spans have more than ${attributesMax} different attributes, too many to compare: narrow the spans down, for instance to one service`;
  throw new QueryError('LIMIT', message);
}

/** The rows to count, and the bin of each. The caller decides what a bin means. */
export interface BinnedRows {
  readonly mask: Mask;
  /** The rows in the mask. */
  readonly rows: Uint32Array;
  /** For each row, its bin minus `firstBin`, which is less than `binCount`. */
  readonly bins: Uint32Array;
  readonly firstBin: number;
  readonly binCount: number;
  /** -1 subtracts rows that were counted before. */
  readonly weight: 1 | -1;
}

/** Receives the counts of one attribute. */
export interface Counter {
  readonly values: ValueDictionary;
  add(value: number, bin: number, count: number): void;
}

// In place of the number of a code's value.
const notLookedUp = 0;
const absent = -1;

/** Codes have one of three array types. Loops that see only one type are several times faster. */
const wideCodes = new ScratchInts();

/** Counts the values of a field. `counterOf` is called only if a row has a value. */
export function countField(spans: Spans, field: Field, binned: BinnedRows, counterOf: () => Counter): void {
  const { mask, rows, bins, firstBin, binCount, weight } = binned;
  const { codes: narrowCodes, codeMax, valueAt, texts } = codesOfRows(spans, field, mask);
  if (narrowCodes === undefined) return;
  const codes = wideCodes.take(narrowCodes.length);
  codes.set(narrowCodes);
  let counter: Counter | undefined;
  const dictionary = () => {
    counter ??= counterOf();
    return counter.values;
  };
  const lookUp = (code: number): number => {
    if (texts !== undefined && texts.starts[code]! < texts.ends[code]!)
      return dictionary().numberOfUtf8(texts.bytes, texts.starts[code]!, texts.ends[code]!);
    const value = valueAt(code);
    return value === undefined || isUnsent(field, value) ? absent : dictionary().numberOf(value);
  };
  const valueOfCode = new Int32Array(codeMax + 1);
  const add = (code: number, bin: number, count: number): void => {
    if (valueOfCode[code] === notLookedUp) valueOfCode[code] = lookUp(code);
    if (valueOfCode[code] !== absent) counter!.add(valueOfCode[code]!, firstBin + bin, weight * count);
  };
  const pairCount = valueOfCode.length * binCount;
  if (pairCount > rows.length) {
    // Most attributes are missing in most rows.
    const nullCode = valueAt(0) === undefined ? 0 : -1;
    for (let i = 0; i < rows.length; i++) if (codes[rows[i]!] !== nullCode) add(codes[rows[i]!]!, bins[rows[i]!]!, 1);
    return;
  }
  // There are fewer pairs of a code and a bin than rows, so the pairs are counted in an array first.
  const counts = countPairs(codes, binned, new Uint32Array(pairCount));
  for (let pair = 0; pair < pairCount; pair++)
    if (counts[pair]! > 0) add(Math.floor(pair / binCount), pair % binCount, counts[pair]!);
}

/** Adds each row to `counts`, at its code × `binCount` + its bin. */
function countPairs(codes: Int32Array, { rows, bins, binCount }: BinnedRows, counts: Uint32Array): Uint32Array {
  if (rows.length === bins.length)
    for (let row = 0; row < bins.length; row++) counts[Math.imul(codes[row]!, binCount) + bins[row]!]!++;
  else for (let i = 0; i < rows.length; i++) counts[Math.imul(codes[rows[i]!]!, binCount) + bins[rows[i]!]!]!++;
  return counts;
}

/** Counts the attributes in the overflow columns, except for those for whose label `counterOf` returns undefined. */
export function countOverflow(
  spans: Spans,
  { mask, bins, firstBin, weight }: BinnedRows,
  counterOf: (label: string) => Counter | undefined,
): void {
  for (const scope of scopes)
    visitOverflow(spans, `${scope}_overflow`, mask, (name) => {
      const counter = counterOf(labelOf(attribute(scope, name)));
      if (counter === undefined) return undefined;
      const valueOfCode = new Map<number, number>();
      return (row, value, code) => {
        const known = code === undefined ? undefined : valueOfCode.get(code);
        const number = known ?? counter.values.numberOf(value());
        if (code !== undefined) valueOfCode.set(code, number);
        counter.add(number, firstBin + bins[row]!, weight);
      };
    });
}
