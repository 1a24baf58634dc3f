// A part of a summary: named arrays of integers, and named columns of values. Integers are split into byte planes, as in
// Parquet's BYTE_STREAM_SPLIT, because the higher bytes compress well and the lowest often doesn't.
import { constants, zstdCompressSync } from 'node:zlib';
import { type Column, columnOf, type Values } from '@signaldb/columns';
import { decompressZstdFrame } from '@signaldb/parquet/scan';

/** Integers from 0 to 2^53 - 1. A reader gets the narrowest type that holds them. */
export type Numbers = Uint8Array | Uint16Array | Uint32Array | Float64Array;

/** `undefined` represents null. All other values of a column have the same type. */
export type StoredValue = string | bigint | number | boolean | undefined;

export type PartInput = Readonly<Record<string, Numbers | readonly StoredValue[]>>;

/** The name of an array, its length, its number of planes, and for a column the type of its values. */
type Entry = readonly [name: string, length: number, planes: number, type?: string];

/** Longer planes are compressed separately, so that each has its own entropy code. */
const sharedBytesMax = 4096;
const compress = (bytes: Uint8Array): Uint8Array =>
  zstdCompressSync(bytes, { params: { [constants.ZSTD_c_compressionLevel]: 1 } });

/** Each piece follows its length. */
const joinPieces = (pieces: readonly Uint8Array[]): Buffer =>
  Buffer.concat(pieces.flatMap((piece) => [new Uint8Array(Uint32Array.of(piece.length).buffer), piece]));

function* piecesOf(bytes: Buffer): Generator<Buffer, void> {
  for (let at = 0; at < bytes.length; at += 4 + bytes.readUInt32LE(at))
    yield bytes.subarray(at + 4, at + 4 + bytes.readUInt32LE(at));
}

export function encodePart(part: PartInput): Uint8Array {
  const entries: Entry[] = [];
  const shared: Uint8Array[] = [];
  const separate: Uint8Array[] = [];
  for (const [name, array] of Object.entries(part)) {
    const dictionary = ArrayBuffer.isView(array) ? undefined : dictionaryOf(array);
    const planes = planesOf(dictionary?.codes ?? (array as Numbers));
    entries.push(
      dictionary ? [name, array.length, planes.length, dictionary.type] : [name, array.length, planes.length],
    );
    if (dictionary) shared.push(Buffer.from(JSON.stringify(dictionary.strings)));
    for (const plane of planes) {
      if (plane.length <= sharedBytesMax) shared.push(plane);
      else {
        const packed = compress(plane);
        separate.push(packed.length < 0.95 * plane.length ? packed : plane);
      }
    }
  }
  return joinPieces([compress(joinPieces([Buffer.from(JSON.stringify(entries)), ...shared])), ...separate]);
}

function dictionaryOf(values: readonly StoredValue[]) {
  const numbers = new Map<string, number>();
  const codes = new Uint32Array(values.length);
  let type = 'string';
  for (let i = 0; i < values.length; i++) {
    const value = values[i];
    if (value === undefined) continue;
    if (i > 0 && Object.is(value, values[i - 1])) {
      codes[i] = codes[i - 1]!;
      continue;
    }
    type = typeof value;
    if (type === 'boolean') {
      codes[i] = value ? 2 : 1;
      continue;
    }
    const string = Object.is(value, -0) ? '-0' : String(value);
    codes[i] = numbers.get(string) ?? numbers.set(string, numbers.size + 1).size;
  }
  return { type, codes, strings: [...numbers.keys()] };
}

function shiftInto(plane: Uint8Array, numbers: Uint32Array, bits: number): void {
  for (let i = 0; i < plane.length; i++) plane[i] = numbers[i]! >> bits;
}

function planesOf(numbers: Numbers): Uint8Array[] {
  let max = 0;
  for (let i = 0; i < numbers.length; i++) if (numbers[i]! > max) max = numbers[i]!;
  const planes: Uint8Array[] = [];
  for (let unit = 1; unit <= max; unit *= 256) {
    const plane = new Uint8Array(numbers.length);
    const factor = 1 / unit;
    // Storing a number in a byte drops its fraction and its higher bits.
    if (unit === 1) plane.set(numbers);
    else if (numbers instanceof Uint32Array) shiftInto(plane, numbers, 8 * planes.length);
    else for (let i = 0; i < plane.length; i++) plane[i] = numbers[i]! * factor;
    planes.push(plane);
  }
  return planes;
}

interface StoredArray {
  readonly length: number;
  readonly planes: readonly Buffer[];
  readonly dictionary: { readonly type: string; readonly json: Buffer } | undefined;
}

/** An array is decoded when it is first used. It must not be changed. */
export class Part {
  readonly #stored = new Map<string, StoredArray>();
  readonly #numbers = new Map<string, Numbers>();
  readonly #planes = new Map<string, readonly Uint8Array[]>();
  readonly #columns = new Map<string, Column>();
  readonly #strings = new Map<string, readonly string[]>();
  readonly #charge: (bytes: number) => void;

