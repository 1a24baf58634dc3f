// Keeps the keys of a table's files, and which of their rows were deleted, in tables of a DuckDB database.

import { type Connection, quoteIdentifier, quoteLiteral, readParquet } from '@signaldb/duckdb';
import {
  currentSchema,
  deletedPathId,
  deletedPositionId,
  deletesNeededBy,
  FileProjection,
  fileStampOf,
  identifierFields,
  type LiveFiles,
  listFiles,
  type ManifestReader,
  type NewDataFile,
  type ResolvedEntry,
  type TableMetadata,
} from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { ParquetError, readFileFooter } from '@signaldb/parquet';
import { versionFields } from '@signaldb/tables';
import { comparedColumns, expressionsOf, type FileToRead, type StoredColumn, sqlType } from '../files/foreign-files.ts';
import type { HotFiles } from '../files/hot-files.ts';
import { ScratchFiles } from '../files/scratch-files.ts';
import { fetchColumns } from './fetch-columns.ts';

/** What is needed to read files. */
export interface IndexedFilesDeps {
  readonly store: ObjectStore;
  readonly reader: ManifestReader;
  /** Provides paths for local copies of files. */
  readonly hotFiles: Pick<HotFiles, 'scratchPath'>;
  readonly stopping: AbortSignal;
}

/** A data file with its number in the tables. */
export interface IndexedFile {
  readonly number: number;
  readonly file: NewDataFile;
}

/** The columns of a position delete file. */
const positionColumns: readonly StoredColumn[] = [
  { id: deletedPathId, name: 'file_path', type: 'string' },
  { id: deletedPositionId, name: 'pos', type: 'long' },
];

/** A file in which another engine deletes all rows with certain values. */
interface EqualityDeletes {
  readonly number: number;
  /** The columns that are compared. */
  readonly columns: readonly StoredColumn[];
  /** SQL for the values, as c0, c1 … */
  readonly values: string;
}

interface FollowedTable {
  readonly metadata: TableMetadata;
  readonly live: LiveFiles;
}

/** SQL for columns of a local file, as c0, c1 … */
function valuesSql(file: FileToRead, columns: readonly StoredColumn[], more = ''): string {
  const values = expressionsOf(file, columns).map((sql, i) => `${sql} AS c${i}`);
  return `SELECT ${values.join(', ')}${more} FROM ${readParquet(file.path, 'file_row_number = true')}`;
}

const uriOf = ({ 'file-path': uri }: NewDataFile): string => uri;
const formatOf = ({ 'file-format': format = 'PARQUET' }: NewDataFile): string => format;

/**
 * Follows the files of a table. The database only has copies of their contents: files that were added since the last
 * call are read, and removed ones are forgotten. So it is correct whoever has committed, and can be lost at any time.
 * The tables are `files` (file, uri), `rows` (file, pos, k0, k1 …, time, lsn, place, deleted) with all rows, and `dead`
 * (source, file, pos) with the rows that delete files name. A row may be in `dead` several times.
 */
export class IndexedFiles {
  /** The SQL schema that contains the tables. */
  readonly schema: string;
  readonly #deps: IndexedFilesDeps;
  readonly #connection: Connection;
  readonly #files = new Map<string, IndexedFile>();
  readonly #deletes = new Map<string, number>();
  /** By URI. A file whose stamp has changed was removed and added again. */
  #stamps = new Map<string, string | undefined>();
  /** Delete files that aren't Parquet, or that compare columns which no schema of the table has, or fields within columns. */
  readonly #unreadable = new Set<string>();
  /** The version of the table that was followed last. */
  #current: FollowedTable | undefined;
  /** The key columns for which the tables were created. */
  #keys: readonly StoredColumn[] = [];
  #last = 0;

  constructor(deps: IndexedFilesDeps, connection: Connection, name: string) {
    this.schema = quoteIdentifier(name);
    this.#deps = deps;
    this.#connection = connection;
  }

  /** The names of the key columns, as an SQL list. */
  get keys(): string {
    return this.#keys.map((_, i) => `k${i}`).join(', ');
  }

