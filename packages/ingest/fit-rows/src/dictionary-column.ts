import { Binary, Data, DataType, Type, Utf8, type Vector } from 'apache-arrow';
import type { ByteBudget } from './byte-budget.ts';
import { MisfitError } from './misfit-error.ts';
import { viewedBytes } from './plain-layout.ts';

/** The type of the decoded values. Views get the usual layout. */
export function plainForm(type: DataType): DataType {
  if (type.typeId === Type.Utf8View) return new Utf8();
  return type.typeId === Type.BinaryView ? new Binary() : type;
}

/**
 * Replaces the numbers of a dictionary column by their values. Throws MisfitError for dictionaries of nested values, and
 * if the values exceed the budget.
 */
export function decodeDictionary(data: Data, column: string, budget: ByteBudget): Data {
  const type = plainForm((data.dictionary as Vector).type);
  if (type.children?.length || type.typeId === Type.Null) {
    throw new MisfitError(
      `column "${column}" is a dictionary of ${type}, which can't be stored: send the values themselves`,
    );
  }
  const rows = new DictionaryRows(data, column);
  const { validity, nullCount } = validityOf(rows);
  const made = (offsets: unknown, values: unknown) =>
    new Data(type, 0, data.length, nullCount, [offsets, values, validity] as never);
  if (DataType.isUtf8(type) || DataType.isBinary(type)) return made(...bytesOf(rows, budget));
  if (DataType.isLargeUtf8(type) || DataType.isLargeBinary(type)) {
    const [offsets, bytes] = bytesOf(rows, budget);
    return made(BigInt64Array.from(offsets, BigInt), bytes);
  }
  return made(undefined, DataType.isBool(type) ? bitsOf(rows, isSet) : fixedOf(rows, type, budget));
}

/** Finds the values of a column's rows. The dictionary may consist of very many chunks, one for each message. */
class DictionaryRows {
  readonly length: number;
  readonly #data: Data;
  readonly #column: string;
  readonly #chunks: readonly Data[];
  /** The number of each chunk's first value, and the number of all values. */
  readonly #starts: Float64Array;
  #current = 0;
  /** The chunk with the value of the row that was found last, and its place there. */
  chunk: Data;
  at = 0;

  constructor(data: Data, column: string) {
    this.length = data.length;
    this.#data = data;
    this.#column = column;
    this.#chunks = (data.dictionary as Vector).data;
    this.#starts = new Float64Array(this.#chunks.length + 1);
    this.#chunks.forEach(({ length }, i) => {
      this.#starts[i + 1] = this.#starts[i]! + length;
    });
    this.chunk = this.#chunks[0]!;
  }

  /** Returns false if the row is null. */
  find(row: number): boolean {
    if (!this.#data.getValid(row)) return false;
    const index = Number((this.#data.values as ArrayLike<number | bigint>)[row]);
    const starts = this.#starts;
    if (index < starts[this.#current]! || index >= starts[this.#current + 1]!) this.#seek(index, row);
    this.at = index - starts[this.#current]!;
    return this.chunk.getValid(this.at);
  }

  #seek(index: number, row: number): void {
    let [from, to] = [0, this.#chunks.length];
    if (!(index >= 0 && index < this.#starts[to]!)) {
      throw new MisfitError(`column "${this.#column}": row ${row} names a value that its dictionary lacks`);
    }
    while (to - from > 1) {
      const middle = (from + to) >> 1;
      if (index < this.#starts[middle]!) to = middle;
      else from = middle;
    }
    this.#current = from;
    this.chunk = this.#chunks[from]!;
  }
}

function validityOf(rows: DictionaryRows): { validity: Uint8Array; nullCount: number } {
  let nullCount = 0;
  const validity = bitsOf(
    rows,
    () => true,
    () => nullCount++,
  );
  return { validity: nullCount === 0 ? new Uint8Array(0) : validity, nullCount };
}

function bitsOf(rows: DictionaryRows, isOne: (rows: DictionaryRows) => boolean, onNull?: () => void): Uint8Array {
  const bits = new Uint8Array(Math.ceil(rows.length / 8));
  for (let row = 0; row < rows.length; row++) {
    if (!rows.find(row)) onNull?.();
    else if (isOne(rows)) bits[row >> 3]! |= 1 << (row & 7);
  }
  return bits;
}

const isSet = ({ chunk: { values, offset }, at }: DictionaryRows): boolean =>
  ((values[(offset + at) >> 3]! >> ((offset + at) & 7)) & 1) === 1;

function bytesOf(rows: DictionaryRows, budget: ByteBudget): [Int32Array, Uint8Array] {
  const offsets = new Int32Array(rows.length + 1);
  let end = 0;
  for (let row = 0; row < rows.length; row++) {
    if (rows.find(row)) {
      const size = sizeAt(rows);
      budget.spend(size);
      end += size;
    }
    offsets[row + 1] = end;
  }
  const bytes = new Uint8Array(end);
  for (let row = 0; row < rows.length; row++) if (rows.find(row)) bytes.set(bytesAt(rows), offsets[row]);
  return [offsets, bytes];
}

const hasViews = ({ type }: Data): boolean => type.typeId === Type.Utf8View || type.typeId === Type.BinaryView;

const sizeAt = ({ chunk, at }: DictionaryRows): number =>
  hasViews(chunk) ? viewedBytes(chunk, at).length : Number(chunk.valueOffsets[at + 1]) - Number(chunk.valueOffsets[at]);

const bytesAt = ({ chunk, at }: DictionaryRows): Uint8Array =>
  hasViews(chunk)
    ? viewedBytes(chunk, at)
    : (chunk.values as Uint8Array).subarray(Number(chunk.valueOffsets[at]), Number(chunk.valueOffsets[at + 1]));

function fixedOf(rows: DictionaryRows, type: DataType, budget: ByteBudget): unknown {
  const { stride } = rows.chunk;
  budget.spend(rows.length * stride * type.ArrayType.BYTES_PER_ELEMENT);
  const values = new (type.ArrayType as new (length: number) => Int32Array)(rows.length * stride);
  for (let row = 0; row < rows.length; row++) {
    if (!rows.find(row)) continue;
    const { chunk, at } = rows;
    if (stride === 1) values[row] = chunk.values[at];
    else values.set(chunk.values.subarray(at * stride, (at + 1) * stride), row * stride);
  }
  return values;
}
