import { writeFile } from 'node:fs/promises';
import { recordBatchOf } from '@signaldb/flight';
import { readDeletionVector } from '@signaldb/iceberg';
import { type ObjectStore, writeThenRename } from '@signaldb/object-store';
import { createEncoder } from '@signaldb/parquet';
import { disposable, Semaphore } from '@signaldb/runtime/async';
import { Field, Int64, makeData, Schema } from 'apache-arrow';
import type { VectorPlace } from './table-file.ts';

const schema = new Schema([new Field('pos', new Int64(), false)]);
/** If there are more rows, they are encoded in another thread, so that other queries don't have to wait. */
const rowsAtOnce = 50_000;
/** Large vectors are converted one after another, because each takes much more memory than its file has bytes. */
const largeOnes = new Semaphore();

/**
 * Stores the positions of a deletion vector as a Parquet file with the column `pos`, so that DuckDB can read them.
 * Returns its size in bytes.
 */
export function fetchPositions(store: ObjectStore, uri: string, vector: VectorPlace, to: string): Promise<number> {
  const convert = () => convertVector(store, uri, vector, to);
  return vector.rows <= rowsAtOnce ? convert() : largeOnes.run(convert);
}

async function convertVector(
  store: ObjectStore,
  uri: string,
  { offset, length, rows }: VectorPlace,
  to: string,
): Promise<number> {
  const data = readDeletionVector(await store.get(store.keyOf(uri), { range: { offset, length } }), rows);
  const column = makeData({ type: new Int64(), length: rows, nullCount: 0, data });
  await using encoder = disposable(createEncoder({ workers: rows > rowsAtOnce ? 1 : 0 }));
  const [file] = await encoder.encode([recordBatchOf(schema, [column], rows)], { randomColumns: ['pos'] });
  await writeThenRename(to, (partial) => writeFile(partial, file!.bytes));
  return file!.bytes.length;
}
