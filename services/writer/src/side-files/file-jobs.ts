import { ParquetError } from '@signaldb/parquet';
import { LazyThread } from '@signaldb/runtime/threads';
import type { Jobs } from './jobs.ts';

// The file is next to this one: as source code during development, compiled in a container image.
const module = new URL(import.meta.url.endsWith('.ts') ? './job-worker.ts' : './job-worker.js', import.meta.url);

/** A thread holds about 15 MB, but a new one compiles all its code again. So it stays while each round has jobs. */
const idleMsMax = 30_000;

/**
 * Runs long jobs on files in a thread of their own, so that ingest never waits for them. The thread starts with the first
 * job. The caller runs one job at a time.
 */
export class FileJobs {
  readonly #thread: LazyThread<Jobs> | undefined;
  #usedAtMs = 0;

  /** Without a thread, jobs run on the calling one. */
  constructor({ hasThread }: { readonly hasThread: boolean }) {
    this.#thread = hasThread ? new LazyThread(module, ParquetError) : undefined;
  }

  /** Rejects with the job's error, or with the signal's reason. The job has ended by then. */
  async run<Name extends keyof Jobs>(
    name: Name,
    job: Parameters<Jobs[Name]>[0],
    signal: AbortSignal,
  ): Promise<Awaited<ReturnType<Jobs[Name]>>> {
    type Result = Awaited<ReturnType<Jobs[Name]>>;
    signal.throwIfAborted();
    if (!this.#thread) return (await (await import('./jobs.ts')).jobs[name](job as never)) as Result;
    try {
      return await this.#thread.call(name, job, signal);
    } finally {
      this.#usedAtMs = performance.now();
    }
  }

  /** Ends the thread if it has had no job for a while. Call it between jobs. */
  async closeIfIdle(): Promise<void> {
    if (performance.now() - this.#usedAtMs >= idleMsMax) await this.close();
  }

  /** Ends the thread, which frees its memory. A later job starts a new one. */
  async close(): Promise<void> {
    await this.#thread?.close();
  }
}
