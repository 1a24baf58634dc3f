import { HashIndex } from '@signaldb/hash';

/** Takes the place of a group's number in the entries of a removed group. */
const removed = -1;

/**
 * Tells which row groups contain spans of which traces, by the fingerprints of their ids. Traces with the same
 * fingerprint aren't distinguished. So a returned group may contain no span of the trace, but none is missed.
 */
export class TraceDirectory {
  /** Has an entry for each trace in each group. Those of removed groups stay until the index is full and is rebuilt. */
  #index = new HashIndex();
  /** The group of each entry. Its length is the capacity of the index. */
  #groups = new Int32Array(0);
  #liveEntries = 0;
  /** The fingerprints that each group has had in common with others, at some time. */
  readonly #shared = new Map<number, Set<number>>();
  #sharedCount = 0;

  /** Its size in memory after `more` fingerprints were added. */
  bytesWith(more: number): number {
    const capacity = this.#hasRoomFor(more) ? this.#groups.length : this.#capacityFor(more);
    return HashIndex.bytesFor(capacity) + 4 * capacity + 64 * this.#sharedCount;
  }

  add(group: number, fingerprints: Uint32Array): void {
    this.reserve(fingerprints.length);
    for (const fingerprint of fingerprints) {
      const newest = this.#liveFrom(this.#index.find(fingerprint));
      if (newest >= 0) {
        if (this.#groups[newest] === group) continue;
        // Older groups with this trace were noted when the next one was added.
        this.#noteShared(this.#groups[newest]!, fingerprint);
        this.#noteShared(group, fingerprint);
      }
      this.#groups[this.#index.add(fingerprint)] = group;
      this.#liveEntries++;
    }
  }

  remove(group: number, fingerprints: Uint32Array): void {
    this.#sharedCount -= this.#shared.get(group)?.size ?? 0;
    this.#shared.delete(group);
    for (const fingerprint of fingerprints) {
      let entry = this.#index.find(fingerprint);
      while (entry >= 0 && this.#groups[entry] !== group) entry = this.#index.findNext(entry);
      if (entry < 0) continue;
      this.#groups[entry] = removed;
      this.#liveEntries--;
    }
  }

  /**
   * The traces of a group of which other groups have spans, too. There are usually few of them, so they are noted when
   * groups are added.
   */
  sharedIn(group: number): ReadonlySet<number> {
    const shared = this.#shared.get(group) ?? new Set();
    for (const fingerprint of shared) {
      const newest = this.#liveFrom(this.#index.find(fingerprint));
      if (this.#liveFrom(this.#index.findNext(newest)) >= 0) continue;
      shared.delete(fingerprint);
      this.#sharedCount--;
    }
    return shared;
  }

  /** The groups with a trace, in the order in which they were added. */
  groupsOf(fingerprint: number): readonly number[] {
    const groups: number[] = [];
    for (let entry = this.#index.find(fingerprint); entry >= 0; entry = this.#index.findNext(entry))
      if (this.#groups[entry] !== removed) groups.push(this.#groups[entry]!);
    return groups.reverse();
  }

  /** Makes room for `more` fingerprints. */
  reserve(more: number): void {
    if (this.#hasRoomFor(more)) return;
    const groups = new Int32Array(this.#capacityFor(more));
    const index = new HashIndex(groups.length);
    for (let entry = 0; entry < this.#index.size; entry++)
      if (this.#groups[entry] !== removed) groups[index.add(this.#index.hashOf(entry))] = this.#groups[entry]!;
    this.#groups = groups;
    this.#index = index;
  }

  #hasRoomFor(more: number): boolean {
    return this.#index.size + more <= this.#groups.length;
  }

  #capacityFor(more: number): number {
    return Math.ceil(1.5 * (this.#liveEntries + more));
  }

  /** The first entry that isn't removed among this one and the older ones of its fingerprint, or -1. */
  #liveFrom(first: number): number {
    let entry = first;
    while (entry >= 0 && this.#groups[entry] === removed) entry = this.#index.findNext(entry);
    return entry;
  }

  #noteShared(group: number, fingerprint: number): void {
    const shared = this.#shared.get(group) ?? new Set();
    if (!shared.has(fingerprint)) this.#sharedCount++;
    this.#shared.set(group, shared.add(fingerprint));
  }
}
