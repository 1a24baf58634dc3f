import { TimeSlice } from '@signaldb/query-kit';
import { QueryError } from '@signaldb/query-kit/errors';
import { has, inCommon, sorted } from './sorted-fingerprints.ts';
import type { SpanGroup } from './span-group.ts';
import { TraceDirectory } from './trace-directory.ts';

/** A query would need the places of more traces than fit into memory. */
export class TooManyTracesError extends QueryError {}

interface Known {
  readonly number: number;
  /** Sorted. */
  readonly fingerprints: Uint32Array;
  users: number;
}

/** The places of the traces in some groups, valid until `release` is called. */
export interface PlacesInUse {
  /** The traces of one of these groups that have spans in several groups. Some of them may have all in this one. */
  sharedIn(group: SpanGroup): Promise<ReadonlySet<number>>;
  /** The groups that may contain spans of a trace. */
  groupsOf(fingerprint: number): readonly SpanGroup[];
  /** The groups in `among` that may share a trace with `group`. */
  neighboursOf(group: SpanGroup, among: ReadonlySet<SpanGroup>): Promise<readonly SpanGroup[]>;
  /** May be called twice. */
  release(): void;
}

export interface TracePlacesOptions {
  /** Whether they may take this much memory, in bytes. Default: there is no limit. */
  readonly hasRoomFor?: (bytes: number) => boolean;
}

/** The memory of a group's entry, beside the fingerprints. */
const groupBytes = 256;

/** More new traces than this enter the directory only when a query needs it. That takes 0.4 s for a million. */
const indexedAtOnceMax = 100_000;
/** Until then, a query compares fingerprints directly, for up to this many passes over all. A million take 3 ms. */
const comparisonsMax = 16;

/** After a refused query, callers should name fewer groups for this time. Later, more may fit, because compaction has replaced files. */
const tooSmallMs = 600_000;

const tracesIn = (groups: readonly Known[]): number =>
  groups.reduce((sum, known) => sum + known.fingerprints.length, 0);

/**
 * Remembers which groups contain spans of which traces. Files are added and removed all the time, so each query names
 * its groups, and only new ones are read. Groups that the last query didn't name, and that no other query uses, are
 * removed.
 */
export class TracePlaces {
  readonly #hasRoomFor: (bytes: number) => boolean;
  #directory = new TraceDirectory();
  readonly #known = new Map<string, Known>();
  /** The groups that aren't in the directory yet. */
  readonly #pending = new Set<Known>();
  #pendingTraces = 0;
  #last: ReadonlySet<string> = new Set();
  #traces = 0;
  #numbers = 0;
  #tooSmallUntilMs = 0;

  constructor({ hasRoomFor = () => true }: TracePlacesOptions = {}) {
    this.#hasRoomFor = hasRoomFor;
  }

  /** The memory that they take. */
  get bytes(): number {
    return this.#bytesWith(0);
  }

  /** Whether they contain nothing. */
  get isEmpty(): boolean {
    return this.#known.size === 0;
  }

  /** Whether a query has been refused lately because of too many traces. */
  get wasTooSmall(): boolean {
    return performance.now() < this.#tooSmallUntilMs;
  }

