import type { CodedRows, Column } from '@signaldb/columns';
import { columnOf } from '@signaldb/columns';
import { type Mask, maskOf, or, textOf } from '@signaldb/query-kit';
import {
  differentScalars,
  type Field,
  type FieldExpression,
  type OwnField,
  type Scalar,
  scalarsOf,
  type Value,
  valueOfMany,
} from '@signaldb/traceql';
import { columnsOf } from '../spans/computed-columns.ts';
import { distinctLists } from '../spans/distinct-lists.ts';
import { columnTypeOf } from '../spans/gather-spans.ts';
import { valueOfJson } from '../spans/json-values.ts';
import { type Meaning, type Source, sourcesOf, valueOfNull } from '../spans/sources.ts';
import { parentsOf } from '../spans/span-links.ts';
import type { Spans } from '../spans/spans.ts';
import { elementsWithKey, entriesOf, haveValue } from './match-field.ts';

/** Returns the value of a field for a row. */
export type FieldReader = (row: number) => Value;

/** Creates a reader for a field. Creating one costs more than reading a value, so reuse it. */
export function fieldReader(spans: Spans, field: Field): FieldReader {
  if (field.node === 'parent') {
    const read = fieldReader(spans, field.field);
    const { links } = spans;
    const { nodeOf, parentNodeOf, spansOf } = links;
    return (row) => {
      const parent = parentNodeOf[row]!;
      if (parent < 0 || parent === nodeOf[row]) return undefined;
      const first = spansOf.starts[parent]!;
      if (spansOf.starts[parent + 1] === first + 1) return read(spansOf.rows[first]!);
      return valueOfParents(Array.from(parentsOf(links, row), read));
    };
  }
  const [own, other] = sourcesOf(field).map((sources) => sourcesReader(spans, sources));
  return other === undefined ? own! : (row) => own!(row) ?? other(row);
}

/** Returns a function for the values that a field of events or links has in each of a row's events or links. */
export function itemsReader(spans: Spans, field: OwnField): (row: number) => readonly Value[] {
  const source = sourcesOf(field)[0]![0]!;
  const [column] = source.place === 'list' ? spans.columns(source.values) : columnsOf(spans, source);
  if (column === undefined) return () => [];
  // Without the outermost list, each event or link is a row.
  const inner = { ...column, lists: column.lists.slice(1) };
  const read =
    source.place === 'list' ? listReaders(spans, source, inner)[0] : columnReader(inner, 'plain', joinValues);
  const offsets = column.lists[0]!;
  return (row) => Array.from({ length: offsets[row + 1]! - offsets[row]! }, (_, i) => read?.(offsets[row]! + i));
}

/** If several spans have the parent's id, all of their different values count. */
export function valueOfParents(values: readonly Value[]): Value {
  const found = values.filter((value) => value !== undefined);
  if (found.length <= 1) return found[0];
  return valueOfMany(differentScalars(found));
}

function sourcesReader(spans: Spans, sources: readonly Source[]): FieldReader {
  const readers = sources.flatMap((source) => sourceReaders(spans, source));
  const [only, ...others] = readers;
  if (only === undefined) return () => undefined;
  return others.length === 0 ? only : (row) => joinValues(readers.map((read) => read(row)));
}

/**
 * Joins the values from several sources, or of several events or links. A single value stays as it is, even if it is an
 * array.
 */
export function joinValues(values: readonly Value[]): Value {
  const found = values.filter((value) => value !== undefined);
  return found.length <= 1 ? found[0] : found.flatMap(scalarsOf);
}

function sourceReaders(spans: Spans, source: Source): readonly FieldReader[] {
  if (source.place === 'list') return listReaders(spans, source);
  const columns = columnsOf(spans, source);
  const missing = valueOfNull(source.meaning);
  if (columns.length === 0 && missing !== undefined) return [() => missing];
  return columns.map((column) => columnReader(column, source.meaning, joinerOf(source)));
}

