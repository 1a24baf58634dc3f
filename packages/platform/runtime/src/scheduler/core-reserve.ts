import type { Host } from './host.ts';

/** A storm rests this many times as long as its thread's wait for a core has exceeded its work. */
const restFactor = 4;
const restMsMax = 300;
/** After such a gap between two slices, there is no storm. */
const gapMsMax = 1000;

/**
 * The kernel divides cores among processes, whatever their classes of work. So while a thread gets less than half of a
 * core, its storm rests between slices, and leaves that time to the other services.
 */
export class CoreReserve {
  readonly #host: Host;
  #last = { atMs: -Infinity, busyMs: 0, idleMs: 0 };
  /** Slices that didn't wait make up for one that does. */
  #savedMs = 0;
  #untilMs = 0;

  constructor(host: Host) {
    this.#host = host;
  }

  get isResting(): boolean {
    return this.#host.now() < this.#untilMs;
  }

  /** Call this after each slice of work that may rest. @param isStorm whether further surges or queries wait */
  afterSlice(isStorm: boolean): void {
    const host = this.#host;
    const [last, now] = [this.#last, { atMs: host.now(), busyMs: host.busyMs(), idleMs: host.idleMs() }];
    this.#last = now;
    const [ms, busyMs] = [now.atMs - last.atMs, now.busyMs - last.busyMs];
    const waitedMs = ms - busyMs - (now.idleMs - last.idleMs);
    const restMs = isStorm && ms < gapMsMax ? restFactor * (waitedMs - busyMs) - this.#savedMs : 0;
    this.#untilMs = now.atMs + Math.min(restMs, restMsMax);
    this.#savedMs = Math.max(0, Math.min(-restMs, restMsMax));
  }
}
