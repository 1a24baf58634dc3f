import { Worker } from 'node:worker_threads';
import type { RowJob, RowNews } from './row-thread.ts';

/** The number of threads that are kept for later queries. Others are ended when they have been idle for a while. */
const keptMax = 2;
/**
 * Starting a thread costs as much as tens of small queries. If there are many queries, threads must not be ended in
 * between.
 */
const idleMs = 10_000;

/** The threads of the SQL process. Each runs one query at a time. */
class RowThreads {
  readonly #idle: Worker[] = [];

  /** Starts a thread in advance, so that the first query needn't wait for it. */
  warm(): void {
    if (this.#idle.length === 0) this.#idle.push(start());
  }

  /** Runs a query. Resolves when it has ended, successfully or not. Rejects if the thread itself has ended. */
  async run(job: RowJob, onNews: (news: RowNews) => void): Promise<void> {
    const worker = this.#idle.pop() ?? start();
    await new Promise<void>((resolve, reject) => {
      const onMessage = (news: RowNews): void => {
        if (news.type === 'over') {
          worker.off('message', onMessage);
          worker.off('error', onError);
          this.#rest(worker);
          resolve();
        }
        onNews(news);
      };
      const onError = (error: Error): void => reject(error);
      worker.on('message', onMessage);
      worker.on('error', onError);
      worker.postMessage(job);
    });
  }

  #rest(worker: Worker): void {
    this.#idle.push(worker);
    if (this.#idle.length > keptMax) setTimeout(() => this.#trim(), idleMs).unref();
  }

  /** The newest idle thread is used first, so the oldest one wasn't needed. */
  #trim(): void {
    if (this.#idle.length > keptMax) void this.#idle.shift()!.terminate();
  }
}

export const threads = new RowThreads();

function start(): Worker {
  const file = import.meta.url.endsWith('.ts') ? './row-thread.ts' : './row-thread.js';
  return new Worker(new URL(file, import.meta.url));
}
