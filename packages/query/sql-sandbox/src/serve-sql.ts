// Answers the querier's messages in the process that runs the SQL of one tenant.

import { writeFileSync } from 'node:fs';
import { flushCompileCache } from 'node:module';
import type { Connection } from '@signaldb/duckdb';
import { privateBytes } from '@signaldb/runtime/private-bytes';
import { MemoryWatch } from './memory-watch.ts';
import { type Call, errorParts, type FromProcess, type ToProcess } from './process-messages.ts';
import { RenewedDatabase } from './renewed-database.ts';
import { RowGate } from './row-gate.ts';
import { slotsPerLane } from './row-slots.ts';
import type { RowJob } from './row-thread.ts';
import { runInThread } from './row-threads.ts';
import { WindowFeed } from './window-feed.ts';

type Of<K extends ToProcess['type']> = Extract<ToProcess, { type: K }>;

/** A running call: how to stop it, and which slots it may fill. */
interface Running {
  readonly abort: AbortController;
  readonly gate: RowGate;
  readonly feed: WindowFeed | undefined;
}

/**
 * SignalDB's own statements name many files and columns. The length of users' statements is checked before they get
 * here.
 */
const sqlBytesMax = 64 << 20;
const reportStepBytes = 8 << 20;
/** The interruption is repeated, because a query that is just starting misses it. */
const interruptIntervalMs = 10;

let database: RenewedDatabase | undefined;
let reportedBytes = 0;
let residentBytesMax = Number.POSITIVE_INFINITY;
const running = new Map<number, Running>();
const unsent: FromProcess[] = [];
const memoryWatch = new MemoryWatch(watchMemory);

endFirst();
flushCompileCache(); // Node would do it at an orderly exit, but this process is killed.
process.on('message', (message: ToProcess) => {
  switch (message.type) {
    case 'open':
      return open(message);
    case 'limit':
      residentBytesMax = message.residentBytesMax;
      return;
    case 'parse':
    case 'query':
    case 'describe':
      return answer(message);
    case 'window':
      return running.get(message.id)?.feed?.put(message.sql);
    case 'taken':
      return running.get(message.id)?.gate.open();
    case 'cancel':
      return cancel(message);
  }
});

/** If the machine still runs out of memory, Linux ends this process before those that receive data. */
function endFirst(): void {
  try {
    writeFileSync('/proc/self/oom_score_adj', '1000');
  } catch {
    // Another operating system, or a container without /proc.
  }
}

/** The messages of one turn of the event loop are sent together, because each write wakes the querier. */
function send(message: FromProcess): void {
  if (unsent.push(message) === 1) setImmediate(() => process.send?.(unsent.splice(0)));
}

function open(message: Of<'open'>): void {
  const { settings } = message;
  residentBytesMax = message.residentBytesMax;
  database = new RenewedDatabase({ ...settings, sqlBytesMax });
  send({ type: 'opened' });
  // A process may never get a call, and its memory has to count nevertheless.
  void memoryWatch.during(async () => {});
}

/**
 * DuckDB's limit doesn't include strings and lists that a function is building, and such a function can't be
 * interrupted.
 */
function watchMemory(): void {
  const bytes = privateBytes();
  if (Math.abs(bytes - reportedBytes) > reportStepBytes) {
    reportedBytes = bytes;
    send({ type: 'resident', bytes });
  }
  if (bytes <= residentBytesMax) return;
  unsent.push({ type: 'memory' });
  process.send?.(unsent.splice(0), () => process.kill(process.pid, 'SIGKILL'));
}

/**
 * Interrupts a query. DuckDB ignores interruptions in some parts of planning and in single long steps; then only ending
 * the process helps. This depends on CPU time and not only on elapsed time. Otherwise, a query that is about to stop on
 * a busy machine would end all others with it.
 */
function cancel({ id, graceMs }: Of<'cancel'>): void {
  const cancelled = running.get(id);
  if (cancelled === undefined) return;
  cancelled.abort.abort();
  const [began, cpu] = [performance.now(), process.cpuUsage()];
  const watch = setInterval(() => {
    if (running.get(id) !== cancelled) return clearInterval(watch);
    const { user, system } = process.cpuUsage(cpu);
    const hasHadItsTime = performance.now() - began > graceMs && (user + system) / 1000 > graceMs;
    return hasHadItsTime && process.kill(process.pid, 'SIGKILL');
  }, interruptIntervalMs);
}

function answer(call: Call): void {
  void memoryWatch.during(() =>
    serve(call).catch((error: unknown) => send({ type: 'error', id: call.id, error: errorParts(error) })),
  );
}

/** Runs a call on a connection of its own. */
async function serve(call: Call): Promise<void> {
  if (database === undefined) throw new Error('no database is open');
  const { id } = call;
  // Parsing is one call into DuckDB. It needs no thread of its own, so it doesn't wait for one.
  if (call.type === 'parse')
    return send({ type: 'parsed', id, tree: await database.withConnection((own) => own.parseToJson(call.sql)) });
  const abort = new AbortController();
  const windowed = call.type === 'query' ? call.windowed : [];
  const feed =
    windowed.length === 0 ? undefined : new WindowFeed(windowed, (news) => send({ ...news, id }), abort.signal);
  const self: Running = { abort, feed, gate: new RowGate(slotsPerLane) };
  running.set(id, self);
  try {
    await database.withConnection((connection, instance) => {
      const run = () => lendToThread(connection, call, self);
      return feed === undefined ? run() : feed.serve(instance, connection, run);
    });
    if (call.type === 'query') send({ type: 'end', id });
  } finally {
    running.delete(id);
  }
}

/** Lets a thread run the call, and passes on what it reports. @throws DuckDbError */
async function lendToThread(connection: Connection, call: RowJob['call'], { abort, gate }: Running): Promise<void> {
  const { signal } = abort;
  signal.throwIfAborted();
  const loan = connection.lend();
  let repeated: NodeJS.Timeout | undefined;
  const stop = (): void => {
    gate.close();
    loan.interrupt();
    repeated = setInterval(() => loan.interrupt(), interruptIntervalMs);
  };
  signal.addEventListener('abort', stop, { once: true });
  try {
    await runInThread({ connection: loan.address, sqlBytesMax, gate: gate.shared, call }, signal, send);
  } finally {
    signal.removeEventListener('abort', stop);
    clearInterval(repeated);
    loan.release();
  }
}
