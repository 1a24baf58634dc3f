import { createHash } from 'node:crypto';
import { Cache } from '@signaldb/runtime/cache';
import type { Sandbox } from '@signaldb/sql-sandbox';
import pMap from 'p-map';
import type { TableColumn } from '../columns/table-columns.ts';
import type { LocalFile, OpenFiles } from '../files/file-access.ts';
import { contestedFiles, type RowMarks, type TableKeys, type TableRows } from './current-rows.ts';
import { bytesOfKept, type KeptOfFiles, KeptRowsBuilder } from './kept-rows.ts';
import { KeyIndexes, type NewerRows, rowsIn } from './key-indexes.ts';
import { type ReplacedRows, replacedRows } from './replaced-rows.ts';

/** The process that finds the rows, and the signal that stops the query. */
export interface MarkingQuery {
  readonly sandbox: Pick<Sandbox, 'query'>;
  readonly signal: AbortSignal;
}

/** A search for the current rows of files. */
interface Search {
  /** The same for the same result. */
  readonly id: string;
  readonly files: readonly LocalFile[];
  /** Undefined if the rows can't be found in this way. */
  find(): Promise<KeptOfFiles | undefined>;
}

/** For fewer rows, a join in each query takes less time than the marks. */
const rowsMin = 100_000;
/** The marks of more rows would take too much memory. */
const rowsMax = 2 ** 27;
const filesAtOnce = 8;
const tablesMax = 10_000;

/** What is known of earlier queries of a table. */
interface EarlierReads {
  /** The id of the last query's search. */
  readonly last: string;
  /** Whether two successive queries have read the same rows. */
  readonly areRepeated: boolean;
  /** Whether a query has read uncommitted rows. */
  readonly hadUncommitted: boolean;
}

/**
 * Marks the current rows in the local copies of a table's files. The deleted rows of committed files are found once after
 * each commit. The rows that uncommitted ones replace are found by indexes of the keys. Making these takes longer than a
 * join, so they aren't made for the first query after a write, and later ones use joins until they are ready. If there
 * can't be indexes, queries use joins until several of them read the same rows.
 */
export class RowMarker {
  readonly #kept: Cache<KeptOfFiles | undefined>;
  readonly #indexes: Pick<KeyIndexes, 'isWorthwhile' | 'withoutReplaced'>;
  /** By the table's UUID. */
  readonly #earlierReads = new Cache<EarlierReads>({ entriesMax: tablesMax });

  constructor(
    indexes: Pick<KeyIndexes, 'isWorthwhile' | 'withoutReplaced'> = new KeyIndexes(),
    keptBytesMax = 64 << 20,
  ) {
    this.#kept = new Cache({ name: 'sql-current-rows', bytesMax: keptBytesMax });
    this.#indexes = indexes;
  }

  /**
   * Marks the current rows of all files, or of the committed ones alone. Undefined if the table has no key or no replaced
   * rows, or if the query has to find the current rows by itself.
   */
  async mark(
    open: Pick<OpenFiles, 'canMark' | 'markRows' | 'read'>,
    rows: TableRows,
    columns: readonly TableColumn[],
    query: MarkingQuery,
  ): Promise<RowMarks | undefined> {
    if (rows.keys === undefined) return undefined;
    const count = rowsIn(rows.files);
    if (count < rowsMin || count > rowsMax) return undefined;
    const replaced = replacedRows(rows, columns);
    if (replaced === undefined) return undefined;
    const all = searchOf(replaced, query);
    // What is found is kept by the search's text, so it has to be in the order in which the text names the files.
    const hot = all.files.filter(({ file }) => file.source.kind === 'hot');
    const earlier = this.#noteRead(rows.keys, all.id, hot.length > 0);
    if (hot.length === 0) return this.#markFiles(open, all, query);
    const committed = all.files.filter((file) => !hot.includes(file));
    const contested = contestedFiles(rows.keys, hot, committed);
    const deleted = replacedRows({ ...rows, files: committed }, columns);
    const undeleted = deleted && searchOf(deleted, query);
    const newer = { hot, contested, key: columns.filter(({ name }) => rows.keys!.columns.includes(name)) };
    if (earlier?.hadUncommitted && this.#indexes.isWorthwhile(committed, newer)) {
      const unreplaced = this.#searchByKey(open, all.id, undeleted ?? allRowsOf(committed), newer, query);
      const marks = await this.#markFiles(open, unreplaced, query);
      if (marks !== undefined) return { ...marks, areReplacedLeftOut: true };
    }
    const isShared = earlier?.last === all.id || earlier?.areRepeated === true;
    if (isShared || rowsIn([...hot, ...contested]) >= rowsMin) return this.#markFiles(open, all, query);
    if (undeleted !== undefined) return this.#markFiles(open, undeleted, query);
    return { columns: new Map(committed.map((file) => [file, undefined])), areReplacedLeftOut: false };
  }

