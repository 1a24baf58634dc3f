// Integers and times as ASCII bytes. An export has millions of them, and a BigInt or a string for each would take most
// of its time.
import type { Data, Int, Timestamp } from 'apache-arrow';

/** Writes the value of a row that isn't null at an offset, and returns its end. It needs `asciiBytesMax` of room. */
export type AsciiOfRow = (bytes: Buffer, at: number, row: number) => number;

export const asciiBytesMax = 40;

const [zero, minus, colon, point, zulu] = [0x30, 0x2d, 0x3a, 0x2e, 0x5a];
const secondsPerDay = 86_400;

/** Writes a number below 2 ** 31 with exactly `count` digits. */
function writeDigits(bytes: Buffer, at: number, value: number, count: number): number {
  for (let i = at + count - 1, rest = value | 0; i >= at; i--) {
    const tenth = (rest / 10) | 0;
    bytes[i] = zero + rest - 10 * tenth;
    rest = tenth;
  }
  return at + count;
}

/** The low and the high half of each value of 64 bits. */
const halvesOf = ({ buffer, byteOffset, length }: BigInt64Array): Int32Array =>
  new Int32Array(buffer, byteOffset, 2 * length);

function writeInteger(bytes: Buffer, at: number, value: number): number {
  if (value < 0) bytes[at++] = minus;
  const size = Math.abs(value);
  const billions = size < 1e9 ? 0 : Math.floor(size / 1e9);
  if (billions > 0) return writeDigits(bytes, writeInteger(bytes, at, billions), size - 1e9 * billions, 9);
  let count = 1;
  for (let limit = 10; limit <= size; limit *= 10) count++;
  return writeDigits(bytes, at, size, count);
}

/** Integers with all their digits. */
export function asciiOfIntegers({ type, values }: Data<Int>): AsciiOfRow {
  if (type.bitWidth < 64) return (bytes, at, row) => writeInteger(bytes, at, values[row] as number);
  const halves = halvesOf(values as BigInt64Array);
  return (bytes, at, row) => {
    const high = type.isSigned ? halves[2 * row + 1]! : halves[2 * row + 1]! >>> 0;
    const value = high * 2 ** 32 + (halves[2 * row]! >>> 0);
    if (Number.isSafeInteger(value)) return writeInteger(bytes, at, value);
    return at + bytes.write(String(values[row]), at, 'latin1');
  };
}

/** The day that has a Unix time, in ISO 8601. SQL's `infinity` is beyond the range of a Date. */
export const dayText = (ms: number): string =>
  new Date(ms).toJSON()?.split('T')[0] ?? (ms > 0 ? 'infinity' : '-infinity');

/** Writes `hh:mm:ss`. */
export function writeClock(bytes: Buffer, at: number, seconds: number): number {
  const minutes = (seconds / 60) | 0;
  writeDigits(bytes, at, minutes / 60, 2);
  writeDigits(bytes, at + 3, minutes % 60, 2);
  bytes[at + 2] = bytes[at + 5] = colon;
  return writeDigits(bytes, at + 6, seconds - 60 * minutes, 2);
}

/** Writes a fraction of a second, such as `.25`, or nothing for 0. `unit` is Arrow's TimeUnit. */
export function writeFraction(bytes: Buffer, at: number, count: number, unit: number): number {
  if (count === 0) return at;
  bytes[at] = point;
  let end = writeDigits(bytes, at + 1, count, 3 * unit);
  while (bytes[end - 1] === zero) end--;
  return end;
}

/** Times in ISO 8601. Those with a zone end with `Z`. */
export function asciiOfTimes({ type: { unit, timezone }, values }: Data<Timestamp>): AsciiOfRow {
  const halves = halvesOf(values);
  const perSecond = 1000 ** unit;
  /** Neighbouring rows often have the same day. */
  let [lastDay, lastText] = [Number.NaN, ''];
  return (bytes, start, row) => {
    const low = halves[2 * row]!;
    const high = halves[2 * row + 1]!;
    // A long division in steps of 16 bits, so that each step is exact.
    const first = Math.floor(high / perSecond);
    const upper = (high - first * perSecond) * 2 ** 16 + (low >>> 16);
    const second = Math.floor(upper / perSecond);
    const lower = (upper - second * perSecond) * 2 ** 16 + (low & 0xffff);
    const third = Math.floor(lower / perSecond);
    const seconds = first * 2 ** 32 + second * 2 ** 16 + third;
    const isInfinite = (high === 2 ** 31 - 1 && low === -1) || (high === -(2 ** 31) && low >>> 1 === 0);
    const day = isInfinite ? high * Infinity : Math.floor(seconds / secondsPerDay);
    if (day !== lastDay) [lastDay, lastText] = [day, dayText(day * secondsPerDay * 1000).replace(/\d$/, '$&T')];
    let at = start;
    for (let i = 0; i < lastText.length; i++) bytes[at++] = lastText.charCodeAt(i);
    if (lastText[lastText.length - 1] === 'T') {
      at = writeClock(bytes, at, seconds - day * secondsPerDay);
      at = writeFraction(bytes, at, lower - third * perSecond, unit);
    }
    if (timezone) bytes[at++] = zulu;
    return at;
  };
}
