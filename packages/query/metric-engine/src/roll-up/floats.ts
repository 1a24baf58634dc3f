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
  if (value === base && (value !== 0 || Object.is(value, -0) === Object.is(base, -0))) return sameCode;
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
  let codes: Uint32Array | Float64Array = new Uint32Array(values.length);
  const exceptions: number[] = [];
  for (let i = 0, previous = 0; i < values.length; previous = values[i++]!) {
    const code = codeOf(values[i]!, bases ? bases[i]! : previous, scale);
    if (code === sameCode) continue;
    if (code === exceptionCode) exceptions.push(values[i]!);
    if (code >= 2 ** 32 && codes instanceof Uint32Array) codes = new Float64Array(codes);
    codes[i] = code;
  }
  const others = new Uint8Array(new Float64Array([scale].concat(exceptions)).buffer);
  return { [name]: codes, [`${name}.floats`]: others };
}

/** The most values that are decoded at a time. They stay in the processor's cache. */
const chunkSize = 2000;
/** V8 folds a constant into the code only if it isn't exported. */
export const chunkValuesMax = chunkSize;
const planesMax = 6;
/** V8 needs no checks for a constant array. */
const codeBytes = new Uint8Array(planesMax * chunkSize);
const codeWords = new Int32Array(codeBytes.buffer);
const planeWords = chunkSize / 4;

const halfAt = (at: number): number =>
  codeBytes[at]! | (codeBytes[chunkSize + at]! << 8) | (codeBytes[2 * chunkSize + at]! << 16);

/** Decodes a column from its beginning, chunk by chunk. */
export class FloatDecoder {
  readonly #planes: readonly Uint8Array[];
  readonly #floats: Float64Array;
  #position = 0;
  #exception = 1;
  #previous = 0;

  constructor(part: Part, name: string) {
    this.#planes = part.planes(name);
    this.#floats = new Float64Array(new Uint8Array(part.numbers(`${name}.floats`)).buffer);
  }

  /** Writes the next values to `into`, which has `chunkSize` elements. The other elements become invalid. */
  read(count: number, bases: Float64Array | undefined, into: Float64Array): void {
    const planes = this.#planes;
    if (bases) into.set(bases);
    else if (planes.length === 0) into.fill(0);
    if (planes.length === 0) return;
    codeBytes.fill(0, 0, planes.length > 3 ? codeBytes.length : 3 * chunkSize);
    for (let plane = 0; plane < planes.length; plane++)
      codeBytes.set(planes[plane]!.subarray(this.#position, this.#position + count), plane * chunkSize);
    this.#position += count;
    this.#decode(count, bases !== undefined, planes.length > 3, into);
  }

  /** The same if the values aren't needed. */
  skip(count: number, bases: Float64Array | undefined, into: Float64Array): void {
    if (this.#planes.length === 0 || (bases && this.#exception === this.#floats.length)) this.#position += count;
    else this.read(count, bases, into);
  }

  #decode(count: number, hasBases: boolean, isWide: boolean, into: Float64Array): void {
    const floats = this.#floats;
    const scale = floats[0]!;
    let value = +this.#previous;
    for (let word = 0, at = 0; at < count; word++, at += 4) {
      let changed = codeWords[word]! | codeWords[planeWords + word]! | codeWords[2 * planeWords + word]!;
      if (isWide)
        changed |=
          codeWords[3 * planeWords + word]! | codeWords[4 * planeWords + word]! | codeWords[5 * planeWords + word]!;
      if (changed === sameCode) {
        if (!hasBases) into[at] = into[at + 1] = into[at + 2] = into[at + 3] = value;
        continue;
      }
      for (let i = at; i < at + 4; i++, changed >>= 8) {
        if (hasBases) value = into[i]!;
        if ((changed & 0xff) !== sameCode) {
          // Two halves of 24 bits keep the arithmetic in integers.
          const low = halfAt(i);
          const high = isWide ? halfAt(3 * chunkSize + i) : 0;
          const half = high * 0x800000 + (low >> 1);
          if (high === 0 && low === exceptionCode) value = floats[this.#exception++]!;
          else value = (wholeOf(value, scale) + (low & 1 ? 0 - half : half - 1)) / scale;
        }
        into[i] = value;
      }
    }
    this.#previous = value;
  }
}
