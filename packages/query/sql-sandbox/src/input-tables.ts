// In the SQL process: the tables that come with a query.
import { readSync } from 'node:fs';
import { type Connection, quoteIdentifier } from '@signaldb/duckdb';
import { decodeIpcStream } from '@signaldb/flight/codec';
import { rowsFd, type ToProcess } from './process-messages.ts';
import { layout, slotOffset } from './row-slots.ts';

/** A buffer of this size is used again, because V8 collects its whole heap whenever memory outside of it grows. */
const spareBytes = 8 << 20;
let spare: Buffer | undefined;

/** Creates temporary tables. The rows are copied into them, because a statement can scan registered batches only once. */
export async function createTables(
  connection: Connection,
  { lane, tables }: Pick<Extract<ToProcess, { type: 'query' }>, 'lane' | 'tables'>,
  signal: AbortSignal,
): Promise<void> {
  const { starts } = layout(tables.map(({ bytes }) => bytes));
  for (const [i, { name, bytes }] of tables.entries()) {
    const buffer = spare && bytes <= spareBytes ? spare : Buffer.allocUnsafeSlow(Math.max(bytes, spareBytes));
    if (buffer === spare) spare = undefined;
    if (readSync(rowsFd, buffer, 0, bytes, slotOffset(lane, 0) + starts[i]!) < bytes)
      throw new Error(`the rows of ${name} are incomplete`);
    const registered = connection.registerBatches('signaldb rows', decodeIpcStream(buffer.subarray(0, bytes)).batches);
    try {
      await connection.run(`CREATE TEMP TABLE ${quoteIdentifier(name)} AS FROM "signaldb rows"`, { signal });
    } finally {
      registered.release();
    }
    if (buffer.length === spareBytes) spare = buffer;
  }
}
