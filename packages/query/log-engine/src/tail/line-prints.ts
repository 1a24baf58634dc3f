// A tail recognises lines by their fingerprints when they move from a batch to a file, or from one file to another.

import type { RowGroup } from '@signaldb/columns';
import { GroupLabels } from '../labels/index.ts';

/** For each of the rows, 53 bits of a hash of its time, stream and line. */
export async function printsOfRows(group: RowGroup, rows: Uint32Array, signal?: AbortSignal): Promise<Float64Array> {
  const labels = new GroupLabels(group, signal);
  const [lines, streams, columns] = await Promise.all([labels.lines(), labels.streams(), group.read(['time'], signal)]);
  const times = columns.get('time')!;
  if (times.values.kind !== 'long') throw new Error('the column time of logs has no integers');
  const { words } = times.values;
  const { bytes, starts, ends } = lines.values;
  const ofStream: number[] = [];
  return Float64Array.from(rows, (row) => {
    const [stream, time, line] = [streams.codes[row]!, times.codes[row]!, lines.codes[row]!];
    if (ofStream[stream] === undefined) {
      const text = Buffer.from(JSON.stringify([...streams.labels[stream]!]));
      ofStream[stream] = hash(text, 0, text.length, 0, 0) % 2 ** 32;
    }
    const [start, end] = line === 0 ? [0, 0] : [starts[line]!, ends[line]!];
    return hash(bytes, start, end, words[2 * time]!, Math.imul(words[2 * time + 1]!, 0x9e3779b1) ^ ofStream[stream]);
  });
}

function hash(bytes: Uint8Array, start: number, end: number, firstSeed: number, secondSeed: number): number {
  let a = Math.imul(firstSeed ^ 0x2545f491, 0x85ebca6b);
  let b = Math.imul(secondSeed ^ (a >>> 15), 0xc2b2ae35);
  for (let at = start; at < end; at++) {
    a = Math.imul((a ^ bytes[at]!) + (a >>> 17), 0x9e3779b1);
    b = Math.imul((b ^ bytes[at]!) + (b >>> 13), 0x5bd1e995);
  }
  return (b >>> 11) * 2 ** 32 + ((a ^ (b << 21)) >>> 0);
}

/** A multiset of fingerprints, in 9 bytes for each. */
export class PrintPool {
  readonly #sorted: Float64Array;
  readonly #isTaken: Uint8Array;

  constructor(parts: readonly Float64Array[]) {
    this.#sorted = new Float64Array(parts.reduce((sum, { length }) => sum + length, 0));
    let at = 0;
    for (const part of parts) {
      this.#sorted.set(part, at);
      at += part.length;
    }
    this.#sorted.sort();
    this.#isTaken = new Uint8Array(at);
  }

  /** Removes one copy of a fingerprint. False if there is none. */
  take(print: number): boolean {
    const sorted = this.#sorted;
    // Copies are taken from the left, so those that remain can be found by halving too.
    let [from, to] = [0, sorted.length];
    while (from < to) {
      const middle = (from + to) >>> 1;
      if (sorted[middle]! < print || (sorted[middle] === print && this.#isTaken[middle] === 1)) from = middle + 1;
      else to = middle;
    }
    if (sorted[from] !== print) return false;
    this.#isTaken[from] = 1;
    return true;
  }

  /** Those that weren't taken. */
  get rest(): Float64Array {
    return this.#sorted.filter((_, i) => this.#isTaken[i] === 0);
  }
}
