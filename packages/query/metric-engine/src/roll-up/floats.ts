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

/** Writes the first `count` values of a column to `into`. */
export function decodeFloats(
  part: Part,
  name: string,
  count: number,
  bases: Float64Array | undefined,
  into: Float64Array,
): void {
  const planes = part.planes(name);
  if (planes.length === 0) {
    if (bases) into.set(bases.subarray(0, count));
    else into.fill(0, 0, count);
    return;
  }
  const floats = new Float64Array(new Uint8Array(part.numbers(`${name}.floats`)).buffer);
  const scale = floats[0]!;
  const width = planes.length;
  const [a, b, c, d, e, f] = planes;
  let value = 0;
  for (let i = 0, exception = 1; i < count; i++) {
    // Two halves of 24 bits keep the arithmetic in integers.
    const low = a![i]! | (width > 1 ? b![i]! << 8 : 0) | (width > 2 ? c![i]! << 16 : 0);
    const high = width > 3 ? d![i]! | (width > 4 ? e![i]! << 8 : 0) | (width > 5 ? f![i]! << 16 : 0) : 0;
    if (bases) value = bases[i]!;
    if (high > 0 || low >= firstDifferenceCode) {
      const half = high * 0x800000 + (low >> 1);
      const whole = wholeOf(value, scale) + (low & 1 ? -half : half - 1);
      value = scale === 1 ? whole : whole / scale;
    } else if (low === exceptionCode) value = floats[exception++]!;
    into[i] = value;
  }
}
