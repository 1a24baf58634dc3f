// Rewrites files without the rows that delete files name, and without those to erase.

import { quoteLiteral, readParquet } from '@signaldb/duckdb';
import { currentSchema, type PlannedFile, type ReplaceFilesOptions, type TableMetadata } from '@signaldb/iceberg';
import { ParquetError, readFileFooter } from '@signaldb/parquet';
import { noNewRowsSummary } from '@signaldb/protocol';
import { type ColdFile, storeSources } from '../../commit/cold-files.ts';
import type { Source } from '../../commit/sources.ts';
import {
  comparedColumns,
  expectRewritable,
  expressionsOf,
  type FileToRead,
  openDataFile,
  rowNumber,
  rowsOfFiles,
  rowsWhere,
} from '../../files/foreign-files.ts';
import { ScratchFiles } from '../../files/scratch-files.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { commitReplacement } from './commit-replacement.ts';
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
  files: readonly FileWithDeletes[],
  erased?: string,
): Promise<void> {
  await commitReplacement(context, table, await storeRewritten(context, table, files, erased), {
    ...replacing(files),
    hasErased: erased !== undefined,
  });
}

/** The part of a commit that replaces files by rewritten ones. */
export const replacing = (
  files: readonly FileWithDeletes[],
): Required<Pick<ReplaceFilesOptions, 'summary' | 'remove' | 'applied'>> => ({
  summary: { [noNewRowsSummary]: 'true' },
  remove: files.map(({ file }) => file),
  applied: new Set(files.flatMap(({ deletes }) => deletes.map((deletion) => deletion['file-path']))),
});

/** Uploads the rows that `rewriteFiles` keeps, and commits nothing. */
export async function storeRewritten(
  context: MaintenanceContext,
  table: MaintainedTable,
  files: readonly FileWithDeletes[],
  erased?: string,
): Promise<ColdFile[]> {
  const { stopping: signal } = context;
  const { version } = table.state;
  const schema = currentSchema(version.metadata);
  await using connection = context.database.connect();
  await using scratch = new ScratchFiles(context);
  const sources: Source[] = [];
  for (const planned of files) {
    const path = await scratch.copyOf(planned.file);
    const file = await openDataFile(path, version.metadata, planned.file);
    expectRewritable(file);
    const remaining = await remainingRowsSql(scratch, version.metadata, planned, file);
    const sql = erased === undefined ? remaining : rowsWhere(remaining, `(${erased}\n) IS NOT TRUE`, file, schema);
    sources.push(...(await encodeRows(context, version, await connection.query(sql, { signal }), scratch)));
  }
  return await storeSources(context, version.metadata, sources);
}

/** The number of a file's rows that no delete file names. */
export async function liveRowsOf(
  context: MaintenanceContext,
  { state: { metadata } }: MaintainedTable,
  planned: FileWithDeletes,
): Promise<number> {
  if (planned.deletes.length === 0) return planned.file['record-count'];
  await using connection = context.database.connect();
  await using scratch = new ScratchFiles(context);
  const file = await openDataFile(await scratch.copyOf(planned.file), metadata, planned.file);
  const sql = `SELECT count(*) FROM (${await remainingRowsSql(scratch, metadata, planned, file)})`;
  const [counted] = await (await connection.query(sql, { signal: context.stopping })).batches();
  return Number(counted!.getChildAt(0)!.get(0));
}

/** SQL for the rows of a local file that no delete file names. Fetches the delete files. */
async function remainingRowsSql(
  scratch: ScratchFiles,
  metadata: TableMetadata,
  { file, deletes }: FileWithDeletes,
  local: FileToRead,
): Promise<string> {
  const rows = rowsOfFiles([local], currentSchema(metadata), { withNumbers: deletes.length > 0 });
  if (deletes.length === 0) return rows;
  const deleted: string[] = [];
  for (const deletion of deletes) {
    const copy = await scratch.copyOf(deletion);
    if (deletion.content === 'position-deletes') {
      deleted.push(`SELECT pos FROM ${readParquet(copy)} WHERE file_path = ${quoteLiteral(file['file-path'])}`);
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
        SELECT file_row_number AS pos, ${list(expressionsOf(local, fields))} FROM ${readParquet(local.path, 'file_row_number = true')}
      ) live SEMI JOIN (
        SELECT ${list(expressionsOf({ path: copy, footer: await readFileFooter(copy) }, fields))} FROM ${readParquet(copy)}
      ) gone ON ${areEqual}`);
  }
  return `
    SELECT * EXCLUDE (${rowNumber}) FROM (${rows}) live
    ANTI JOIN (${deleted.join(' UNION ALL ')}) deleted ON deleted.pos = live.${rowNumber}`;
}
