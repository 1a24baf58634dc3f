import { orAborted } from '../async/abort.ts';
import { type CacheCounts, countsOf } from './cache-usage.ts';

export interface CacheOptions<V = unknown> {
  /** The label of its metrics. Caches of one name are added up. A cache of one query or job needs none. */
  readonly name?: string | undefined;
  readonly bytesMax?: number;
  readonly entriesMax?: number;
  /** An entry is removed this long after it was added. */
  readonly ageMsMax?: number;
  /**
   * With a source of random numbers, the cache evicts the less recently used of two random entries. Under strict LRU, a
   * scan of slightly more than fits would find nothing when it runs again.
   */
  readonly random?: () => number;
  /** Called for a value that was evicted, deleted or replaced. */
  onRemoved?(value: V): void;
}

/** Tells the cache that a value now takes more memory, or less if `bytes` is negative. */
export type Charge = (bytes: number) => void;

interface Entry<V, K> {
  readonly key: K;
  readonly value: V;
  bytes: number;
  /** Greater for entries that were used later. */
  used: number;
  /** Its position in the array from which random entries are picked. */
  index: number;
  older: Entry<V, K> | undefined;
  newer: Entry<V, K> | undefined;
  expiry: NodeJS.Timeout | undefined;
}

/**
 * A bounded map that evicts the least recently used entries. A value that alone exceeds the limit isn't kept. If values of
 * several types share a cache, their keys tell them apart, and each call names its type.
 */
export class Cache<V = unknown, K = string> {
  readonly bytesMax: number;
  readonly #options: CacheOptions<V>;
  readonly #counts: CacheCounts;
  readonly #entries = new Map<K, Entry<V, K>>();
  readonly #array: Entry<V, K>[] = [];
  readonly #loading = new Map<K, Promise<V>>();
  #oldest: Entry<V, K> | undefined;
  #newest: Entry<V, K> | undefined;
  #bytes = 0;
  #uses = 0;
  /** The uses at the last calls of `age`. */
  readonly #periodEnds: number[] = [];

  constructor(options: CacheOptions<V>) {
    this.#options = options;
    this.bytesMax = options.bytesMax ?? Infinity;
    this.#counts = countsOf(options.name, this);
  }

