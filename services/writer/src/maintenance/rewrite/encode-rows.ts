import { currentSchema } from '@signaldb/iceberg';
import type { RecordBatch } from 'apache-arrow';
import { encodedSource, type Source } from '../../commit/sources.ts';
import { writeEncoded } from '../../files/hot-files.ts';
import type { ScratchFiles } from '../../files/scratch-files.ts';
import { arrowFieldsOf, withFixedWidths } from '../../rows/hot-rows.ts';
import type { TableVersion } from '../../table/table-state.ts';
import type { MaintenanceContext } from '../../writer-context.ts';

type EncodedSource = Source & { readonly rows: number };

/** How many rows are encoded at the same time, because all of them are in memory. */
const rowsAtOnce = 120_000;

/**
 * Encodes rows that DuckDB has read as files of a table, on this machine's disk.
 * @param bytesMax how many bytes of rows are sorted together
 */
export async function encodeRows(
  { config, encoder }: MaintenanceContext,
  { layout, metadata }: TableVersion,
  rows: AsyncIterable<RecordBatch>,
  scratch: ScratchFiles,
  bytesMax = config.rewriteBytesMax,
): Promise<EncodedSource[]> {
  const types = arrowFieldsOf(currentSchema(metadata));
  const sources: EncodedSource[] = [];
  let waiting: RecordBatch[] = [];
  let [count, bytes] = [0, 0];
  const encode = async () => {
    const { parts } = await layout.encode(encoder, waiting);
    [waiting, count, bytes] = [[], 0, 0];
    for (const part of parts) {
      const { encoded: _, ...source } = encodedSource(part);
      const path = scratch.newPath({ hasSideFiles: true });
      await writeEncoded(path, part.encoded);
      sources.push({ ...source, path, rows: part.encoded.rows });
    }
  };
  for await (const batch of rows) {
    waiting.push(withFixedWidths(batch, types));
    count += batch.numRows;
    bytes += batch.data.byteLength;
    if (count >= rowsAtOnce || bytes >= bytesMax) await encode();
  }
  if (count > 0) await encode();
  return sources;
}
