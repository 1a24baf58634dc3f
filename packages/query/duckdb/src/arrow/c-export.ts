import { type Data, DataType, Field, Null, type RecordBatch, type Schema, Struct } from 'apache-arrow';
import { DuckDbError } from '../error.ts';
import { library } from '../ffi/library.ts';
import { addressOf, cString, pointerList } from '../ffi/memory.ts';
import { formatOf } from './arrow-types.ts';
import { arrayLayout, nullableFlag, schemaLayout } from './c-schema.ts';

/**
 * Exports Arrow data through Arrow's C data interface. The structs point at JavaScript's memory, so the caller must
 * keep this object as long as C may read them. Their release callbacks do nothing.
 */
export class CExport {
  readonly #kept: ArrayBufferView[] = [];

  /**
   * The address of a `struct ArrowSchema` for a table with the single column `row`. It is a struct of the batch's
   * columns, named `c0`, `c1`, … and one column of type null. With separate columns, DuckDB would ask the stream to
   * leave some out and to filter rows. This kind of stream can't do that and would return wrong rows. A single column
   * can't be left out, and the column of type null prevents filters.
   */
  rowSchema(schema: Schema): number {
    const fields = schema.fields.map((field, i) => new Field(`c${i}`, field.type, true));
    const row = new Field('row', new Struct([...fields, new Field('nothing', new Null(), true)]), false);
    return this.#field(new Field('', new Struct([row]), false));
  }

  /**
   * The address of a `struct ArrowArray` for a batch with the schema from `rowSchema`. @throws DuckDbError
   * `Unsupported`
   */
  rows(batch: RecordBatch): number {
    const columns = batch.data.children.map((child: Data) => this.#array(child));
    const nothing = this.#arrayOf(batch.numRows, batch.numRows, [], []);
    return this.#arrayOf(batch.numRows, 0, [0], [this.#arrayOf(batch.numRows, 0, [0], [...columns, nothing])]);
  }

  #field({ name, type, nullable }: Field): number {
    const isDictionary = DataType.isDictionary(type);
    const children = isDictionary ? [] : (type.children ?? []).map((child: Field) => this.#field(child));
    return this.#struct(schemaLayout.bytes, {
      [schemaLayout.format]: this.#keep(cString(formatOf(isDictionary ? type.indices : type))),
      [schemaLayout.name]: this.#keep(cString(name)),
      [schemaLayout.flags]: nullable ? nullableFlag : 0,
      [schemaLayout.childCount]: children.length,
      [schemaLayout.children]: this.#keep(pointerList(children)),
      [schemaLayout.dictionary]: isDictionary ? this.#field(new Field('', type.dictionary, true)) : 0,
      [schemaLayout.release]: Number(library().noOperation),
    });
  }

  #array(data: Data): number {
    const children = data.children.map((child: Data) => this.#array(child));
    const dictionary = data.dictionary === undefined ? 0 : this.#array(wholeDictionary(data));
    return this.#arrayOf(data.length, data.nullCount, this.#buffers(data), children, dictionary);
  }

  #arrayOf(
    length: number,
    nullCount: number,
    buffers: readonly number[],
    children: readonly number[],
    dictionary = 0,
  ): number {
    return this.#struct(arrayLayout.bytes, {
      [arrayLayout.length]: length,
      [arrayLayout.nullCount]: nullCount,
      [arrayLayout.bufferCount]: buffers.length,
      [arrayLayout.buffers]: this.#keep(pointerList(buffers)),
      [arrayLayout.childCount]: children.length,
      [arrayLayout.children]: this.#keep(pointerList(children)),
      [arrayLayout.dictionary]: dictionary,
      [arrayLayout.release]: Number(library().noOperation),
    });
  }

  #struct(bytes: number, words: Readonly<Record<number, number>>): number {
    const struct = Buffer.alloc(bytes);
    for (const [offset, word] of Object.entries(words)) struct.writeBigUInt64LE(BigInt(word), Number(offset));
    return this.#keep(struct);
  }

  #buffers(data: Data): number[] {
    const { type } = data;
    if (DataType.isNull(type)) return [];
    const validity = data.nullCount > 0 ? this.#keep(alignedBits(data.nullBitmap, data.offset, data.length)) : 0;
    if (DataType.isStruct(type) || DataType.isFixedSizeList(type)) return [validity];
    if (DataType.isList(type) || DataType.isLargeList(type) || DataType.isMap(type))
      return [validity, this.#keep(data.valueOffsets)];
    if (DataType.isUtf8View(type) || DataType.isBinaryView(type)) {
      const sizes = BigInt64Array.from(data.variadicBuffers, ({ length }) => BigInt(length));
      return [validity, ...[data.values, ...data.variadicBuffers, sizes].map((buffer) => this.#keep(buffer))];
    }
    if (DataType.isUtf8(type) || DataType.isBinary(type) || DataType.isLargeUtf8(type) || DataType.isLargeBinary(type))
      return [validity, this.#keep(data.valueOffsets), this.#keep(data.values)];
    if (DataType.isBool(type))
      return [validity, this.#keep(alignedBits(data.values as Uint8Array, data.offset, data.length))];
    formatOf(DataType.isDictionary(type) ? type.indices : type);
    return [validity, this.#keep(data.values)];
  }

  /**
   * Keeps the memory alive and returns its address. Small typed arrays may be on V8's heap, where they can move, so
   * they are copied.
   */
  #keep(view: ArrayBufferView): number {
    const bytes = Buffer.from(view.buffer as ArrayBuffer, view.byteOffset, view.byteLength);
    const stable = bytes.length < 128 ? copyOf(bytes) : bytes;
    this.#kept.push(stable);
    return addressOf(stable);
  }
}

function copyOf(bytes: Uint8Array): Buffer {
  const copy = Buffer.allocUnsafeSlow(Math.max(8, bytes.length));
  copy.fill(0).set(bytes);
  return copy;
}

function wholeDictionary(data: Data): Data {
  const chunks = data.dictionary?.data ?? [];
  if (chunks.length !== 1) throw new DuckDbError('Unsupported', "a dictionary with several chunks can't be registered");
  return chunks[0] as Data;
}

/**
 * The bitmap of a sliced array, moved to start at bit 0. `apache-arrow` cuts values and offsets to the slice, but not
 * bitmaps.
 */
function alignedBits(bits: Uint8Array, offset: number, length: number): Uint8Array {
  const first = offset >> 3;
  const shift = offset & 7;
  if (shift === 0) return bits.subarray(first);
  const out = new Uint8Array((length + 7) >> 3);
  for (let i = 0; i < out.length; i++)
    out[i] = (bits[first + i]! >> shift) | ((bits[first + i + 1] ?? 0) << (8 - shift));
  return out;
}
