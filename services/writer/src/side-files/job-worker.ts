// The entry point of the thread of `FileJobs`.
import { flushCompileCache } from 'node:module';
import { dropUnusedInts } from '@signaldb/parquet/thread';
import { keepThreadSmall } from '@signaldb/runtime/garbage';
import { lowerThreadPriority, serveThread } from '@signaldb/runtime/threads';
import { jobs } from './jobs.ts';

/** Node would flush the cache at an orderly exit, but this thread is terminated. */
const withFlush = (job: (request: never) => Promise<unknown>) => (request: never) =>
  job(request).finally(flushCompileCache);

lowerThreadPriority('maintenance');
keepThreadSmall(dropUnusedInts);
serveThread(Object.fromEntries(Object.entries(jobs).map(([name, job]) => [name, withFlush(job)])));