type JoinElements = (values: readonly (Scalar | undefined)[]) => Value;

/** The elements in an attribute's column are one array. In columns of events, each element is a separate value. */
const joinerOf = (source: Source): JoinElements =>
  source.place === 'column' && !source.path.includes('\0') ? asArray : joinValues;

const asArray: JoinElements = (values) =>
  values.length === 0 ? undefined : values.filter((value) => value !== undefined);

function listReaders(
  spans: Spans,
  source: Source & { place: 'list' },
  column = spans.columns(source.values)[0],
): readonly FieldReader[] {
  const elements = entriesOf(spans, source)?.mask;
  if (elements === undefined || column?.values.kind !== 'text') return [];
  const { codes, values } = column;
  return [
    (row) => {
      const found: Value[] = [];
      const [start, end] = elementsOfRow(column, row);
      for (let i = start; i < end; i++) if (elements[i] === 1) found.push(valueOfJson(values, codes[i]!));
      return joinValues(found);
    },
  ];
}

function columnReader(column: Column, meaning: Meaning, ofList: JoinElements): FieldReader {
  const { codes, lists } = column;
  const scalar = scalarReader(column, meaning);
  if (lists.length === 0) return (row) => scalar(codes[row]!);
  return (row) => {
    const [start, end] = elementsOfRow(column, row);
    const elements: (Scalar | undefined)[] = [];
    for (let i = start; i < end; i++) elements.push(scalar(codes[i]!));
    return ofList(elements);
  };
}

/** Reads values by their number. Texts are decoded once. */
export function scalarReader(column: Column, meaning: Meaning): (code: number) => Scalar | undefined {
  const { values } = column;
  const missing = valueOfNull(meaning);
  if (values.kind !== 'text') return (code) => (code === 0 ? missing : numberOf(column, meaning, code));
  const known = new Map<number, string>();
  return (code) => {
    if (code === 0) return missing;
    let text = known.get(code);
    if (text === undefined) {
      text = textOf(values, code);
      known.set(code, text);
    }
    return text;
  };
}

function numberOf({ values }: Column, meaning: Meaning, code: number): Scalar {
  if (values.kind === 'double') return values.doubles[code]!;
  if (values.kind === 'bool') return code === 2;
  if (values.kind !== 'long') throw new TypeError('not a number');
  const long = values.longs[code]!;
  return meaning === 'status' || meaning === 'kind' ? { type: meaning, code: Number(long) } : long;
}

/** The first and last element of a row. */
function elementsOfRow({ lists }: Column, row: number): [start: number, end: number] {
  let [start, end] = [row, row + 1];
  for (const offsets of lists) [start, end] = [offsets[start]!, offsets[end]!];
  return [start, end];
}

/** The column with a field's values, for most rows with one value each. An array is one value. */
export interface MainColumn {
  /** Gives the value of a code. */
  readonly valueAt: (code: number) => Value;
  /** Absent if only the exceptions have values. */
  readonly column?: CodedRows;
  /** The same column, if its values are numbers or texts as they are stored. */
  readonly scalars?: Column;
  /** If its values are the arrays of a column: for each code, a row that has the array. */
  readonly arrays?: { readonly column: Column; readonly rows: Uint32Array };
  /** Rows that have further values in other columns. */
  readonly exceptions?: Mask;
}

/** The column with the values of most rows; undefined if the field isn't stored in this way. */
export function mainColumn(spans: Spans, field: FieldExpression): MainColumn | undefined {
  if (field.node !== 'attribute' && field.node !== 'intrinsic') return undefined;
  const inUse = sourcesOf(field)
    .map((sources) => sources.flatMap((source) => holdersOf(spans, source)))
    .filter((holders) => holders.length > 0);
  // An unscoped attribute that both spans and resources have is evaluated row by row.
  if (inUse.length > 1) return undefined;
  const holders = inUse[0] ?? [];
  const main = holders.find(({ column }) => column !== undefined);
  const exceptions = holders.flatMap(({ column, exceptions }) => [
    ...(exceptions ? [exceptions.slice()] : []),
    ...(column !== undefined && column !== main?.column ? [rowsWithValue(column)] : []),
  ]);
  return { valueAt: () => undefined, ...main, ...(exceptions.length > 0 && { exceptions: exceptions.reduce(or) }) };
}

