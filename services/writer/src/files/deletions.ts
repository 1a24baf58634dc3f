import { setTimeout as sleep } from 'node:timers/promises';
import type { ObjectStore } from '@signaldb/object-store';
import { withSideFiles } from '@signaldb/tables';

/** How many URIs may wait for their deletion. Further ones are found as orphans later. */
const waitingMax = 100_000;

/** Returns those of some files that their table lists again. */
export type ListedAgain = (uris: readonly string[]) => Promise<ReadonlySet<string>>;

interface Batch {
  readonly uris: readonly string[];
  readonly dueMs: number;
  readonly listedAgain: ListedAgain | undefined;
}

/** Files that no snapshot refers to. They are deleted when no query can still be reading them. */
export class Deletions {
  readonly #store: ObjectStore;
  readonly #graceMs: number;
  readonly #batches: Batch[] = [];
  #count = 0;

  constructor(store: ObjectStore, graceMs: number) {
    this.#store = store;
    this.#graceMs = graceMs;
  }

  /** The number of files that wait, without their side files. */
  get count(): number {
    return this.#count;
  }

  /** The files that wait. */
  get uris(): string[] {
    return this.#batches.flatMap(({ uris }) => uris);
  }

  add(uris: readonly string[], listedAgain?: ListedAgain): void {
    if (uris.length === 0 || this.#count >= waitingMax) return;
    this.#batches.push({ uris, listedAgain, dueMs: performance.now() + this.#graceMs });
    this.#count += uris.length;
  }

  /**
   * Deletes the files that have waited long enough. Returns their number. Throws ObjectStoreError. The remaining files
   * stay in the list, and a file that couldn't be deleted waits again, so that it doesn't prevent the deletion of
   * others.
   * @param graceMsMax shortens the wait
   */
  async run(signal: AbortSignal, graceMsMax = Infinity): Promise<number> {
    const earlyMs = Math.max(0, this.#graceMs - graceMsMax);
    let deleted = 0;
    for (let next = this.#batches[0]; next && next.dueMs - earlyMs <= performance.now(); next = this.#batches[0]) {
      signal.throwIfAborted();
      this.#batches.shift();
      try {
        const kept = await next.listedAgain?.(next.uris);
        const keys = next.uris.flatMap((uri) => (kept?.has(uri) ? [] : filesOf(this.#store.keyOf(uri))));
        await this.#store.delete(keys, { signal });
      } catch (error) {
        this.#batches.push({ ...next, dueMs: performance.now() + this.#graceMs });
        throw error;
      }
      this.#count -= next.uris.length;
      deleted += next.uris.length;
    }
    return deleted;
  }

  /** Waits until everything could be deleted. Throws ObjectStoreError, or the signal's reason. */
  async finish(signal: AbortSignal): Promise<void> {
    for (let next = this.#batches[0]; next; next = this.#batches[0]) {
      await sleep(Math.max(0, next.dueMs - performance.now()), undefined, { signal });
      await this.run(signal);
    }
  }
}

/** The files that are deleted together with a file: the side files of a data file. Manifests have none. */
const filesOf = (key: string): string[] => (key.endsWith('.parquet') ? withSideFiles(key) : [key]);
