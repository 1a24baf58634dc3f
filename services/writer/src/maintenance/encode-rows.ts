import { currentSchema, icebergToArrowSchema } from '@signaldb/iceberg';
import type { RecordBatch } from 'apache-arrow';
import { encodedSource, type Source } from '../commit/sources.ts';
import { writeEncoded } from '../files/hot-files.ts';
import { withFixedWidths } from '../rows/hot-rows.ts';
import type { TableVersion } from '../table/table-state.ts';
import type { MaintenanceContext } from '../writer-context.ts';

/** How many rows are encoded at the same time, because all of them are in memory. */
const rowsAtOnce = 120_000;

/**
 * Encodes rows that DuckDB has read as files of a table, on this machine's disk. Adds their paths to `paths`. The
 * caller deletes them.
 */
export async function encodeRows(
  {
    config,
    encoder,
    hotFiles,
  }: Pick<MaintenanceContext, 'encoder' | 'hotFiles'> & { readonly config: { readonly rewriteBytesMax: number } },
  { layout, metadata }: TableVersion,
  rows: AsyncIterable<RecordBatch>,
  paths: string[],
): Promise<Source[]> {
  const { fields } = icebergToArrowSchema(currentSchema(metadata), { fieldIds: false });
  const types = new Map(fields.map((field) => [field.name, field]));
  const sources: Source[] = [];
  let waiting: RecordBatch[] = [];
  let [count, bytes] = [0, 0];
  const encode = async () => {
    const { parts } = await layout.encode(encoder, waiting);
    [waiting, count, bytes] = [[], 0, 0];
    for (const part of parts) {
      const { encoded: _, ...source } = encodedSource(part);
      const path = hotFiles.scratchPath();
      paths.push(path);
      await writeEncoded(path, part.encoded);
      sources.push({ ...source, path });
    }
  };
  for await (const batch of rows) {
    waiting.push(withFixedWidths(batch, types));
    count += batch.numRows;
    bytes += batch.data.byteLength;
    if (count >= rowsAtOnce || bytes >= config.rewriteBytesMax) await encode();
  }
  if (count > 0) await encode();
  return sources;
}
