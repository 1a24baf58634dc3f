import type { Probe } from '@signaldb/runtime';

/** How long to wait before the first probe. Rows usually take less, so probes run only if something is wrong. */
const probeAfterMs = 500;
/**
 * The same after a wait in which something was wrong. The rows may arrive nevertheless, because not all of them need
 * what is missing.
 */
const probeAgainAfterMs = 200;

/**
 * Limits how long a query waits for rows. The wait ends with the call, after a time limit, or when a probe says that
 * something the rows need is unavailable, because waiting longer doesn't help then. Most waits take less than a
 * millisecond. So this has to be cheap: it uses plain timers and doesn't combine signals.
 */
export class BoundedWait {
  readonly #over = new AbortController();
  readonly #call: AbortSignal;
  readonly #probes: readonly Probe[];
  readonly #timeout: NodeJS.Timeout;
  #probing: NodeJS.Timeout;
  #obstacle: string | undefined;
  #isOver = false;
  readonly #stop = (): void => this.#over.abort(stopped);

  constructor(call: AbortSignal, timeoutMs: number, probes: readonly Probe[]) {
    this.#call = call;
    this.#probes = probes;
    this.#timeout = setTimeout(this.#stop, timeoutMs).unref();
    const isFailing = probes.some(({ last }) => last !== undefined);
    this.#probing = this.#probeAfter(isFailing ? probeAgainAfterMs : probeAfterMs);
    if (call.aborted) this.#stop();
    else call.addEventListener('abort', this.#stop, { once: true });
  }

  /** Aborted when the wait has to end. */
  get signal(): AbortSignal {
    return this.#over.signal;
  }

  /** What the rows wait for, if it is known. Used as the end of a sentence. */
  get because(): string {
    return this.#obstacle === undefined ? '' : `: ${this.#obstacle}`;
  }

  /** Call this when the wait is over. */
  end(): void {
    this.#isOver = true;
    clearTimeout(this.#timeout);
    clearTimeout(this.#probing);
    this.#call.removeEventListener('abort', this.#stop);
  }

  #probeAfter(ms: number): NodeJS.Timeout {
    return setTimeout(() => void this.#probe(), ms).unref();
  }

  async #probe(): Promise<void> {
    const reasons = await Promise.all(this.#probes.map((probe) => probe.check()));
    this.#obstacle ??= reasons.find((reason) => reason !== undefined);
    if (this.#obstacle !== undefined) return this.#stop();
    if (!this.#isOver) this.#probing = this.#probeAfter(probeAfterMs);
  }
}

const stopped = new Error('the wait is over');