/** The column that contains all values of a field, with one number or text per row; undefined if there is none. */
export function soleColumn(spans: Spans, field: FieldExpression): Column | undefined {
  const main = mainColumn(spans, field);
  return main?.exceptions === undefined ? main?.scalars : undefined;
}

/** The columns in which a source has values. */
function holdersOf(spans: Spans, source: Source): readonly MainColumn[] {
  if (source.place === 'list') return listColumn(spans, source) ?? [];
  const columns = columnsOf(spans, source);
  const { meaning } = source;
  const missing = valueOfNull(meaning);
  // `spans` has no column in which all rows are null.
  if (columns.length === 0 && missing !== undefined)
    return [{ column: { codes: new Uint8Array(spans.rows), values: { count: 0 } }, valueAt: () => missing }];
  return columns.map((column) => {
    if (column.lists.length === 0) return { column, scalars: column, valueAt: scalarReader(column, meaning) };
    return listsAsValues(spans, source.place === 'computed' ? source.name : source.path, column, joinerOf(source));
  });
}

/** Numbers the different lists of a column, so that each is read once. */
function listsAsValues(spans: Spans, name: string, column: Column, join: JoinElements): MainColumn {
  const read = columnReader(column, 'plain', join);
  const { numbers, rows } = spans.derived(`lists of ${name} ${columnTypeOf(column)}`, () => {
    const value = distinctLists(column);
    return { value, bytes: value.numbers.byteLength + value.rows.byteLength };
  });
  return {
    column: { codes: numbers, values: { count: rows.length - 1 } },
    valueAt: (code) => (code === 0 ? undefined : read(rows[code]!)),
    ...(join === asArray && column.lists.length === 1 && { arrays: { column, rows } }),
  };
}

const rowsWithValue = ({ codes }: CodedRows): Mask => maskOf(codes.length, (row) => (codes[row] === 0 ? 0 : 1));

/**
 * Converts an attribute in lists of keys and values to a column: each row has the value of its first element with the
 * key.
 */
function listColumn(spans: Spans, source: Source & { place: 'list' }): readonly [MainColumn] | undefined {
  const [keys] = spans.columns(source.keys);
  const [values] = spans.columns(source.values);
  if (keys === undefined || values?.values.kind !== 'text') return undefined;
  // Attributes of events and links may have several values.
  if (keys.lists.length > 1) {
    return entriesOf(spans, source) && [{ valueAt: () => undefined, exceptions: haveValue(spans, [source]) }];
  }
  const texts = values.values;
  return spans.derived(`column of ${source.keys} ${source.key}`, () => {
    const elements = elementsWithKey(keys, source.key);
    if (elements === undefined) return { value: undefined, bytes: 0 };
    const codes = new Uint32Array(spans.rows);
    const [offsets] = keys.lists as [Uint32Array];
    let exceptions: Mask | undefined;
    for (let row = 0; row < codes.length; row++) {
      for (let i = offsets[row]!; i < offsets[row + 1]!; i++) {
        if (elements[i] === 0) continue;
        if (codes[row] === 0) codes[row] = values.codes[i]!;
        else {
          exceptions ??= new Uint8Array(spans.rows);
          exceptions[row] = 1;
        }
      }
    }
    const column = columnOf(texts, codes);
    const valueAt = (code: number): Value => (code === 0 ? undefined : valueOfJson(texts, code));
    const value = [{ column, valueAt, ...(exceptions && { exceptions }) }] as const;
    return { value, bytes: 5 * codes.length };
  });
}
