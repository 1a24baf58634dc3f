import { on } from 'node:events';
import { Worker } from 'node:worker_threads';
import { errorOf } from './process-messages.ts';
import type { RowJob, RowNews } from './row-thread.ts';

/** The number of threads that are kept for later queries. Others are ended when they have been idle for a while. */
const keptMax = 2;
/**
 * Starting a thread costs as much as tens of small queries. If there are many queries, threads must not be ended in
 * between.
 */
const idleMs = 10_000;

/** The threads of the SQL process that run no query. */
const idle: Worker[] = [];

/** Starts a thread in advance, so that the first query needn't wait for it. */
export const warmThread = (): void => void idle.push(start());

/** Runs a query on a thread of its own. Rejects with its DuckDbError, or if the thread itself has ended. */
export async function runInThread(
  job: RowJob,
  onNews: (news: Exclude<RowNews, { type: 'over' }>) => void,
): Promise<void> {
  const worker = idle.pop() ?? start();
  worker.postMessage(job);
  for await (const [news] of on(worker, 'message') as AsyncIterable<[RowNews]>) {
    if (news.type === 'over') {
      if (idle.push(worker) > keptMax) setTimeout(trim, idleMs).unref();
      if (news.error) throw errorOf(news.error);
      return;
    }
    onNews(news);
  }
}

/** The newest idle thread is used first, so the oldest one wasn't needed. */
function trim(): void {
  if (idle.length > keptMax) void idle.shift()!.terminate();
}

function start(): Worker {
  const file = import.meta.url.endsWith('.ts') ? './row-thread.ts' : './row-thread.js';
  return new Worker(new URL(file, import.meta.url));
}
