import { HashIndex, withCapacity } from '@signaldb/hash';
import { SeriesShares } from '@signaldb/otlp-rows';

/** A series is active for at least this long after its last sample. */
export const activeMinutes = 20;
/** The time of a series is renewed, and sent to the other acceptors, only this often. */
export const renewalMinutes = 5;

/** The active series or log streams of a tenant: their 64-bit hashes, and the minute in which each was last renewed. */
export class ActiveSet {
  readonly shares = new SeriesShares();
  /** By the first half of the hash. */
  #index = new HashIndex();
  #seconds = new Int32Array(8);
  #minutes = new Int32Array(8);
  #sources = new Int32Array(8);

  get size(): number {
    return this.#index.size;
  }

  /** The minute of a series, or undefined if it isn't active. */
  minuteOf(first: number, second: number): number | undefined {
    const entry = this.#find(first, second);
    return entry < 0 ? undefined : this.#minutes[entry];
  }

  /** Adds a series, or moves its minute forward. @param source its key in `shares`, or 0 if that is unknown */
  put(first: number, second: number, minute: number, source: number): void {
    const entry = this.#find(first, second);
    if (entry < 0) {
      this.#add(first, second, minute, source);
      this.shares.count(source, 1);
      return;
    }
    this.#minutes[entry] = Math.max(minute, this.#minutes[entry]!);
    if (source === 0 || this.#sources[entry] === source) return;
    // Earlier releases have other keys.
    this.shares.count(this.#sources[entry]!, -1);
    this.shares.count(source, 1);
    this.shares.adopt(1);
    this.#sources[entry] = source;
  }

  /** The same for a series that needn't have passed this set's limit. */
  adopt(first: number, second: number, minute: number, source: number): void {
    const before = this.size;
    this.put(first, second, minute, source);
    this.shares.adopt(this.size - before);
  }

  #add(first: number, second: number, minute: number, source: number): void {
    const entry = this.#index.add(first);
    this.#seconds = withCapacity(this.#seconds, entry + 1);
    this.#minutes = withCapacity(this.#minutes, entry + 1);
    this.#sources = withCapacity(this.#sources, entry + 1);
    this.#seconds[entry] = second;
    this.#minutes[entry] = minute;
    this.#sources[entry] = source;
  }

  /** Removes the series that aren't active any more. */
  expire(nowMinute: number): void {
    const oldest = nowMinute - activeMinutes - renewalMinutes;
    const [index, seconds, sources] = [this.#index, this.#seconds, this.#sources];
    const minutes = this.#minutes.subarray(0, this.size);
    if (minutes.every((minute) => minute >= oldest)) return;
    this.#index = new HashIndex();
    this.#seconds = new Int32Array(8);
    this.#minutes = new Int32Array(8);
    this.#sources = new Int32Array(8);
    minutes.forEach((minute, entry) => {
      if (minute >= oldest) this.#add(index.hashOf(entry), seconds[entry]!, minute, sources[entry]!);
      else this.shares.count(sources[entry]!, -1);
    });
  }

  /** The series that are active at the call, in chunks. An entry is the halves of a hash, and its age in minutes. */
  *chunks(nowMinute: number, sizeMax: number): Generator<{ entries: Int32Array; sources: Int32Array }> {
    const [index, seconds, minutes, size] = [this.#index, this.#seconds, this.#minutes, this.size];
    const sources = this.#sources.subarray(0, size);
    for (let from = 0; from < size; from += sizeMax) {
      const entries = new Int32Array(3 * Math.min(sizeMax, size - from));
      for (let at = 0, entry = from; at < entries.length; entry++) {
        entries[at++] = index.hashOf(entry);
        entries[at++] = seconds[entry]!;
        entries[at++] = Math.max(0, nowMinute - minutes[entry]!);
      }
      yield { entries, sources: sources.subarray(from, from + sizeMax) };
    }
  }

  #find(first: number, second: number): number {
    let entry = this.#index.find(first);
    while (entry >= 0 && this.#seconds[entry] !== second) entry = this.#index.findNext(entry);
    return entry;
  }
}
