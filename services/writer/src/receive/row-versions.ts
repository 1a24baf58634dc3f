import { createHash } from 'node:crypto';
import { recordBatchOf } from '@signaldb/flight';
import { versionColumns } from '@signaldb/tables';
import { Field, Int32, Int64, makeData, Schema } from 'apache-arrow';
import type { ReceivedRows } from '../rows/runs.ts';

const fields = [
  new Field(versionColumns.time, new Int64(), false),
  new Field(versionColumns.lsn, new Int64(), false),
  new Field(versionColumns.row, new Int32(), false),
];

/**
 * Adds the columns to rows of a primary-key table that say which row of a key is the newest. The acceptor has marked
 * these rows by a column that says which of them delete their key. Other rows stay as they are.
 */
export function withVersions(logId: string, received: ReceivedRows): ReceivedRows {
  const { batch, runs } = received;
  if (!batch.schema.fields.some(({ name }) => name === versionColumns.deleted)) return received;
  const rows = batch.numRows;
  const times = new BigInt64Array(rows);
  const lsns = new BigInt64Array(rows);
  const places = new Int32Array(rows);
  let at = 0;
  for (const run of runs) {
    times.fill((BigInt(run.acceptedMs) << 16n) | BigInt(numberOf(logId)), at, at + run.rows);
    lsns.fill(BigInt(run.lsn), at, at + run.rows);
    for (let place = 0; place < run.rows; place++) places[at + place] = place;
    at += run.rows;
  }
  const columns = [times, lsns, places].map((data, i) =>
    makeData({ type: fields[i]!.type, length: rows, nullCount: 0, data } as never),
  );
  const schema = new Schema([...batch.schema.fields, ...fields]);
  return { ...received, batch: recordBatchOf(schema, [...batch.data.children, ...columns], rows) };
}

/**
 * Distinguishes WALs whose rows were accepted in the same millisecond. The order doesn't matter, as long as it is
 * always the same.
 */
const numberOf = (logId: string): number => createHash('sha256').update(logId).digest().readUInt16BE();
