// Reads the current rows of a table: without deleted rows, and with only the newest row of each key.
import { quoteIdentifier, quoteLiteral, readParquet } from '@signaldb/duckdb';
import { versionColumns, versionFields } from '@signaldb/tables';
import { duckTypeOfIceberg } from '../columns/iceberg-type.ts';
import type { TableColumn } from '../columns/table-columns.ts';
import type { LocalFile } from '../files/file-access.ts';
import type { DeletedRows, TableFile } from '../files/table-file.ts';
import { numberedFiles, placeColumns, readSql } from './read-sql.ts';

/** How to find the newest rows of a primary-key table. */
export interface TableKeys {
  /** The table's UUID. */
  readonly uuid: string;
  /** The names of the key's columns. */
  readonly columns: readonly string[];
  /**
   * Whether the table has rows of several write-ahead logs, or of a load or pipeline, which have none. Then a row that
   * isn't committed yet may be older than a committed one.
   */
  readonly isContested: boolean;
}

export interface TableRows {
  readonly files: readonly LocalFile[];
  /** Local copies of all delete files that apply to the files. */
  readonly deletes: ReadonlyMap<DeletedRows, LocalFile>;
  readonly keys: TableKeys | undefined;
  readonly marks?: RowMarks | undefined;
}

/** Marks in the local copies of all files, or of the committed ones alone. */
export interface RowMarks {
  /** For each file, the boolean column that is true for the current rows. Undefined if all rows are current. */
  readonly columns: ReadonlyMap<LocalFile, string | undefined>;
  /** Whether committed rows that uncommitted ones replace are left out too. */
  readonly areReplacedLeftOut: boolean;
}

/** The columns by which the rows of a key are ordered. */
export const versions: readonly TableColumn[] = versionFields.map(({ id, name, type }) => ({
  name,
  fieldId: id,
  type: duckTypeOfIceberg(type),
}));
export const newestFirst = [versionColumns.time, versionColumns.lsn, versionColumns.row]
  .map((name) => `${name} DESC`)
  .join(', ');

/**
 * SQL that reads columns of a table. Its joins are written so that DuckDB builds hash tables of the few new or deleted
 * rows, and not of all rows in the table.
 */
export function currentRowsSql(rows: TableRows, columns: readonly TableColumn[]): string {
  const { files, keys, marks } = rows;
  if (marks?.columns.size === files.length) return markedSql(marks, columns);
  const hot = files.filter(({ file }) => file.source.kind === 'hot');
  if (keys === undefined || hot.length === 0) return undeletedSql(rows, files, columns);
  const cold = files.filter((file) => !hot.includes(file));
  const names = columns.map(({ name }) => quoteIdentifier(name)).join(', ');
  const key = keys.columns.map(quoteIdentifier).join(', ');
  if (marks?.areReplacedLeftOut)
    return `${markedSql(marks, columns)}
      UNION ALL SELECT ${names} FROM (${newestSql(hot, key, columns)}) WHERE NOT ${versionColumns.deleted}`;
  const hotKeys = readSql(
    hot,
    columns.filter(({ name }) => keys.columns.includes(name)),
  );
  const contested = contestedFiles(keys, hot, cold);
  const newest =
    contested.length > 0 ? newestOfAllSql({ hot, contested, key, hotKeys }, columns) : newestSql(hot, key, columns);
  // The limit tells DuckDB how few keys these are. Otherwise, it builds a hash table of all rows.
  const hotRows = hot.reduce((sum, { info }) => sum + info.rows, 0);
  const changed =
    contested.length > 0
      ? `SELECT ${key} FROM (${newest}) LIMIT ${hotRows}`
      : `SELECT DISTINCT ${key} FROM (${hotKeys}) LIMIT ${hotRows}`;
  const unchanged =
    marks === undefined
      ? undeletedSql(rows, cold, columns, { key, changed })
      : `SELECT ${names} FROM (${markedSql(marks, columns)}) ANTI JOIN (${changed}) USING (${key})`;
  return `${unchanged}
    UNION ALL SELECT ${names} FROM (${newest}) WHERE NOT ${versionColumns.deleted}`;
}

function markedSql({ columns: marks }: RowMarks, columns: readonly TableColumn[]): string {
  // DuckDB takes the first file for an average one. If that is a small one, it builds hash tables of the large files.
  const files = [...marks.keys()].sort((a, b) => b.info.rows - a.info.rows);
  const groups = Map.groupBy(files, (file) => marks.get(file));
  return [...groups]
    .map(([column, some]) => readSql(some, columns, column === undefined ? {} : { where: quoteIdentifier(column) }))
    .join(' UNION ALL ');
}

