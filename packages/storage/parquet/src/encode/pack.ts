// Packs record batches into plain buffers, column by column. They can be shared with another thread,
// and the encoder reads them. The buffers of all batches are joined and converted to the file's physical types with a
// single copy.
import { type Data, type RecordBatch, type Schema, TimeUnit, Type, util } from 'apache-arrow';
import { copyBits, fillBits, getBit } from '../format/bits.ts';
import type { ColumnNode } from '../format/column-tree.ts';
import { ParquetError } from '../format/footer.ts';
import { PhysicalType } from '../format/format.ts';
import { columnsOfArrow, typeParameters } from './arrow-columns.ts';
import { type Allocator, copyBytes, freshMemory } from './packing-buffer.ts';

export type PackedValues = Uint8Array | Int32Array | Float32Array | Float64Array;

/** The values of a column in all rows. */
export interface PackedColumn {
  readonly length: number;
  readonly nullCount: number;
  /** A bit for each row, lowest first; 1 means that there is a value. Absent if no row is null. */
  readonly validity?: Uint8Array;
  /** For byte arrays and lists: length + 1 offsets, beginning with 0. */
  readonly offsets?: Int32Array;
  /**
   * INT32: Int32Array; INT64: Int32Array of (low, high) pairs; FLOAT: Float32Array; DOUBLE: Float64Array; other types:
   * bytes (for BOOLEAN, one per row).
   */
  readonly values?: PackedValues;
  readonly children: readonly PackedColumn[];
}

export interface PackedRows {
  readonly rows: number;
  readonly columns: readonly ColumnNode[];
  readonly data: readonly PackedColumn[];
  /** The columns from `firstColumn` on have rows of their own, of which `rowOf` has one for each row. */
  readonly shared?: { readonly firstColumn: number; readonly rowOf: Int32Array };
}

/**
 * The rows from `start` to `start + length` of a column in one batch. There is no data if the batch lacks the column.
 */
interface Segment {
  readonly data: Data | undefined;
  readonly start: number;
  readonly length: number;
}

/**
 * Packs several batches. Columns of `schema` that a batch lacks become null, and additional columns are ignored.
 * Columns are matched by name and must have the types of `schema` (ParquetError).
 */
export function packBatches(
  batches: readonly RecordBatch[],
  schema: Schema,
  memory: Allocator = freshMemory,
): PackedRows {
  return { ...layoutOf(batches, schema), data: [...packColumns(batches, schema, memory)] };
}

/** The rows without their data. */
export const layoutOf = (batches: readonly RecordBatch[], schema: Schema): Omit<PackedRows, 'data'> => ({
  rows: batches.reduce((sum, batch) => sum + batch.numRows, 0),
  columns: columnsOfArrow(schema),
});

/** Packs one column after the other. */
export function* packColumns(
  batches: readonly RecordBatch[],
  schema: Schema,
  memory: Allocator,
): Generator<PackedColumn> {
  const places = batches.map((batch) => new Map(batch.schema.fields.map((field, i) => [field.name, i])));
  for (const [c, node] of columnsOfArrow(schema).entries()) {
    const segments = batches.map((batch, b): Segment => {
      const place = places[b]!.get(node.name);
      const found = place === undefined ? undefined : batch.data.children[place]!;
      if (found && found.type !== schema.fields[c]!.type && String(found.type) !== String(schema.fields[c]!.type))
        throw new ParquetError(
          `column ${node.name}: a batch has the type ${found.type} instead of ${schema.fields[c]!.type}`,
        );
      return { data: found, start: 0, length: batch.numRows };
    });
    yield packColumn(node, segments, memory);
  }
}

