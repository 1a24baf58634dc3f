// Collects the values of a field from the dictionaries of its columns. Only values that may be among the first become strings.

import type { CodedRows, Codes, Column } from '@signaldb/columns';
import { and, andNot, isEmpty, type Mask, noRows, rowsIn, type TextValues, viewOf } from '@signaldb/query-kit';
import { type Field, type Scalar, scalarsOf, type Value } from '@signaldb/traceql';
import { ValueDictionary } from './compare/value-dictionary.ts';
import { keyTypes, ValueKey } from './compare/value-key.ts';
import { elementsWithKey, haveValue } from './fields/match-field.ts';
import { scalarReader } from './fields/read-field.ts';
import { type FirstValues, followsTest, textFollows } from './first-values.ts';
import { codesOfRows } from './pipeline/group-rows.ts';
import { columnsOf } from './spans/computed-columns.ts';
import { valueOfJson } from './spans/json-values.ts';
import { isUnsent, type Source, sourcesOf, valueOfNull } from './spans/sources.ts';
import type { Spans } from './spans/spans.ts';

export interface FieldValue {
  readonly type: 'string' | 'int' | 'float' | 'bool' | 'keyword';
  readonly text: string;
}

/** The values that selected rows have in one place. */
interface UsedValues {
  readonly codes: Uint32Array;
  readonly valueAt: (code: number) => Value;
  /** See `followsTest`. */
  readonly follows?: (last: string) => (code: number) => boolean;
  /** The values by their codes, if they are plain strings. */
  readonly texts?: TextValues | undefined;
}

const seenBytesMax = 4 << 20;

/** Most blocks have the same texts. Recognizing their bytes takes far less time than making strings of them again. */
export class SeenTexts {
  readonly #dictionary = new ValueDictionary();

  /** The codes whose texts are new. With `remembers`, they no longer are. */
  newOf(codes: Uint32Array, { bytes, starts, ends }: TextValues, remembers: boolean): Uint32Array {
    const [dictionary, key, view] = [this.#dictionary, new ValueKey(), viewOf(bytes)];
    return codes.filter((code) => {
      if (code === 0) return true;
      const { hash } = key.setBytes(keyTypes.string, view, starts[code]!, ends[code]!);
      if (dictionary.find(key, hash) >= 0) return false;
      if (remembers && dictionary.bytes < seenBytesMax) dictionary.add(key, hash);
      return true;
    });
  }
}

interface AddOptions {
  readonly onAdd?: (value: FieldValue) => void;
  /** May leave out texts that were added before. */
  readonly newOf?: (codes: Uint32Array, texts: TextValues) => Uint32Array;
}

const sliceCodes = 8192;

/** Adds the values of a field in the selected rows, except for most of those that follow `found.last`. */
export function addValues(
  found: Pick<FirstValues<FieldValue>, 'add' | 'last'>,
  spans: Spans,
  field: Field,
  mask: Mask,
  { onAdd, newOf }: AddOptions = {},
): void {
  for (const { codes: used, valueAt, follows, texts } of usedValues(spans, field, mask)) {
    const codes = texts && newOf ? newOf(used, texts) : used;
    // The bound gets lower from slice to slice.
    for (let from = 0; from < codes.length; from += sliceCodes) {
      const slice = codes.subarray(from, from + sliceCodes);
      const count = found.last && follows ? removeLater(slice, follows(found.last.text)) : slice.length;
      for (const code of slice.subarray(0, count))
        for (const scalar of scalarsOf(valueAt(code))) {
          if (isUnsent(field, scalar)) continue;
          const value = shown(scalar);
          found.add(value);
          onAdd?.(value);
        }
    }
  }
}

/** Returns how many codes remain. */
function removeLater(codes: Uint32Array, follows: (code: number) => boolean): number {
  let count = 0;
  for (let i = 0; i < codes.length; i++) if (codes[i] === 0 || !follows(codes[i]! | 0)) codes[count++] = codes[i]!;
  return count;
}

function usedValues(spans: Spans, field: Field, mask: Mask): readonly UsedValues[] {
  if (isEmpty(mask)) return [];
  if (field.node === 'parent') {
    const { codes, codeMax, valueAt } = codesOfRows(spans, field, mask);
    return codes ? [{ codes: usedCodes({ codes, values: { count: codeMax } }, mask), valueAt }] : [];
  }
  const [own, other = []] = sourcesOf(field);
  const inSources = (sources: readonly Source[], rows: Mask) => sources.flatMap((one) => usedIn(spans, one, rows));
  // The resource's values count only for spans that have none themselves.
  const hasOther = inSources(other, mask).length > 0;
  return [
    ...inSources(own!, mask),
    ...(hasOther ? inSources(other, andNot(mask.slice(), haveValue(spans, own!))) : []),
  ];
}

function usedIn(spans: Spans, source: Source, mask: Mask): readonly UsedValues[] {
  if (source.place !== 'list') {
    const columns = columnsOf(spans, source);
    const { meaning } = source;
    const missing = valueOfNull(meaning);
    if (columns.length === 0 && missing !== undefined) return [{ codes: Uint32Array.of(0), valueAt: () => missing }];
    return columns.map((column) => ({
      codes: usedCodes(column, elementsOfRows(column, mask)),
      valueAt: scalarReader(column, meaning),
      follows: (last) => followsTest(column.values, last),
      texts: column.values.kind === 'text' ? column.values : undefined,
    }));
  }
  const [[keys], [column]] = [spans.columns(source.keys), spans.columns(source.values)];
  const elements = keys && elementsWithKey(keys, source.key);
  if (elements === undefined || column?.values.kind !== 'text') return [];
  const { values } = column;
  // The other types begin with a letter before `s`, so they never follow.
  const follows = (last: string) => textFollows(values, `{"stringValue":"${last}`, '"}'.length);
  const codes = usedCodes(column, and(elements, elementsOfRows(keys!, mask)));
  return [{ codes, valueAt: (code) => valueOfJson(values, code), follows }];
}

/** The elements that the selected rows have in a column. */
export function elementsOfRows({ lists }: Column, mask: Mask): Mask {
  return lists.reduce<Mask>((outer, offsets) => {
    const inner = noRows(offsets.at(-1)!);
    for (let item = 0; item < outer.length; item++)
      for (let i = offsets[item]!; i < offsets[item + 1]!; i++) inner[i] = outer[item]!;
    return inner;
  }, mask);
}

/** The different codes of the selected elements, in ascending order. */
export function usedCodes(column: CodedRows & { readonly isIdentity?: boolean }, elements: Mask): Uint32Array {
  const isUsed = noRows(column.values.count + 1);
  if (column.isIdentity) isUsed.set(elements, 1);
  else markCodes(column.codes, elements, isUsed);
  return rowsIn(isUsed);
}

function markCodes(codes: Codes, elements: Mask, isUsed: Mask): void {
  for (let i = 0; i < elements.length; i++) if (elements[i] === 1) isUsed[codes[i]!] = 1;
}

const typeNames: Record<string, FieldValue['type']> = {
  string: 'string',
  bigint: 'int',
  number: 'float',
  boolean: 'bool',
};

function shown(value: Scalar): FieldValue {
  if (typeof value === 'object') return { type: 'keyword', text: String(value.code) };
  return { type: typeNames[typeof value]!, text: String(value) };
}