/** SQL for the newest row of each key in files. */
const newestSql = (files: readonly LocalFile[], key: string, columns: readonly TableColumn[]): string =>
  newestInSql(readSql(files, [...columns, ...versions]), key);

const newestInSql = (rows: string, key: string): string =>
  `SELECT * FROM (${rows}) QUALIFY row_number() OVER (PARTITION BY ${key} ORDER BY ${newestFirst}) = 1`;

/**
 * The committed files that may have newer rows than uncommitted files. Such rows came from another write-ahead log, and
 * were accepted after the oldest uncommitted one. These files are usually few or none.
 */
export function contestedFiles(
  { isContested }: TableKeys,
  hot: readonly LocalFile[],
  cold: readonly LocalFile[],
): LocalFile[] {
  if (!isContested || hot.length === 0) return [];
  const oldest = hot.map(({ info }) => info.versionTimes?.min ?? 0n).reduce((a, b) => (a < b ? a : b));
  return cold.filter(({ info: { versionTimes } }) => versionTimes !== undefined && versionTimes.max >= oldest);
}

interface ContestedRows {
  readonly hot: readonly LocalFile[];
  /** See {@link contestedFiles}. */
  readonly contested: readonly LocalFile[];
  /** The names of the key's columns, as an SQL list. */
  readonly key: string;
  /** SQL for the key columns of the uncommitted rows. */
  readonly hotKeys: string;
}

/**
 * SQL for the newest uncommitted row of each key, without those that are older than a committed row. Rows without a
 * version count as the oldest.
 */
function newestOfAllSql({ hot, contested, key, hotKeys }: ContestedRows, columns: readonly TableColumn[]): string {
  const wanted = [...columns, ...versions];
  // Committed files also contain rows that mark a key as deleted. All other readers skip them, but here they matter.
  const candidates = `
    SELECT *, false AS "signaldb committed" FROM (${readSql(hot, wanted)})
    UNION ALL SELECT stored.*, true FROM (${readSql(contested, wanted)}) stored SEMI JOIN (${hotKeys}) USING (${key})
    WHERE stored.${versionColumns.time} >= (SELECT min(${versionColumns.time}) FROM (${readSql(hot, versions)}))`;
  return `SELECT * FROM (${newestInSql(candidates, key)}) WHERE NOT "signaldb committed"`;
}

/** Keys that have newer rows which aren't committed yet. */
interface ChangedKeys {
  /** The names of the key's columns, as an SQL list. */
  readonly key: string;
  /** SQL for the key columns of these rows. */
  readonly changed: string;
}

/** SQL for the rows that aren't deleted, and that aren't replaced by newer ones. */
function undeletedSql(
  { deletes }: TableRows,
  files: readonly LocalFile[],
  columns: readonly TableColumn[],
  changes?: ChangedKeys,
): string {
  // Files with the same equality deletes are read together.
  const groups = Map.groupBy(files, ({ file }) => {
    const [byPosition, byValue] = deletesOf(file);
    return JSON.stringify([byPosition.length > 0, byValue.map(({ uri }) => uri).sort()]);
  });
  if (groups.size === 0) return readSql([], columns);
  return [...groups.values()].map((group) => groupSql(deletes, group, columns, changes)).join(' UNION ALL ');
}

export const deletesOf = ({ deletes = [] }: TableFile): [byPosition: DeletedRows[], byValue: DeletedRows[]] => [
  deletes.filter(({ equalColumns }) => equalColumns === undefined),
  deletes.filter(({ equalColumns }) => equalColumns !== undefined),
];

/**
 * SQL for the numbers of a file's deleted rows, in ascending order. If there are no equality deletes, the file itself
 * isn't read.
 */
export function deletedRowsSql(file: TableFile, deletes: TableRows['deletes'], local: readonly LocalFile[]): string {
  const [byPosition, byValue] = deletesOf(file);
  const found: string[] = [];
  if (byPosition.length > 0)
    found.push(`SELECT pos FROM ${positionsOf(byPosition, deletes)} WHERE file_path = ${quoteLiteral(uriOf(file))}`);
  if (byValue.length > 0) {
    const columns = new Map(
      byValue.flatMap(({ equalColumns }) => equalColumns!).map((column) => [column.name, column]),
    );
    const areKept = byValue.map((deletion) => hasOtherValues(deletes.get(deletion)!, deletion.equalColumns!));
    const rows = readSql(local, [...columns.values()], { withPlaces: true });
    found.push(`SELECT ${placeColumns.row} FROM (${rows}) live WHERE NOT (${areKept.join(' AND ')})`);
  }
  const numbers = found.join(' UNION ALL ');
  return `SELECT DISTINCT pos::UINTEGER AS pos FROM (${numbers}) gone(pos) WHERE pos BETWEEN 0 AND ${2 ** 32 - 1} ORDER BY pos`;
}

