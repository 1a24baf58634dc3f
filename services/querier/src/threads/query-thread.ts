import { addAbortListener } from 'node:events';
import { getCompileCacheDir } from 'node:module';
import { Worker } from 'node:worker_threads';
import { orAborted } from '@signaldb/runtime/async';
import { Channel } from '@signaldb/runtime/threads';
import type { Answer } from '@signaldb/split';
import type { AnsweredTicket } from '../query/answers.ts';
import { RestartError } from '../tables/restarts.ts';
import { queryErrors } from './errors.ts';
import {
  decodeBatch,
  type MainProcedures,
  type ThreadOptions,
  type ThreadProcedures,
  type ThreadUsage,
} from './messages.ts';

/** `overrun`: a cancelled query didn't stop. `memory`: the heap was full. `closed`: the pool ended the thread. */
export type ThreadEnd = 'overrun' | 'memory' | 'crashed' | 'closed';

/** The thread of a query has ended, perhaps because of another query. */
export class ThreadEndedError extends RestartError {
  readonly end: ThreadEnd;

  constructor(end: ThreadEnd, cause?: unknown) {
    super(
      end === 'memory' || end === 'crashed' ? 'threadCrashed' : 'threadEnded',
      `the query's thread has ended (${end})`,
      { cause },
    );
    this.end = end;
  }
}

export interface QueryThreadOptions {
  /** The path of the thread's code. */
  readonly program: Promise<string>;
  readonly options: ThreadOptions;
  readonly procedures: MainProcedures;
  /** How long a cancelled query may take to stop, before it is ended with the thread. */
  readonly stopMsMax: number;
  /** Called when `usage` has changed. */
  readonly onUsage: () => void;
  readonly onEnd: (error: ThreadEndedError) => void;
}

/** One worker thread with its own engines and caches. It runs any number of queries, which take turns. */
export class QueryThread {
  /** Resolves when the thread has loaded its code. Rejects with ThreadEndedError. */
  readonly ready: Promise<void>;
  isReady = false;
  /** The number of queries, including cancelled ones that haven't stopped yet. */
  running = 0;
  /** When the last query ended. Undefined before the first one. */
  usedAtMs: number | undefined;
  readonly startedAtMs = performance.now();
  /** Its caches after the last query. */
  usage: ThreadUsage = { parts: {}, caches: [] };
  readonly #options: QueryThreadOptions;
  #worker: Worker | undefined;
  #channel: Channel<ThreadProcedures> | undefined;
  #ended: ThreadEndedError | undefined;
  /** How often the thread has reported its usage. */
  #responses = 0;

  constructor(options: QueryThreadOptions) {
    this.#options = options;
    this.ready = this.#start().catch((error) => {
      void this.end('crashed', error);
      throw this.#ended;
    });
    this.ready.catch(() => {});
  }

  async #start(): Promise<void> {
    const { program, options, procedures } = this.#options;
    const path = await program;
    if (this.#ended) throw this.#ended;
    // A thread doesn't inherit a cache of compiled code that the program has enabled itself.
    const env = { NODE_COMPILE_CACHE: getCompileCacheDir() ?? '', ...process.env };
    this.#worker = new Worker(path, { workerData: options, name: 'query', env });
    this.#worker.on('error', (error: NodeJS.ErrnoException) => {
      void this.end(error.code === 'ERR_WORKER_OUT_OF_MEMORY' ? 'memory' : 'crashed', error);
    });
    this.#worker.on('exit', () => void this.end('crashed'));
    this.#channel = new Channel(this.#worker, procedures, queryErrors);
    await this.#channel.call('usage', undefined);
    this.isReady = true;
  }

  /** Rejects with the query's error, with ThreadEndedError, or at once with the signal's reason. */
  async answer(ticket: AnsweredTicket, signal: AbortSignal): Promise<Answer> {
    signal.throwIfAborted();
    const { buffers, outcome } = await orAborted(this.#run(ticket, signal), signal);
    return { batches: buffers.map(decodeBatch), outcome };
  }

  async #run(ticket: AnsweredTicket, signal: AbortSignal) {
    this.running++;
    let overrun: Disposable | undefined;
    let listener: Disposable | undefined;
    try {
      await this.ready;
      signal.throwIfAborted();
      listener = addAbortListener(signal, () => {
        overrun = this.#endAtOverrun();
      });
      return await this.#channel!.call('answer', ticket, signal);
    } finally {
      listener?.[Symbol.dispose]();
      overrun?.[Symbol.dispose]();
      this.running--;
      this.usedAtMs = performance.now();
      this.#measure();
    }
  }

  /**
   * Ends the thread unless the result is disposed of in time. A cancelled query can't stop while it waits for the object
   * store or a writer, so a thread that has such a call and still responds gets more time.
   */
  #endAtOverrun(): Disposable {
    const channel = this.#channel!;
    let timer: NodeJS.Timeout;
    const wait = () => {
      const wasWaiting = channel.isServing;
      const responses = this.#responses;
      this.#measure();
      timer = setTimeout(() => {
        if ((wasWaiting || channel.isServing) && this.#responses > responses) wait();
        else void this.end('overrun');
      }, this.#options.stopMsMax);
    };
    wait();
    return { [Symbol.dispose]: () => clearTimeout(timer) };
  }

  shrink(bytes: number): void {
    this.#channel?.call('shrink', bytes).catch(() => {});
    this.#measure();
  }

  forget(ids: readonly string[]): void {
    this.#channel?.call('forget', ids).catch(() => {});
    this.#measure();
  }

  #measure(): void {
    const note = (usage: ThreadUsage) => {
      this.usage = usage;
      this.#responses++;
      this.#options.onUsage();
    };
    // A call fails only if the thread has ended, which `onEnd` reports.
    this.#channel?.call('usage', undefined).then(note, () => {});
  }

  /** Its queries reject with ThreadEndedError. May be called twice. */
  async end(end: ThreadEnd, cause?: unknown): Promise<void> {
    if (this.#ended) return;
    this.#ended = new ThreadEndedError(end, cause);
    this.#options.onEnd(this.#ended);
    this.#channel?.close(this.#ended);
    await this.#worker?.terminate();
  }
}
