// A tail recognises lines by their fingerprints when they move from a batch to a file, or from one file to another.

import type { RowGroup } from '@signaldb/columns';
import { hashBytes, mix } from '@signaldb/hash';
import { readLines, readStreams, streamKey } from '../labels/index.ts';
import { hashOfString } from '../select/line-order.ts';
import { readTimes } from '../select/times.ts';

/** For each of the rows, a fingerprint of 53 bits: 21 from its stream and time, and 32 from its line and time. */
export async function printsOfRows(group: RowGroup, rows: Uint32Array, signal?: AbortSignal): Promise<Float64Array> {
  const [lines, streams, times] = await Promise.all([
    readLines(group, signal),
    readStreams(group, signal),
    readTimes(group, signal),
  ]);
  const { bytes, starts, ends } = lines.values;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const ofStream: number[] = [];
  return Float64Array.from(rows, (row) => {
    const [stream, time, line] = [streams.codes[row]!, 2 * times.codes[row]!, lines.codes[row]!];
    ofStream[stream] ??= hashOfString(streamKey(streams.labels[stream]!));
    const origin = mix(mix(ofStream[stream] ^ times.words[time + 1]!) ^ times.words[time]!);
    const content = hashBytes(
      view,
      starts[line]!,
      ends[line]! - starts[line]!,
      mix(times.words[time]!) ^ ofStream[stream],
    );
    return (origin >>> 11) * 2 ** 32 + (content >>> 0);
  });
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
