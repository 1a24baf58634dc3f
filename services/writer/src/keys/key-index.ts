// Knows the keys of a primary-key table's rows and where these are. Commits need this to delete the rows that newer
// ones replace.

import type { Connection } from '@signaldb/duckdb';
import {
  type DataFile,
  type LiveFiles,
  type NewDataFile,
  type ResolvedEntry,
  type RowDeletes,
  type TableMetadata,
  unneededDeletes,
} from '@signaldb/iceberg';
import { ParquetError } from '@signaldb/parquet';
import { Semaphore } from '@signaldb/runtime/async';
import { partitionKey } from '../columns/partitioning.ts';
import { writeDeletes } from './delete-files.ts';
import { IndexedFiles, type IndexedFilesDeps } from './indexed-files.ts';

/** If a partition has more delete files than this, a commit joins all of them with its own. */
const deleteFilesMax = 16;

/** A table, with the information that compaction needs. */
export interface IndexedTable {
  readonly files: readonly DataFile[];
  /** Another engine has deleted rows in a way that this index doesn't support. */
  readonly hasUnknownDeletes: boolean;
  /** Rows that were replaced or deleted, by the URI of their file. */
  readonly replaced: ReadonlyMap<string, number>;
}

/** The files that are being rewritten. */
export interface Replacement {
  readonly files: readonly DataFile[];
  /** The name of a table with the rows to leave out, for SQL on connections of `KeyIndexes`. */
  readonly leftOut: string;
  /** SQL for the positions of these rows in a file. */
  leftOutOf(file: DataFile): string;
}

/** The keys of all rows in a table's files, for the version of the table that each call names. */
export class KeyIndex {
  readonly #deps: IndexedFilesDeps;
  readonly #connection: Connection;
  readonly #files: IndexedFiles;
  readonly #mutex = new Semaphore();
  #replacements = 0;
  #isPrepared = false;

  constructor(deps: IndexedFilesDeps, connection: Connection, name: string) {
    this.#deps = deps;
    this.#connection = connection;
    this.#files = new IndexedFiles(deps, connection, name);
  }

  /**
   * Finds the rows to delete in a commit that adds files to a version of the table, so that each key has one row: the
   * newest. This includes rows that say that their key was deleted. The returned delete files are in the object store.
   * @param replacement files whose rows are in the added ones, so that the commit removes them
   */
  deletesFor(metadata: TableMetadata, added: readonly NewDataFile[], replacement?: Replacement): Promise<RowDeletes> {
    return this.#mutex.run(async () => {
      const live = await this.#files.follow(metadata, added);
      // A copied row that was deleted in the meantime must not replace the row that another engine has added for its key since.
      if (replacement) while (await this.#files.applyNext());
      const removed = new Set(replacement?.files.map((file) => file['file-path']));
      const left = live.data.filter(({ file }) => !removed.has(file['file-path']));
      const known = live.deletes.filter((entry) => this.#files.isApplied(entry));
      if (replacement) this.#expectPositions(live);
      const { merged, concerned } = mergedDeletes(known, left, replacement);
      await this.#findReplaced(added, replacement, concerned);
      const add = await writeDeletes(this.#deps, this.#connection, metadata, this.#files);
      // Delete files that weren't applied to replaced rows are still needed for the copies of these rows.
      const remove = new Set([...merged, ...unneededDeletes(left, replacement ? known : live.deletes)]);
      return { add, remove, areApplied: known.length === live.deletes.length };
    });
  }

  /** Reads what the next commit needs, which takes long after a restart. Does nothing after it has succeeded once. */
  prepare(metadata: TableMetadata): Promise<void> {
    return this.#mutex.run(async () => {
      if (!this.#isPrepared) await this.#files.follow(metadata);
      this.#isPrepared = true;
    });
  }

