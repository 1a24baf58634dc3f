// Rewrites files of primary-key tables without rows that were replaced, deleted or erased.

import { type Connection, quoteIdentifier, readParquet } from '@signaldb/duckdb';
import { committedLogs, currentSchema, type DataFile, identifierFields, type TableMetadata } from '@signaldb/iceberg';
import { noNewRowsSummary } from '@signaldb/protocol';
import { versionColumns, versionFields } from '@signaldb/tables';
import { storeSources } from '../../commit/cold-files.ts';
import type { Source } from '../../commit/sources.ts';
import {
  expectRewritable,
  expressionsOf,
  type FileToRead,
  openDataFile,
  rowNumber,
  type StoredColumn,
} from '../../files/foreign-files.ts';
import { ScratchFiles } from '../../files/scratch-files.ts';
import type { Replacement } from '../../keys/key-index.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { TableVersion } from '../../table/table-state.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { commitReplacement } from './commit-replacement.ts';
import { encodeRows } from './encode-rows.ts';

/**
 * How long a deleted key is remembered after compaction, if there are several write-ahead logs. During this time, a write
 * that was accepted before the deletion but arrives after it is recognised as older.
 */
export const deletionsKeptMs = 86_400_000;

/**
 * The greatest age of the list of rows that were set aside. A writer always knows those that it has set aside itself.
 */
const setAsideMsMax = 60_000;

/**
 * Deletions of keys since this time are kept, as a value of the column `time`. Undefined if none have to be kept. All
 * of them are kept while rows of the table are set aside, because these may be restored at any time. An older row may be
 * the first one that its write-ahead log brings to the table, so all logs of the cluster count.
 */
export async function deletionsKeptSince(
  { now, setAsideFiles, hasSeveralLogs }: Pick<MaintenanceContext, 'now' | 'setAsideFiles' | 'hasSeveralLogs'>,
  metadata: TableMetadata,
): Promise<bigint | undefined> {
  await setAsideFiles.refreshAfter(setAsideMsMax);
  if (setAsideFiles.all().some(({ tableUuid }) => tableUuid === metadata['table-uuid'])) return 0n;
  const isOrdered = committedLogs(metadata).length <= 1 && !hasSeveralLogs();
  return isOrdered ? undefined : BigInt(now() - deletionsKeptMs) << 16n;
}

/**
 * Rewrites files of one partition, sorted by their keys. Throws FilesChangedError if others have replaced one of them,
 * NotRewritableError.
 * @param erased an SQL condition for rows that are left out too
 */
export async function rewriteKeyedFiles(
  context: MaintenanceContext,
  table: MaintainedTable,
  files: readonly DataFile[],
  erased?: string,
): Promise<void> {
  const { version } = table.state;
  const { metadata } = version;
  const index = context.keys.indexOf(metadata);
  await using scratch = new ScratchFiles(context);
  const replacement = await index.beginReplacement(metadata, files);
  try {
    await using connection = context.keys.connect();
    const sources = await rowsAnew(context, version, { connection, replacement, scratch, erased });
    const cold = await storeSources(context, metadata, sources);
    const add = cold.map(({ dataFile }) => dataFile);
    const deletes = context.keys.deletesOf(metadata, add, replacement);
    const change = { remove: files, summary: { [noNewRowsSummary]: 'true' }, hasErased: erased !== undefined };
    await commitReplacement(context, table, cold, { ...change, ...(deletes && { deletes }) });
  } finally {
    await index.endReplacement(replacement);
  }
}

interface Rewriting {
  readonly connection: Connection;
  readonly replacement: Replacement;
  readonly scratch: ScratchFiles;
  readonly erased: string | undefined;
}

async function rowsAnew(
  context: MaintenanceContext,
  version: TableVersion,
  { connection, replacement, scratch, erased }: Rewriting,
): Promise<Source[]> {
  const { metadata } = version;
  const schema = currentSchema(metadata);
  const keptSince = await deletionsKeptSince(context, metadata);
  const isKept =
    keptSince === undefined ? 'false' : `(${versionColumns.deleted} AND ${versionColumns.time} > ${keptSince})`;
  const scans: string[] = [];
  for (const file of replacement.files) {
    const copy = await openDataFile(await scratch.copyOf(file), metadata, file);
    expectRewritable(copy);
    // The line break ends a comment at the end of the condition.
    scans.push(`
      SELECT * EXCLUDE (${rowNumber}) FROM (${storedRowsSql(copy, schema.fields)})
      WHERE (${rowNumber} NOT IN (${replacement.leftOutOf(file)}) OR ${isKept})
      ${erased === undefined ? '' : `AND (${erased}\n) IS NOT TRUE`}`);
  }
  const order = identifierFields(schema).map(({ name }) => quoteIdentifier(name));
  const result = await connection.query(`${scans.join(' UNION ALL ')} ORDER BY ${order.join(', ')}`, {
    signal: context.stopping,
  });
  return encodeRows(context, version, result, scratch);
}

/** SQL for all rows of a local file, with the columns of a primary-key table and the number of each row. */
function storedRowsSql(file: FileToRead, columns: readonly StoredColumn[]): string {
  const fields = [...columns, ...versionFields];
  const expressions = expressionsOf(file, fields);
  const list = fields.map(({ name }, i) => `${expressions[i]} AS ${quoteIdentifier(name)}`).join(', ');
  return `SELECT ${list}, file_row_number AS ${rowNumber} FROM ${readParquet(file.path, 'file_row_number = true')}`;
}