  /** Notes a query. Returns what was known before. */
  #noteRead({ uuid }: TableKeys, id: string, hasUncommitted: boolean): EarlierReads | undefined {
    const earlier = this.#earlierReads.get(uuid);
    this.#earlierReads.set(uuid, {
      last: id,
      areRepeated: earlier?.last === id,
      hadUncommitted: hasUncommitted || earlier?.hadUncommitted === true,
    });
    return earlier;
  }

  /** Finds the committed rows that are neither deleted nor replaced by uncommitted ones. */
  #searchByKey(
    open: Pick<OpenFiles, 'read'>,
    id: string,
    undeleted: Search,
    newer: NewerRows,
    query: MarkingQuery,
  ): Search {
    const { files } = undeleted;
    const find = async () =>
      this.#indexes.withoutReplaced(open, files, (await this.#keptRows(undeleted, query)) ?? [], newer);
    return { id: `${id} by key`, files, find };
  }

  async #markFiles(
    open: Pick<OpenFiles, 'canMark' | 'markRows'>,
    search: Search,
    query: MarkingQuery,
  ): Promise<RowMarks | undefined> {
    const canMark = await pMap(search.files, ({ file }) => open.canMark(file), { concurrency: filesAtOnce });
    if (canMark.includes(false)) return undefined;
    const kept = await this.#keptRows(search, query);
    if (kept === undefined) return undefined;
    const files = search.files.map((local, i) => ({ local, rows: kept[i] }));
    const names = await pMap(files, ({ local, rows }) => rows && open.markRows(local.file, rows), {
      concurrency: filesAtOnce,
    });
    if (files.some(({ rows }, i) => rows !== undefined && names[i] === undefined)) return undefined;
    return { columns: new Map(files.map(({ local }, i) => [local, names[i]])), areReplacedLeftOut: false };
  }

  #keptRows({ id, find }: Search, { signal }: MarkingQuery): Promise<KeptOfFiles | undefined> {
    return this.#kept.loadCancellable(id, find, bytesOfKept, signal);
  }
}

/** The files that its text names never change, so the same text finds the same rows. */
const searchOf = (replaced: ReplacedRows, query: MarkingQuery): Search => ({
  id: createHash('sha256').update(replaced.sql).digest('base64'),
  files: replaced.files,
  find: () => findKept(replaced, query),
});

const allRowsOf = (files: readonly LocalFile[]): Search => ({ id: 'all rows', files, find: async () => [] });

async function findKept({ files, sql }: ReplacedRows, { sandbox, signal }: MarkingQuery): Promise<KeptOfFiles> {
  const kept = new KeptRowsBuilder(files);
  const places = `SELECT file::INTEGER, pos::UINTEGER FROM (${sql}) gone(file, pos) WHERE pos BETWEEN 0 AND ${2 ** 32 - 1}`;
  for await (const batch of (await sandbox.query([], places, [], signal)).batches) {
    const numbers = batch.getChildAt(0)!.toArray() as Int32Array;
    const rows = batch.getChildAt(1)!.toArray() as Uint32Array;
    for (let i = 0; i < rows.length; i++) kept.remove(numbers[i]!, rows[i]!);
  }
  return kept.build();
}
