import { hull, nsPerMs, type TimeRange } from '@signaldb/query-kit/time';
import { fileId, type TableFile } from '../files/table-file.ts';

/** Whether an entry of a cache belongs to a file that is gone. Such keys begin with the file's id. */
export type IsGone = (key: string) => boolean;

export function isGoneOf(ids: readonly string[]): IsGone {
  const gone = new Set(ids);
  const lengths = [...new Set(ids.map(({ length }) => length))];
  return (key) => lengths.some((length) => gone.has(key.slice(0, length)));
}

export interface ListedFilesOptions {
  /** Lists the files in the table's current snapshot. Files outside the time range may be left out. */
  readonly committedFiles: (tenant: string, table: string, times: TimeRange) => Promise<readonly TableFile[]>;
  readonly onGone: (isGone: IsGone, ids: readonly string[]) => void;
  readonly now?: () => number;
}

interface Listed {
  readonly id: string;
  readonly tenant: string;
  readonly table: string;
  readonly times: TimeRange;
  readonly isCommitted: boolean;
  /** When the last query that used this file ended. */
  listedMs: number;
  checkedMs: number;
}

/** The shortest time between two checks, and for which a file has to be unused before it is checked. */
const checkMs = 30_000;
const dayNs = 86_400_000n * nsPerMs;

/** Each day is listed separately. One listing for an old file and a new one would read all manifests between them. */
const groupOf = ({ tenant, table, times }: Listed): string => `${tenant}/${table}/${(times.min ?? 0n) / dayNs}`;

/**
 * Finds the files that queries have used and that have left their tables since. Commits and compaction replace files
 * all the time, so a dashboard that refreshes itself would otherwise fill every cache with them.
 */
export class ListedFiles {
  readonly #options: ListedFilesOptions;
  readonly #now: () => number;
  readonly #files = new Map<string, Listed>();
  #checkedMs: number;

  constructor(options: ListedFilesOptions) {
    this.#options = options;
    this.#now = options.now ?? (() => performance.now());
    this.#checkedMs = this.#now();
  }

  /**
   * Records the files and batches that a finished query used. At most every 30 seconds, it also checks whether the
   * unused files are still in their tables. Callers needn't await that.
   */
  async note(tenant: string, table: string, files: readonly TableFile[]): Promise<void> {
    const now = this.#now();
    for (const { source, times } of files) {
      const id = fileId(source);
      const known = this.#files.get(id);
      if (known) known.listedMs = now;
      else {
        const isCommitted = source.kind === 'object';
        this.#files.set(id, { id, tenant, table, times, isCommitted, listedMs: now, checkedMs: now });
      }
    }
    if (now - this.#checkedMs < checkMs) return;
    this.#checkedMs = Number.POSITIVE_INFINITY;
    await this.#check(now);
    this.#checkedMs = this.#now();
  }

  /** Each check of an unused file waits twice as long as the one before, so old parts of a table are rarely listed. */
  async #check(now: number): Promise<void> {
    const isDue = ({ listedMs, checkedMs }: Listed) => now - listedMs >= Math.max(checkMs, 2 * (checkedMs - listedMs));
    const due = [...this.#files.values()].filter(isDue);
    // An uncommitted file will be gone soon. If a query needs it again, it is read again.
    const gone = new Set(due.filter(({ isCommitted }) => !isCommitted).map(({ id }) => id));
    const committed = due.filter(({ isCommitted }) => isCommitted);
    for (const files of Map.groupBy(committed, groupOf).values()) {
      for (const file of files) file.checkedMs = now;
      // If the table can't be read now, its files stay until the next check.
      for (const { id } of await this.#goneOf(files).catch(() => [])) gone.add(id);
    }
    this.#forget([...gone]);
  }

  /** Checks all files of a table now. Rejects if the table can't be read. */
  async purge(tenant: string, table: string): Promise<void> {
    const files = [...this.#files.values()].filter((file) => file.tenant === tenant && file.table === table);
    if (files.length > 0) this.#forget((await this.#goneOf(files)).map(({ id }) => id));
  }

  #forget(ids: readonly string[]): void {
    if (ids.length === 0) return;
    for (const id of ids) this.#files.delete(id);
    this.#options.onGone(isGoneOf(ids), ids);
  }

  async #goneOf(files: readonly Listed[]): Promise<Listed[]> {
    const { tenant, table } = files[0]!;
    const committed = await this.#options.committedFiles(tenant, table, files.map(({ times }) => times).reduce(hull));
    const ids = new Set(committed.map(({ source }) => fileId(source)));
    return files.filter(({ id }) => !ids.has(id));
  }
}
