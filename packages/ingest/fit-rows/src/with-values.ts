import { Data, type DataType } from 'apache-arrow';

/** Returns a column with the same rows and other values. Values of different lengths need `offsets`. */
export function withValues(data: Data, type: DataType, values: unknown, offsets?: Int32Array): Data {
  return new Data(type, data.offset, data.length, data.nullCount, [offsets, values, data.nullBitmap] as never);
}

/** A column with the same rows and nulls, made of other parts. */
export function nested(data: Data, type: DataType, offsets: Int32Array | undefined, children: Data[]): Data {
  const buffers = [offsets, undefined, data.nullBitmap];
  return new Data(type, data.offset, data.length, data.nullCount, buffers as never, children);
}
