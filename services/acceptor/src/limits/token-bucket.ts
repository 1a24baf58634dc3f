/** After a pause, the bytes of this many seconds may be sent at once. */
export const burstSeconds = 5;

/** A token bucket. It may go into debt, so that a request of any size gets its turn. */
export class TokenBucket {
  /** What may be sent, as of the last `refill`. */
  bytes = Number.POSITIVE_INFINITY;
  capacity = 0;
  #atMs = 0;

  /** Brings the bucket up to date. It takes `seconds` to fill. A greater capacity is available at once. */
  refill(nowMs: number, capacity: number, seconds: number): this {
    const added = (capacity * (nowMs - this.#atMs)) / (1000 * seconds) + Math.max(0, capacity - this.capacity);
    this.bytes = Math.min(capacity, this.bytes + added);
    this.capacity = capacity;
    this.#atMs = nowMs;
    return this;
  }

  get isFull(): boolean {
    return this.bytes >= this.capacity;
  }
}
