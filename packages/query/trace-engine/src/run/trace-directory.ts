const slotsMin = 16;
/**
 * Special values of `#held`, which says where the traces of a slot's fingerprint are. Other values name the only row group
 * (its number plus 1) or a list of row groups (a negative number).
 */
const [empty, removed] = [0, 0x7fffffff];

/**
 * Tells which row groups contain spans of which traces, by the fingerprints of their ids. Traces with the same
 * fingerprint aren't distinguished. So a returned group may contain no span of the trace, but none is missed.
 */
export class TraceDirectory {
  #fingerprints = new Uint32Array(slotsMin);
  #held = new Int32Array(slotsMin);
  /** Slots that aren't empty. */
  #used = 0;
  /** Slots that are neither empty nor removed. */
  #live = 0;
  readonly #lists: number[][] = [];
  readonly #freeLists: number[] = [];
  /** The fingerprints that each group has had in common with others, at some time. */
  readonly #shared = new Map<number, Set<number>>();

  /** Its size in memory after `more` fingerprints were added. */
  bytesWith(more: number): number {
    return this.#slotsWith(more) * 8 + this.#lists.length * 128;
  }

  add(group: number, fingerprints: Uint32Array): void {
    this.reserve(fingerprints.length);
    for (const fingerprint of fingerprints) this.#addOne(group, fingerprint);
  }

  remove(group: number, fingerprints: Uint32Array): void {
    this.#shared.delete(group);
    for (const fingerprint of fingerprints) {
      const slot = this.#slotOf(fingerprint);
      const held = this.#held[slot]!;
      if (held === group + 1) this.#removeSlot(slot);
      if (held >= 0) continue;
      const list = this.#lists[-held - 1]!;
      const at = list.indexOf(group);
      if (at >= 0) list.splice(at, 1);
      if (list.length > 1) continue;
      if (list.length === 0) this.#removeSlot(slot);
      else this.#held[slot] = list[0]! + 1;
      this.#freeLists.push(-held - 1);
    }
  }

  /**
   * The traces of a group of which other groups have spans, too. There are usually few of them, so they are noted when
   * groups are added.
   */
  sharedIn(group: number): ReadonlySet<number> {
    const shared = this.#shared.get(group) ?? new Set();
    for (const fingerprint of shared) if (this.#held[this.#slotOf(fingerprint)]! >= 0) shared.delete(fingerprint);
    return shared;
  }

  groupsOf(fingerprint: number): readonly number[] {
    const held = this.#held[this.#slotOf(fingerprint)]!;
    if (held === empty || held === removed) return [];
    return held > 0 ? [held - 1] : this.#lists[-held - 1]!;
  }

  #addOne(group: number, fingerprint: number): void {
    const slot = this.#slotOf(fingerprint);
    const held = this.#held[slot]!;
    if (held === empty) {
      this.#fingerprints[slot] = fingerprint;
      this.#used++;
    }
    if (held === empty || held === removed) {
      this.#held[slot] = group + 1;
      this.#live++;
    } else if (held < 0) {
      const list = this.#lists[-held - 1]!;
      if (!list.includes(group)) list.push(group);
      this.#noteShared(group, fingerprint);
    } else if (held !== group + 1) {
      const list = this.#freeLists.pop() ?? this.#lists.length;
      this.#lists[list] = [held - 1, group];
      this.#held[slot] = -list - 1;
      this.#noteShared(held - 1, fingerprint);
      this.#noteShared(group, fingerprint);
    }
  }

  #removeSlot(slot: number): void {
    this.#held[slot] = removed;
    this.#live--;
  }

  #noteShared(group: number, fingerprint: number): void {
    const shared = this.#shared.get(group);
    if (shared) shared.add(fingerprint);
    else this.#shared.set(group, new Set([fingerprint]));
  }

  /** The slot of a fingerprint, or the free slot where it belongs. */
  #slotOf(fingerprint: number): number {
    const mask = this.#held.length - 1;
    let slot = fingerprint & mask;
    while (this.#held[slot] !== empty && this.#fingerprints[slot] !== fingerprint) slot = (slot + 1) & mask;
    return slot;
  }

  /** How many slots there have to be, so that at most half of them are in use. */
  #slotsWith(more: number): number {
    if ((this.#used + more) * 2 <= this.#held.length) return this.#held.length;
    return Math.max(slotsMin, 2 ** Math.ceil(Math.log2((this.#live + more) * 3)));
  }

  /** Makes room for `more` fingerprints. */
  reserve(more: number): void {
    if ((this.#used + more) * 2 <= this.#held.length) return;
    const [fingerprints, held] = [this.#fingerprints, this.#held];
    const slots = this.#slotsWith(more);
    this.#fingerprints = new Uint32Array(slots);
    this.#held = new Int32Array(slots);
    this.#used = this.#live;
    for (let i = 0; i < held.length; i++) {
      if (held[i] === empty || held[i] === removed) continue;
      const slot = this.#slotOf(fingerprints[i]!);
      this.#fingerprints[slot] = fingerprints[i]!;
      this.#held[slot] = held[i]!;
    }
  }
}
