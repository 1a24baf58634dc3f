// Arrow columns are packed as they are for the Parquet encoder, and their values are then decoded like those of a page.
// So all types share one implementation. Only text and dictionaries, which are common and large, are used in place.
import {
  columnsOfArrow,
  createShredder,
  Encoding,
  getBit,
  type LeafValues,
  leafColumns,
  PageBytes,
  ParquetError,
  packBatches,
  putPlain,
  Scratch,
  type StoredLeafType,
  schemaElements,
  schemaLeaves,
} from '@signaldb/parquet/scan';
import { type Data, DataType, type Dictionary, Field, makeData, RecordBatch, Schema, Struct, Type } from 'apache-arrow';
import { bytesOf, truthValues, type Values } from './column.ts';
import { DecodedColumn } from './decoded-column.ts';
import { type Elements, identityCodes, nest, spread } from './elements.ts';
import { depthsOf, type Leaf, leafOf } from './leaf.ts';

/** Most batches share their fields, or come with the same few ones. */
const knownLeaves = new WeakMap<Field, readonly Leaf[]>();

/** The leaves of an Arrow column, in depth-first order. A column of an unsupported type counts as one leaf. */
export function leavesOfField(field: Field): readonly Leaf[] {
  let leaves = knownLeaves.get(field);
  if (!leaves) {
    leaves = leavesOf(field);
    knownLeaves.set(field, leaves);
  }
  return leaves;
}

function leavesOf(field: Field): Leaf[] {
  try {
    return schemaLeaves(schemaElements(columnsOfArrow(new Schema([field])))).map(leafOf);
  } catch (error) {
    if (!(error instanceof ParquetError)) throw error;
    const { name } = field;
    const nowhere = { names: [name], element: { name }, maxDefinition: 0, maxRepetition: 0, lists: [] };
    return [{ ...nowhere, path: name, type: undefined, typeName: String(field.type) }];
  }
}

/** For each leaf, whether any row may have a value. */
export function hasValues(data: Data): boolean[] {
  const isEmpty = data.length === 0 || data.type.typeId === Type.Null || data.nullCount === data.length;
  const below = data.children.flatMap(hasValues);
  return below.length === 0 ? [!isEmpty] : below.map((has) => has && !isEmpty);
}

/**
 * The columns of a field's leaves, and the memory that they take. This includes text that stays in the batch's memory,
 * because cached columns often outlive the batch.
 */
interface DecodedField {
  readonly value: readonly DecodedColumn[];
  readonly bytes: number;
}

/** Decodes a column of a batch. */
export function decodeField(field: Field, data: Data): DecodedField {
  if (DataType.isDictionary(field.type) && data.dictionary?.data.length === 1) return decodeDictionary(field, data);
  if (DataType.isUtf8(field.type)) return data.nullCount === 0 ? textColumn(data) : textColumnWithNulls(data);
  const { columns, data: packed } = packBatches([batchOf(field, data)], new Schema([field]));
  const shredded = createShredder(rowNumbers(data.length))(columns[0]!, packed[0]!);
  const types = leafColumns(columns).map(({ node }) => node.leaf!);
  const value = leavesOfField(field).map((leaf, i) => leafColumn(leaf, types[i]!, shredded[i]!));
  return { value, bytes: value.reduce((sum, column) => sum + bytesOf(column.values) + column.elementBytes, 0) };
}

let numbers = new Int32Array(0);

/** The numbers 0, 1, 2 and so on. */
function rowNumbers(count: number): Int32Array {
  if (numbers.length < count) {
    numbers = new Int32Array(count);
    for (let i = 0; i < count; i++) numbers[i] = i;
  }
  return numbers.subarray(0, count);
}

function batchOf(field: Field, data: Data): RecordBatch {
  const type = new Struct([field]);
  return new RecordBatch(new Schema([field]), makeData({ type, length: data.length, nullCount: 0, children: [data] }));
}