function packColumn(node: ColumnNode, segments: readonly Segment[], memory: Allocator): PackedColumn {
  const length = segments.reduce((sum, s) => sum + s.length, 0);
  const { validity, nullCount } = packValidity(segments, length, memory);
  const common = { length, nullCount, ...(validity && { validity }) };
  if (node.kind === 'struct') {
    const children = node.children.map((child, i) =>
      packColumn(
        child,
        segments.map((s) => ({ ...s, data: s.data?.children[i] })),
        memory,
      ),
    );
    return { ...common, children };
  }
  if (node.kind !== 'leaf') {
    const { offsets, inner } = packLists(segments, length, memory);
    if (node.kind === 'list') return { ...common, offsets, children: [packColumn(node.children[0]!, inner, memory)] };
    const children = node.children.map((child, i) =>
      packColumn(
        child,
        inner.map((s) => ({ ...s, data: s.data?.children[i] })),
        memory,
      ),
    );
    return { ...common, offsets, children };
  }
  if (node.leaf!.physical === PhysicalType.BYTE_ARRAY)
    return { ...common, ...packBytes(segments, length, memory), children: [] };
  return { ...common, values: packFixed(node, segments, length, memory), children: [] };
}

const isNullType = (data: Data) => data.type.typeId === Type.Null;

function packValidity(
  segments: readonly Segment[],
  length: number,
  memory: Allocator,
): { validity?: Uint8Array; nullCount: number } {
  const nulls = segments.map((s) => (!s.data || isNullType(s.data) ? s.length : s.data.nullCount === 0 ? 0 : -1));
  if (nulls.every((n) => n === 0)) return { nullCount: 0 };
  const validity = memory.zeros((length + 7) >> 3);
  let row = 0;
  segments.forEach((s, i) => {
    if (nulls[i] === 0) fillBits(validity, row, s.length);
    else if (nulls[i] === -1) copyBits(validity, row, s.data!.nullBitmap, s.data!.offset + s.start, s.length);
    row += s.length;
  });
  let valid = 0;
  for (const byte of validity) valid += ones[byte]!;
  return valid === length ? { nullCount: 0 } : { validity, nullCount: length - valid };
}

const ones = Uint8Array.from({ length: 256 }, (_, byte) => byte.toString(2).replaceAll('0', '').length);

/** Most columns of a signal's table have no values in a given file. */
function emptyOffsets(length: number, memory: Allocator): Int32Array {
  const { buffer, byteOffset } = memory.zeros(4 * (length + 1));
  return new Int32Array(buffer, byteOffset, length + 1);
}

function packLists(
  segments: readonly Segment[],
  length: number,
  memory: Allocator,
): { offsets: Int32Array; inner: Segment[] } {
  const isEmpty = ({ data, start, length: n }: Segment) =>
    !data || (data.type.typeId === Type.List && data.valueOffsets?.[start] === data.valueOffsets?.[start + n]);
  if (segments.every(isEmpty)) return { offsets: emptyOffsets(length, memory), inner: [] };
  const offsets = memory.ints(length + 1);
  offsets[0] = 0;
  const inner: Segment[] = [];
  let row = 0;
  let total = 0;
  for (const { data, start, length: n } of segments) {
    if (data?.type.typeId === Type.FixedSizeList) {
      const size = typeParameters(data.type).listSize;
      for (let i = 0; i < n; i++) offsets[++row] = total += size;
      inner.push({ data: data.children[0], start: start * size, length: n * size });
    } else if (data && data.length > 0 && data.valueOffsets) {
      const from = data.valueOffsets;
      const first = Number(from[start]);
      const base = total - first;
      for (let i = 1; i <= n; i++) offsets[++row] = Number(from[start + i]) + base;
      total = offsets[row]!;
      inner.push({ data: data.children[0], start: first, length: total - base - first });
    } else {
      offsets.fill(total, row + 1, row + n + 1);
      row += n;
    }
  }
  return { offsets, inner };
}

function packBytes(
  segments: readonly Segment[],
  length: number,
  memory: Allocator,
): { offsets: Int32Array; values: Uint8Array } {
  const sources = segments.map((s) => (s.data ? byteSource(s.data, s.start, s.length) : undefined));
  const total = sources.reduce((sum, s) => sum + (s ? s.offsets[s.start + s.length]! - s.offsets[s.start]! : 0), 0);
  if (total > 0x7fffffff) throw new ParquetError('a column of more than 2 GiB is too large for one row group');
  const values = memory.bytes(total);
  if (total === 0) return { offsets: emptyOffsets(length, memory), values };
  const offsets = memory.ints(length + 1);
  offsets[0] = 0;
  let row = 0;
  let at = 0;
  sources.forEach((source, i) => {
    const n = segments[i]!.length;
    if (!source) {
      offsets.fill(at, row + 1, row + n + 1);
      row += n;
      return;
    }
    const { offsets: from, start } = source;
    const first = from[start]!;
    const end = from[start + n]!;
    const base = at - first;
    for (let k = 1; k <= n; k++) offsets[row + k] = from[start + k]! + base;
    copyBytes(source.bytes.subarray(first, end), values, at);
    row += n;
    at += end - first;
  });
  return { offsets, values };
}