  /** @throws TooManyTracesError */
  async use(groups: readonly SpanGroup[]): Promise<PlacesInUse> {
    const used = new Map<SpanGroup, Known>();
    const release = (): void => {
      for (const known of used.values()) known.users--;
      used.clear();
    };
    const take = (group: SpanGroup, known: Known): void => {
      known.users++;
      used.set(group, known);
    };
    try {
      const missing = groups.filter((group) => {
        const known = this.#known.get(group.key);
        if (known !== undefined) take(group, known);
        return known === undefined;
      });
      const fingerprints = await Promise.all(missing.map((group) => group.fingerprints()));
      // Groups that only an earlier query needed make room first. Otherwise, they could keep every later query out.
      this.#last = new Set(groups.map(({ key }) => key));
      const slice = new TimeSlice(undefined);
      for (const _ of this.#forgetUnused()) await slice.pause();
      const added: Known[] = [];
      for (const [i, group] of missing.entries()) {
        // Another query may have added it since.
        if (!this.#known.has(group.key)) added.push(this.#add(group, fingerprints[i]!));
        take(group, this.#known.get(group.key)!);
        await slice.pause();
      }
      if (tracesIn(added) <= indexedAtOnceMax) await this.#index(added);
    } catch (error) {
      release();
      throw error;
    }
    const own = new Map([...used].map(([group, { number }]) => [number, group]));
    const groupsOf = (fingerprint: number): SpanGroup[] => {
      const numbers = [...this.#directory.groupsOf(fingerprint)];
      for (const { number, fingerprints } of this.#pending) if (has(fingerprints, fingerprint)) numbers.push(number);
      return numbers.flatMap((number) => own.get(number) ?? []);
    };
    let compared = 0;
    const sharedWith = async (group: SpanGroup, among: Iterable<SpanGroup>): Promise<ReadonlySet<number>> => {
      const known = used.get(group)!;
      if (this.#pending.size > 0 && compared < comparisonsMax * this.#traces) {
        const others = [...among].flatMap((other) => (other === group ? [] : used.get(other)!));
        compared += tracesIn(others);
        return inCommon(
          known.fingerprints,
          others.map(({ fingerprints }) => fingerprints),
        );
      }
      if (this.#pending.size > 0) await this.#index([...this.#pending]);
      return this.#directory.sharedIn(known.number);
    };
    const sharedIn = (group: SpanGroup) => sharedWith(group, used.keys());
    const neighboursOf = async (group: SpanGroup, among: ReadonlySet<SpanGroup>) =>
      [...new Set([...(await sharedWith(group, among))].flatMap(groupsOf))].filter((other) => among.has(other));
    return { sharedIn, groupsOf, neighboursOf, release };
  }

  /** Adds groups to the directory, unless another query does so first. */
  async #index(groups: readonly Known[]): Promise<void> {
    // A directory that grows again and again copies its entries each time, the last time for longest.
    this.#directory.reserve(tracesIn(groups));
    const slice = new TimeSlice(undefined);
    for (const known of groups) {
      if (this.#removePending(known)) this.#directory.add(known.number, known.fingerprints);
      await slice.pause();
    }
  }

  #removePending(known: Known): boolean {
    const wasPending = this.#pending.delete(known);
    if (wasPending) this.#pendingTraces -= known.fingerprints.length;
    return wasPending;
  }

  /** Forgets everything that no query uses at the moment. */
  clear(): void {
    this.#last = new Set();
    for (const _ of this.#forgetUnused());
  }

  #bytesWith(more: number): number {
    return (
      this.#directory.bytesWith(this.#pendingTraces + more) + 4 * (this.#traces + more) + groupBytes * this.#known.size
    );
  }

  #add(group: SpanGroup, fingerprints: Uint32Array): Known {
    if (!this.#hasRoomFor(this.#bytesWith(fingerprints.length) + groupBytes)) {
      this.#tooSmallUntilMs = performance.now() + tooSmallMs;
      throw new TooManyTracesError(
        'LIMIT',
        'the query needs to know where the spans of too many traces are; use a shorter time range',
        'traceFilterBytesMax',
      );
    }
    const known = { number: this.#numbers++, fingerprints: sorted(fingerprints), users: 0 };
    this.#known.set(group.key, known);
    this.#pending.add(known);
    this.#pendingTraces += fingerprints.length;
    this.#traces += fingerprints.length;
    return known;
  }

  /** Forgets the groups that no query uses and that the last one didn't name, one with each step. */
  *#forgetUnused(): Generator<void> {
    const isNeeded = (key: string, { users }: Known): boolean => users > 0 || this.#last.has(key);
    if (![...this.#known].some(([key, known]) => isNeeded(key, known))) {
      this.#known.clear();
      this.#directory = new TraceDirectory();
      this.#pending.clear();
      this.#traces = this.#pendingTraces = 0;
    }
    for (const [key, known] of this.#known) {
      if (isNeeded(key, known)) continue;
      this.#known.delete(key);
      this.#traces -= known.fingerprints.length;
      if (!this.#removePending(known)) this.#directory.remove(known.number, known.fingerprints);
      yield;
    }
  }
}
