import type { ObjectStat, ObjectStore } from '@signaldb/object-store';
import {
  describeSetAside,
  isSetAsideKey,
  type SetAsideFile,
  type SetAsideRows,
  setAsideRoot,
} from './set-aside-file.ts';

/** The greatest number of files that are kept in memory. */
const filesMax = 100_000;
const readsAtOnce = 16;

/**
 * The files of rows that were set aside: those of the last listing, with the changes that this process has made since.
 */
export class SetAsideFiles {
  readonly #store: ObjectStore;
  readonly #onListed: ((hasAny: boolean) => Promise<void> | undefined) | undefined;
  readonly #files = new Map<string, SetAsideFile>();
  /** Keys that were added or removed since the current listing began. The listing may contain their former state. */
  readonly #changed = new Set<string>();
  #last: Promise<void> = Promise.resolve();
  #next: Promise<void> | undefined;
  #isComplete = false;
  /** When the last successful listing began, by `performance.now()`. */
  #listedAt = Number.NEGATIVE_INFINITY;

  /** @param onListed called after each listing, with whether there are any files */
  constructor(store: ObjectStore, onListed?: (hasAny: boolean) => Promise<void> | undefined) {
    this.#onListed = onListed;
    this.#store = store;
  }

  all(): readonly SetAsideFile[] {
    return [...this.#files.values()];
  }

  /** Whether the last listing had all files. It has a limit. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** Summarises the set-aside files whose rows are missing from the tenant's tables. */
  missingFor(tenant: string): SetAsideSummary[] {
    return this.#files.size === 0 ? [] : summarise(this.all().filter((file) => file.tenant === tenant));
  }

  /** Adds a file that this process has written. */
  add(file: SetAsideFile): void {
    this.#files.set(file.key, file);
    this.#changed.add(file.key);
  }

  /** Deletes files from the store. @throws ObjectStoreError */
  async delete(keys: readonly string[]): Promise<void> {
    await this.#store.delete(keys);
    for (const key of keys) {
      this.#files.delete(key);
      this.#changed.add(key);
    }
  }

  /** Lists the store. The listing begins after the call; concurrent calls share it. @throws ObjectStoreError */
  refresh(): Promise<void> {
    this.#next ??= this.#last.then(() => {
      this.#next = undefined;
      const listing = this.#list();
      this.#last = listing.catch(() => {});
      return listing;
    });
    return this.#next;
  }

  /** Lists the store, unless the last listing is recent enough. @throws ObjectStoreError */
  async refreshAfter(ms: number): Promise<void> {
    if (performance.now() - this.#listedAt >= ms) await this.refresh();
  }

  async #list(): Promise<void> {
    const began = performance.now();
    this.#changed.clear();
    const listed = new Set<string>();
    let isWhole = true;
    const unknown: ObjectStat[] = [];
    for await (const stat of this.#store.list(setAsideRoot)) {
      if (!isSetAsideKey(stat.key)) continue;
      listed.add(stat.key);
      if (!this.#files.has(stat.key)) unknown.push(stat);
      isWhole = listed.size < filesMax;
      if (!isWhole) break;
    }
    for (let from = 0; from < unknown.length; from += readsAtOnce) {
      const some = unknown.slice(from, from + readsAtOnce);
      for (const file of await Promise.all(some.map((stat) => describeSetAside(this.#store, stat))))
        if (file && !this.#changed.has(file.key)) this.#files.set(file.key, file);
    }
    for (const key of this.#files.keys())
      if (isWhole && !listed.has(key) && !this.#changed.has(key)) this.#files.delete(key);
    this.#isComplete = isWhole;
    this.#listedAt = began;
    await this.#onListed?.(this.#files.size > 0);
  }
}

/** The rows that a table lacks because they were set aside. */
export type SetAsideSummary = Pick<SetAsideRows, 'table' | 'tableUuid' | 'rows' | 'reason' | 'isUncertain'>;

/** One entry for each table, and a separate one for rows that an operator has to decide on. */
function summarise(files: readonly SetAsideFile[]): SetAsideSummary[] {
  const groups = Map.groupBy(files, ({ table, tableUuid, isUncertain }) =>
    JSON.stringify([tableUuid ?? table, isUncertain]),
  );
  return [...groups.values()].map((group) => {
    const { table, tableUuid, reason, isUncertain } = group.at(-1)!;
    return { table, tableUuid, rows: group.reduce((sum, { rows }) => sum + rows, 0), reason, isUncertain };
  });
}
