// Stores floats without loss as integers. As in ALP, a column has a power of ten that makes most of its values whole
// numbers, and the others are exceptions. A whole number is stored as its difference from that of a base value.
import type { Part, PartInput } from '@signaldb/side-files/summary';

const [sameCode, exceptionCode, firstDifferenceCode] = [0, 1, 2];
const scales = [1, 1e2, 1e3, 1e6, 1e9];
const differenceMax = 2 ** 46;
/** The scale is chosen by about this many values. */
const sampledMax = 64;

const wholeOf = (value: number, scale: number): number => Math.floor(value * scale + 0.5);

function codeOf(value: number, base: number, scale: number): number {
  if (value === base && (value !== 0 || 1 / value === 1 / base)) return sameCode;
  const from = wholeOf(base, scale);
  const difference = wholeOf(value, scale) - from;
  const isExact = (from + difference) / scale === value && (value !== 0 || 1 / value > 0);
  if (!(isExact && Math.abs(difference) < differenceMax)) return exceptionCode;
  return firstDifferenceCode + (difference < 0 ? -2 * difference - 1 : 2 * difference);
}

function scaleOf(values: Float64Array, bases: Float64Array | undefined): number {
  const bits = scales.map((scale) => {
    let sum = 0;
    for (let i = 0; i < values.length; i += Math.floor(values.length / sampledMax) | 1) {
      const code = codeOf(values[i]!, bases ? bases[i]! : i > 0 ? values[i - 1]! : 0, scale);
      if (code !== sameCode) sum += code === exceptionCode ? 64 : Math.log2(code);
    }
    return sum;
  });
  return scales[bits.indexOf(Math.min(...bits))]!;
}

/** The arrays of a column. Without `bases`, the base of a value is the previous one. */
export function encodeFloats(name: string, values: Float64Array, bases: Float64Array | undefined): PartInput {
  const scale = scaleOf(values, bases);
  const codes = new Float64Array(values.length);
  const exceptions: number[] = [];
  for (let i = 0, previous = 0; i < values.length; previous = values[i++]!) {
    codes[i] = codeOf(values[i]!, bases ? bases[i]! : previous, scale);
    if (codes[i] === exceptionCode) exceptions.push(values[i]!);
  }
  const others = new Uint8Array(new Float64Array([scale].concat(exceptions)).buffer);
  return { [name]: codes, [`${name}.floats`]: others };
}

/** Codes are decoded in chunks. V8 needs no checks for a constant array, and it stays in the processor's cache. */
const chunkSize = 4096;
const planesMax = 6;
const chunk = new Uint8Array(planesMax * chunkSize);
const chunkWords = new Int32Array(chunk.buffer);
const changed = new Uint16Array(chunkSize + 4);

/** Lists the positions in the chunk whose code isn't `sameCode`, and returns their number. It tests four at a time. */
function findChanged(length: number, width: number): number {
  let count = 0;
  for (let i = 0; i < length; i += 4) {
    let any = 0;
    for (let plane = 0; plane < width; plane++) any |= chunkWords[(plane * chunkSize + i) >> 2]!;
    for (let at = i; any !== 0 && at < length; any >>>= 8, at++) if (any & 0xff) changed[count++] = at;
  }
  return count;
}

/** Decodes the changed values of the chunk that begins at `start`. */
function decodeChunk(column: Decoding, start: number, count: number): void {
  const { into, floats, hasBases, width } = column;
  const scale = floats[0]!;
  let next = column.next;
  let value = next > 0 ? into[next - 1]! : 0;
  for (let k = 0; k < count; k++) {
    const i = changed[k]!;
    const at = start + i;
    // Two halves of 24 bits keep the arithmetic in integers.
    const low = chunk[i]! | (chunk[chunkSize + i]! << 8) | (chunk[2 * chunkSize + i]! << 16);
    const high =
      width > 3 ? chunk[3 * chunkSize + i]! | (chunk[4 * chunkSize + i]! << 8) | (chunk[5 * chunkSize + i]! << 16) : 0;
    if (hasBases) value = into[at]!;
    else if (at - next > 64) into.fill(value, next, at);
    else while (next < at) into[next++] = value;
    if (high === 0 && low === exceptionCode) value = floats[column.exception++]!;
    else {
      const half = high * 0x800000 + (low >> 1);
      value = (wholeOf(value, scale) + (low & 1 ? -half : half - 1)) / scale;
    }
    into[at] = value;
    next = at + 1;
  }
  column.next = next;
}

/** A column while it is decoded. With bases, `into` has these at first. */
interface Decoding {
  readonly into: Float64Array;
  readonly floats: Float64Array;
  readonly hasBases: boolean;
  readonly width: number;
  /** The positions after the last changed value, and after the last exception. */
  next: number;
  exception: number;
}

/** Writes the first `count` values of a column to `into`. */
export function decodeFloats(
  part: Part,
  name: string,
  count: number,
  bases: Float64Array | undefined,
  into: Float64Array,
): void {
  const planes = part.planes(name);
  const floats = new Float64Array(new Uint8Array(part.numbers(`${name}.floats`)).buffer);
  const column = { into, floats, hasBases: !!bases, width: planes.length, next: 0, exception: 1 };
  if (bases) into.set(bases.subarray(0, count));
  if (planes.length > 0) chunk.fill(0, planes.length * chunkSize);
  for (let start = 0; planes.length > 0 && start < count; start += chunkSize) {
    const end = Math.min(count, start + chunkSize);
    for (let plane = 0; plane < planes.length; plane++)
      chunk.set(planes[plane]!.subarray(start, end), plane * chunkSize);
    decodeChunk(column, start, findChanged(end - start, planes.length));
  }
  if (!bases) into.fill(column.next > 0 ? into[column.next - 1]! : 0, column.next, count);
}
