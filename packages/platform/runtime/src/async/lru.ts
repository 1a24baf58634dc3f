import { LRUCache } from 'lru-cache';
import { orAborted } from './abort.ts';

/**
 * A bounded cache of promises. Each value is created once, failures aren't kept, and the least recently used value is
 * removed first.
 */
export class Lru<V> {
  readonly #ready: LRUCache<string, Promise<V>>;
  /** Values that are being created. They have no weight yet. */
  readonly #pending = new Map<string, Promise<V>>();
  readonly #weightOf: (value: V) => number;

  constructor(weightMax: number, weightOf: (value: V) => number = () => 1) {
    this.#ready = new LRUCache({ maxSize: wholeWeight(weightMax) });
    this.#weightOf = weightOf;
  }

  get weight(): number {
    return this.#ready.calculatedSize;
  }

  /** Whether a value is kept and needn't be waited for. */
  has(key: string): boolean {
    return this.#ready.has(key);
  }

  delete(key: string): void {
    this.#ready.delete(key);
  }

  deleteWhere(matches: (key: string) => boolean): void {
    for (const key of [...this.#ready.keys()].filter(matches)) this.#ready.delete(key);
  }

  get(key: string, make: () => Promise<V>): Promise<V> {
    const known = this.#ready.get(key) ?? this.#pending.get(key);
    if (known !== undefined) return known;
    const made = make();
    this.#pending.set(key, made);
    made.then(
      (value) => {
        this.#pending.delete(key);
        this.#ready.set(key, made, { size: wholeWeight(this.#weightOf(value)) });
      },
      () => this.#pending.delete(key),
    );
    return made;
  }

  /**
   * The same for a value whose creation ends when the query that began it is stopped. Then another query that waits for
   * the value creates it again. Stops waiting when `signal` aborts.
   */
  async getShared(key: string, make: () => Promise<V>, signal?: AbortSignal): Promise<V> {
    for (;;) {
      let isOwn = false;
      const value = this.get(key, () => {
        isOwn = true;
        return make();
      });
      try {
        return await orAborted(value, signal);
      } catch (error) {
        signal?.throwIfAborted();
        if (isOwn) throw error;
      }
    }
  }
}

/** The library takes only positive whole numbers. */
const wholeWeight = (weight: number): number => Math.max(1, Math.ceil(weight));
