// The entry point of a query thread.

import { flushCompileCache } from 'node:module';
import { parentPort, workerData } from 'node:worker_threads';
import { v8Collector } from '@signaldb/grpc/garbage';
import type { MemoryConsumer, MemoryPart } from '@signaldb/runtime';
import { cacheUsage } from '@signaldb/runtime/cache';
import { keepThreadSmall } from '@signaldb/runtime/garbage';
import { Task } from '@signaldb/runtime/scheduler';
import { Channel, lowerThreadPriority } from '@signaldb/runtime/threads';
import { createAnswers } from '../create-answers.ts';
import { createCaches, forgetFiles } from '../files/caches.ts';
import { SideFiles } from '../files/side-files.ts';
import { answerTicket } from '../query/answers.ts';
import { Outcome } from '../query/outcome.ts';
import { taskPathOf } from '../query/ticket-keys.ts';
import { isGoneOf } from '../tables/listed-files.ts';
import { queryErrors } from './errors.ts';
import { encodeBatch, encodeFile, type MainProcedures, type ThreadOptions, type ThreadProcedures } from './messages.ts';
import { remoteBatches, remoteLister, remoteOrigins } from './remote-data.ts';

lowerThreadPriority();

const { config, parts, storeDir } = workerData as ThreadOptions;
const consumers: (readonly [MemoryPart, MemoryConsumer])[] = [];
const memory = {
  part: (name: MemoryPart) => parts[name]!,
  track: (name: MemoryPart, consumer: MemoryConsumer) => void consumers.push([name, consumer]),
};
let collectGarbage: (() => void) | undefined;

const procedures: ThreadProcedures = {
  async answer(ticket, signal) {
    new Task(taskPathOf(ticket)).follow(signal);
    const outcome = new Outcome();
    const answered = await answerTicket(engines.answers, ticket, { outcome, signal });
    return { buffers: answered.map(encodeBatch), outcome: outcome.summary };
  },
  usage() {
    const used: Partial<Record<MemoryPart, number>> = {};
    for (const [name, consumer] of consumers) used[name] = (used[name] ?? 0) + consumer.bytes();
    return { parts: used, caches: cacheUsage() };
  },
  shrink(bytes) {
    let removed = 0;
    for (const [, consumer] of consumers) if (removed < bytes) removed += consumer.shrink?.(bytes - removed) ?? 0;
    collectGarbage ??= v8Collector();
    collectGarbage();
  },
  forget: (ids) => forgetFiles(caches, isGoneOf(ids)),
};

const main = new Channel<MainProcedures>(parentPort!, procedures, queryErrors);
const origins = remoteOrigins(main, storeDir);
const caches = createCaches(memory);
const engines = createAnswers({
  config,
  memory,
  caches,
  origins,
  reader: remoteLister(main),
  sideFiles: new SideFiles({
    origins,
    caches,
    onFallback: (...report) => void main.call('fallback', report).catch(() => {}),
    onWanted: (wanted) => void main.call('wantSideFile', wanted).catch(() => {}),
  }),
  fetchBatches: remoteBatches(main),
  deletedRows: (tenant, file) =>
    main.call('deletedRows', { tenant, file: encodeFile(file), metadata: file.projection?.metadata }),
});
keepThreadSmall();
flushCompileCache(); // Node would do it at an orderly exit, but this thread is terminated.
