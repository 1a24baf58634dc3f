import type { Values } from './column.ts';
import type { ValueSink } from './value-sink.ts';

type Texts = Extract<Values, { kind: 'text' }>;

/** Wraps a sink and converts its values at the end. */
export function converting(sink: ValueSink, convert: (values: Values) => Values): ValueSink {
  return {
    get count() {
      return sink.count;
    },
    memory: sink.memory,
    add: (encoding, page, count) => sink.add(encoding, page, count),
    finish: () => convert(sink.finish()),
  };
}

/** Converts decimals to the nearest doubles. They are stored as integers or as big-endian bytes. */
export function decimalsOf(values: Values, scale: number): Values {
  const unscaled = (i: number): number =>
    values.kind === 'long' ? Number(values.longs[i]) : values.kind === 'text' ? bigEndianAt(values, i) : Number.NaN;
  return doublesOf(values.count, (i) => Number(`${unscaled(i)}e${-scale}`));
}

function bigEndianAt({ bytes, starts, ends }: Texts, i: number): number {
  const [start, end] = [starts[i]!, ends[i]!];
  if (start === end) return 0;
  let value = BigInt(bytes.readInt8(start));
  for (let at = start + 1; at < end; at++) value = value * 256n + BigInt(bytes[at]!);
  return Number(value);
}

/** Converts 16-bit floating-point numbers (https://en.wikipedia.org/wiki/Half-precision_floating-point_format). */
export function halfFloatsOf(values: Values): Values {
  const { bytes, starts } = values as Texts;
  return doublesOf(values.count, (i) => {
    const bits = bytes.readUInt16LE(starts[i]);
    const sign = bits >= 0x8000 ? -1 : 1;
    const exponent = (bits >> 10) & 31;
    const fraction = bits & 1023;
    if (exponent === 31) return fraction === 0 ? sign * Number.POSITIVE_INFINITY : Number.NaN;
    return sign * (exponent === 0 ? fraction * 2 ** -24 : (1024 + fraction) * 2 ** (exponent - 25));
  });
}

function doublesOf(count: number, valueAt: (i: number) => number): Values {
  const doubles = new Float64Array(count + 1);
  doubles[0] = Number.NaN;
  for (let i = 1; i <= count; i++) doubles[i] = valueAt(i);
  return { kind: 'double', count, doubles };
}

const julianDayOf1970 = 2_440_588;
const nsOfDay = 86_400_000_000_000n;

/**
 * Converts INT96 timestamps to nanoseconds since 1970, which wrap at 64 bits. They are stored as the nanoseconds of the
 * day and the Julian day number.
 */
export function julianTimesOf(values: Values): Values {
  const { count, bytes, starts } = values as Texts;
  const longs = new BigInt64Array(count + 1);
  for (let i = 1; i <= count; i++) {
    const day = bytes.readInt32LE(starts[i]! + 8) - julianDayOf1970;
    longs[i] = bytes.readBigInt64LE(starts[i]) + BigInt(day) * nsOfDay;
  }
  return { kind: 'long', count, longs, words: new Int32Array(longs.buffer) };
}
