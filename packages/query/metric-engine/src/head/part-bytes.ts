// A part of a head's answer is the length of a JSON object, that object, integers of 32 bits, and samples. A change of
// these bytes, or of the hashes of labels, needs a new `headVersion` in @signaldb/protocol.
import { withCapacity } from '@signaldb/hash';
import { viewOf } from '@signaldb/query-kit';
import type { LabelTexts } from '../select/stream-source.ts';

/** A part ends when it has reached one of these. */
export const [streamsMax, sampleBytesMax] = [16_384, 2 << 20];

/** Copies its arguments into one part. */
export function encodePart(
  header: object,
  arrays: readonly ArrayLike<number>[] = [],
  samples?: Uint8Array,
): Uint8Array {
  const json = Buffer.from(JSON.stringify(header));
  const intsAt = 4 + 4 * Math.ceil(json.length / 4);
  const count = arrays.reduce((sum, { length }) => sum + length, 0);
  const bytes = new Uint8Array(intsAt + 4 * count + (samples?.length ?? 0));
  viewOf(bytes).setUint32(0, json.length, true);
  bytes.set(json, 4);
  const ints = new Uint32Array(bytes.buffer, intsAt, count);
  let at = 0;
  for (const array of arrays) {
    ints.set(array, at);
    at += array.length;
  }
  if (samples) bytes.set(samples, intsAt + 4 * count);
  return bytes;
}

/** The header of a part, and the bytes after it, which are aligned for integers. */
export function decodePart<Header>(part: Uint8Array): { header: Header; rest: Uint8Array } {
  const bytes = part.byteOffset % 4 === 0 ? part : new Uint8Array(part);
  const size = viewOf(bytes).getUint32(0, true);
  const header = JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset + 4, size).toString());
  return { header, rest: bytes.subarray(4 + 4 * Math.ceil(size / 4)) };
}

/** Gives some of the numbers of an index new ones from 0. */
class Renumbering {
  /** The old numbers, in the order of the new ones. */
  readonly used: number[] = [];
  #numbers = new Int32Array(1024);

  numberOf(old: number): number {
    if (old >= this.#numbers.length) this.#numbers = withCapacity(this.#numbers, old + 1);
    this.#numbers[old] ||= this.used.push(old);
    return this.#numbers[old]! - 1;
  }

  /** Starts again, and replaces old numbers in place. */
  renumber(numbers: Int32Array): Int32Array {
    this.clear();
    for (let i = 0; i < numbers.length; i++) numbers[i] = this.numberOf(numbers[i]!);
    return numbers;
  }

  clear(): void {
    for (const old of this.used) this.#numbers[old] = 0;
    this.used.length = 0;
  }
}

/** Shared by all parts, because their arrays are as long as those of the head. So a part is encoded without a pause. */
export const [metricNumbers, setNumbers, labelNumbers] = [new Renumbering(), new Renumbering(), new Renumbering()];
const nameNumbers = new Renumbering();

/** The labels that `labelNumbers` has, by their new numbers. */
export function usedTexts({ names, values, labelNames }: LabelTexts): LabelTexts {
  nameNumbers.clear();
  return {
    labelNames: labelNumbers.used.map((label) => nameNumbers.numberOf(labelNames[label]!)),
    names: nameNumbers.used.map((name) => names[name]!),
    values: labelNumbers.used.map((label) => values[label]!),
  };
}