  get bytes(): number {
    return this.#bytes;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Counts as a hit or a miss, and as a use of the entry. */
  get<T extends V = V>(key: K): T | undefined {
    return this.#use(key)?.value as T | undefined;
  }

  /** Like `get`, but counts as nothing. */
  peek<T extends V = V>(key: K): T | undefined {
    return this.#entries.get(key)?.value as T | undefined;
  }

  has(key: K): boolean {
    return this.#entries.has(key);
  }

  /** The least recently used one comes first. */
  *values(): Generator<V> {
    for (let entry = this.#oldest; entry; entry = entry.newer) yield entry.value;
  }

  /** Adds or replaces a value, and returns it. */
  set<T extends V>(key: K, value: T, bytes = 0): T {
    this.#insert(key, value, bytes);
    return value;
  }

  /** Adds the value that `make` returns. It states its size by calling `charge`, at once or when it grows. */
  add<T extends V>(key: K, make: (charge: Charge) => T): T {
    let earlyBytes = 0;
    let entry: Entry<V, K> | undefined;
    const value = make((bytes) => {
      if (!entry) earlyBytes += bytes;
      else if (this.#entries.get(key) === entry) {
        entry.bytes += bytes;
        this.#bytes += bytes;
        this.#evict(this.bytesMax);
      }
    });
    entry = this.#insert(key, value, earlyBytes);
    return value;
  }

  /** The value of a key. If there is none, `make` creates it. */
  memo<T extends V>(key: K, make: () => T, bytesOf?: (value: T) => number): T {
    const known = this.#use(key);
    if (known) return known.value as T;
    const value = make();
    return this.set(key, value, bytesOf?.(value));
  }

  /** Like `memo`, for a value that takes time. Concurrent callers share one call of `make`. A failure isn't kept. */
  load<T extends V>(key: K, make: () => Promise<T>, bytesOf?: (value: T) => number): Promise<T> {
    const known = this.#use(key);
    if (known) return Promise.resolve(known.value as T);
    if (!this.#loading.has(key)) {
      const loading = make().finally(() => this.#loading.delete(key));
      this.#loading.set(key, loading);
      // Callers get the failure from `loading` itself.
      loading.then((value) => this.set(key, value, bytesOf?.(value))).catch(() => {});
    }
    return this.#loading.get(key) as Promise<T>;
  }

  /**
   * Like `load`, for a `make` that fails when the query that called it is cancelled. Another query that waits for the
   * value then loads it itself. Stops waiting when `signal` aborts.
   */
  async loadCancellable<T extends V>(
    key: K,
    make: () => Promise<T>,
    bytesOf: (value: T) => number,
    signal?: AbortSignal,
  ) {
    for (;;) {
      const isShared = this.#loading.has(key);
      try {
        return await orAborted(this.load(key, make, bytesOf), signal);
      } catch (error) {
        signal?.throwIfAborted();
        if (!isShared) throw error;
      }
    }
  }

  /** Returns whether there was such an entry. */
  delete(key: K): boolean {
    const entry = this.#entries.get(key);
    if (entry) this.#remove(entry);
    return entry !== undefined;
  }

  deleteWhere(matches: (key: K, value: V) => boolean): void {
    for (const entry of this.#array.filter(({ key, value }) => matches(key, value))) this.#remove(entry);
  }

  /** Evicts entries of about this size together. Returns their size. */
  shrink(bytes: number): number {
    const before = this.#bytes;
    this.#evict(before - bytes);
    return before - this.#bytes;
  }

  /** Ends a period, and evicts the entries that weren't used in so many periods. */
  age(periods: number): void {
    if (this.#periodEnds.push(this.#uses) <= periods) return;
    const uses = this.#periodEnds.shift()!;
    while (this.#oldest && this.#oldest.used <= uses) this.#remove(this.#oldest);
  }

  #use(key: K): Entry<V, K> | undefined {
    const entry = this.#entries.get(key);
    if (!entry) {
      this.#counts.misses++;
      return undefined;
    }
    this.#counts.hits++;
    this.#unlink(entry);
    this.#link(entry);
    return entry;
  }

  #insert(key: K, value: V, bytes: number): Entry<V, K> {
    this.delete(key);
    const index = this.#array.length;
    const entry: Entry<V, K> = {
      key,
      value,
      bytes,
      used: 0,
      index,
      older: undefined,
      newer: undefined,
      expiry: undefined,
    };
    if (bytes > this.bytesMax) return entry;
    const { ageMsMax } = this.#options;
    if (ageMsMax !== undefined) entry.expiry = setTimeout(() => this.#remove(entry), ageMsMax).unref();
    this.#entries.set(key, entry);
    this.#array.push(entry);
    this.#link(entry);
    this.#bytes += bytes;
    this.#evict(this.bytesMax);
    return entry;
  }

  #evict(bytesMax: number): void {
    const { entriesMax = Infinity, random } = this.#options;
    while (this.#oldest && (this.#bytes > bytesMax || this.size > entriesMax)) {
      const a = random ? this.#array[Math.floor(random() * this.size)]! : this.#oldest;
      const b = random ? this.#array[Math.floor(random() * this.size)]! : a;
      this.#remove(a.used < b.used ? a : b);
    }
  }

  #remove(entry: Entry<V, K>): void {
    clearTimeout(entry.expiry);
    this.#entries.delete(entry.key);
    this.#bytes -= entry.bytes;
    this.#unlink(entry);
    this.#options.onRemoved?.(entry.value);
    const last = this.#array.pop()!;
    if (last === entry) return;
    this.#array[entry.index] = last;
    last.index = entry.index;
  }

  #link(entry: Entry<V, K>): void {
    entry.used = ++this.#uses;
    entry.older = this.#newest;
    if (this.#newest) this.#newest.newer = entry;
    else this.#oldest = entry;
    this.#newest = entry;
  }

  #unlink(entry: Entry<V, K>): void {
    const { older, newer } = entry;
    if (older) older.newer = newer;
    else this.#oldest = newer;
    if (newer) newer.older = older;
    else this.#newest = older;
    // A `charge` keeps an evicted entry alive, which must not keep its neighbours alive.
    entry.older = undefined;
    entry.newer = undefined;
  }
}
