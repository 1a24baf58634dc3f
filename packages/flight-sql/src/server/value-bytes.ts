import { type Data, DataType } from 'apache-arrow';
import { strideForType } from 'apache-arrow/type';

/** No value counts less, because even a null takes memory once it is read. */
const VALUE_BYTES_MIN = 4;

/**
 * How many bytes the values of a column take if each row has a copy of its own. Dictionary indices and views can repeat
 * a large value very often, and nulls may need no bytes at all, so this can be far more than the column's buffers.
 * Returns Infinity if there are more than `bytesMax`.
 */
export function valueBytes(data: Data, bytesMax: number): number {
  if (countOf(data) * VALUE_BYTES_MIN > bytesMax) return Number.POSITIVE_INFINITY;
  const bytes = sizesOf(data).reduce((sum, size) => sum + size, 0);
  return bytes > bytesMax ? Number.POSITIVE_INFINITY : bytes;
}

const chunksOf = ({ dictionary }: Data): readonly Data[] => dictionary?.data ?? [];

/** The number of all values, including those of children and dictionaries. */
const countOf = (data: Data): number =>
  [...data.children, ...chunksOf(data)].reduce((sum, part) => sum + countOf(part), data.length);

/** The size of each row's value. Takes time in proportion to `countOf`. */
function sizesOf(data: Data): Float64Array {
  const { type, length, values, valueOffsets } = data;
  if (DataType.isDictionary(type)) {
    const entries = chunksOf(data).flatMap((chunk) => [...sizesOf(chunk)]);
    return sized(length, (row) => entries[Number(values[row])] ?? VALUE_BYTES_MIN);
  }
  if (DataType.isStruct(type)) {
    const children = data.children.map(sizesOf);
    return sized(length, (row) => children.reduce((sum, sizes) => sum + sizes[row]!, VALUE_BYTES_MIN));
  }
  if (DataType.isFixedSizeList(type)) {
    const { listSize } = type;
    return sumsOf(sizesOf(data.children[0]!), length, (row) => row * listSize);
  }
  if (DataType.isList(type) || DataType.isLargeList(type) || DataType.isMap(type))
    return sumsOf(sizesOf(data.children[0]!), length, (row) => Number(valueOffsets[row]));
  if (DataType.isUtf8View(type) || DataType.isBinaryView(type)) {
    const { buffer, byteOffset, byteLength } = values as Uint8Array;
    const views = new DataView(buffer, byteOffset, byteLength);
    return sized(length, (row) => VALUE_BYTES_MIN + (data.getValid(row) ? views.getInt32(row * 16, true) : 0));
  }
  if (valueOffsets?.length > length)
    return sized(length, (row) => VALUE_BYTES_MIN + Number(valueOffsets[row + 1]) - Number(valueOffsets[row]));
  const width =
    DataType.isNull(type) || DataType.isBool(type) ? 0 : strideForType(type) * (values?.BYTES_PER_ELEMENT ?? 0);
  return sized(length, () => Math.max(VALUE_BYTES_MIN, width));
}

const sized = (length: number, sizeOf: (row: number) => number): Float64Array =>
  Float64Array.from({ length }, (_, row) => sizeOf(row));

/** The sizes of lists, from those of their elements. */
function sumsOf(elements: Float64Array, length: number, startOf: (row: number) => number): Float64Array {
  return sized(length, (row) => {
    let sum = VALUE_BYTES_MIN;
    for (let i = startOf(row); i < startOf(row + 1); i++) sum += elements[i]!;
    return sum;
  });
}