/** A text column without nulls. It refers to the batch's bytes instead of copying them. */
function textColumn({ length, values, valueOffsets }: Data): DecodedField {
  const ends = new Uint32Array(valueOffsets.buffer, valueOffsets.byteOffset, length + 1);
  const starts = new Uint32Array(length + 1);
  starts[0] = ends[0]!;
  starts.set(ends.subarray(0, length), 1);
  const bytes = Buffer.from(values.buffer, values.byteOffset, values.byteLength);
  const text: Values = { kind: 'text', count: length, bytes, starts, ends };
  const size = starts.byteLength + ends.byteLength + ends[length]! - ends[0]!;
  return { value: [new DecodedColumn(text, { rows: length, length, lists: [] }, [])], bytes: size };
}

function textColumnWithNulls({ length, offset, nullCount, nullBitmap, values, valueOffsets }: Data): DecodedField {
  const count = length - nullCount;
  const [starts, ends] = [new Uint32Array(count + 1), new Uint32Array(count + 1)];
  const codes = identityCodes(count, length, 0);
  starts[0] = ends[0] = valueOffsets[0];
  for (let row = 0, code = 0; code < count && row < length; row++) {
    if (!getBit(nullBitmap, offset + row)) continue;
    codes[row] = ++code;
    starts[code] = valueOffsets[row];
    ends[code] = valueOffsets[row + 1];
  }
  const bytes = Buffer.from(values.buffer, values.byteOffset, values.byteLength);
  const text: Values = { kind: 'text', count, bytes, starts, ends };
  const size = starts.byteLength + ends.byteLength + codes.byteLength + ends[count]! - ends[0]!;
  return { value: [new DecodedColumn(text, { rows: length, length, lists: [], codes }, [])], bytes: size };
}

function decodeDictionary({ name, type }: Field, data: Data): DecodedField {
  const entries = data.dictionary!.data[0]!;
  const { value, bytes } = decodeField(new Field(name, (type as Dictionary).dictionary, true), entries);
  if (value.length !== 1 || value[0]!.lists.length > 0)
    throw new ParquetError(`column ${name}: dictionaries of lists and structs are not supported`);
  const { values, codes: entryCodes } = value[0]!;
  const codes = identityCodes(values.count, data.length, 0);
  const { nullBitmap, offset, length } = data;
  const hasNulls = data.nullCount > 0;
  for (let row = 0; row < length; row++)
    if (!hasNulls || getBit(nullBitmap, offset + row)) codes[row] = entryCodes[Number(data.values[row])] ?? 0;
  const column = new DecodedColumn(values, { rows: length, length, lists: [], codes }, []);
  return { value: [column], bytes: bytes + codes.byteLength };
}

const scratch = new Scratch();

/** Builds a leaf column from the values in the packed column and their levels. */
function leafColumn(leaf: Leaf, stored: StoredLeafType, shredded: LeafValues): DecodedColumn {
  const { column, positions } = shredded;
  const present = positions.length;
  const sink = leaf.type!.sink?.(present);
  if (sink) {
    const end = putPlain(stored, column, positions, scratch, 0);
    const bytes = scratch.bytes.subarray(0, end);
    sink.add(Encoding.PLAIN, new PageBytes(sink.memory === 'scratch' ? bytes : bytes.slice()), present);
  }
  const values = sink?.finish() ?? truthValues;
  return new DecodedColumn(values, elementsOf(leaf, shredded, values.count), depthsOf(leaf));
}

function elementsOf(leaf: Leaf, shredded: LeafValues, codeMax: number): Elements {
  const { count, definition, repetition, positions, column } = shredded;
  const flat = { rows: count, length: count, lists: [] };
  const isBool = leaf.type!.kind === 'bool';
  if (positions.length === count && !repetition && !isBool) return flat;
  const codes = new Int32Array(positions.length);
  for (let i = 0; i < codes.length; i++) codes[i] = isBool ? column.values![positions[i]!]! + 1 : i + 1;
  const levels = new Int32Array(count);
  if (definition) levels.set(definition);
  else levels.fill(leaf.maxDefinition);
  if (repetition) return nest(leaf, levels, new Int32Array(repetition), codes, codeMax);
  const narrow = identityCodes(codeMax, count, 0);
  narrow.set(spread(codes, levels, leaf.maxDefinition));
  return { ...flat, codes: narrow };
}
