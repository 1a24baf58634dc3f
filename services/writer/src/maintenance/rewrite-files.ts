// Rewrites files without the rows that delete files name, and without those to erase.

import { rm } from 'node:fs/promises';
import { type Connection, quoteLiteral } from '@signaldb/duckdb';
import {
  currentSchema,
  type DataFile,
  FilesChangedError,
  overwriteFiles,
  type PlannedFile,
  replaceFiles,
  type TableMetadata,
} from '@signaldb/iceberg';
import { ParquetError } from '@signaldb/parquet';
import { noNewRowsSummary } from '@signaldb/protocol';
import { withSideFiles } from '@signaldb/tables';
import { discardColdFiles, storeSources } from '../commit/cold-files.ts';
import type { Source } from '../commit/sources.ts';
import { footerOf } from '../files/file-reader.ts';
import {
  comparedColumns,
  expectRewritable,
  expressionsOf,
  type FileToRead,
  openDataFile,
  rowNumber,
  rowsOfFiles,
  rowsWhere,
} from '../files/foreign-files.ts';
import type { MaintainedTable } from '../table/maintained-table.ts';
import type { MaintenanceContext } from '../writer-context.ts';
import { encodeRows } from './encode-rows.ts';

/** A data file with the delete files that apply to it. */
export type FileWithDeletes = Pick<PlannedFile, 'file' | 'deletes'>;

/**
 * Rewrites files of a table without a primary key. Throws FilesChangedError if others have replaced one of them or
 * deleted rows of it, NotRewritableError.
 * @param erased an SQL condition for further rows to leave out
 */
export async function rewriteFiles(
  context: MaintenanceContext,
  table: MaintainedTable,
  connection: Connection,
  files: readonly FileWithDeletes[],
  erased?: string,
): Promise<void> {
  const { catalog, store, reader, stopping: signal, now } = context;
  const { state, tenant: ns, name } = table;
  const { version } = state;
  const schema = currentSchema(version.metadata);
  const paths: string[] = [];
  try {
    const sources: Source[] = [];
    for (const planned of files) {
      const path = await localCopy(context, planned.file, paths);
      const file = await openDataFile(path, version.metadata, planned.file);
      expectRewritable(file);
      const remaining = await remainingRowsSql(context, version.metadata, planned, file, paths);
      const sql = erased === undefined ? remaining : rowsWhere(remaining, `(${erased}\n) IS NOT TRUE`, file, schema);
      sources.push(...(await encodeRows(context, version, await connection.query(sql, { signal }), paths)));
    }
    const cold = sources.length > 0 ? await storeSources(context, version.metadata, sources, () => true) : [];
    const change = {
      summary: { [noNewRowsSummary]: 'true' },
      remove: files.map(({ file }) => file),
      add: cold.map(({ dataFile }) => dataFile),
      applied: new Set(files.flatMap(({ deletes }) => deletes.map((deletion) => deletion['file-path']))),
    };
    await table.catalogTurn.run(async () => {
      const target = { catalog, store, reader, ns, table: name, base: state.base, signal, now };
      const replace = erased === undefined ? replaceFiles : overwriteFiles;
      try {
        state.update(await replace({ ...target, ...change }));
      } catch (error) {
        // Delete the new files only if the catalog has refused the commit. After any other error, the table may refer to them.
        if (error instanceof FilesChangedError) await discardColdFiles(context, cold);
        throw error;
      }
    });
  } finally {
    for (const path of paths.flatMap((path) => withSideFiles(path))) await rm(path, { force: true });
  }
}

/**
 * SQL for the rows of a local file that no delete file names. Fetches the delete files. The caller deletes the files at
 * `paths`.
 */
async function remainingRowsSql(
  context: MaintenanceContext,
  metadata: TableMetadata,
  { file, deletes }: FileWithDeletes,
  local: FileToRead,
  paths: string[],
): Promise<string> {
  const rows = rowsOfFiles([local], currentSchema(metadata), { withNumbers: deletes.length > 0 });
  if (deletes.length === 0) return rows;
  const deleted: string[] = [];
  for (const deletion of deletes) {
    const copy = await localCopy(context, deletion, paths);
    if (deletion.content === 'position-deletes') {
      deleted.push(
        `SELECT pos FROM read_parquet(${quoteLiteral(copy)}) WHERE file_path = ${quoteLiteral(file['file-path'])}`,
      );
      continue;
    }
    const ids = deletion['equality-ids'] ?? [];
    const fields = comparedColumns(metadata, ids);
    if (fields.length === 0 || fields.length < ids.length)
      throw new ParquetError(`${deletion['file-path']} deletes rows by columns that the table doesn't have`);
    const list = (expressions: readonly string[]) => expressions.map((sql, i) => `${sql} AS v${i}`).join(', ');
    const areEqual = fields.map((_, i) => `gone.v${i} IS NOT DISTINCT FROM live.v${i}`).join(' AND ');
    deleted.push(`
      SELECT live.pos FROM (
        SELECT file_row_number AS pos, ${list(expressionsOf(local, fields))} FROM read_parquet(${quoteLiteral(local.path)}, file_row_number = true)
      ) live SEMI JOIN (
        SELECT ${list(expressionsOf({ path: copy, footer: await footerOf(copy) }, fields))} FROM read_parquet(${quoteLiteral(copy)})
      ) gone ON ${areEqual}`);
  }
  return `
    SELECT * EXCLUDE (${rowNumber}) FROM (${rows}) live
    ANTI JOIN (${deleted.join(' UNION ALL ')}) deleted ON deleted.pos = live.${rowNumber}`;
}

/** Fetches a file. The caller deletes the files at `paths`. */
export async function localCopy(
  { store, hotFiles, stopping }: Pick<MaintenanceContext, 'store' | 'hotFiles' | 'stopping'>,
  { 'file-path': uri, 'file-format': format }: DataFile,
  paths: string[],
): Promise<string> {
  if (format !== 'PARQUET') throw new ParquetError(`${uri} is a file of the format ${format}, not Parquet`);
  const path = hotFiles.scratchPath();
  paths.push(path);
  await store.download(store.keyOf(uri), path, { signal: stopping });
  return path;
}
