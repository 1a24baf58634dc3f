// Hedged requests: a read that stays silent for much longer than usual is sent again, and the first response wins.
import type { GetOptions, ObjectIdentity, ObjectStore } from '@signaldb/object-store';
import { Semaphore } from '@signaldb/runtime/async';

/** The bytes of a response, and the object that they are from. */
export interface Fetched {
  readonly bytes: Uint8Array;
  readonly object: ObjectIdentity;
}

export const unknownObject: ObjectIdentity = { size: Infinity, etag: '' };

const readsAtOnce = 128;
/** Silence is counted in ticks of a timer, so a busy event loop doesn't look like a silent store. */
const tickMs = 25;
const silentTicksMin = 6;
const usualWaitsMax = 3;
const attemptsMax = 3;
/** A store that is slow for all reads must not get twice the requests. Each read earns a part of a repetition. */
const repeatsPerRead = 0.05;
const savedRepeatsMax = 16;

/** Reads from a remote store, with a limit on the open requests. */
export class HedgedReads {
  readonly #store: Pick<ObjectStore, 'get'>;
  readonly #semaphore = new Semaphore({ atOnce: readsAtOnce });
  /** A moving average of the time to the first byte. */
  #usualTicks = 0;
  #savedRepeats = savedRepeatsMax;
  /** The number of requests that repeated a stalled one. */
  repeats = 0;

  constructor(store: Pick<ObjectStore, 'get'>) {
    this.#store = store;
  }

  /** Rejects like `ObjectStore.get`, as soon as one attempt has failed. */
  get(key: string, range: GetOptions['range']): Promise<Fetched> {
    return this.#semaphore.run(() => this.#race(key, range));
  }

  #race(key: string, range: GetOptions['range']): Promise<Fetched> {
    this.#savedRepeats = Math.min(savedRepeatsMax, this.#savedRepeats + repeatsPerRead);
    const { promise, resolve, reject } = Promise.withResolvers<Fetched>();
    const running = new Set<AbortController>();
    let ticks = 0;
    let lastProgress = 0;
    const attempt = (): void => {
      const abort = new AbortController();
      const began = ticks;
      let object = unknownObject;
      const onProgress = (identity: ObjectIdentity): void => {
        if (object === unknownObject) this.#usualTicks += (ticks - began - this.#usualTicks) / 16;
        object = identity;
        lastProgress = ticks;
      };
      lastProgress = ticks;
      running.add(abort);
      this.#store
        .get(key, { range, signal: abort.signal, onProgress })
        .finally(() => running.delete(abort))
        .then((bytes) => resolve({ bytes, object }), reject);
    };
    attempt();
    const timer = setInterval(() => {
      const isStalled = ++ticks - lastProgress >= Math.max(silentTicksMin, usualWaitsMax * this.#usualTicks);
      if (!isStalled || running.size >= attemptsMax || this.#savedRepeats < 1) return;
      this.#savedRepeats--;
      this.repeats++;
      attempt();
    }, tickMs);
    return promise.finally(() => {
      clearInterval(timer);
      for (const abort of running) abort.abort();
    });
  }
}
