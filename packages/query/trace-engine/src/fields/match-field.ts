import type { Column } from '@signaldb/columns';
import { allRows, andNot, elementsWith, type Mask, noRows, or, rowsIn, rowsOfElements } from '@signaldb/query-kit';
import { type Field, scalarsOf } from '@signaldb/traceql';
import { columnsOf } from '../spans/computed-columns.ts';
import { valueOfJson } from '../spans/json-values.ts';
import { type Meaning, type Source, sourcesOf, valueOfNull } from '../spans/sources.ts';
import { childrenOf } from '../spans/span-links.ts';
import type { Spans } from '../spans/spans.ts';
import { isOfType, type ScalarType, testAgainst, type ValueTest } from './value-test.ts';

/** The spans for which at least one value of a field passes a test. The mask belongs to the caller. */
export function matchField(spans: Spans, field: Field, test: ValueTest): Mask {
  if (field.node === 'parent') return childrenOf(spans.links, matchField(spans, field.field, test));
  const [own, other] = sourcesOf(field);
  if (other === undefined) return matchSources(spans, own!, test);
  return or(andNot(matchSources(spans, other, test), haveValue(spans, own!)), matchSources(spans, own!, test));
}

/** The spans that have a value in a field. */
export function haveField(spans: Spans, field: Field): Mask {
  if (field.node === 'parent') return childrenOf(spans.links, haveField(spans, field.field));
  return sourcesOf(field)
    .map((sources) => haveValue(spans, sources))
    .reduce(or);
}

const types: readonly ScalarType[] = ['string', 'number', 'boolean', 'status', 'kind'];

/** The spans that have a value in any of some places. */
export function haveValue(spans: Spans, sources: readonly Source[]): Mask {
  return sources
    .map((source) => {
      if (source.place !== 'list') return types.map((type) => matchSources(spans, [source], isOfType(type))).reduce(or);
      // Maps and empty arrays count too, although they can't be compared.
      const mask = noRows(spans.rows);
      for (const row of entriesOf(spans, source)?.rows ?? []) mask[row] = 1;
      return mask;
    })
    .reduce(or);
}

function matchSources(spans: Spans, sources: readonly Source[], test: ValueTest): Mask {
  const found = sources.map((source) => matchSource(spans, source, test)).filter((mask) => mask !== undefined);
  return found.length === 0 ? noRows(spans.rows) : found.reduce(or);
}

function matchSource(spans: Spans, source: Source, test: ValueTest): Mask | undefined {
  if (source.place === 'list') return matchList(spans, source, test);
  const columns = columnsOf(spans, source);
  if (columns.length === 0 && passesNull(source.meaning, test)) return allRows(spans.rows);
  const found = columns.map((column) => matchColumn(column, source.meaning, test)).filter((mask) => mask !== undefined);
  return found.length === 0 ? undefined : found.reduce(or);
}

function matchColumn(column: Column, meaning: Meaning, test: ValueTest): Mask | undefined {
  if (typeOfColumn(column, meaning) !== test.type) return undefined;
  const hits = new Uint8Array(column.values.count + 1);
  const any = test.mark(column.values, hits);
  if (passesNull(meaning, test)) hits[0] = 1;
  else if (!any) return undefined;
  return rowsOfElements(column, elementsWith(column, hits));
}

function typeOfColumn({ values: { kind } }: Column, meaning: Meaning): ScalarType {
  if (meaning === 'status' || meaning === 'kind') return meaning;
  return kind === 'text' ? 'string' : kind === 'bool' ? 'boolean' : 'number';
}

function passesNull(meaning: Meaning, test: ValueTest): boolean {
  const value = valueOfNull(meaning);
  return value !== undefined && test.passes(value);
}

/** Tests values within lists of keys and values. Only the values of the requested key are read. */
function matchList(spans: Spans, source: Source & { place: 'list' }, test: ValueTest): Mask | undefined {
  const [values] = spans.columns(source.values);
  if (values?.values.kind !== 'text') return undefined;
  const entries = entriesOf(spans, source);
  if (entries === undefined) return undefined;
  const { elements, rows } = entries;
  const mask = noRows(spans.rows);
  const passing = new Map<number, number>();
  const { codes, values: texts } = values;
  for (let i = 0; i < elements.length; i++) {
    const code = codes[elements[i]!]!;
    let passes = passing.get(code);
    if (passes === undefined) {
      passes = scalarsOf(valueOfJson(texts, code)).some((value) => test.passes(value)) ? 1 : 0;
      passing.set(code, passes);
    }
    mask[rows[i]!]! |= passes;
  }
  return mask;
}

/** The list elements with one key. Nobody may change the arrays. */
interface Entries {
  readonly mask: Mask;
  /** The numbers of these elements, and the row of each. */
  readonly elements: Uint32Array;
  readonly rows: Uint32Array;
}

/** Undefined if no element has the key. It is cached, so that each further condition on the key reads only its values. */
export function entriesOf(spans: Spans, source: Source & { place: 'list' }): Entries | undefined {
  const [keys] = spans.columns(source.keys);
  if (keys === undefined) return undefined;
  return spans.derived(`entries of ${source.keys} ${source.key}`, () => {
    const mask = elementsWithKey(keys, source.key);
    if (mask === undefined) return { value: undefined, bytes: 0 };
    // A slice of a column may have elements outside of its rows.
    const [start, end] = keys.lists.reduce(([from, to], offsets) => [offsets[from]!, offsets[to]!] as const, [
      0,
      spans.rows,
    ] as readonly [number, number]);
    const elements = rowsIn(mask.fill(0, 0, start).fill(0, end));
    const rows = keys.lists.reduceRight(itemsOfElements, elements);
    return { value: { mask, elements, rows }, bytes: mask.byteLength + 2 * elements.byteLength };
  });
}

/** For each of some ascending elements, the list that contains it. */
function itemsOfElements(elements: Uint32Array, offsets: Uint32Array): Uint32Array {
  const items = new Uint32Array(elements.length);
  for (let i = 0, item = 0; i < elements.length; i++) {
    while (offsets[item + 1]! <= elements[i]!) item++;
    items[i] = item;
  }
  return items;
}

/** The list elements with a key; undefined if there are none. */
export function elementsWithKey(keys: Column, key: string): Uint8Array | undefined {
  const hits = new Uint8Array(keys.values.count + 1);
  return testAgainst('=', { type: 'string', value: key }).mark(keys.values, hits)
    ? elementsWith(keys, hits)
    : undefined;
}