interface ByteSource {
  readonly bytes: Uint8Array;
  readonly offsets: Int32Array;
  readonly start: number;
  readonly length: number;
}

const noBytes: ByteSource = { bytes: new Uint8Array(0), offsets: new Int32Array(1), start: 0, length: 0 };

/**
 * Converts text and binary columns of every layout to bytes with 32-bit offsets. Only the usual layout needs no copy.
 */
function byteSource(data: Data, start: number, length: number): ByteSource {
  if (length === 0) return noBytes;
  switch (data.type.typeId) {
    case Type.Utf8:
    case Type.Binary:
      return { bytes: data.values ?? noBytes.bytes, offsets: data.valueOffsets as Int32Array, start, length };
    case Type.LargeUtf8:
    case Type.LargeBinary: {
      const from = data.valueOffsets as unknown as BigInt64Array;
      const base = from[start]!;
      const offsets = Int32Array.from({ length: length + 1 }, (_, i) => Number(from[start + i]! - base));
      return { bytes: (data.values as Uint8Array).subarray(Number(base)), offsets, start: 0, length };
    }
    case Type.Dictionary:
      return gatherDictionary(data, start, length);
    default:
      return gatherViews(data, start, length);
  }
}

function gather(length: number, valueAt: (row: number) => Uint8Array | undefined): ByteSource {
  const offsets = new Int32Array(length + 1);
  const parts: Uint8Array[] = [];
  for (let i = 0; i < length; i++) {
    const value = valueAt(i);
    if (value) parts.push(value);
    offsets[i + 1] = offsets[i]! + (value?.length ?? 0);
  }
  return { bytes: Buffer.concat(parts), offsets, start: 0, length };
}

const isValid = (data: Data, row: number) => data.nullCount === 0 || getBit(data.nullBitmap, data.offset + row);

function gatherDictionary(data: Data, start: number, length: number): ByteSource {
  const sources = data.dictionary!.data.map((d) => byteSource(d, 0, d.length));
  return gather(length, (row) => {
    if (!isValid(data, start + row)) return undefined;
    let index = Number(data.values[start + row]);
    for (const source of sources) {
      if (index < source.length)
        return source.bytes.subarray(source.offsets[source.start + index]!, source.offsets[source.start + index + 1]!);
      index -= source.length;
    }
    throw new ParquetError('an index points beyond its dictionary');
  });
}

/** https://arrow.apache.org/docs/format/Columnar.html#variable-size-binary-view-layout */
function gatherViews(data: Data, start: number, length: number): ByteSource {
  const views = data.values as Uint8Array;
  const view = new DataView(views.buffer, views.byteOffset, views.byteLength);
  return gather(length, (row) => {
    if (!isValid(data, start + row)) return undefined;
    const at = (start + row) * 16;
    const size = view.getInt32(at, true);
    if (size <= 12) return views.subarray(at + 4, at + 4 + size);
    const from = view.getInt32(at + 12, true);
    return data.variadicBuffers[view.getInt32(at + 8, true)]!.subarray(from, from + size);
  });
}

function packFixed(node: ColumnNode, segments: readonly Segment[], length: number, memory: Allocator): PackedValues {
  const { physical, type_length: typeLength = 0 } = node.leaf!;
  const out = memoryFor(physical, typeLength, length, memory);
  let row = 0;
  for (const { data, start, length: n } of segments) {
    if (data && n > 0 && !isNullType(data)) fillFixed(out, row, data, start, n, typeLength);
    row += n;
  }
  return out;
}

