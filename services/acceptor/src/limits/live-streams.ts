import { crc32 } from 'node:zlib';
import { liveSeconds } from '@signaldb/otlp-rows';

/** For all tenants together. Known streams keep their places, so a flood displaces none. */
const streamsMax = 100_000;

/** The log streams of the last 10 to 20 minutes, by a 32-bit hash. They pass their tenant's first limit. */
export class LiveStreams {
  #current = new Set<number>();
  /** Those without a line since the last rotation. */
  #earlier = new Set<number>();
  #minutes = 0;

  add(tenant: string, hashes: readonly number[]): void {
    const seed = crc32(tenant);
    for (const hash of hashes)
      if (this.#earlier.delete(hash ^ seed) || this.#current.size + this.#earlier.size < streamsMax)
        this.#current.add(hash ^ seed);
  }

  has(tenant: string, hash: number): boolean {
    const key = hash ^ crc32(tenant);
    return this.#current.has(key) || this.#earlier.has(key);
  }

  /** Call it once a minute. */
  expire(): void {
    if (++this.#minutes % (liveSeconds / 60) === 0) [this.#earlier, this.#current] = [this.#current, new Set()];
  }
}
