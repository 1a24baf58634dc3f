// Stores floats without loss as integers. As in ALP, a column has a power of ten that makes most of its values whole
// numbers, and the others are exceptions. A whole number is stored as its difference from that of a base value.
import type { Part, PartInput } from '@signaldb/side-files/summary';

const [sameCode, exceptionCode, firstDifferenceCode] = [0, 1, 2];
/** The powers of ten that are tried. Packed samples store a position in this list. */
export const scales: readonly number[] = [1, 1e2, 1e3, 1e6, 1e9];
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
export const chunkValuesMax = 2000;
const planesMax = 6;
/** The planes of a chunk, so that four codes can be tested at once. */
const codeBytes = new Uint8Array(planesMax * chunkValuesMax);
const codeWords = new Int32Array(codeBytes.buffer);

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

  /** Writes the next values to `into`, which has `chunkValuesMax` elements. The other elements become invalid. */
  read(count: number, bases: Float64Array | undefined, into: Float64Array): void {
    if (bases) into.set(bases);
    else if (this.#planes.length === 0) into.fill(0);
    if (this.#planes.length > 0) this.#decode(this.#load(count), !!bases, !bases, into);
  }

  /** The same if the values aren't needed. */
  skip(count: number, bases: Float64Array | undefined, into: Float64Array): void {
    if (this.#planes.length === 0 || (bases && this.#exception === this.#floats.length)) this.#position += count;
    else this.#decode(this.#load(count), !!bases, false, into);
  }

  /** Copies the next codes, and returns the words of each plane. */
  #load(count: number): number {
    const planes = this.#planes;
    const words = (count + 3) >> 2;
    codeWords.fill(0, 0, words * (planes.length > 3 ? planesMax : 3));
    for (let plane = 0; plane < planes.length; plane++)
      codeBytes.set(planes[plane]!.subarray(this.#position, this.#position + count), 4 * plane * words);
    this.#position += count;
    return words;
  }

  #decode(words: number, hasBases: boolean, repeats: boolean, into: Float64Array): void {
    const codes = codeWords;
    const floats = this.#floats;
    const scale = floats[0]!;
    const isWide = this.#planes.length > 3;
    let value = +this.#previous;
    for (let word = 0; word < words; word++) {
      const at = word << 2;
      const a = codes[word]!;
      const b = codes[words + word]!;
      const c = codes[2 * words + word]!;
      const d = isWide ? codes[3 * words + word]! : 0;
      const e = isWide ? codes[4 * words + word]! : 0;
      const f = isWide ? codes[5 * words + word]! : 0;
      const changed = a | b | c | d | e | f;
      if (changed === 0) {
        if (repeats === true) into[at] = into[at + 1] = into[at + 2] = into[at + 3] = value;
        continue;
      }
      for (let i = at, shift = 0; shift < 32; i++, shift += 8) {
        if (hasBases === true) value = into[i]!;
        if (((changed >> shift) & 0xff) !== 0) {
          // Two halves of 24 bits keep the arithmetic in integers.
          const low = ((a >> shift) & 0xff) | (((b >> shift) & 0xff) << 8) | (((c >> shift) & 0xff) << 16);
          const high = isWide
            ? ((d >> shift) & 0xff) | (((e >> shift) & 0xff) << 8) | (((f >> shift) & 0xff) << 16)
            : 0;
          const half = high * 0x800000 + (low >> 1);
          if (low === exceptionCode && high === 0) value = floats[this.#exception++]!;
          else value = (wholeOf(value, scale) + (low & 1 ? 0 - half : half - 1)) / scale;
        }
        into[i] = value;
      }
    }
    this.#previous = value;
  }
}
