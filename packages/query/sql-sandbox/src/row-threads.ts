import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { errorOf, type FromProcess } from './process-messages.ts';
import type { RowJob, RowNews } from './row-thread.ts';
import { ThreadQueue } from './thread-queue.ts';

const threads = new ThreadQueue(start);

/** Runs a call on a thread of its own. Rejects with its DuckDbError, or if the thread itself has ended. */
export async function runInThread(
  job: RowJob,
  signal: AbortSignal,
  send: (message: FromProcess) => void,
): Promise<void> {
  const worker = await threads.take(signal);
  const over = Promise.withResolvers<RowNews>();
  const receive = (news: RowNews): void => {
    for (const message of news.messages) send(message);
    if (news.isOver) over.resolve(news);
  };
  worker.on('message', receive).on('error', over.reject).postMessage(job);
  const { error } = await over.promise;
  threads.give(worker.off('message', receive).off('error', over.reject));
  if (error) throw errorOf(error);
}

async function start(): Promise<Worker> {
  const file = import.meta.url.endsWith('.ts') ? './row-thread.ts' : './row-thread.js';
  const worker = new Worker(new URL(file, import.meta.url));
  await once(worker, 'message');
  return worker;
}
