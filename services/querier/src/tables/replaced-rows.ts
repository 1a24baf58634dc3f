import { quoteIdentifier } from '@signaldb/duckdb';
import { versionColumns } from '@signaldb/tables';
import type { TableColumn } from '../columns/table-columns.ts';
import type { LocalFile } from '../files/file-access.ts';
import {
  contestedFiles,
  deletedPlacesSql,
  deletesOf,
  hasPositionDeletes,
  newestFirst,
  type TableKeys,
  type TableRows,
  versions,
} from './current-rows.ts';
import { numberedFiles, placeColumns, readSql } from './read-sql.ts';

/** The rows that a table's files have, but the table doesn't. */
export interface ReplacedRows {
  readonly files: readonly LocalFile[];
  /**
   * SQL for the places of these rows: the index of the file in `files`, and the number of the row. A place may occur
   * several times.
   */
  readonly sql: string;
}

/**
 * How to find the rows that were deleted by their positions or replaced by newer ones. Undefined if there are none, or if
 * other rows are deleted by their values.
 */
export function replacedRows(
  { files, deletes, keys }: TableRows,
  columns: readonly TableColumn[],
): ReplacedRows | undefined {
  const hot = keys === undefined ? [] : files.filter(({ file }) => file.source.kind === 'hot');
  const cold = files.filter((file) => !hot.includes(file));
  if (cold.some(({ file }) => deletesOf(file)[1].length > 0)) return undefined;
  const committed = numberedFiles(cold, columns);
  const places = cold.some(hasPositionDeletes) ? [deletedPlacesSql(committed, deletes)] : [];
  if (hot.length === 0) return places.length === 0 ? undefined : { files: committed, sql: places.join(' UNION ALL ') };
  const key = keys!.columns.map(quoteIdentifier).join(', ');
  // The limit tells DuckDB how few keys these are. Otherwise, it builds a hash table of all rows.
  const hotRows = hot.reduce((sum, { info }) => sum + info.rows, 0);
  if (cold.length > 0)
    places.push(`
      SELECT ${placeColumns.file}, ${placeColumns.row} FROM (${readSql(cold, columns, { withPlaces: true })})
      JOIN (SELECT ${key} FROM ranked WHERE "signaldb rank" = 1 AND NOT "signaldb committed" LIMIT ${hotRows})
      USING (${key})`);
  places.push(`
    SELECT ${cold.length} + ${placeColumns.file}, ${placeColumns.row} FROM ranked
    WHERE NOT "signaldb committed" AND ("signaldb rank" > 1 OR ${versionColumns.deleted} IS DISTINCT FROM false)`);
  return {
    files: [...committed, ...numberedFiles(hot, [...columns, ...versions])],
    sql: `WITH ranked AS MATERIALIZED (${rankedSql({ hot, cold, key, keys: keys! }, columns)}) ${places.join(' UNION ALL ')}`,
  };
}

interface ChangedFiles {
  readonly hot: readonly LocalFile[];
  readonly cold: readonly LocalFile[];
  readonly keys: TableKeys;
  /** The names of the key's columns, as an SQL list. */
  readonly key: string;
}

/**
 * SQL for the uncommitted rows, and for committed rows of the same keys that may be newer. The newest row of a key has the
 * rank 1.
 */
function rankedSql({ hot, cold, keys, key }: ChangedFiles, columns: readonly TableColumn[]): string {
  const wanted = [...columns, ...versions];
  const version = versions.map(({ name }) => name).join(', ');
  const read = readSql(hot, wanted, { withPlaces: true });
  const rows = [
    `SELECT ${key}, ${version}, ${placeColumns.file}, ${placeColumns.row}, false AS "signaldb committed" FROM (${read})`,
  ];
  const contested = contestedFiles(keys, hot, cold);
  // The committed rows include those that only say that their key is deleted.
  if (contested.length > 0)
    rows.push(`
      SELECT ${key}, ${version}, NULL, NULL, true FROM (${readSql(contested, wanted)}) stored
      SEMI JOIN (${read}) USING (${key})
      WHERE stored.${versionColumns.time} >= (SELECT min(${versionColumns.time}) FROM (${read}))`);
  return `
    SELECT *, row_number() OVER (PARTITION BY ${key} ORDER BY ${newestFirst}) AS "signaldb rank"
    FROM (${rows.join(' UNION ALL ')})`;
}
