// Makes one Arrow batch of rows from several sources. Each value is copied once, straight to its place in the batch.
import { copyBytes } from '@signaldb/codecs';
import {
  Bool,
  type Data,
  type DataType,
  Field,
  Float64,
  Int64,
  List,
  makeData,
  RecordBatch,
  Schema,
  Struct,
  Utf8,
} from 'apache-arrow';
import type { Codes, Column, Columns, Values } from './column.ts';
import { takeRows } from './gather.ts';

/** Row `rows[i]` of a source becomes row `places[i]` of the batch. The same holds for the elements of lists. */
interface Moves {
  readonly rows: Uint32Array;
  readonly places: Uint32Array;
}

/** Some rows of columns, and their places in a batch. */
export interface PlacedRows extends Moves {
  readonly columns: Columns;
}

/** A leaf of the batch that is being built. */
interface Leaf {
  readonly names: readonly string[];
  /** For each list around the leaf, the number of names that lead to it. */
  readonly listDepths: readonly number[];
  /** By source. */
  readonly columns: readonly (Column | undefined)[];
}

/** The rows of leaves whose first names are equal, or the elements of a list that contains them. */
interface Branch {
  readonly leaves: readonly Leaf[];
  /** The number of equal names. */
  readonly depth: number;
  /** The number of lists around these elements. */
  readonly level: number;
  readonly length: number;
  /** By source. */
  readonly moves: readonly Moves[];
}

/**
 * Builds an Arrow batch, with a step for each column, and restores lists and structs. Each place must be used once, and
 * columns with the same path must have the same type. A column is null in the rows of a source that lacks it. Text
 * becomes Utf8; the other kinds become Int64, Float64 and Bool. Lists without elements become null, structs never do.
 */
export function* joinRows(sources: readonly PlacedRows[]): Generator<void, RecordBatch> {
  const leaves = Array.from(new Set(sources.flatMap(({ columns }) => [...columns.keys()])), (path): Leaf => {
    const [names, columns] = [path.split('\0'), sources.map((source) => source.columns.get(path))];
    const { lists, listDepths } = columns.find((column) => column !== undefined)!;
    return { names, columns, listDepths: listDepths ?? lists.map((_, level) => Math.min(level + 1, names.length)) };
  });
  const length = sources.reduce((sum, { rows }) => sum + rows.length, 0);
  const data = yield* structOf({ leaves, depth: 0, level: 0, length, moves: sources });
  return new RecordBatch(new Schema(data.type.children), data);
}

/**
 * The memory that some rows of a column take in such a batch, apart from the bits that mark nulls. 0 if they have no
 * value. Lists that are absent look like empty ones, so a list has a value if it has an element.
 */
export function bytesInBatch(column: Column, rows: Uint32Array): number {
  const { lists, elements } = takeRows(column, rows, column.lists.length);
  if (elements.length === 0 || (lists.length === 0 && !hasValue(column.codes, elements))) return 0;
  const { values } = column;
  const offsetBytes = lists.reduce((sum, { byteLength }) => sum + byteLength, 0);
  if (values.kind === 'bool') return offsetBytes + ((elements.length + 7) >> 3);
  if (values.kind !== 'text') return offsetBytes + 8 * elements.length;
  return offsetBytes + 4 * elements.length + bytesOfTexts(values, column.codes, elements);
}

function hasValue(codes: Codes, rows: Uint32Array): boolean {
  for (let i = 0; i < rows.length; i++) if (codes[rows[i]!] !== 0) return true;
  return false;
}

type ValuesOf<Kind> = Extract<Values, { kind: Kind }>;

function bytesOfTexts({ starts, ends }: ValuesOf<'text'>, codes: Codes, rows: Uint32Array): number {
  let bytes = 0;
  for (let i = 0; i < rows.length; i++) {
    const code = codes[rows[i]!]!;
    if (code !== 0) bytes += ends[code]! - starts[code]!;
  }
  return bytes;
}

function* dataOf(branch: Branch): Generator<void, Data> {
  const [leaf] = branch.leaves as [Leaf];
  if (leaf.listDepths[branch.level] === branch.depth) return yield* listOf(branch);
  if (leaf.names.length > branch.depth) return yield* structOf(branch);
  yield;
  return leafOf(leaf, branch);
}

function* structOf(branch: Branch): Generator<void, Data<Struct>> {
  const { leaves, depth, length } = branch;
  const members = Map.groupBy(leaves, ({ names }) => names[depth]!);
  const children: Data[] = [];
  for (const own of members.values()) children.push(yield* dataOf({ ...branch, leaves: own, depth: depth + 1 }));
  const type = new Struct([...members.keys()].map((name, i) => new Field<DataType>(name, children[i]!.type, true)));
  return makeData({ type, length, nullCount: 0, children });
}

const noMoves: Moves = { rows: new Uint32Array(0), places: new Uint32Array(0) };

function* listOf(branch: Branch): Generator<void, Data> {
  const { leaves, level, length, moves } = branch;
  // All leaves within a list have the same offsets.
  const lists = moves.map((_, i) => leaves.find(({ columns }) => columns[i])?.columns[i]?.lists[level]);
  const [valueOffsets, validity] = [new Int32Array(length + 1), new Bits(length)];
  for (const [i, offsets] of lists.entries()) if (offsets) sizeLists(offsets, moves[i]!, valueOffsets, validity);
  const elements = addUp(valueOffsets);
  const own = lists.map((offsets, i) => (offsets ? movesOfElements(offsets, moves[i]!, valueOffsets) : noMoves));
  const child = yield* dataOf({ ...branch, level: level + 1, length: elements, moves: own });
  const type = new List(new Field('element', child.type, true));
  return makeData({ type, length, ...validity.asNulls(), valueOffsets, child });
}