  get all(): readonly IndexedFile[] {
    return [...this.#files.values()];
  }

  /** The numbers of files, as an SQL list that is never empty. */
  numbersOf(files: readonly NewDataFile[]): string {
    return files.map((file) => this.#files.get(uriOf(file))?.number ?? -1).join(', ') || '-1';
  }

  /** Whether `dead` has the rows that a delete file names. Otherwise they count as existing. */
  isApplied({ file }: ResolvedEntry): boolean {
    return this.#deletes.has(uriOf(file)) && !this.#unreadable.has(uriOf(file));
  }

  /**
   * Updates the tables to a version of the table, and to files that will be added to it. Delete files that compare columns
   * outside of the key are left to `applyNext`.
   */
  async follow(metadata: TableMetadata, added: readonly NewDataFile[] = []): Promise<LiveFiles> {
    const live = await listFiles(metadata, this.#deps.reader);
    // The names and the order of the key columns may change without an effect on the keys.
    const keys = identifierFields(currentSchema(metadata)).sort((a, b) => a.id - b.id);
    const outline = (columns: readonly StoredColumn[]) => JSON.stringify(columns.map(({ id, type }) => [id, type]));
    if (outline(keys) !== outline(this.#keys)) await this.#makeTables(keys);
    this.#keys = keys;
    const files = [...live.data.map(({ file }) => file), ...added];
    const stamps = new Map(live.data.map((entry) => [uriOf(entry.file), fileStampOf(entry)]));
    const unchanged = files.map(uriOf).filter((uri) => stamps.get(uri) === this.#stamps.get(uri));
    await this.#forgetOthers(this.#files, unchanged, ({ number }) =>
      ['rows', 'dead', 'files'].map((table) => `DELETE FROM ${this.schema}.${table} WHERE file = ${number}`),
    );
    this.#stamps = stamps;
    const fresh = live.data.filter(({ file }) => !this.#files.has(uriOf(file)));
    for (const file of files) if (!this.#files.has(uriOf(file))) await this.#readKeys(file, metadata);
    // A file may be added after the deletes of its rows, for example when a table is rolled back, or when another
    // engine has compacted it.
    const again = deletesNeededBy(fresh, live.deletes);
    const known = live.deletes.map(({ file }) => uriOf(file)).filter((uri) => !again.has(uri));
    await this.#forgetOthers(this.#deletes, known, (number) => [
      `DELETE FROM ${this.schema}.dead WHERE source = ${number}`,
    ]);
    for (const uri of this.#unreadable) if (!this.#deletes.has(uri)) this.#unreadable.delete(uri);
    this.#current = { metadata, live };
    for (const entry of live.deletes)
      if (!this.#deletes.has(uriOf(entry.file)) && this.#isByKey(entry)) await this.#readDeletes(entry, this.#current);
    return live;
  }

  /**
   * Reads the next delete file that `follow` has left out. This takes long, because the columns are read from all data files
   * to which it applies. Returns false if there is none.
   */
  async applyNext(): Promise<boolean> {
    const { live } = this.#current!;
    const entry = live.deletes.find(({ file }) => !this.#deletes.has(uriOf(file)));
    if (entry) await this.#readDeletes(entry, this.#current!);
    return entry !== undefined;
  }

  /** Whether the tables have all that a delete file is compared with. */
  #isByKey({ file: { content, 'equality-ids': ids = [] } }: ResolvedEntry): boolean {
    return content === 'position-deletes' || ids.every((id) => this.#keys.some((key) => key.id === id));
  }

  async #makeTables(keys: readonly StoredColumn[]): Promise<void> {
    this.#keys = [];
    for (const known of [this.#files, this.#deletes, this.#unreadable]) known.clear();
    const columns = keys.map(({ type }, i) => `k${i} ${sqlType(type)}, `).join('');
    await this.#connection.run(`
      DROP SCHEMA IF EXISTS ${this.schema} CASCADE;
      CREATE SCHEMA ${this.schema};
      CREATE TABLE ${this.schema}.files (file INTEGER, uri VARCHAR);
      CREATE TABLE ${this.schema}.rows (file INTEGER, pos BIGINT, ${columns}time BIGINT, lsn BIGINT, place INTEGER, deleted BOOLEAN);
      CREATE TABLE ${this.schema}.dead (source INTEGER, file INTEGER, pos BIGINT)`);
  }

  async #forgetOthers<T>(
    known: Map<string, T>,
    wanted: readonly string[],
    deletions: (value: T) => string[],
  ): Promise<void> {
    const isWanted = new Set(wanted);
    for (const [uri, value] of known) {
      if (isWanted.has(uri)) continue;
      await this.#change(() => this.#connection.run(deletions(value).join(';\n')));
      known.delete(uri);
    }
  }

  /**
   * Changes the tables completely or not at all, because the rest of a failed change would count as rows permanently.
   */
  async #change(work: () => Promise<unknown>): Promise<void> {
    await this.#connection.run('BEGIN');
    try {
      await work();
      await this.#connection.run('COMMIT');
    } catch (error) {
      await this.#connection.run('ROLLBACK').catch(() => {}); // DuckDB may already have done so
      throw error;
    }
  }

  async #readKeys(file: NewDataFile, metadata: TableMetadata): Promise<void> {
    const number = ++this.#last;
    const columns = [...this.#keys, ...versionFields];
    await this.#useCopy({ file, metadata }, columns, async (copy) => {
      const expressions = expressionsOf(copy, columns);
      const versions = expressions
        .splice(this.#keys.length)
        .map((sql, i) => `coalesce(${sql}, ${i < 3 ? '0' : 'false'})`);
      await this.#change(() =>
        this.#connection.run(`
          INSERT INTO ${this.schema}.rows SELECT ${[number, 'file_row_number', ...expressions, ...versions].join(', ')}
            FROM ${readParquet(copy.path, 'file_row_number = true')};
          INSERT INTO ${this.schema}.files VALUES (${number}, ${quoteLiteral(uriOf(file))})`),
      );
    });
    this.#files.set(uriOf(file), { number, file });
  }

  async #readDeletes(entry: ResolvedEntry, { metadata, live: { data } }: FollowedTable): Promise<void> {
    const { file } = entry;
    const number = ++this.#last;
    const ids = file['equality-ids'] ?? [];
    const columns = comparedColumns(metadata, ids);
    if (formatOf(file) !== 'PARQUET') this.#unreadable.add(uriOf(file));
    else if (file.content === 'position-deletes')
      await this.#useCopy({ file }, positionColumns, ({ path }) =>
        this.#change(() =>
          this.#connection.run(`INSERT INTO ${this.schema}.dead SELECT ${number}, f.file, d.pos
            FROM ${readParquet(path)} d JOIN ${this.schema}.files f ON f.uri = d.file_path WHERE d.pos IS NOT NULL`),
        ),
      );
    else if (columns.length === 0 || columns.length < ids.length) this.#unreadable.add(uriOf(file));
    else {
      const concerned = data.filter((other) => deletesNeededBy([other], [entry]).size > 0).map((other) => other.file);
      await this.#useCopy({ file }, columns, async (copy) => {
        const deletes = { number, columns, values: valuesSql(copy, columns) };
        await this.#change(() => this.#findEqual(deletes, concerned, metadata));
      });
    }
    this.#deletes.set(uriOf(file), number);
  }

  /**
   * Finds the rows of some files that equality deletes apply to. The files are read only if the deletes compare columns
   * outside of the key.
   */
  async #findEqual(
    { number, columns, values }: EqualityDeletes,
    files: readonly NewDataFile[],
    metadata: TableMetadata,
  ): Promise<void> {
    const keys = columns.map(({ id }) => this.#keys.findIndex((key) => key.id === id));
    const note = (rows: string, names: readonly string[]) => {
      const areEqual = names.map((name, i) => `gone.c${i} IS NOT DISTINCT FROM live.${name}`).join(' AND ');
      return this.#connection.run(
        `INSERT INTO ${this.schema}.dead SELECT ${number}, file, pos FROM (${rows}) live SEMI JOIN (${values}) gone ON ${areEqual}`,
      );
    };
    if (!keys.includes(-1)) {
      const rows = `FROM ${this.schema}.rows WHERE file IN (${this.numbersOf(files)})`;
      await note(
        rows,
        keys.map((key) => `k${key}`),
      );
      return;
    }
    for (const file of files)
      await this.#useCopy({ file, metadata }, columns, async (copy) => {
        const rows = valuesSql(copy, columns, `, ${this.numbersOf([file])} AS file, file_row_number AS pos`);
        await note(
          rows,
          columns.map((_, i) => `c${i}`),
        );
      });
  }

  /** Downloads only the parts of a file that some of its columns need. Data files come with their table's `metadata`. */
  async #useCopy(
    { file, metadata }: { readonly file: NewDataFile; readonly metadata?: TableMetadata },
    columns: readonly StoredColumn[],
    use: (copy: FileToRead) => Promise<unknown>,
  ): Promise<void> {
    const { store, stopping } = this.#deps;
    if (formatOf(file) !== 'PARQUET')
      throw new ParquetError(
        `${uriOf(file)} is a file of the format ${formatOf(file)}: rewrite it as Parquet with the engine that wrote it`,
      );
    await using scratch = new ScratchFiles(this.#deps);
    const path = scratch.newPath();
    const projection = metadata && new FileProjection(metadata, file);
    await fetchColumns(store, uriOf(file), path, columns, stopping, projection);
    await use({ path, footer: await readFileFooter(path), projection });
  }
}
