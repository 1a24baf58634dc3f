// The entry point of the thread of `FileJobs`.
import { flushCompileCache } from 'node:module';
import { parentPort } from 'node:worker_threads';
import { dropUnusedInts } from '@signaldb/parquet/thread';
import { keepThreadSmall } from '@signaldb/runtime/garbage';
import { type JobReply, type JobRequest, jobs } from './jobs.ts';

async function answer({ name: job, job: options }: JobRequest): Promise<JobReply> {
  try {
    const result = await jobs[job](options);
    flushCompileCache(); // Node would do it at an orderly exit, but this thread is terminated.
    return { result };
  } catch (error) {
    const { name, message, code, syscall } = error as NodeJS.ErrnoException;
    return { error: { name, message, ...(code && { code }), ...(syscall && { syscall }) } };
  }
}

keepThreadSmall(dropUnusedInts);
parentPort!.on(
  'message',
  (request: JobRequest) => void answer(request).then((reply) => parentPort!.postMessage(reply)),
);