/**
 * SQL for the rows that position deletes name, as `file_path` and `pos`. The files of deletion vectors contain only the
 * positions.
 */
function positionsOf(files: Iterable<DeletedRows>, deletes: TableRows['deletes']): string {
  const pathOf = (file: DeletedRows): string => deletes.get(file)!.path;
  const [lists, vectors] = [[...files].filter(({ vector }) => !vector), [...files].filter(({ vector }) => vector)];
  const scans: string[] = [];
  if (lists.length > 0) scans.push(`SELECT file_path, pos FROM ${readParquet(lists.map(pathOf))}`);
  if (vectors.length > 0) {
    const owners = vectors.map((file) => `(${quoteLiteral(pathOf(file))}, ${quoteLiteral(file.vector!.of)})`);
    scans.push(`SELECT owner.uri AS file_path, pos
      FROM ${readParquet(vectors.map(pathOf), "filename = 'signaldb file'")} vector
      JOIN (VALUES ${owners.join(', ')}) owner(path, uri) ON owner.path = vector.${placeColumns.file}`);
  }
  return `(${scans.join(' UNION ALL ')})`;
}

export const hasPositionDeletes = ({ file }: LocalFile): boolean => deletesOf(file)[0].length > 0;

/** SQL for the places of the rows that are deleted by their positions: the index in `files`, and the number of the row. */
export function deletedPlacesSql(files: readonly LocalFile[], deletes: TableRows['deletes']): string {
  const byPosition = new Set(files.flatMap(({ file }) => deletesOf(file)[0]));
  const numbers = files.map(({ file }, i) => `(${quoteLiteral(uriOf(file))}, ${i})`);
  return `
    SELECT place.file, gone.pos FROM ${positionsOf(byPosition, deletes)} gone
    JOIN (VALUES ${numbers.join(', ')}) place(uri, file) ON place.uri = gone.file_path`;
}

function groupSql(
  deletes: TableRows['deletes'],
  files: readonly LocalFile[],
  columns: readonly TableColumn[],
  changes: ChangedKeys | undefined,
): string {
  const withPositions = files.some(hasPositionDeletes);
  const [, byValue] = deletesOf(files[0]!.file);
  if (!withPositions && !changes && byValue.length === 0) return readSql(files, columns);
  const wanted = new Map([...columns, ...byValue.flatMap(({ equalColumns }) => equalColumns!)].map((c) => [c.name, c]));
  const conditions = byValue.map((file) => hasOtherValues(deletes.get(file)!, file.equalColumns!));
  const read = readSql(files, [...wanted.values()], { withPlaces: withPositions });
  let skipped = changes ? ` ANTI JOIN (${changes.changed}) USING (${changes.key})` : '';
  if (withPositions) {
    // One look-up in the places of all rows to skip takes less time than a look-up for each reason.
    const places = [deletedPlacesSql(numberedFiles(files, [...wanted.values()]), deletes)];
    if (changes)
      places.push(
        `SELECT ${placeColumns.file}, ${placeColumns.row} FROM (${read}) JOIN (${changes.changed}) USING (${changes.key})`,
      );
    skipped = ` ANTI JOIN (${places.join(' UNION ALL ')}) gone(file, pos)
      ON gone.file = live.${placeColumns.file} AND gone.pos = live.${placeColumns.row}`;
  }
  const where = conditions.length === 0 ? '' : ` WHERE ${conditions.join(' AND ')}`;
  const names = columns.map(({ name }) => quoteIdentifier(name)).join(', ');
  return `SELECT ${names} FROM (${read}) live${skipped}${where}`;
}

function hasOtherValues(deleted: LocalFile, columns: readonly TableColumn[]): string {
  const areEqual = columns
    .map(({ name }) => quoteIdentifier(name))
    .map((name) => `gone.${name} IS NOT DISTINCT FROM live.${name}`);
  return `NOT EXISTS (SELECT 1 FROM (${readSql([deleted], columns)}) gone WHERE ${areEqual.join(' AND ')})`;
}

/** The URI by which delete files name a file. */
export const uriOf = ({ source }: TableFile): string => (source.kind === 'object' ? source.uri : '');
