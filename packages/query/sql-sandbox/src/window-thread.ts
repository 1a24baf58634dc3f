// A thread of the SQL process that feeds the windowed tables of one query at a time to DuckDB. It blocks while the
// querier fetches a window.
import { type MessagePort, parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import { ChainedQueries, type ChainedScan, type ChainedTable } from '@signaldb/duckdb/chained-queries';
import { type ErrorParts, errorParts, type WindowRequest } from './process-messages.ts';
import { RowGate } from './row-gate.ts';

export interface WindowJob {
  readonly database: bigint;
  /** Whether the database has the thread's function already. */
  readonly isRegistered: boolean;
  readonly tables: readonly ChainedTable[];
  /** Carries `WindowNews` from the thread, and the SQL of each window to it. */
  readonly port: MessagePort;
  /** Opens once for each message to the thread. */
  readonly gate: SharedArrayBuffer;
}

export type WindowNews = WindowRequest | { readonly type: 'failed'; readonly error: ErrorParts };

const chained = new ChainedQueries(workerData);

function begin({ database, isRegistered, tables, port, gate: shared }: WindowJob): void {
  const gate = new RowGate(shared);
  const post = (news: WindowNews): void => port.postMessage(news);
  function nextQuery(scan: ChainedScan): string | undefined {
    if (!gate.isClosed) post({ type: 'next-window', scan });
    const reply = gate.enter() ? receiveMessageOnPort(port) : undefined;
    if (reply === undefined) throw new Error('the query has ended');
    return reply.message;
  }
  function onError(error: unknown): void {
    gate.close();
    post({ type: 'failed', error: errorParts(error) });
  }
  try {
    if (!isRegistered) chained.register(database);
    chained.begin(database, { tables, nextQuery, onError, onEnd: (scan) => post({ type: 'scan-end', scan }) });
  } catch (error) {
    onError(error);
  }
}

parentPort?.on('message', (job: WindowJob | 'end') => {
  if (job === 'end') chained.end();
  else begin(job);
  parentPort?.postMessage('done');
});
