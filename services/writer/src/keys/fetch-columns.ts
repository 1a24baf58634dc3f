import { createWriteStream } from 'node:fs';
import { truncate, writeFile } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import type { FileProjection } from '@signaldb/iceberg';
import type { ObjectStore } from '@signaldb/object-store';
import { errorInFile, openDiskFile, readFooter, verifyCopy, verifyPages } from '@signaldb/parquet';
import { chunkStart } from '@signaldb/parquet/scan';
import { type StoredColumn, storedColumns } from '../files/foreign-files.ts';

/** Smaller files are downloaded as a whole, because each request takes some time. */
const wholeBytesMax = 1 << 20;
/** If fewer bytes than this lie between two parts of a file, one request fetches both. */
const gapBytesMax = 256 << 10;
/** The size of the parts in which a file is fetched. Each of them is in memory. */
const partBytesMax = 8 << 20;

/**
 * Downloads the parts of a Parquet file that are needed to read some columns. The local file has these parts at the
 * same positions, with holes between them that take no disk space. Throws DamagedFileError.
 */
export async function fetchColumns(
  store: ObjectStore,
  uri: string,
  path: string,
  columns: readonly StoredColumn[],
  signal: AbortSignal,
  projection?: FileProjection,
): Promise<void> {
  const key = store.keyOf(uri);
  const { size } = await store.stat(key, { signal });
  if (size <= wholeBytesMax) return store.download(key, path, { signal }).then(() => verifyCopy(path, uri));
  await writeFile(path, '');
  await truncate(path, size);
  const read = async (start: number, end: number): Promise<Uint8Array> => {
    const bytes = await store.get(key, { range: { offset: start, length: end - start }, signal });
    // On a disk that is almost full, a single write may write only a part. A stream writes everything or fails.
    await pipeline([bytes], createWriteStream(path, { flags: 'r+', start }));
    return bytes;
  };
  const copy = async (start: number, end: number): Promise<void> => {
    for (let at = start; at < end; at += partBytesMax) await read(at, Math.min(at + partBytesMax, end));
  };
  const rejectDamaged = (error: unknown) => Promise.reject(errorInFile(uri, error));
  const footer = await readFooter({ size, read }).catch(rejectDamaged);
  const names = new Set(storedColumns({ footer, projection }, columns).map((column) => column?.name));
  const chunks = footer.row_groups
    .flatMap((group) => group.columns.filter(({ meta_data }) => names.has(meta_data.path_in_schema[0])))
    .flatMap(({ meta_data }) => {
      const chunk = { start: chunkStart(meta_data), bytes: meta_data.total_compressed_size };
      // DuckDB reads the Bloom filter for a test of equality. Older writers don't state its length.
      const { bloom_filter_offset: start, bloom_filter_length: bytes } = meta_data;
      return start ? [chunk, { start, bytes: bytes ?? size - start }] : [chunk];
    })
    .sort((a, b) => a.start - b.start);
  let [from, to] = [0, 0];
  for (const { start, bytes } of chunks) {
    if (start > to + gapBytesMax) {
      await copy(from, to);
      from = start;
    }
    to = Math.max(to, start + bytes);
  }
  await copy(from, to);
  await using file = await openDiskFile(path);
  await verifyPages(file, { columns: names }).catch(rejectDamaged);
}
