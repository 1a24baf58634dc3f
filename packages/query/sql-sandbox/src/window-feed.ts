// In the SQL process: connects the thread that feeds a query's windowed tables with the querier.
import { once } from 'node:events';
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { type Connection, type Database, type DuckDbError, quoteIdentifier } from '@signaldb/duckdb';
import { errorOf, type WindowedTableParts, type WindowRequest } from './process-messages.ts';
import { RowGate } from './row-gate.ts';
import type { WindowJob, WindowNews } from './window-thread.ts';

interface Feeder {
  readonly worker: Worker;
  readonly functionName: string;
  /** The last database that got its function. */
  database?: Database;
}

/** These threads never end, because DuckDB keeps their functions. The limit of running queries bounds their number. */
const idle: Feeder[] = [];
let started = 0;

function startFeeder(): Feeder {
  const file = import.meta.url.endsWith('.ts') ? './window-thread.ts' : './window-thread.js';
  const functionName = `windows_${++started}`;
  return { functionName, worker: new Worker(new URL(file, import.meta.url), { workerData: functionName }) };
}

/** The windowed tables of one query. */
export class WindowFeed {
  readonly #channel = new MessageChannel();
  readonly #gate = new RowGate(0);
  readonly #tables: readonly WindowedTableParts[];
  readonly #ask: (request: WindowRequest) => void;
  #failure: DuckDbError | undefined;

  constructor(tables: readonly WindowedTableParts[], ask: (request: WindowRequest) => void, signal: AbortSignal) {
    this.#tables = tables;
    this.#ask = ask;
    this.#channel.port1.on('message', (news: WindowNews) => this.#receive(news));
    signal.addEventListener('abort', () => this.#gate.close(), { once: true });
  }

  /** Passes on the SQL of the window that was asked for, or undefined at the end of the table. */
  put(sql: string | undefined): void {
    this.#channel.port1.postMessage(sql);
    this.#gate.open();
  }

  /** Creates a view of each table, runs `work`, and closes the connection. */
  async serve(database: Database, connection: Connection, work: () => Promise<void>): Promise<void> {
    const feeder = idle.pop() ?? startFeeder();
    const { worker, functionName } = feeder;
    const { port1, port2: port } = this.#channel;
    const tables = this.#tables;
    const isRegistered = feeder.database === database;
    const job: WindowJob = { database: database.address, isRegistered, tables, port, gate: this.#gate.shared };
    worker.postMessage(job, [port]);
    feeder.database = database;
    await once(worker, 'message');
    try {
      for (const [i, { name }] of tables.entries())
        await connection.run(`CREATE TEMP VIEW ${quoteIdentifier(name)} AS FROM ${functionName}(${i})`);
      await work();
    } catch (error) {
      for (let news = receiveMessageOnPort(port1); news; news = receiveMessageOnPort(port1))
        this.#receive(news.message);
      throw this.#failure ?? error;
    } finally {
      // Closing the connection blocks this thread until the other one responds, so that one must not wait for a window.
      this.#gate.close();
      await connection.close();
      worker.postMessage('end');
      await once(worker, 'message');
      port1.close();
      idle.push(feeder);
    }
  }

  #receive(news: WindowNews): void {
    if (news.type === 'failed') this.#failure ??= errorOf(news.error);
    else this.#ask(news);
  }
}
