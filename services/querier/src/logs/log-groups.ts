// The rows of `logs` as row groups for the log engine.

import { RemainingRows } from '@signaldb/columns';
import { type LogGroup, logGroup } from '@signaldb/log-engine';
import { wordIndexKind } from '@signaldb/side-files/word-index';
import type { RecordBatch } from 'apache-arrow';
import { fileId, storedSource, type TableFile } from '../files/table-file.ts';
import type { OpenTables } from '../tables/table-reader.ts';
import type { LogContext } from './context.ts';

/** Opens files and batches of `logs`. Rejects with NOT_FOUND if one of them is gone. */
export async function openLogFiles(
  context: LogContext,
  { tables, files }: OpenTables,
  request: { readonly tenant: string; readonly files: readonly TableFile[]; readonly signal: AbortSignal },
): Promise<Map<TableFile, readonly LogGroup[]>> {
  const { rowGroups, access } = context;
  const { tenant, signal } = request;
  const { columns } = tables.get('logs')!;

  const ofBatch = (file: TableFile, batch: RecordBatch): LogGroup =>
    logGroup(fileId(file.source), rowGroups.ofBatch(file, batch), file);

  async function ofFile(file: TableFile): Promise<LogGroup[]> {
    const { key, groups } = await rowGroups.ofFile(tenant, file, columns);
    const all = groups.map((rows, i) =>
      logGroup(`${key} ${i}`, rows, {
        times: file.times,
        bytes: Math.round((file.bytes * rows.rows) / Math.max(1, file.rows)),
        async rowsWith(needs) {
          const ranges = (await access.sideFile(storedSource(file), wordIndexKind))?.rowsOf(i, needs);
          return rows instanceof RemainingRows ? ranges?.map((range) => rows.rangeOf(range)) : ranges;
        },
      }),
    );
    return all.filter(({ rows }) => rows.rows > 0);
  }

  const stored = request.files.filter(({ source }) => source.kind !== 'batch');
  const [batches, opened] = await Promise.all([
    files.readBatches(request.files, { signal }),
    Promise.all(stored.map(ofFile)),
  ]);
  return new Map<TableFile, readonly LogGroup[]>([
    ...[...batches].map(([file, batch]) => [file, [ofBatch(file, batch)]] as const),
    ...stored.map((file, i) => [file, opened[i]!] as const),
  ]);
}