function sizeLists(offsets: Uint32Array, { rows, places }: Moves, sizes: Int32Array, validity: Bits): void {
  for (let i = 0; i < rows.length; i++) {
    const size = offsets[rows[i]! + 1]! - offsets[rows[i]!]!;
    if (size === 0) continue;
    sizes[places[i]! + 1] = size;
    validity.set(places[i]!);
  }
}

/** Turns sizes, which begin at index 1, into offsets. Returns their sum. */
function addUp(sizes: Int32Array): number {
  let sum = 0;
  for (let i = 1; i < sizes.length; i++) sizes[i] = sum += sizes[i]!;
  return sum;
}

function movesOfElements(offsets: Uint32Array, { rows, places }: Moves, newOffsets: Int32Array): Moves {
  let count = 0;
  for (let i = 0; i < rows.length; i++) count += offsets[rows[i]! + 1]! - offsets[rows[i]!]!;
  const moves = { rows: new Uint32Array(count), places: new Uint32Array(count) };
  for (let i = 0, at = 0; at < count; i++)
    for (let from = offsets[rows[i]!]!, to = newOffsets[places[i]!]!; from < offsets[rows[i]! + 1]!; at++) {
      moves.rows[at] = from++;
      moves.places[at] = to++;
    }
  return moves;
}

/** A source's part of a leaf. */
interface Copy<Kind> extends Moves {
  readonly values: ValuesOf<Kind>;
  readonly codes: Codes;
}

function leafOf({ columns }: Leaf, { length, moves }: Branch): Data {
  const copies = columns.flatMap((column, i) =>
    column ? { rows: moves[i]!.rows, places: moves[i]!.places, values: column.values, codes: column.codes } : [],
  );
  const validity = new Bits(length);
  const { kind } = copies[0]!.values;
  if (kind === 'text') {
    const valueOffsets = new Int32Array(length + 1);
    for (const copy of copies) sizeTexts(copy as Copy<'text'>, valueOffsets, validity);
    const data = Buffer.allocUnsafe(addUp(valueOffsets));
    for (const copy of copies) copyTexts(copy as Copy<'text'>, valueOffsets, viewOf(data));
    return makeData({ type: new Utf8(), length, ...validity.asNulls(), valueOffsets, data });
  }
  if (kind === 'bool') {
    const truths = new Bits(length);
    for (const copy of copies) copyBooleans(copy, truths, validity);
    return makeData({ type: new Bool(), length, ...validity.asNulls(), data: truths.bytes });
  }
  const words = new Int32Array(2 * length);
  for (const copy of copies) copyNumbers(copy as Copy<'long' | 'double'>, words, validity);
  return kind === 'long'
    ? makeData({ type: new Int64(), length, ...validity.asNulls(), data: new BigInt64Array(words.buffer) })
    : makeData({ type: new Float64(), length, ...validity.asNulls(), data: new Float64Array(words.buffer) });
}

const viewOf = ({ buffer, byteOffset, length }: Uint8Array): DataView => new DataView(buffer, byteOffset, length);

function sizeTexts({ values, codes, rows, places }: Copy<'text'>, sizes: Int32Array, validity: Bits): void {
  const { starts, ends } = values;
  for (let i = 0; i < rows.length; i++) {
    const code = codes[rows[i]!]!;
    if (code === 0) continue;
    sizes[places[i]! + 1] = ends[code]! - starts[code]!;
    validity.set(places[i]!);
  }
}

function copyTexts({ values, codes, rows, places }: Copy<'text'>, offsets: Int32Array, to: DataView): void {
  const { starts, ends } = values;
  const from = viewOf(values.bytes);
  for (let i = 0; i < rows.length; i++) {
    const code = codes[rows[i]!]!;
    if (code !== 0) copyBytes(from, starts[code]!, ends[code]!, to, offsets[places[i]!]!);
  }
}

function copyBooleans({ codes, rows, places }: Copy<Values['kind']>, truths: Bits, validity: Bits): void {
  for (let i = 0; i < rows.length; i++) {
    const code = codes[rows[i]!]!;
    if (code !== 0) validity.set(places[i]!);
    if (code === 2) truths.set(places[i]!);
  }
}

function copyNumbers({ values, codes, rows, places }: Copy<'long' | 'double'>, to: Int32Array, validity: Bits): void {
  const numbers = values.kind === 'long' ? values.words : values.doubles;
  const words = new Int32Array(numbers.buffer, numbers.byteOffset, numbers.byteLength / 4);
  for (let i = 0; i < rows.length; i++) {
    const code = codes[rows[i]!]!;
    if (code === 0) continue;
    to[2 * places[i]!] = words[2 * code]!;
    to[2 * places[i]! + 1] = words[2 * code + 1]!;
    validity.set(places[i]!);
  }
}

/** A bitmap whose bits are set at most once. */
class Bits {
  readonly bytes: Uint8Array;
  #unset: number;

  constructor(length: number) {
    this.bytes = new Uint8Array((length + 7) >> 3);
    this.#unset = length;
  }

  set(bit: number): void {
    this.bytes[bit >> 3]! |= 1 << (bit & 7);
    this.#unset--;
  }

  asNulls(): { nullCount: number; nullBitmap?: Uint8Array } {
    return this.#unset === 0 ? { nullCount: 0 } : { nullCount: this.#unset, nullBitmap: this.bytes };
  }
}
