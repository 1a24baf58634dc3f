import { type ChildProcess, fork } from 'node:child_process';
import { getCompileCacheDir } from 'node:module';
import type { DatabaseSettings, Parameter, StatementDescription, SyntaxTree } from '@signaldb/duckdb';
import { decodeSchemaBytes, FlightDataDecoder, IpcError } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { orAborted } from '@signaldb/runtime/async';
import { Cache } from '@signaldb/runtime/cache';
import type { RecordBatch, Schema } from 'apache-arrow';
import { Inbox, unexpected } from './inbox.ts';
import type { DescriptionParts, FirstRuns, FromProcess, ToProcess, WindowRequest } from './process-messages.ts';
import { RowFile } from './row-file.ts';
import { diskLimit, endError, memoryLimits, type SandboxEnd } from './sandbox-end.ts';
import { type SessionStep, WindowScans } from './window-scans.ts';

/** The result of a query in another process. */
export interface SandboxResult {
  readonly schema: Schema;
  readonly statementType: string;
  /** The rows of the query `inspect`. */
  readonly inspected: readonly unknown[];
  /** The batches, which can be read once. Leaving early stops the query. */
  readonly batches: AsyncIterable<RecordBatch>;
}

export interface SandboxOptions {
  /**
   * The settings of the locked database. The first of `allowedDirectories` is the process's working folder. Name files
   * relative to it, because plans of queries show these names to users.
   */
  readonly settings: DatabaseSettings;
  /** The process is ended when its resident memory exceeds this, in bytes. */
  readonly residentBytesMax: number;
  /** Called when the memory of the process has changed. */
  readonly onMemory?: () => void;
  /**
   * How long, and for how much CPU time, a cancelled query may continue before the process is ended, in milliseconds.
   * Default 2000.
   */
  readonly cancelGraceMs?: number;
  /** Called when the process has ended, with the reason and its standard error output. */
  readonly onEnd: (end: SandboxEnd) => void;
}

const cancelGraceMsDefault = 2000;
/** A process that uses no CPU time either is ended after this multiple of the grace time. */
const stuckFactor = 15;
const limitStepBytes = 8 << 20;
const textMax = 4000;
const [keptTreesMax, keptTreeLengthMax] = [16, 64 << 10];
const [keptDescriptionBytesMax, keptDescriptionMs] = [512 << 10, 1000];

type Descriptions = readonly DescriptionParts[];

/**
 * A separate process for one tenant's SQL, with a locked DuckDB. If a statement makes DuckDB use too much memory, hang
 * or crash, only this process is ended. Its calls then fail with RESOURCE_EXHAUSTED (memory) or UNAVAILABLE.
 */
export class Sandbox {
  readonly #child: ChildProcess;
  readonly #cancelGraceMs: number;
  readonly #onMemory: () => void;
  readonly #rows: RowFile;
  readonly #calls = new Map<number, Inbox>();
  readonly #scans = new Map<number, WindowScans>();
  /** The last parsed statements. A client of Flight SQL has each one prepared, planned and run. */
  readonly #trees = new Cache<string>({ name: 'sql-syntax-trees', entriesMax: keptTreesMax });
  /**
   * The last descriptions, by the whole text of their sessions and statements. So other columns, views or selectors make
   * another key. They are kept only briefly, because a type may depend on the clock.
   */
  readonly #descriptions = new Cache<Descriptions>({ bytesMax: keptDescriptionBytesMax, ageMsMax: keptDescriptionMs });
  readonly #opened = Promise.withResolvers<void>();
  readonly #ended: Promise<void>;
  #nextId = 1;
  #end: GrpcError | undefined;
  #exceeded: string | undefined;
  #residentBytes = 0;
  readonly #residentBytesMax: number;
  /** The limit that the process watches at the moment. */
  #watchedBytesMax: number;
  /** The number of cancelled calls that are still running. */
  #cancelling = 0;
  #isStopping = false;
  #text = '';

