// Numbers distinct lists of labels without building a key for each: a hash table with open addressing, whose lists are
// compared text by text. Neighbouring series share most of their texts, so only the others are hashed.
import { PairIndex } from '@signaldb/hash';
import type { Grouping } from '../operators.ts';
import { hasName, type Labels } from './labels.ts';

/** Senders can't choose labels that have the same hash. */
const [seed, secondSeed] = [...crypto.getRandomValues(new Int32Array(2))] as [number, number];
/** In place of the hash of a name. */
const dropped = -1;

/** The result has 30 bits, so V8 stores it without an object. */
function hashOf(text: string): number {
  let hash = seed;
  for (let i = 0; i < text.length; i++) {
    hash = Math.imul(hash ^ text.charCodeAt(i), 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  return hash >>> 2;
}

/** Gives equal numbers, from 0, to series that are equal in some of their labels. */
export class LabelGroups {
  readonly #isKept: ((name: string) => boolean) | undefined;
  /** The text that was last seen at each position, and its hash. */
  readonly #lastTexts: string[] = [];
  readonly #lastHashes: number[] = [];
  /** The positions of the kept names in the last series. */
  readonly #positions: number[] = [];
  /** The kept labels of each group. */
  readonly #labels: Labels[] = [];
  /** Each slot has the number of a group plus 1, and its hash. At least half of them are free. */
  #slots = new Int32Array(16);

  /** @param isKept which labels identify a group. Default: all */
  constructor(isKept?: (name: string) => boolean) {
    this.#isKept = isKept;
  }

  get size(): number {
    return this.#labels.length;
  }

  /** The number of a series' group. A new group gets the `size` before the call. */
  numberOf(labels: Labels): number {
    const lastTexts = this.#lastTexts;
    const lastHashes = this.#lastHashes;
    let kept = 0;
    let hash = seed;
    for (let i = 0; i < labels.length; i += 2) {
      if (i === lastTexts.length || labels[i] !== lastTexts[i]) this.#noteName(i, labels[i]!);
      if (lastHashes[i] === dropped) continue;
      if (labels[i + 1] !== lastTexts[i + 1]) {
        lastTexts[i + 1] = labels[i + 1]!;
        lastHashes[i + 1] = hashOf(labels[i + 1]!);
      }
      this.#positions[kept++] = i;
      hash = Math.imul(Math.imul(hash ^ lastHashes[i]!, 0x85ebca6b) ^ lastHashes[i + 1]!, 0x9e3779b1);
      hash ^= hash >>> 15;
    }
    const slots = this.#slots;
    const mask = slots.length - 2;
    let at = hash & mask;
    for (; slots[at] !== 0; at = (at + 2) & mask)
      if (slots[at + 1] === hash && this.#isGroup(slots[at]! - 1, labels, kept)) return slots[at]! - 1;
    const size = this.#labels.push(this.#keptOf(labels, kept));
    slots[at] = size;
    slots[at + 1] = hash;
    if (4 * size >= slots.length) this.#grow();
    return size - 1;
  }

  /** The labels that identify a group. */
  labelsOf(group: number): Labels {
    return this.#labels[group]!;
  }

  /** Returns the members of each group, by its number. A group may have none if it was added by an earlier call. */
  divide<Member>(members: readonly Member[], labelsOf: (member: Member) => Labels): Member[][] {
    const groups: Member[][] = this.#labels.map(() => []);
    for (const member of members) {
      const group = this.numberOf(labelsOf(member));
      if (group < groups.length) groups[group]!.push(member);
      else groups.push([member]);
    }
    return groups;
  }

  #noteName(position: number, name: string): void {
    this.#lastTexts[position] = name;
    this.#lastHashes[position] = this.#isKept?.(name) === false ? dropped : hashOf(name);
    if (position + 1 < this.#lastTexts.length) return;
    this.#lastTexts.push('');
    this.#lastHashes.push(hashOf(''));
  }

  #isGroup(group: number, labels: Labels, kept: number): boolean {
    const own = this.#labels[group]!;
    const positions = this.#positions;
    if (own.length !== 2 * kept) return false;
    for (let i = 0; i < kept; i++)
      if (own[2 * i + 1] !== labels[positions[i]! + 1] || own[2 * i] !== labels[positions[i]!]) return false;
    return true;
  }

  #keptOf(labels: Labels, kept: number): Labels {
    if (2 * kept === labels.length) return labels;
    const own: string[] = new Array(2 * kept);
    for (let i = 0; i < kept; i++) {
      own[2 * i] = labels[this.#positions[i]!]!;
      own[2 * i + 1] = labels[this.#positions[i]! + 1]!;
    }
    return own;
  }

  #grow(): void {
    const old = this.#slots;
    const slots = new Int32Array(old.length * (old.length < 1 << 16 ? 8 : 2));
    const mask = slots.length - 2;
    for (let from = 0; from < old.length; from += 2) {
      if (old[from] === 0) continue;
      let at = old[from + 1]! & mask;
      while (slots[at] !== 0) at = (at + 2) & mask;
      slots[at] = old[from]!;
      slots[at + 1] = old[from + 1]!;
    }
    this.#slots = slots;
  }
}

/** Numbers the same groups by 64-bit hashes, without keeping their labels. */
export class HashedGroups {
  readonly #isKept: (name: string) => boolean;
  readonly #numbers = new PairIndex();

  constructor(isKept: (name: string) => boolean) {
    this.#isKept = isKept;
  }

  numberOf(labels: Labels): number {
    let [low, high] = [seed, secondSeed];
    for (let i = 0; i < labels.length; i++) {
      if (!this.#isKept(labels[i & ~1]!)) continue;
      const text = labels[i]!;
      // Its length comes first.
      for (let at = -1; at < text.length; at++) {
        const code = at < 0 ? text.length : text.charCodeAt(at);
        low = Math.imul(low ^ code, 0x9e3779b1);
        low ^= low >>> 15;
        high = Math.imul(high ^ code, 0x85ebca6b);
        high ^= high >>> 13;
      }
    }
    return this.#numbers.numberOf(low, high);
  }
}

/** Whether `by`, `without`, `on` or `ignoring` keeps a label. */
export const keptBy =
  ({ without, names }: Grouping) =>
  (name: string): boolean =>
    without ? name !== '__name__' && !hasName(names, name) : hasName(names, name);