function memoryFor(physical: number, typeLength: number, length: number, memory: Allocator): PackedValues {
  const width = widths[physical] ?? typeLength;
  const bytes = memory.zeros(length * width);
  const { buffer, byteOffset } = bytes;
  switch (physical) {
    case PhysicalType.INT32:
      return new Int32Array(buffer, byteOffset, length);
    case PhysicalType.INT64:
      return new Int32Array(buffer, byteOffset, length * 2);
    case PhysicalType.FLOAT:
      return new Float32Array(buffer, byteOffset, length);
    case PhysicalType.DOUBLE:
      return new Float64Array(buffer, byteOffset, length);
    default:
      return bytes;
  }
}

const widths: Readonly<Record<number, number>> = {
  [PhysicalType.BOOLEAN]: 1,
  [PhysicalType.INT32]: 4,
  [PhysicalType.INT64]: 8,
  [PhysicalType.FLOAT]: 4,
  [PhysicalType.DOUBLE]: 8,
};

/** Copies the values of a segment to `out`, starting at row `at`, and converts them to the file's physical type. */
function fillFixed(out: PackedValues, at: number, data: Data, start: number, n: number, typeLength: number): void {
  const { values } = data;
  const type = typeParameters(data.type);
  const slice = (width: number) => values.subarray(start * width, (start + n) * width);
  const longs = () => new BigInt64Array(out.buffer, out.byteOffset + at * 8, n);
  switch (type.typeId) {
    case Type.Bool:
      for (let i = 0; i < n; i++) out[at + i] = getBit(values, data.offset + start + i) ? 1 : 0;
      return;
    case Type.Dictionary:
      throw new ParquetError('only dictionaries of text and binary are supported');
    case Type.Int:
      if (type.bitWidth < 32 || (type.bitWidth === 32 && type.isSigned)) out.set(slice(1), at);
      else if (type.bitWidth === 64 && type.isSigned) copyBytes(slice(1), out, at * 8);
      else if (type.bitWidth === 64)
        for (let i = 0; i < n; i++)
          putBigEndian(out as Uint8Array, (at + i) * typeLength, typeLength, values[start + i]);
      else longs().set(BigInt64Array.from(slice(1), BigInt));
      return;
    case Type.Float:
      if (type.bitWidth === 16 || type.precision === 0)
        for (let i = 0; i < n; i++) out[at + i] = util.uint16ToFloat64(values[start + i]);
      else out.set(slice(1), at);
      return;
    case Type.FixedSizeBinary:
      out.set(slice(typeLength), at * typeLength);
      return;
    case Type.Decimal:
      for (let i = 0; i < n; i++) {
        const words = values.subarray((start + i) * 4, (start + i) * 4 + 4) as Uint32Array;
        const value =
          (BigInt(words[3]! | 0) << 96n) | (BigInt(words[2]!) << 64n) | (BigInt(words[1]!) << 32n) | BigInt(words[0]!);
        if (typeLength > 0) putBigEndian(out as Uint8Array, (at + i) * typeLength, typeLength, value);
        else if (type.precision <= 9) out[at + i] = Number(value);
        else longs()[i] = value;
      }
      return;
    case Type.Date:
      if (type.unit === 0) out.set(slice(1), at);
      else for (let i = 0; i < n; i++) out[at + i] = Math.floor(Number(values[start + i]) / 86_400_000);
      return;
    case Type.Time:
    case Type.Timestamp: {
      const { unit } = type;
      const to = longs();
      if (unit === TimeUnit.MICROSECOND || (unit === TimeUnit.NANOSECOND && type.typeId === Type.Timestamp))
        to.set(slice(1));
      else if (unit === TimeUnit.NANOSECOND) for (let i = 0; i < n; i++) to[i] = BigInt(values[start + i]) / 1000n;
      else
        for (let i = 0; i < n; i++) to[i] = BigInt(values[start + i]) * (unit === TimeUnit.SECOND ? 1_000_000n : 1000n);
      return;
    }
    default:
      longs().set(slice(1));
  }
}

function putBigEndian(out: Uint8Array, at: number, length: number, value: bigint): void {
  for (let i = length - 1; i >= 0; i--) {
    out[at + i] = Number(value & 0xffn);
    value >>= 8n;
  }
}
