import { HashIndex, withCapacity } from '@signaldb/hash';

/** A series is active for at least this long after its last sample. */
export const activeMinutes = 20;
/** The time of a series is renewed, and sent to the other acceptors, only this often. */
export const renewalMinutes = 5;

/** The active series or log streams of a tenant: their 64-bit hashes, and the minute in which each was last renewed. */
export class ActiveSet {
  /** By the first half of the hash. */
  #index = new HashIndex();
  #seconds = new Int32Array(8);
  #minutes = new Int32Array(8);

  get size(): number {
    return this.#index.size;
  }

  /** The minute of a series, or undefined if it isn't active. */
  minuteOf(first: number, second: number): number | undefined {
    const entry = this.#find(first, second);
    return entry < 0 ? undefined : this.#minutes[entry];
  }

  /** Adds a series, or moves its minute forward. */
  put(first: number, second: number, minute: number): void {
    let entry = this.#find(first, second);
    if (entry >= 0 && this.#minutes[entry]! >= minute) return;
    if (entry < 0) {
      entry = this.#index.add(first);
      this.#seconds = withCapacity(this.#seconds, entry + 1);
      this.#minutes = withCapacity(this.#minutes, entry + 1);
      this.#seconds[entry] = second;
    }
    this.#minutes[entry] = minute;
  }

  /** Removes the series that aren't active any more. */
  expire(nowMinute: number): void {
    const oldest = nowMinute - activeMinutes - renewalMinutes;
    const [index, seconds, minutes] = [this.#index, this.#seconds, this.#minutes.subarray(0, this.size)];
    if (minutes.every((minute) => minute >= oldest)) return;
    this.#index = new HashIndex();
    this.#seconds = new Int32Array(8);
    this.#minutes = new Int32Array(8);
    minutes.forEach((minute, entry) => {
      if (minute >= oldest) this.put(index.hashOf(entry), seconds[entry]!, minute);
    });
  }

  /** The series that are active at the call, in chunks: the halves of each hash, and its age in minutes. */
  *chunks(nowMinute: number, sizeMax: number): Generator<Int32Array> {
    const [index, seconds, minutes, size] = [this.#index, this.#seconds, this.#minutes, this.size];
    for (let from = 0; from < size; from += sizeMax) {
      const chunk = new Int32Array(3 * Math.min(sizeMax, size - from));
      for (let at = 0, entry = from; at < chunk.length; entry++) {
        chunk[at++] = index.hashOf(entry);
        chunk[at++] = seconds[entry]!;
        chunk[at++] = Math.max(0, nowMinute - minutes[entry]!);
      }
      yield chunk;
    }
  }

  #find(first: number, second: number): number {
    let entry = this.#index.find(first);
    while (entry >= 0 && this.#seconds[entry] !== second) entry = this.#index.findNext(entry);
    return entry;
  }
}