  /**
   * The files of a version of the table, and how many of their rows were replaced or deleted.
   * @param keptSince compaction keeps deletions since this time, so they don't count; by default, it keeps none
   */
  async describe(metadata: TableMetadata, keptSince?: bigint): Promise<IndexedTable> {
    await this.#mutex.run(() => this.#files.follow(metadata));
    while (await this.#mutex.run(() => this.#files.applyNext())); // Commits get their turn in between.
    return this.#mutex.run(async () => {
      const { data, deletes } = await this.#files.follow(metadata);
      const replaced = new Map<string, number>();
      const { schema } = this.#files;
      const counts = `
        SELECT uri, count(*) AS rows FROM (SELECT DISTINCT file, pos FROM ${schema}.dead)
        JOIN ${schema}.rows USING (file, pos) JOIN ${schema}.files USING (file)
        ${keptSince === undefined ? '' : `WHERE NOT (deleted AND time > ${keptSince})`} GROUP BY uri`;
      for (const batch of await (await this.#connection.query(counts)).batches())
        for (const { uri, rows } of batch) replaced.set(uri, Number(rows));
      const hasUnknownDeletes = deletes.some((entry) => !this.#files.isApplied(entry));
      return { files: data.map(({ file }) => file), hasUnknownDeletes, replaced };
    });
  }

  /**
   * Records which rows of a table's files are replaced or deleted from now on. End it when it isn't needed any more.
   */
  beginReplacement(metadata: TableMetadata, files: readonly DataFile[]): Promise<Replacement> {
    return this.#mutex.run(async () => {
      this.#expectPositions(await this.#files.follow(metadata));
      while (await this.#files.applyNext()); // `describe` has usually applied them.
      const table = `${this.#files.schema}."left out ${++this.#replacements}"`;
      await this.#connection.run(`CREATE TABLE ${table} AS SELECT DISTINCT file, pos FROM ${this.#files.schema}.dead
        WHERE file IN (${this.#files.numbersOf(files)})`);
      return {
        files,
        leftOut: table,
        leftOutOf: (file) => `SELECT pos FROM ${table} WHERE file = ${this.#files.numbersOf([file])}`,
      };
    });
  }

  endReplacement({ leftOut }: Replacement): Promise<void> {
    return this.#mutex.run(async () => void (await this.#connection.run(`DROP TABLE IF EXISTS ${leftOut}`)));
  }

  /** Throws ParquetError if it isn't known which rows are deleted by their positions: copies of them would exist again. */
  #expectPositions({ deletes }: LiveFiles): void {
    const unread = deletes.find((entry) => entry.file.content === 'position-deletes' && !this.#files.isApplied(entry));
    if (unread)
      throw new ParquetError(
        `another engine has deleted rows in ${unread.file['file-path']}, which isn't a Parquet file: compact the table with that engine first`,
      );
  }

  close(): Promise<void> {
    return this.#mutex.run(async () => {
      await this.#connection.run(`DROP SCHEMA IF EXISTS ${this.#files.schema} CASCADE`);
      await this.#connection.close();
    });
  }

  /**
   * Fills the session's table `replaced` with the rows whose keys have newer rows, and with those that delete their
   * key. Rows that are already deleted are left out, except for deletions, because older rows may arrive later.
   * Deletions don't apply to rows of other engines, which have no time: whoever added such a row could see what was
   * deleted before. Rows without a time don't replace each other either, because it isn't known which one is newer.
   * @param merged files whose delete files are replaced, so that the rows in these have to be deleted once more
   */
  async #findReplaced(
    added: readonly NewDataFile[],
    replacement: Replacement | undefined,
    merged: readonly DataFile[],
  ): Promise<void> {
    const { schema, keys } = this.#files;
    const [now, before] = [this.#files.numbersOf(added), this.#files.numbersOf(replacement?.files ?? [])];
    // Compaction has copied these rows, and another engine has deleted the originals since. So the copies are deleted
    // too, and replace nothing.
    const deletedSince = replacement
      ? `SELECT DISTINCT copy.file, copy.pos FROM ${schema}.rows copy
          JOIN ${schema}.rows original USING (${keys}, time, lsn, place)
          JOIN ${schema}.dead ON dead.file = original.file AND dead.pos = original.pos
          WHERE copy.file IN (${now}) AND original.file IN (${before})
          AND NOT EXISTS (SELECT 1 FROM ${replacement.leftOut} known WHERE known.file = original.file AND known.pos = original.pos)`
      : `SELECT file, pos FROM ${schema}.dead WHERE false`;
    // The rows to which a copied deletion applied were deleted together with the original. If another engine's row
    // still exists, it was added later.
    const isNewer = `is_alive AND time > 0${replacement ? ' AND NOT deleted' : ''}`;
    await this.#connection.run(`
      CREATE OR REPLACE TEMP TABLE replaced AS
      WITH changed AS (SELECT DISTINCT ${keys} FROM ${schema}.rows WHERE file IN (${now})),
      "deleted since" AS MATERIALIZED (${deletedSince}),
      known AS (
        SELECT rows.*, dead.pos IS NULL AS is_alive FROM ${schema}.rows SEMI JOIN changed USING (${keys})
        LEFT JOIN (SELECT DISTINCT file, pos FROM ${schema}.dead) dead USING (file, pos)
        ANTI JOIN "deleted since" USING (file, pos)
        WHERE file NOT IN (${before})
      ),
      ranked AS (
        SELECT file, pos, deleted, time, is_alive,
          count(*) FILTER (time > 0) OVER newer AS age, count(*) FILTER (${isNewer}) OVER newer AS age_among_alive
        FROM known WHERE is_alive OR deleted
        WINDOW newer AS (
          PARTITION BY ${keys} ORDER BY time DESC, lsn DESC, place DESC, file DESC, pos DESC ROWS UNBOUNDED PRECEDING
        )
      )
      SELECT file, pos FROM ranked
      WHERE is_alive AND (deleted OR age_among_alive > (time > 0)::INTEGER OR (time > 0 AND age > age_among_alive))
      UNION SELECT file, pos FROM ${schema}.dead WHERE file IN (${this.#files.numbersOf(merged)})
      UNION FROM "deleted since"`);
  }
}

/**
 * The position delete files that a commit joins with its own, by partition. This happens if there are many, or if files
 * are replaced, because the remaining ones no longer need to be named. Includes the data files of these partitions that
 * stay.
 */
function mergedDeletes(
  deletes: readonly ResolvedEntry[],
  left: readonly ResolvedEntry[],
  replacement: Replacement | undefined,
): { readonly merged: readonly string[]; readonly concerned: readonly DataFile[] } {
  const files = deletes.flatMap(({ file }) => (file.content === 'position-deletes' ? [file] : []));
  const replaced = new Set(replacement?.files.map(partitionKey));
  const merged = new Map(
    [...Map.groupBy(files, partitionKey)].filter(
      ([partition, some]) => some.length >= deleteFilesMax || replaced.has(partition),
    ),
  );
  return {
    merged: [...merged.values()].flat().map((file) => file['file-path']),
    concerned: left.flatMap(({ file }) => (merged.has(partitionKey(file)) ? [file] : [])),
  };
}
