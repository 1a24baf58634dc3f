import type { WireReader } from '@signaldb/otlp';
import { KeyValueCursor } from '../attributes/any-value-json.ts';
import { HashKind, SeriesHash } from './series-hash.ts';

/** Keys are compared with each other, so further attributes are hashed with their position instead. */
const unorderedMax = 256;

const empty = new SeriesHash();
empty.reset(HashKind.Attributes);

/**
 * Hashes OTLP attributes in any order. Senders that take them from a hash map, such as the Collector's processor
 * `k8sattributes`, change the order with each request. Only the order of attributes with the same key counts.
 */
export class AttributesHash {
  readonly #set = new SeriesHash();
  readonly #member = new SeriesHash();
  readonly #entry = new KeyValueCursor();
  /** A lane of each key's hash. */
  readonly #keys = new Int32Array(unorderedMax);
  #count = 0;

  clear(): void {
    this.#set.copy(empty);
    this.#count = 0;
  }

  /** Adds a KeyValue. `wire` is at the length of its field, and after the field afterwards. */
  add(wire: WireReader, outerEnd: number): void {
    const member = this.#member;
    const entry = this.#entry;
    const end = (wire.length(outerEnd) + wire.pos) | 0;
    entry.read(wire, wire.pos, end);
    member.copy(empty);
    member.addBytes(wire, entry.keyPos, entry.keyEnd - entry.keyPos);
    const rank = this.#rankOf(member.a);
    member.addBytes(wire, entry.valuePos, entry.valueEnd - entry.valuePos);
    if (rank > 0) member.addWord(rank);
    this.#set.addMember(member);
    wire.pos = end;
  }

  /** The number of earlier attributes with this key. */
  #rankOf(key: number): number {
    const keys = this.#keys;
    const count = this.#count++;
    if (count >= unorderedMax) return count;
    let rank = 0;
    for (let i = 0; i < count; i++) if (keys[i] === key) rank++;
    keys[count] = key;
    return rank;
  }

  addTo(hash: SeriesHash): void {
    hash.addHash(this.#set.a, this.#set.b, this.#set.c);
  }
}
