// A thread of the SQL process that runs queries and writes their rows, as Flight messages, to the file that the querier
// reads. DuckDB returns results in chunks of 2048 rows. Reading them synchronously on a separate thread is twice as
// fast.
import { flushCompileCache } from 'node:module';
import { parentPort } from 'node:worker_threads';
import { borrowConnection, type Parameter } from '@signaldb/duckdb';
import { FlightDataEncoder, recordBatchOf } from '@signaldb/flight/codec';
import { withDigits } from './column-digits.ts';
import { enumTexts, withEnumTexts } from './enum-texts.ts';
import { type ErrorParts, errorParts, queryTypes, rowsFd } from './process-messages.ts';
import { RowGate } from './row-gate.ts';
import { slotOffset, slotsPerLane, writeSlot } from './row-slots.ts';

/** The query to run. */
export interface RowJob {
  /** The address of the connection that was lent. */
  readonly connection: bigint;
  readonly sql: string;
  readonly sqlBytesMax: number;
  readonly params: readonly Parameter[];
  readonly gate: SharedArrayBuffer;
  readonly lane: number;
}

/** The thread's messages about a query. */
export type RowNews =
  /** The schema as a Flight message. */
  | { readonly type: 'schema'; readonly statementType: string; readonly schema: Uint8Array }
  /** A slot was filled. */
  | { readonly type: 'batch'; readonly slot: number; readonly lengths: readonly number[] }
  | { readonly type: 'over'; readonly error?: ErrorParts };

/**
 * Several batches are copied at the same time, so smaller ones save memory. A batch ends with the chunk that reaches
 * this size. Most then fit into a message of 4 MiB, and are forwarded without being divided.
 */
const batchBytesMax = 3 << 20;

const post = (news: RowNews): void => parentPort?.postMessage(news);

parentPort?.on('message', (job: RowJob) => {
  run(job).then(
    () => post({ type: 'over' }),
    (error: unknown) => post({ type: 'over', error: errorParts(error) }),
  );
});

async function run({ connection: address, sql, sqlBytesMax, params, gate: shared, lane }: RowJob): Promise<void> {
  const gate = new RowGate(shared);
  const abort = new AbortController();
  const { signal } = abort;
  const beforeCall = (): void => {
    if (gate.isClosed && !signal.aborted) abort.abort();
  };
  const connection = borrowConnection(address, { sqlBytesMax, beforeCall });
  const result = await connection.query(sql, {
    params,
    signal,
    batchBytesMax,
    reuseMemory: true,
    statementTypes: queryTypes,
  });
  const encoder = new FlightDataEncoder();
  const schema = withDigits(withEnumTexts(result.schema));
  const [message = []] = encoder.encode({ schema });
  post({ type: 'schema', statementType: result.statementType, schema: Buffer.concat(message) });
  let slot = 0;
  for await (const batch of result) {
    if (!gate.enter()) break;
    const columns = batch.data.children.map((data, i) => enumTexts(data, schema.fields[i]!.type));
    const messages = encoder.encode({ batch: recordBatchOf(schema, columns, batch.numRows) });
    post({ type: 'batch', slot, lengths: writeSlot(rowsFd, messages, slotOffset(lane, slot)) });
    slot = (slot + 1) % slotsPerLane;
  }
}

parentPort?.postMessage('loaded');
flushCompileCache(); // As in sql-process.ts.
