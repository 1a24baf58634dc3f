// A stream of a head is lone if nothing has to be merged with it: no other stream gives one of its series or is its
// sibling. Most recent streams are lone, and numbering them in a plan would cost more than reading them.
import { hashPlainBound } from './bound-hashes.ts';
import type { HeadStreams } from './head-request.ts';
import type { MetricStore } from './point-groups.ts';
import type { SelectedMetric } from './selected-metric.ts';
import { mayHaveSiblings, StreamDescription } from './stream-source.ts';

/** Some streams of a head. */
export interface HeadShare {
  readonly head: HeadStreams;
  readonly ids: Int32Array;
  /** By the numbers of `head.metricOf`. */
  readonly selected: readonly SelectedMetric[];
}

export const streamsPerPause = 4096;

/** Random, so that a sender can't choose different hashes that share a slot. */
const factor = crypto.getRandomValues(new Int32Array(1))[0]! | 1;

/** Finds the hashes that are added more than once, by linear probing. One of 32 bits that repeats by chance only costs time. */
class Repeats {
  readonly found = new Set<number>();
  #slots: Int32Array;
  #size = 0;

  constructor(capacity: number) {
    this.#slots = new Int32Array(1 << (33 - Math.clz32(capacity)));
  }

  /** @param hash not 0 */
  add(hash: number): void {
    const slots = this.#slots;
    const mask = slots.length - 1;
    let slot = Math.imul(hash, factor) >>> Math.clz32(mask);
    while (slots[slot] !== 0 && slots[slot] !== hash) slot = (slot + 1) & mask;
    if (slots[slot] === hash) this.found.add(hash);
    else {
      slots[slot] = hash;
      if (2 * ++this.#size > slots.length) this.#grow();
    }
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Int32Array(4 * old.length);
    this.#size = 0;
    for (let slot = 0; slot < old.length; slot++) if (old[slot] !== 0) this.add(old[slot]!);
  }
}

const description = new StreamDescription();
const keyOf = (ofLabels: number, ofName: Int32Array): number => (ofLabels + ofName[0]!) | 0 || 1;

/** Adds the keys of some streams, and notes for each the hash of its labels and that of its siblings. */
function addKeys({ head, ids, selected }: HeadShare, first: number, repeats: Repeats, noted: Int32Array): void {
  const { source, metricOf } = head;
  const { hashes } = description;
  for (let i = first, end = Math.min(ids.length, first + streamsPerPause); i < end; i++) {
    const { metric, outputs, hash } = selected[metricOf[ids[i]!]!]!;
    source.identify(ids[i]!, metric, description);
    if (metric.kind === 'float') hashPlainBound(source, ids[i]!, description);
    noted[2 * i] = hashes[0]!;
    for (let output = 0; output < outputs.length; output++) repeats.add(keyOf(hashes[0]!, outputs[output]!.hash));
    if (!mayHaveSiblings(metric)) continue;
    noted[2 * i + 1] = hashes[2]!;
    repeats.add(keyOf(hashes[2]!, hash));
  }
}

/** The ids without a repeated key, and the others. */
function divide({ head, ids, selected }: HeadShare, noted: Int32Array, repeated: Set<number>): Int32Array[] {
  const divided = new Int32Array(ids.length);
  let lone = 0;
  for (let i = 0, shared = ids.length; i < ids.length; i++) {
    const { metric, outputs, hash } = selected[head.metricOf[ids[i]!]!]!;
    let isShared = mayHaveSiblings(metric) && repeated.has(keyOf(noted[2 * i + 1]!, hash));
    for (let output = 0; output < outputs.length; output++)
      isShared ||= repeated.has(keyOf(noted[2 * i]!, outputs[output]!.hash));
    divided[isShared ? --shared : lone++] = ids[i]!;
  }
  return [divided.subarray(0, lone), divided.subarray(lone).reverse()];
}

/** Divides the streams of heads, for a selector that has none in row groups. */
export async function findLoneStreams(
  { slice }: MetricStore,
  all: readonly HeadShare[],
): Promise<{ readonly lone: readonly HeadShare[]; readonly shared: readonly HeadShare[] }> {
  const repeats = new Repeats(all.reduce((sum, { ids }) => sum + ids.length, 0));
  const noted = all.map(({ ids }) => new Int32Array(2 * ids.length));
  for (const [i, share] of all.entries())
    for (let first = 0; first < share.ids.length; first += streamsPerPause) {
      if (first > 0) await slice.pause();
      addKeys(share, first, repeats, noted[i]!);
    }
  if (repeats.found.size === 0) return { lone: all, shared: [] };
  const divided = all.map((share, i) => divide(share, noted[i]!, repeats.found).map((ids) => ({ ...share, ids })));
  return { lone: divided.map(([lone]) => lone!), shared: divided.map(([, shared]) => shared!) };
}
