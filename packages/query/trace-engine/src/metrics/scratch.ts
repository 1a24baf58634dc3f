import { ScratchInts } from '@signaldb/parquet/scan';

/**
 * Returns a function that gives an array with any content, always in the same memory. A scan that allocated its arrays for
 * each row group would spend more time on new memory than on the rows.
 */
export function scratchOf<T>(Type: {
  readonly BYTES_PER_ELEMENT: number;
  new (buffer: ArrayBuffer, byteOffset: number, length: number): T;
}): (length: number) => T {
  const ints = new ScratchInts();
  return (length) => new Type(ints.take((length * Type.BYTES_PER_ELEMENT) / 4).buffer as ArrayBuffer, 0, length);
}