  constructor({ settings, residentBytesMax, cancelGraceMs = cancelGraceMsDefault, onMemory, onEnd }: SandboxOptions) {
    this.#onMemory = onMemory ?? (() => {});
    this.#cancelGraceMs = cancelGraceMs;
    this.#residentBytesMax = this.#watchedBytesMax = residentBytesMax;
    const file = import.meta.url.endsWith('.ts') ? './sql-process.ts' : './sql-process.js';
    this.#rows = new RowFile(settings.tempDirectory, residentBytesMax);
    this.#child = fork(new URL(file, import.meta.url), {
      serialization: 'advanced',
      cwd: settings.allowedDirectories?.[0],
      // The flags are explained in scripts/server-flags.ts.
      execArgv: ['--always-sparkplug', '--no-turbo-fast-api-calls'],
      // The environment has only settings of Node, because SQL must not be able to read it.
      env: {
        NODE_NO_WARNINGS: '1',
        NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE ?? getCompileCacheDir(),
      },
      stdio: ['ignore', 'ignore', 'pipe', 'ipc', this.#rows.fd],
    });
    this.#child.stderr?.on('data', (data: Buffer) => {
      this.#text = `${this.#text}${data}`.slice(-textMax);
    });
    this.#child.on('message', (messages: FromProcess[]) => {
      for (const message of [messages].flat()) this.#receive(message);
    });
    this.#child.on('error', () => {});
    this.#ended = new Promise((resolve) => {
      this.#child.once('close', (code, signal) => {
        const limit = this.#exceeded === diskLimit ? 'disk' : 'memory';
        const reason = this.#exceeded ? limit : this.#cancelling > 0 ? 'cancelled' : 'crashed';
        this.#onClose();
        if (!this.#isStopping) onEnd({ reason, status: signal ?? `exit code ${code}`, text: this.#text });
        resolve();
      });
    });
    this.#send({ type: 'open', settings, residentBytesMax });
  }

  /** Resolves when the process has ended. */
  get ended(): Promise<void> {
    return this.#ended;
  }

  /** Whether the process accepts no more calls. */
  get hasEnded(): boolean {
    return this.#end !== undefined;
  }

  /** The memory of the process in bytes. */
  get residentBytes(): number {
    return this.hasEnded || this.#child.killed ? 0 : this.#residentBytes;
  }

  /** The size of rows in transit, in bytes. */
  get rowBytes(): number {
    return this.#rows.bytes;
  }

  /** Resolves when no query is running, including cancelled ones. */
  async idle(): Promise<void> {
    while (this.#rows.lanes > 0) await this.#rows.released();
  }

  /** Parses SELECT statements. @throws DuckDbError */
  async parse(sql: string): Promise<SyntaxTree> {
    if (this.#end !== undefined) throw this.#end;
    // The tree is sent as text, because it may be nested too deeply for a message.
    return JSON.parse(this.#trees.get(sql) ?? (await this.#parsed(sql)));
  }

  async #parsed(sql: string): Promise<string> {
    const message = await this.#call((id) => ({ type: 'parse', id, sql }));
    if (message.type !== 'parsed') throw unexpected(message);
    if (sql.length + message.tree.length <= keptTreeLengthMax) this.#trees.set(sql, message.tree);
    return message.tree;
  }

  /** Creates views, and describes statements that may use them. @throws DuckDbError */
  async describe(views: readonly string[], statements: readonly string[]): Promise<StatementDescription[]> {
    if (this.#end !== undefined) throw this.#end;
    const key = JSON.stringify([views, statements]);
    const descriptions = this.#descriptions.get(key) ?? (await this.#described(key, views, statements));
    return descriptions.map(({ statementType, schema, parameters }) => ({
      statementType,
      schema: decodeSchemaBytes(schema),
      parameters: decodeSchemaBytes(parameters),
    }));
  }

  async #described(key: string, views: readonly string[], statements: readonly string[]): Promise<Descriptions> {
    const message = await this.#call((id) => ({ type: 'describe', id, views, statements }));
    if (message.type !== 'described') throw unexpected(message);
    const { descriptions } = message;
    const bytes = descriptions.reduce((sum, { schema, parameters }) => sum + schema.length + parameters.length, 0);
    this.#descriptions.set(key, descriptions, 2 * key.length + bytes);
    return descriptions;
  }

  /**
   * Runs the preparing statements, creates views, and runs a query on the same connection. Aborting the signal stops
   * it; pending calls reject with the signal’s reason.
   * @throws DuckDbError
   */
  async query(
    session: readonly SessionStep[],
    sql: string,
    params: readonly Parameter[],
    signal: AbortSignal,
    first?: FirstRuns,
  ): Promise<SandboxResult> {
    // A query that is cancelled before the process has started never reaches it. So clients that don't wait for a slow
    // start can't make the process restart over and over.
    await orAborted(this.#opened.promise, signal);
    const id = this.#nextId++;
    const inbox = new Inbox();
    if (this.#end !== undefined) throw this.#end;
    const lane = this.#rows.take();
    const tables = this.#rows.writeTables(lane, first?.tables ?? []);
    this.#calls.set(id, inbox);
    const windowed = session.filter((step) => typeof step !== 'string');
    if (windowed.length > 0) this.#scans.set(id, new WindowScans(windowed));
    const stop = this.#stopper(id, lane, inbox, signal);
    this.#send({
      type: 'query',
      id,
      lane,
      views: session.filter((step) => typeof step === 'string'),
      windowed: windowed.map(({ name, columns, rows }) => ({ name, columns, rows })),
      sql,
      params,
      tables,
      first: first && { runs: first.runs, inspect: first.inspect },
    });
    try {
      let message = await inbox.take();
      const inspected = message.type === 'inspected' ? message.rows : [];
      if (message.type === 'inspected') message = await inbox.take();
      if (message.type !== 'schema') throw unexpected(message);
      const decoder = new FlightDataDecoder();
      const schema = decoder.decode(message.schema)?.schema;
      if (schema === undefined) throw unexpected(message);
      const batches = this.#batches(id, lane, decoder, inbox, stop);
      return { schema, statementType: message.statementType, inspected, batches };
    } catch (error) {
      stop();
      throw error;
    }
  }

  /** The rows of a query. Every message is validated, because SQL may have taken control of the process. */
  async *#batches(
    id: number,
    lane: number,
    decoder: FlightDataDecoder,
    inbox: Inbox,
    stop: () => void,
  ): AsyncGenerator<RecordBatch> {
    try {
      for (;;) {
        const message = await inbox.take();
        if (message.type === 'end') return;
        if (message.type !== 'batch') throw unexpected(message);
        const slot = await this.#rows.read(lane, message);
        if (!inbox.isOver) this.#send({ type: 'taken', id });
        for (const bytes of slot) {
          const batch = this.#decode(decoder, bytes);
          if (batch) yield batch;
        }
      }
    } finally {
      stop();
    }
  }

  #decode(decoder: FlightDataDecoder, bytes: Uint8Array): RecordBatch | undefined {
    try {
      return decoder.decode(bytes)?.batch;
    } catch (error) {
      if (!(error instanceof IpcError)) throw error;
      this.kill();
      throw new GrpcError(Status.INTERNAL, `the tenant’s SQL process sent invalid rows: ${error.message}`);
    }
  }

  /** Returns a function that ends a call, whatever its state. It also runs when the signal aborts. */
  #stopper(id: number, lane: number, inbox: Inbox, signal: AbortSignal): () => void {
    const onAbort = (): void => {
      inbox.fail(signal.reason);
      stop();
    };
    let stopped = false;
    const stop = (): void => {
      signal.removeEventListener('abort', onAbort);
      if (stopped) return;
      stopped = true;
      this.#scans.get(id)?.close();
      this.#scans.delete(id);
      this.#calls.delete(id);
      if (inbox.isOver || this.#end !== undefined) this.#rows.give(lane);
      else this.#cancel(id, lane);
    };
    signal.addEventListener('abort', onAbort, { once: true });
    return stop;
  }

  /**
   * Interrupts a call. If that doesn't help, the process ends itself. It is killed from here if it does nothing at all.
   */
  #cancel(id: number, lane: number): void {
    const timer = setTimeout(() => this.kill(), stuckFactor * this.#cancelGraceMs).unref();
    this.#cancelling++;
    const rest = new Inbox({ isRead: false });
    this.#calls.set(id, rest);
    void rest.over.then(() => {
      this.#cancelling--;
      clearTimeout(timer);
      this.#calls.delete(id);
      this.#rows.give(lane);
    });
    this.#send({ type: 'cancel', id, graceMs: this.#cancelGraceMs });
  }

  /** Lets the process end itself if it grows by more than this, even if it is below its own limit. */
  limitGrowth(bytes: number): void {
    // Until its first report, the process takes memory that isn't known here.
    if (this.#residentBytes === 0) return;
    const residentBytesMax = Math.min(this.#residentBytesMax, this.#residentBytes + Math.max(limitStepBytes, bytes));
    const isSimilar = Math.abs(residentBytesMax - this.#watchedBytesMax) < limitStepBytes;
    if (residentBytesMax === this.#watchedBytesMax || (isSimilar && residentBytesMax < this.#residentBytesMax)) return;
    this.#watchedBytesMax = residentBytesMax;
    this.#send({ type: 'limit', residentBytesMax });
  }

  /** Kills the process. Its calls fail. */
  kill(): void {
    this.#child.kill('SIGKILL');
  }

  /** Kills the process because others need its memory or its disk space. The errors of its calls give the reason. */
  endForOthers(reason: string = memoryLimits.total): void {
    this.#exceeded = reason;
    this.kill();
  }

  /** Ends a process that is no longer needed. May be called twice. */
  async close(): Promise<void> {
    this.#isStopping = true;
    this.kill();
    await this.#ended;
  }

  async #call(request: (id: number) => ToProcess): Promise<FromProcess> {
    if (this.#end !== undefined) throw this.#end;
    const id = this.#nextId++;
    const inbox = new Inbox();
    this.#calls.set(id, inbox);
    this.#send(request(id));
    return inbox.take().finally(() => this.#calls.delete(id));
  }

  #send(message: ToProcess): void {
    if (this.#child.connected) this.#child.send(message, () => {});
  }

  #receive(message: FromProcess): void {
    if (message.type === 'memory')
      this.#exceeded ??= this.#watchedBytesMax < this.#residentBytesMax ? memoryLimits.budget : memoryLimits.tenant;
    else if (message.type === 'resident') {
      this.#residentBytes = message.bytes;
      this.#onMemory();
    } else if (message.type === 'opened') this.#opened.resolve();
    else if (message.type === 'next-window' || message.type === 'scan-end') this.#serveScan(message.id, message);
    else this.#calls.get(message.id)?.put(message);
  }

  #serveScan(id: number, request: WindowRequest): void {
    const inbox = this.#calls.get(id);
    const reply = (sql: string | undefined): void => this.#send({ type: 'window', id, sql });
    this.#scans
      .get(id)
      ?.handle(request, reply)
      .catch((error: unknown) => inbox?.fail(error));
  }

  #onClose(): void {
    this.#rows.close();
    this.#opened.resolve();
    this.#end = endError(this.#exceeded, this.#calls.size <= 1, this.#cancelling > 0);
    for (const inbox of this.#calls.values()) inbox.fail(this.#end);
  }
}
