/** A backlog fills a window if it is both this old and large enough. */
const windowMs = 300;
/** A writer that receives nothing for so long is unavailable, and the WAL takes what arrives: at last, bulk writes too. */
const [silentMsMax, bulkSilentMsMax] = [3000, 10_000];
/** For so long, the writer is told of a rejection. */
const rejectedMsMax = 5000;
/** While a writer catches up, new requests may use this share of its speed. */
const newShare = 3 / 4;

/**
 * The writes that are in the WAL, but not at the writer yet. Every query waits for them, whatever their signal. So
 * writes wait while this is large, and a storm or a load is slowed to the writer's speed.
 */
export class WriterBacklog {
  readonly #windowBytes: number;
  readonly #flush: () => void;
  readonly #now: () => number;
  /** Runs of requests, each with its last LSN. */
  readonly #runs: { lsn: number; bytes: number; readonly atMs: number }[] = [];
  #bytes = 0;
  /** The part that has arrived while the writer was unavailable. */
  #excusedBytes = 0;
  #movedMs = 0;
  #flushedLsn = 0;
  #isBroken = false;
  #backPressureMs = Number.NEGATIVE_INFINITY;
  #rejectedMs = Number.NEGATIVE_INFINITY;

  /** @param flush sends the rows that wait for their batch to fill */
  constructor(windowBytes: number, flush: () => void, now: () => number = () => performance.now()) {
    this.#windowBytes = windowBytes;
    this.#flush = flush;
    this.#now = now;
  }

  add(lsn: number, bytes: number): void {
    const last = this.#runs.at(-1);
    if (!last) this.#movedMs = this.#now();
    // Only an outage makes the list long.
    if (last && this.#runs.length > 1000 && last.bytes < this.#windowBytes) {
      last.lsn = lsn;
      last.bytes += bytes;
    } else this.#runs.push({ lsn, bytes, atMs: this.#now() });
    this.#bytes += bytes;
  }

  /** Call this when the writer has received everything up to an LSN. */
  received(lsn: number): void {
    while (this.#runs.length > 0 && this.#runs[0]!.lsn <= lsn) {
      const { bytes } = this.#runs.shift()!;
      this.#bytes -= bytes;
      this.#excusedBytes =
        this.#bytes < this.#windowBytes ? 0 : Math.max(0, this.#excusedBytes - (1 - newShare) * bytes);
      this.#movedMs = this.#now();
      this.#isBroken = false;
    }
  }

  /** Call this when the stream to the writer has broken. */
  disconnected(): void {
    this.#isBroken = true;
  }

  /** Call this when a request was rejected in an overload. */
  rejected(): void {
    this.#rejectedMs = this.#now();
  }

  /** Whether that has just happened. The writer then postpones work. */
  get hasRejected(): boolean {
    return this.#now() - this.#rejectedMs < rejectedMsMax;
  }

  /** Call this when the writer says that its encoder is behind, or no longer. */
  setBackPressure(isActive: boolean): void {
    this.#backPressureMs = isActive ? this.#now() : Number.NEGATIVE_INFINITY;
  }

  /**
   * Whether the backlog is smaller than so many windows. Back-pressure from the writer counts as one window.
   * @param patienceMs after this silence of the writer, a request that may use several windows goes to the WAL anyway
   */
  hasRoom(windows: number, patienceMs = silentMsMax): boolean {
    if (windows <= 1 && this.#now() - this.#backPressureMs <= bulkSilentMsMax) return false;
    if (this.#bytes - this.#excusedBytes < windows * this.#windowBytes) return true;
    if (this.#now() - this.#runs[0]!.atMs < windows * windowMs) return true;
    if (this.#flushedLsn < this.#runs[0]!.lsn) {
      this.#flushedLsn = this.#runs.at(-1)!.lsn;
      this.#flush();
    }
    const silentMs = this.#isBroken ? Infinity : this.#now() - this.#movedMs;
    if (silentMs <= bulkSilentMsMax) return windows > 1 && silentMs > patienceMs;
    this.#excusedBytes = this.#bytes;
    return true;
  }
}
