import { randomUUID } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { type Connection, quoteLiteral } from '@signaldb/duckdb';
import { deletedPathId, deletedPositionId, type NewDeleteFile, type TableMetadata } from '@signaldb/iceberg';
import { tupleKey } from '../columns/partitioning.ts';
import { ScratchFiles } from '../files/scratch-files.ts';
import type { IndexedFile, IndexedFiles, IndexedFilesDeps } from './indexed-files.ts';

/** Stores position delete files for the rows in the session's table `replaced`, one file for each partition. */
export async function writeDeletes(
  deps: IndexedFilesDeps,
  connection: Connection,
  metadata: TableMetadata,
  files: IndexedFiles,
): Promise<NewDeleteFile[]> {
  const rows = new Map<number, number>();
  const counts = await connection.query('SELECT file, count(*) AS rows FROM replaced GROUP BY file');
  for (const batch of await counts.batches()) for (const row of batch) rows.set(Number(row.file), Number(row.rows));
  const specOf = ({ file }: IndexedFile): number => file['spec-id'] ?? metadata['default-spec-id'];
  const concerned = files.all.filter(({ number }) => rows.has(number));
  const written: NewDeleteFile[] = [];
  for (const group of Map.groupBy(concerned, (one) => `${specOf(one)} ${tupleKey(one.file.partition)}`).values()) {
    const sql = `
      SELECT uri AS file_path, pos FROM replaced JOIN ${files.schema}.files USING (file)
      WHERE file IN (${group.map(({ number }) => number).join(', ')}) ORDER BY file_path, pos`;
    written.push({
      ...(await storeFile(deps, connection, metadata, sql)),
      'record-count': group.reduce((sum, { number }) => sum + rows.get(number)!, 0),
      'spec-id': specOf(group[0]!),
      partition: group[0]!.file.partition,
      // The paths have no bounds, because these would be wrong after the store was moved.
      ...(group.length === 1 && { 'referenced-data-file': group[0]!.file['file-path'] }),
    });
  }
  return written;
}

async function storeFile(
  deps: IndexedFilesDeps,
  connection: Connection,
  metadata: TableMetadata,
  sql: string,
): Promise<Pick<NewDeleteFile, 'file-path' | 'file-size-in-bytes'>> {
  const { store, stopping } = deps;
  await using scratch = new ScratchFiles(deps);
  const path = scratch.newPath();
  const ids = `FIELD_IDS {file_path: ${deletedPathId}, pos: ${deletedPositionId}}`;
  await connection.run(`COPY (${sql}) TO ${quoteLiteral(path)} (FORMAT parquet, COMPRESSION zstd, ${ids})`);
  const uri = `${metadata.location}/data/${randomUUID()}-deletes.parquet`;
  await store.put(store.keyOf(uri), { path }, { signal: stopping });
  return { 'file-path': uri, 'file-size-in-bytes': (await stat(path)).size };
}
