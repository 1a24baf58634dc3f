// Marks the rows of a local copy that a query sees. DuckDB leaves out the others much faster than with a join.
import { appendFile, chmod, type FileHandle, open, stat } from 'node:fs/promises';
import {
  addBitColumns,
  bitColumnValues,
  type FileMetaData,
  isBitColumn,
  ParquetError,
  readFileFooter,
  type SchemaElement,
} from '@signaldb/parquet';

/**
 * The boolean columns that a local copy has for this. As many queries can use it at once although they see different
 * rows.
 */
const columnNames: readonly string[] = ['signaldb kept 1', 'signaldb kept 2', 'signaldb kept 3', 'signaldb kept 4'];

/** Whether a column has marks. The table itself may have a column with the same name, which has other properties. */
export const isMarkColumn = (column: SchemaElement): boolean =>
  columnNames.includes(column.name) && isBitColumn(column);

/** The rows of a file that a query sees. */
export interface KeptRows {
  /** The same for the same rows. */
  readonly id: string;
  /** One bit for each row, the lowest bit of a byte first. */
  readonly bits: Uint8Array;
}

/** A column with the marks of a query. */
export interface TakenColumn {
  readonly name: string;
  /** Call this once, when the query has ended. */
  release(): void;
}

interface Column {
  readonly name: string;
  /** The id of the marked rows. Undefined if the column can have any values. */
  rows: string | undefined;
  /** Whether the marks are in the file. */
  written: Promise<boolean>;
  users: number;
}

/**
 * Adds the columns to a copy that nobody reads yet. Files of other programs stay as they are, and so do files that have a
 * column with such a name.
 */
export async function addMarkColumns(path: string): Promise<void> {
  try {
    const footer = await readFileFooter(path);
    if (footer.schema.some(({ name }) => columnNames.includes(name.toLowerCase()))) return;
    const added = addBitColumns(footer, (await stat(path)).size, columnNames);
    if (added !== undefined) await appendFile(path, Buffer.concat(added));
  } catch (error) {
    if (!(error instanceof ParquetError)) throw error; // A damaged file is reported when it is read.
  }
}

/** The columns with marks of one local copy. A column isn't changed while a query reads it. */
export class RowMarks {
  readonly #path: string;
  readonly #columns: readonly Column[] = columnNames.map((name) => ({
    name,
    rows: undefined,
    written: Promise.resolve(false),
    users: 0,
  }));
  #footer: Promise<FileMetaData> | undefined;
  /** One write after another, because each may make a read-only copy writable for a moment. */
  #writing: Promise<boolean> = Promise.resolve(false);

  constructor(path: string) {
    this.#path = path;
  }

  /** Whether the copy has such columns. A damaged copy counts as one without them, and is reported when it is read. */
  async exist(): Promise<boolean> {
    const footer = await this.#readFooter().catch(() => undefined);
    return footer?.row_groups.every(({ columns }) => columns.length === columnNames.length) ?? false;
  }

  /** Marks rows for a query. Undefined if the copy has no such columns, or if other queries use all of them. */
  async take({ id, bits }: KeptRows): Promise<TakenColumn | undefined> {
    // The first free column is usually the same in all files of a table, so that DuckDB can read them together.
    const column = this.#columns.find(({ rows }) => rows === id) ?? this.#columns.find(({ users }) => users === 0);
    if (column === undefined) return undefined;
    column.users++;
    if (column.rows !== id) {
      column.rows = id;
      this.#writing = this.#writing.then(() => this.#write(column.name, bits)).catch(() => false);
      column.written = this.#writing;
    }
    if (await column.written) return { name: column.name, release: () => void column.users-- };
    column.rows = undefined;
    column.users--;
    return undefined;
  }

  #readFooter(): Promise<FileMetaData> {
    this.#footer ??= readFileFooter(this.#path).then(onlyMarks);
    return this.#footer;
  }

  async #write(name: string, bits: Uint8Array): Promise<boolean> {
    const values = bitColumnValues(await this.#readFooter(), name, bits);
    if (values === undefined) return false;
    await using file = await openForWriting(this.#path);
    const written = await Promise.all(values.map(({ bytes, offset }) => file.write(bytes, 0, bytes.length, offset)));
    return written.every(({ bytesWritten }, i) => bytesWritten === values[i]!.bytes.length);
  }
}

/** The part of a footer that is needed here. The rest of a wide file takes much more memory. */
function onlyMarks(footer: FileMetaData): FileMetaData {
  const names = new Set(footer.schema.filter(isMarkColumn).map(({ name }) => name));
  const rowGroups = footer.row_groups.map((group) => ({
    ...group,
    columns: group.columns.filter(({ meta_data }) => names.has(meta_data.path_in_schema[0]!)),
  }));
  return { ...footer, schema: [], row_groups: rowGroups };
}

const ownerMayWrite = 0o200;

/** Opens a copy that may be read-only, because it is on disk: see `LocalFiles`. It is read-only again afterwards. */
async function openForWriting(path: string): Promise<FileHandle> {
  try {
    return await open(path, 'r+');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES') throw error;
  }
  const { mode } = await stat(path);
  await chmod(path, mode | ownerMayWrite);
  try {
    return await open(path, 'r+');
  } finally {
    await chmod(path, mode);
  }
}
