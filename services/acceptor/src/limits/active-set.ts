import { HashIndex, withCapacity } from '@signaldb/hash';
import { NamespaceShares } from '@signaldb/otlp-rows';

/** A series is active for at least this long after its last sample. */
export const activeMinutes = 20;
/** The time of a series is renewed, and sent to the other acceptors, only this often. */
export const renewalMinutes = 5;

/** The active series or log streams of a tenant: their 64-bit hashes, and the minute in which each was last renewed. */
export class ActiveSet {
  readonly shares = new NamespaceShares();
  /** By the first half of the hash. */
  #index = new HashIndex();
  #seconds = new Int32Array(8);
  #minutes = new Int32Array(8);
  #namespaces = new Int32Array(8);

  get size(): number {
    return this.#index.size;
  }

  /** The minute of a series, or undefined if it isn't active. */
  minuteOf(first: number, second: number): number | undefined {
    const entry = this.#find(first, second);
    return entry < 0 ? undefined : this.#minutes[entry];
  }

  /** Adds a series, or moves its minute forward. @param namespace its hash, or 0 if there is none or it is unknown */
  put(first: number, second: number, minute: number, namespace: number): void {
    const entry = this.#find(first, second);
    if (entry < 0) {
      this.#add(first, second, minute, namespace);
      this.shares.count(namespace, 1);
      return;
    }
    this.#minutes[entry] = Math.max(minute, this.#minutes[entry]!);
    if (namespace === 0 || this.#namespaces[entry] !== 0) return;
    this.#namespaces[entry] = namespace;
    this.shares.count(0, -1);
    this.shares.count(namespace, 1);
  }

  #add(first: number, second: number, minute: number, namespace: number): void {
    const entry = this.#index.add(first);
    this.#seconds = withCapacity(this.#seconds, entry + 1);
    this.#minutes = withCapacity(this.#minutes, entry + 1);
    this.#namespaces = withCapacity(this.#namespaces, entry + 1);
    this.#seconds[entry] = second;
    this.#minutes[entry] = minute;
    this.#namespaces[entry] = namespace;
  }

  /** Removes the series that aren't active any more. */
  expire(nowMinute: number): void {
    const oldest = nowMinute - activeMinutes - renewalMinutes;
    const [index, seconds, namespaces] = [this.#index, this.#seconds, this.#namespaces];
    const minutes = this.#minutes.subarray(0, this.size);
    if (minutes.every((minute) => minute >= oldest)) return;
    this.#index = new HashIndex();
    this.#seconds = new Int32Array(8);
    this.#minutes = new Int32Array(8);
    this.#namespaces = new Int32Array(8);
    minutes.forEach((minute, entry) => {
      if (minute >= oldest) this.#add(index.hashOf(entry), seconds[entry]!, minute, namespaces[entry]!);
      else this.shares.count(namespaces[entry]!, -1);
    });
  }

  /** The series that are active at the call, in chunks. An entry is the halves of a hash, and its age in minutes. */
  *chunks(nowMinute: number, sizeMax: number): Generator<{ entries: Int32Array; namespaces: Int32Array }> {
    const [index, seconds, minutes, size] = [this.#index, this.#seconds, this.#minutes, this.size];
    const namespaces = this.#namespaces.subarray(0, size);
    for (let from = 0; from < size; from += sizeMax) {
      const entries = new Int32Array(3 * Math.min(sizeMax, size - from));
      for (let at = 0, entry = from; at < entries.length; entry++) {
        entries[at++] = index.hashOf(entry);
        entries[at++] = seconds[entry]!;
        entries[at++] = Math.max(0, nowMinute - minutes[entry]!);
      }
      yield { entries, namespaces: namespaces.subarray(from, from + sizeMax) };
    }
  }

  #find(first: number, second: number): number {
    let entry = this.#index.find(first);
    while (entry >= 0 && this.#seconds[entry] !== second) entry = this.#index.findNext(entry);
    return entry;
  }
}
