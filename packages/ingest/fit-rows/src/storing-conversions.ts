// Converts SQL types that Iceberg lacks to the form in which a table's files store them. See `storeColumns` of
// @signaldb/iceberg.

import { Data, type DataType, Type } from 'apache-arrow';
import type { Convert } from './convert.ts';
import { MisfitError } from './misfit-error.ts';
import { nested, withValues } from './with-values.ts';

/** Undefined if an ordinary conversion can store the type. */
export function storingConversion(shown: DataType, stored: DataType, column: string): Convert | undefined {
  const isLong = stored.typeId === Type.Int;
  const isTime = shown.typeId === Type.Timestamp || shown.typeId === Type.Time || shown.typeId === Type.Duration;
  if (isLong && isTime) return (data) => withValues(data, stored, data.values);
  if (shown.typeId === Type.Interval && stored.typeId === Type.Struct)
    return (data) => intervalStruct(data, stored, column);
  return undefined;
}

const nsPerUs = 1000n;

/** Converts an interval to a struct of months, days and microseconds. */
function intervalStruct(data: Data, type: DataType, column: string): Data {
  const { length } = data;
  // The bytes are copied, because 64-bit numbers must be aligned.
  const words = Int32Array.from(data.values.subarray(0, length * 4));
  const nanos = new BigInt64Array(words.buffer);
  const months = new Int32Array(length);
  const days = new Int32Array(length);
  const micros = new BigInt64Array(length);
  for (let i = 0; i < length; i++) {
    const ns = nanos[2 * i + 1]!;
    if (ns % nsPerUs !== 0n && data.getValid(i)) {
      throw new MisfitError(
        `column "${column}": the interval in row ${i} has a fraction of a microsecond, which can’t be stored: round it`,
      );
    }
    months[i] = words[4 * i]!;
    days[i] = words[4 * i + 1]!;
    micros[i] = ns / nsPerUs;
  }
  const children = [months, days, micros].map(
    (values, i) => new Data(type.children[i]!.type, 0, length, 0, [undefined, values] as never),
  );
  return nested(data, type, undefined, children);
}
