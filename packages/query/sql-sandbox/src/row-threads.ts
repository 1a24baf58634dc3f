import { on, once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { errorOf } from './process-messages.ts';
import type { RowJob, RowNews } from './row-thread.ts';
import { ThreadQueue } from './thread-queue.ts';

const threads = new ThreadQueue(start);

/** Runs a query on a thread of its own. Rejects with its DuckDbError, or if the thread itself has ended. */
export async function runInThread(
  job: RowJob,
  signal: AbortSignal,
  onNews: (news: Exclude<RowNews, { type: 'over' }>) => void,
): Promise<void> {
  const worker = await threads.take(signal);
  worker.postMessage(job);
  for await (const [news] of on(worker, 'message') as AsyncIterable<[RowNews]>) {
    if (news.type === 'over') {
      threads.give(worker);
      if (news.error) throw errorOf(news.error);
      return;
    }
    onNews(news);
  }
}

async function start(): Promise<Worker> {
  const file = import.meta.url.endsWith('.ts') ? './row-thread.ts' : './row-thread.js';
  const worker = new Worker(new URL(file, import.meta.url));
  await once(worker, 'message');
  return worker;
}
