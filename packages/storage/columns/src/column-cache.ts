interface Entry {
  readonly key: string;
  readonly value: unknown;
  bytes: number;
  /** Greater for entries that were used later. */
  used: number;
  /** Its position in the list of all entries. */
  place: number;
}

export interface ColumnCacheOptions {
  readonly bytesMax: number;
  /** Like `Math.random`. */
  readonly random?: () => number;
}

/** Tells the cache that a value now takes more memory, or less if `bytes` is negative. */
export type Charge = (bytes: number) => void;

/**
 * Keeps decoded columns, up to a limit in bytes. To make room, it picks two entries at random and removes the one that
 * wasn't used for longer. If it always removed the least recently used one, a query that reads slightly more than fits
 * would find nothing when it runs again. Code that still uses a removed column can continue to do so.
 */
export class ColumnCache {
  readonly #entries = new Map<string, Entry>();
  readonly #list: Entry[] = [];
  readonly #bytesMax: number;
  readonly #random: () => number;
  #bytes = 0;
  #uses = 0;
  #hits = 0;
  #misses = 0;

  constructor({ bytesMax, random = Math.random }: ColumnCacheOptions) {
    this.#bytesMax = bytesMax;
    this.#random = random;
  }

  /** The bytes of everything in the cache. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The number of successful look-ups. */
  get hits(): number {
    return this.#hits;
  }

  get misses(): number {
    return this.#misses;
  }

  /** The value of this key, which then counts as just used. */
  get<T>(key: string): T | undefined {
    const entry = this.#entries.get(key);
    if (!entry) {
      this.#misses++;
      return undefined;
    }
    this.#hits++;
    entry.used = ++this.#uses;
    return entry.value as T;
  }

  /** Like `get`, but doesn't count as use. */
  peek<T>(key: string): T | undefined {
    return this.#entries.get(key)?.value as T | undefined;
  }

  /** Adds the value that `make` returns. If its size changes later, it has to call `charge`. */
  add<T>(key: string, make: (charge: Charge) => T): T {
    let early = 0;
    let entry: Entry | undefined;
    const value = make((bytes) => {
      if (!entry) early += bytes;
      else if (this.#entries.get(key) === entry) {
        entry.bytes += bytes;
        this.#grow(bytes);
      }
    });
    const former = this.#entries.get(key);
    if (former) this.#remove(former);
    entry = { key, value, bytes: early, used: ++this.#uses, place: this.#list.length };
    this.#entries.set(key, entry);
    this.#list.push(entry);
    this.#grow(early);
    return value;
  }

  /** The value of this key. If there is none, `make` creates it and states its size. */
  derived<T>(key: string, make: () => { readonly value: T; readonly bytes: number }): T {
    const known = this.get<{ readonly value: T }>(key);
    if (known) return known.value;
    return this.add(key, (charge) => {
      const made = make();
      charge(made.bytes);
      return made;
    }).value;
  }

  /** Removes entries of about this size together. Returns their size. */
  shrink(bytes: number): number {
    const before = this.#bytes;
    this.#keepWithin(before - bytes);
    return before - this.#bytes;
  }

  delete(key: string): void {
    const entry = this.#entries.get(key);
    if (entry) this.#remove(entry);
  }

  deleteWhere(matches: (key: string) => boolean): void {
    for (const entry of this.#list.filter(({ key }) => matches(key))) this.#remove(entry);
  }

  #grow(bytes: number): void {
    this.#bytes += bytes;
    this.#keepWithin(this.#bytesMax);
  }

  #keepWithin(bytesMax: number): void {
    while (this.#bytes > bytesMax && this.#list.length > 0) {
      const [a, b] = [this.#anyEntry(), this.#anyEntry()];
      this.#remove(a.used < b.used ? a : b);
    }
  }

  #anyEntry(): Entry {
    return this.#list[Math.floor(this.#random() * this.#list.length)]!;
  }

  #remove({ key, bytes, place }: Entry): void {
    this.#entries.delete(key);
    this.#bytes -= bytes;
    const last = this.#list.pop()!;
    if (last.key === key) return;
    this.#list[place] = last;
    last.place = place;
  }
}
