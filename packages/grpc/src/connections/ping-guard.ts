const windowMs = 10_000;
// The size of a PING frame and its answer.
const bytesPerPing = 34;

/**
 * Distinguishes normal pings from a flood. Clients ping to keep a connection alive, and to measure its speed as often
 * as data arrives. So pings only count while they make up most of the traffic.
 */
export class PingGuard {
  readonly #pingsMax: number;
  #pings = 0;
  #windowEndsMs = 0;
  #bytesBefore = 0;

  /** @param pingsMax how many pings may arrive within ten seconds */
  constructor(pingsMax: number) {
    this.#pingsMax = pingsMax;
  }

  /**
   * Counts a ping. Returns true if there are too many. `bytes` is the traffic of the connection so far, in both
   * directions.
   */
  ping(nowMs: number, bytes: number): boolean {
    if (nowMs > this.#windowEndsMs) this.#begin(nowMs, bytes);
    if (++this.#pings <= this.#pingsMax) return false;
    const pingBytes = this.#pings * bytesPerPing;
    const otherBytes = bytes - this.#bytesBefore - pingBytes;
    if (otherBytes < pingBytes) return true;
    this.#begin(nowMs, bytes);
    return false;
  }

  #begin(nowMs: number, bytes: number): void {
    this.#windowEndsMs = nowMs + windowMs;
    this.#pings = 0;
    this.#bytesBefore = bytes;
  }
}