  /** @param charge is told the memory that the part takes, and again whenever it grows */
  constructor(bytes: Uint8Array, charge: (bytes: number) => void = () => {}) {
    const separate = piecesOf(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
    const head = decompressZstdFrame(separate.next().value!);
    const shared = piecesOf(head);
    for (const [name, length, count, type] of JSON.parse(shared.next().value!.toString()) as Entry[]) {
      const dictionary = type === undefined ? undefined : { type, json: shared.next().value! };
      const planes = Array.from({ length: count }, () => (length <= sharedBytesMax ? shared : separate).next().value!);
      this.#stored.set(name, { length, planes, dictionary });
    }
    this.#charge = charge;
    charge(bytes.length + head.buffer.byteLength + 400 * this.#stored.size);
  }

  /** The names of its arrays, in the order in which they were written. */
  get names(): string[] {
    return [...this.#stored.keys()];
  }

  has(name: string): boolean {
    return this.#stored.has(name);
  }

  /** An array that the part has. */
  numbers(name: string): Numbers {
    let numbers = this.#numbers.get(name);
    if (numbers === undefined) {
      numbers = joinPlanes(this.#stored.get(name)!);
      this.#numbers.set(name, numbers);
      this.#charge(numbers.byteLength);
    }
    return numbers;
  }

  /** Plane i has byte i of each number of an array. A reader of few of the numbers saves joining all of them. */
  planes(name: string): readonly Uint8Array[] {
    let planes = this.#planes.get(name);
    if (planes === undefined) {
      const stored = this.#stored.get(name)!;
      planes = planesIn(stored);
      this.#planes.set(name, planes);
      this.#charge(stored.length * planes.filter((plane, i) => plane !== stored.planes[i]).length);
    }
    return planes;
  }

  /** The distinct strings of a column that the part has, by the codes of `numbers`. Code 0 is null. */
  strings(name: string): readonly string[] {
    let strings = this.#strings.get(name);
    if (strings === undefined) {
      strings = ['', ...JSON.parse(this.json(name).toString())] as string[];
      this.#strings.set(name, strings);
      this.#charge(this.json(name).length + 32 * strings.length);
    }
    return strings;
  }

  /** The JSON of a column's distinct strings. Searching it is much faster than parsing it. */
  json(name: string): Buffer {
    return this.#stored.get(name)!.dictionary!.json;
  }

  column(name: string): Column | undefined {
    const dictionary = this.#stored.get(name)?.dictionary;
    if (dictionary !== undefined && !this.#columns.has(name)) {
      const { type, json } = dictionary;
      const isPlain = type === 'string' && !json.includes('\\');
      const values = isPlain ? quotedTexts(json) : valuesOf(type, JSON.parse(json.toString()));
      this.#columns.set(name, columnOf(values, this.numbers(name) as Column['codes']));
      this.#charge(dictionary.json.length + 8 * values.count);
    }
    return this.#columns.get(name);
  }
}

const planesIn = ({ length, planes }: StoredArray): Buffer[] =>
  planes.map((plane) => (plane.length === length ? plane : decompressZstdFrame(plane)));

function joinPlanes(stored: StoredArray): Numbers {
  const { length } = stored;
  const planes = planesIn(stored);
  const [low, high] = planes;
  if (low === undefined) return new Uint8Array(length);
  if (high === undefined) return new Uint8Array(low.buffer, low.byteOffset, length);
  if (planes.length === 2) return joinTwo(low, high);
  if (planes.length <= 4) return joinFour(low, high, planes[2]!, planes[3] ?? Buffer.alloc(length));
  const numbers = new Float64Array(length);
  for (const [at, plane] of planes.entries()) addPlane(numbers, plane, 256 ** at);
  return numbers;
}

function joinTwo(low: Uint8Array, high: Uint8Array): Uint16Array {
  const numbers = new Uint16Array(low.length);
  for (let i = 0; i < numbers.length; i++) numbers[i] = low[i]! | (high[i]! << 8);
  return numbers;
}

function joinFour(a: Uint8Array, b: Uint8Array, c: Uint8Array, d: Uint8Array): Uint32Array {
  const numbers = new Uint32Array(a.length);
  for (let i = 0; i < numbers.length; i++) numbers[i] = a[i]! | (b[i]! << 8) | (c[i]! << 16) | (d[i]! << 24);
  return numbers;
}

function addPlane(numbers: Float64Array, plane: Uint8Array, unit: number): void {
  for (let i = 0; i < numbers.length; i++) numbers[i]! += plane[i]! * unit;
}

const quote = 0x22;

/** The strings of a JSON array without escapes. They stay in its bytes. */
function quotedTexts(bytes: Buffer): Values {
  const [starts, ends] = [[0], [0]];
  for (let at = 0; at < bytes.length; at++) {
    if (bytes[at] !== quote) continue;
    if (starts.length === ends.length) starts.push(at + 1);
    else ends.push(at);
  }
  return { kind: 'text', count: ends.length - 1, bytes, starts: new Uint32Array(starts), ends: new Uint32Array(ends) };
}

function valuesOf(type: string, strings: readonly string[]): Values {
  const count = strings.length;
  if (type === 'boolean') return { kind: 'bool', count: 2 };
  if (type === 'number') return { kind: 'double', count, doubles: Float64Array.from(['0', ...strings], Number) };
  if (type === 'bigint') {
    const longs = BigInt64Array.from(['0', ...strings], BigInt);
    return { kind: 'long', count, longs, words: new Int32Array(longs.buffer) };
  }
  const all = strings.join('');
  const bytes = Buffer.from(all);
  const [starts, ends] = [new Uint32Array(count + 1), new Uint32Array(count + 1)];
  const isAscii = bytes.length === all.length;
  for (let i = 1; i <= count; i++) {
    starts[i] = ends[i - 1]!;
    ends[i] = starts[i]! + (isAscii ? strings[i - 1]!.length : Buffer.byteLength(strings[i - 1]!));
  }
  return { kind: 'text', count, bytes, starts, ends };
}
