import { Data, type DataType } from 'apache-arrow';

/** Returns a column with the same rows and other values. */
export function withValues(data: Data, type: DataType, values: unknown): Data {
  return new Data(type, data.offset, data.length, data.nullCount, [undefined, values, data.nullBitmap] as never);
}
