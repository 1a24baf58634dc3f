import { once } from 'node:events';
import { getCompileCacheDir } from 'node:module';
import { Worker } from 'node:worker_threads';
import { ParquetError } from '@signaldb/parquet';
import type { JobReply, JobRequest, Jobs } from './jobs.ts';

// The file is next to this one: as source code during development, compiled in a container image.
const module = new URL(import.meta.url.endsWith('.ts') ? './job-worker.ts' : './job-worker.js', import.meta.url);

/** A thread holds about 15 MB, but a new one compiles all its code again. So it stays while each round has jobs. */
const idleMsMax = 30_000;

/**
 * Runs long jobs on files in a thread of their own, so that ingest never waits for them. The thread starts with the first
 * job. The caller runs one job at a time.
 */
export class FileJobs {
  readonly #hasThread: boolean;
  #worker: Worker | undefined;
  #usedAtMs = 0;

  /** Without a thread, jobs run on the calling one. */
  constructor({ hasThread }: { readonly hasThread: boolean }) {
    this.#hasThread = hasThread;
  }

  /** Rejects with the job's error, or with the signal's reason. The job has ended by then. */
  async run<Name extends keyof Jobs>(
    name: Name,
    job: Parameters<Jobs[Name]>[0],
    signal: AbortSignal,
  ): Promise<Awaited<ReturnType<Jobs[Name]>>> {
    type Result = Awaited<ReturnType<Jobs[Name]>>;
    signal.throwIfAborted();
    const request = { name, job } as JobRequest;
    if (!this.#hasThread) return (await (await import('./jobs.ts')).jobs[name](request.job)) as Result;
    const reply = await this.#ask(request, signal);
    if ('result' in reply) return reply.result as Result;
    const { error } = reply;
    throw error.name === 'ParquetError' ? new ParquetError(error.message) : Object.assign(new Error(), error);
  }

  async #ask(request: JobRequest, signal: AbortSignal): Promise<JobReply> {
    this.#worker ??= this.#start();
    this.#worker.postMessage(request);
    try {
      const [reply] = await once(this.#worker, 'message', { signal });
      this.#usedAtMs = performance.now();
      return reply;
    } catch (error) {
      await this.close();
      signal.throwIfAborted();
      throw error;
    }
  }

  #start(): Worker {
    // Workers don't inherit `enableCompileCache()`, so its directory is passed in the environment.
    const worker = new Worker(module, { env: { NODE_COMPILE_CACHE: getCompileCacheDir() ?? '', ...process.env } });
    // A job that is waiting gets the error too.
    worker.on('error', () => {
      if (this.#worker === worker) this.#worker = undefined;
    });
    return worker;
  }

  /** Ends the thread if it has had no job for a while. Call it between jobs. */
  async closeIfIdle(): Promise<void> {
    if (performance.now() - this.#usedAtMs >= idleMsMax) await this.close();
  }

  /** Ends the thread, which frees its memory. A later job starts a new one. */
  async close(): Promise<void> {
    const worker = this.#worker;
    this.#worker = undefined;
    await worker?.terminate();
  }
}
