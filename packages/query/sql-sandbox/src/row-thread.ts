// A thread of the SQL process that runs calls, and writes the rows of queries as Flight messages to the file that the
// querier reads. It calls DuckDB synchronously: a statement takes at least five calls, and a result one more for each
// 2048 rows. Through the thread pool, each of them would cost two switches between threads.
import { flushCompileCache } from 'node:module';
import { parentPort } from 'node:worker_threads';
import { borrowConnection, type Connection, DuckDbError } from '@signaldb/duckdb';
import { FlightDataEncoder, recordBatchOf } from '@signaldb/flight/codec';
import { withDigits } from './column-digits.ts';
import { describeStatement } from './describe-statement.ts';
import { enumTexts, withEnumTexts } from './enum-texts.ts';
import { createTables } from './input-tables.ts';
import {
  type Call,
  type DescriptionParts,
  type ErrorParts,
  errorParts,
  type FirstRuns,
  type FromProcess,
  queryTypes,
  rowsFd,
} from './process-messages.ts';
import { RowGate } from './row-gate.ts';
import { slotOffset, slotsPerLane, writeSlot } from './row-slots.ts';

/** The call to run. */
export interface RowJob {
  /** The address of the connection that was lent. */
  readonly connection: bigint;
  readonly sqlBytesMax: number;
  readonly gate: SharedArrayBuffer;
  readonly call: Exclude<Call, { type: 'parse' }>;
}

/** What the thread reports about a call. */
export interface RowNews {
  /** For the querier. */
  readonly messages: readonly FromProcess[];
  readonly isOver?: true;
  readonly error?: ErrorParts;
}

/**
 * Several batches are copied at the same time, so smaller ones save memory. A batch ends with the chunk that reaches
 * this size. Most then fit into a message of 4 MiB, and are forwarded without being divided.
 */
const batchBytesMax = 3 << 20;

/** Messages wait until DuckDB is asked for the next batch. So a small result is reported at once, with its end. */
const unsent: FromProcess[] = [];
const post = (news?: Omit<RowNews, 'messages'>): void =>
  parentPort?.postMessage({ ...news, messages: unsent.splice(0) } satisfies RowNews);

function postBatch(): void {
  if (unsent.at(-1)?.type === 'batch') post();
}

parentPort?.on('message', (job: RowJob) => {
  run(job).then(
    () => post({ isOver: true }),
    (error: unknown) => post({ isOver: true, error: errorParts(error) }),
  );
});

async function run({ connection: address, sqlBytesMax, gate: shared, call }: RowJob): Promise<void> {
  const gate = new RowGate(shared);
  const abort = new AbortController();
  const { signal } = abort;
  const beforeCall = (): void => {
    postBatch();
    if (gate.isClosed && !signal.aborted) abort.abort();
  };
  const connection = borrowConnection(address, { sqlBytesMax, beforeCall });
  const { id } = call;
  if (call.type === 'query') await createTables(connection, call, signal);
  for (const view of call.views) await connection.runShort(view, { signal });
  if (call.type === 'describe') {
    const descriptions: DescriptionParts[] = [];
    for (const statement of call.statements) descriptions.push(await describeStatement(connection, statement));
    unsent.push({ type: 'described', id, descriptions });
    return;
  }
  if (call.first) await runFirst(connection, id, call.first, signal);
  await writeRows(connection, call, gate, signal);
}

async function runFirst(connection: Connection, id: number, first: FirstRuns, signal: AbortSignal): Promise<void> {
  for (const { type, sql, params } of first.runs) {
    for (const [row, values] of params.entries()) {
      try {
        const result = await connection.query(sql, { params: values, signal, stream: false, statementTypes: [type] });
        await result.close();
      } catch (error) {
        if (!(error instanceof DuckDbError) || params.length === 1) throw error;
        const message = `row ${row + 1} of the parameters: ${error.message}`;
        throw new DuckDbError(error.kind, message, error.position, error.details);
      }
    }
  }
  if (first.inspect === undefined) return;
  const json = await connection.runShort(`SELECT to_json(list(found)) FROM (${first.inspect}) found`, { signal });
  unsent.push({ type: 'inspected', id, rows: JSON.parse(json || '[]') });
}

async function writeRows(
  connection: Connection,
  { id, lane, sql, params }: Extract<Call, { type: 'query' }>,
  gate: RowGate,
  signal: AbortSignal,
): Promise<void> {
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
  // A copy, because the whole pool of a small Buffer would be sent along.
  unsent.push({
    type: 'schema',
    id,
    statementType: result.statementType,
    schema: new Uint8Array(Buffer.concat(message)),
  });
  let slot = 0;
  for await (const batch of result) {
    // A result that isn't streamed has no calls between its batches, and the gate opens only for reported ones.
    postBatch();
    if (!gate.enter()) break;
    const columns = batch.data.children.map((data, i) => enumTexts(data, schema.fields[i]!.type));
    const messages = encoder.encode({ batch: recordBatchOf(schema, columns, batch.numRows) });
    unsent.push({ type: 'batch', id, slot, lengths: writeSlot(rowsFd, messages, slotOffset(lane, slot)) });
    slot = (slot + 1) % slotsPerLane;
  }
}

parentPort?.postMessage('loaded');
flushCompileCache(); // As in sql-process.ts.
