// Finds the traces of some row groups that have spans in further groups. This is a semi-join by fingerprint: a bitmap of
// the groups' own fingerprints filters those of the files around them, which pass through memory one by one.

import { hash } from 'node:crypto';
import { countBelow } from '@signaldb/columns';
import { withCapacity } from '@signaldb/hash';
import { readAhead, taskOf } from '@signaldb/query-kit';
import type { Cache } from '@signaldb/runtime/cache';
import { fileOfGroup, fingerprintsOfFile, type SpanFile } from './span-file.ts';
import type { SpanGroup } from './span-group.ts';
import type { TracePlace } from './trace-places.ts';

/** The traces that some groups share with each other, or with other groups. */
export interface SharedTraces {
  /** The fingerprints of one of these groups that another group has too. */
  sharedIn(group: SpanGroup): Uint32Array;
  /** All groups that have such a fingerprint. */
  placesOf(fingerprint: number): TracePlace[];
}

/** The result without references to files, as the cache keeps it. */
interface Join {
  /** The own groups come first. `file` is a position in the list of own groups, followed by the files. */
  readonly places: readonly { readonly file: number; readonly key: string }[];
  /** Fingerprint × `placesMax` + place, sorted. */
  readonly pairs: Float64Array;
  readonly byGroup: ReadonlyMap<string, Uint32Array>;
}

/** A double has 21 exact bits beside a fingerprint. */
const placesMax = 2 ** 21;
/** About one in this many of the other fingerprints passes the bitmap. */
const bitsPerTrace = 32;
const bitsMax = 2 ** 27;
/** Limits of the files whose fingerprints are fetched ahead. A row takes up to 10 bytes. */
const [filesAheadMax, rowsAheadMax] = [64, 8_000_000];
const placeBytes = 400;

/** @param files may include those of the groups */
export async function findSharedTraces(
  groups: readonly SpanGroup[],
  files: readonly SpanFile[],
  { cache, signal }: { readonly cache?: Cache | undefined; readonly signal?: AbortSignal | undefined },
): Promise<SharedTraces> {
  const sources = [...groups.map(fileOfGroup), ...files];
  const key = `shared ${groups.length} ${hash('sha256', sources.map((source) => source.key).join('\n'))}`;
  const make = () => join(groups, files, signal);
  const bytesOf = ({ pairs, places }: Join) => 12 * pairs.length + placeBytes * places.length;
  const { places, pairs, byGroup } = await (cache?.loadCancellable(key, make, bytesOf, signal) ?? make());
  return {
    sharedIn: (group) => byGroup.get(group.key)!,
    placesOf(fingerprint) {
      const least = fingerprint * placesMax;
      return Array.from(pairs.subarray(countBelow(pairs, least), countBelow(pairs, least + placesMax)), (pair) => {
        const place = places[pair - least]!;
        return { fingerprint, file: sources[place.file]!, key: place.key };
      });
    },
  };
}

async function join(
  groups: readonly SpanGroup[],
  files: readonly SpanFile[],
  signal: AbortSignal | undefined,
): Promise<Join> {
  const slice = taskOf(signal);
  const own = await Promise.all(groups.map((group) => group.fingerprints()));
  const candidates = new Candidates(own.reduce((sum, { length }) => sum + length, 0));
  for (const fingerprints of own) candidates.markOwn(fingerprints);
  const places = groups.map(({ key }, file) => ({ file, key }));
  const ownKeys = new Set(groups.map(({ key }) => key));
  const fetched = readAhead(files.keys(), {
    open: (i) => fingerprintsOfFile(files[i]!),
    aheadMax: (_, rows) => (rows < rowsAheadMax ? filesAheadMax : 0),
    bytesOf: (i) => files[i]!.rows,
  });
  for await (const [i, ofGroups] of fetched) {
    for (const [key, fingerprints] of ofGroups)
      if (!ownKeys.has(key)) candidates.addOther(fingerprints, places.push({ file: groups.length + i, key }) - 1);
    await slice.pause();
  }
  for (const [place, fingerprints] of own.entries()) candidates.addOwn(fingerprints, place);
  const pairs = sharedPairs(candidates.sorted(), groups.length);
  const shared = groups.map((): number[] => []);
  for (const pair of pairs) shared[pair % placesMax]?.push(Math.floor(pair / placesMax));
  return { places, pairs, byGroup: new Map(groups.map(({ key }, i) => [key, Uint32Array.from(shared[i]!)])) };
}

/** Keeps the pairs of fingerprints that have several places, one of which is among the first `ownCount`. */
function sharedPairs(pairs: Float64Array, ownCount: number): Float64Array {
  let kept = 0;
  for (let from = 0, to = 0; from < pairs.length; from = to) {
    const least = Math.floor(pairs[from]! / placesMax) * placesMax;
    while (to < pairs.length && pairs[to]! < least + placesMax) to++;
    if (to - from > 1 && pairs[from]! - least < ownCount) for (let i = from; i < to; i++) pairs[kept++] = pairs[i]!;
  }
  return pairs.slice(0, kept);
}

/** Pairs whose fingerprints may occur twice, according to bitmaps of their upper bits. */
class Candidates {
  readonly #shift: number;
  readonly #own: Int32Array;
  readonly #repeated: Int32Array;
  #pairs = new Float64Array(1024);
  #count = 0;

  constructor(ownTraces: number) {
    const exponent = Math.ceil(Math.log2(Math.min(bitsMax, bitsPerTrace * Math.max(1 << 15, ownTraces))));
    this.#shift = 32 - exponent;
    this.#own = new Int32Array(2 ** exponent / 32);
    this.#repeated = new Int32Array(this.#own.length);
  }

  markOwn(fingerprints: Uint32Array): void {
    const [own, repeated, shift] = [this.#own, this.#repeated, this.#shift];
    for (let i = 0; i < fingerprints.length; i++) {
      const bit = fingerprints[i]! >>> shift;
      repeated[bit >> 5]! |= own[bit >> 5]! & (1 << bit);
      own[bit >> 5]! |= 1 << bit;
    }
  }

  /** Call it after all own fingerprints have been marked. */
  addOther(fingerprints: Uint32Array, place: number): void {
    this.#addIfIn(this.#own, fingerprints, place);
  }

  /** Call it after all others have been added. */
  addOwn(fingerprints: Uint32Array, place: number): void {
    this.#addIfIn(this.#repeated, fingerprints, place);
  }

  sorted(): Float64Array {
    return this.#pairs.subarray(0, this.#count).sort();
  }

  #addIfIn(bitmap: Int32Array, fingerprints: Uint32Array, place: number): void {
    this.#pairs = withCapacity(this.#pairs, this.#count + fingerprints.length);
    const [pairs, repeated, shift] = [this.#pairs, this.#repeated, this.#shift];
    for (let i = 0; i < fingerprints.length; i++) {
      const bit = fingerprints[i]! >>> shift;
      if ((bitmap[bit >> 5]! & (1 << bit)) === 0 || (i > 0 && fingerprints[i] === fingerprints[i - 1])) continue;
      repeated[bit >> 5]! |= 1 << bit;
      pairs[this.#count++] = fingerprints[i]! * placesMax + place;
    }
  }
}
