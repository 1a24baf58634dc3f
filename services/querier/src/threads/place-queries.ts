// Decides where a query runs. It starts on the main thread, where short queries are fastest. If it keeps that thread
// busy, it is cancelled and starts again in query threads, divided as among queriers. docs/design/read-path.md has the
// reasons.
import { addAbortListener } from 'node:events';
import { orAfter } from '@signaldb/runtime/async';
import { Cache } from '@signaldb/runtime/cache';
import { type Answer, splitOf } from '@signaldb/split';
import type { RecordBatch } from 'apache-arrow';
import { type AnsweredTicket, type Answers, answerTicket, type QueryRun } from '../query/answers.ts';
import type { Division, DivisionRequest } from '../tables/divide-times.ts';
import type { ThreadPool } from './thread-pool.ts';

export interface PlacementOptions {
  /** The engines of the main thread. */
  readonly answers: Answers;
  readonly pool: Pick<ThreadPool, 'size' | 'isReady' | 'leastBusy' | 'start' | 'answer'>;
  readonly divide: (request: DivisionRequest) => Promise<Division>;
  /** Replaces all times of `busyMsMax`. With 0, every query runs in threads and is divided if it can be. */
  readonly afterMs: number | undefined;
  /** Called after a query that may have filled the main thread's caches. */
  readonly onLongQuery: () => void;
}

/**
 * How much CPU time the main thread may use during a query before the query moves. Waiting for I/O doesn't count. Threads are
 * warm if they have run a query of the same kind. Cold ones first compile its code, which takes half a second.
 */
const busyMsMax = {
  /** An aggregation of spans or lines. A shorter one isn't even planned, and a long one moves early because of its estimate. */
  scan: { warm: 15, cold: 1500 },
  /** A query that may need few of the rows of its range. */
  selective: { warm: 150, cold: 1000 },
  /** A range query of PromQL. Most long ones move earlier, because of their plan. */
  planned: { warm: 600, cold: 2000 },
  /** PromQL that can't be divided, or has few rows. Rules run many at once, and a thread would index their rows again. */
  recent: { warm: 3000, cold: 3000 },
  /** A query that can't be divided, or has few rows. It moves only to leave the main thread to ingest. */
  whole: { warm: 300, cold: 1000 },
};
/** A query whose plan shows this much CPU time moves at once, before it has done work that would be lost. */
const plannedMsMax = { warm: 400, cold: 1200 };
/** How often a query's plan is looked at. */
const checkMsMax = 50;
/** A query whose results the main thread has cached stays there at least this long. */
const repeatedMsMin = 200;
/** Threads are started this long before a query would move. */
const threadStartMs = 200;
/** A range with fewer rows isn't divided. */
const dividedRowsMin = 1_000_000;
const partRowsMin = 250_000;

interface Plan {
  /** The thread of each sub-query, or the one of the whole query. */
  readonly threads: readonly number[];
  readonly hasManyRows: boolean;
  run(signal: AbortSignal): Promise<Answer>;
}

export class QueryPlacement {
  readonly #options: PlacementOptions;
  /** Where long queries ran last, by `keyOf`. A repeated query goes there at once, and finds its partial results. */
  readonly #places = new Cache<'main' | { readonly thread: number }>({ bytesMax: 1 << 20, ageMsMax: 1_800_000 });
  /** The kinds of tickets that have run in threads. */
  readonly #kindsInThreads = new Set<string>();

  constructor(options: PlacementOptions) {
    this.#options = options;
  }

  async answer(ticket: AnsweredTicket, run: QueryRun): Promise<readonly RecordBatch[]> {
    const { answers, pool, afterMs } = this.#options;
    // A look-up by id reads few rows, most often those in the writer's memory, which a thread would have to copy.
    if (pool.size === 0 || ticket.kind === 'trace') return answerTicket(answers, ticket, run);
    const place = this.#places.size === 0 ? undefined : this.#places.get(keyOf(ticket));
    const thread = typeof place === 'object' ? place.thread : undefined;
    if (afterMs === 0 || (thread !== undefined && pool.isReady(thread)))
      return this.#inThreads(ticket, await this.#plan(ticket, thread), run);

    run.signal.throwIfAborted();
    const cancel = new AbortController();
    using _ = addAbortListener(run.signal, () => cancel.abort(run.signal.reason));
    const clock = new BusyClock();
    const onPlanned = (ms: number, undividedMs = 0) => {
      if (afterMs === undefined) clock.expect(ms, undividedMs);
    };
    const onMain = answerTicket(answers, ticket, { ...run, signal: cancel.signal, onPlanned });
    const early = await clock.until(Math.min(afterMs ?? Infinity, busyMsMax.scan.warm), onMain);
    if (early || clock.isStopped) return early ?? (await onMain);

    try {
      const plan = await this.#plan(ticket, thread);
      const isWarm = this.#kindsInThreads.has(ticket.kind) && plan.threads.every((index) => pool.isReady(index));
      const limitMs =
        afterMs ?? Math.max(limitsOf(ticket, plan)[isWarm ? 'warm' : 'cold'], place === 'main' ? repeatedMsMin : 0);
      if (afterMs === undefined) clock.expectedMsMax = plannedMsMax[isWarm && plan.hasManyRows ? 'warm' : 'cold'];
      const late = (await clock.until(limitMs - threadStartMs, onMain)) ?? (await this.#start(plan, onMain));
      const batches = late ?? (await clock.until(limitMs, onMain));
      if (batches) {
        if (place === undefined) this.#places.set(keyOf(ticket), 'main', 100 + keyOf(ticket).length);
        return batches;
      }
      cancel.abort();
      this.#places.set(keyOf(ticket), { thread: plan.threads[0]! }, 100 + keyOf(ticket).length);
      return await this.#inThreads(ticket, plan, run);
    } finally {
      this.#options.onLongQuery();
    }
  }

  /** Starts the threads while the query continues. Returns its result if it ends first, or if they can't start. */
  #start({ threads }: Plan, onMain: Promise<readonly RecordBatch[]>): Promise<readonly RecordBatch[] | undefined> {
    const started = Promise.all(threads.map((index) => this.#options.pool.start(index)));
    return Promise.race([
      onMain,
      started.then(
        () => undefined,
        () => onMain,
      ),
    ]);
  }

  async #inThreads(ticket: AnsweredTicket, plan: Plan, { outcome, signal }: QueryRun): Promise<readonly RecordBatch[]> {
    this.#kindsInThreads.add(ticket.kind);
    const answer = await plan.run(signal);
    outcome.replace(answer.outcome);
    return answer.batches;
  }

  /** Never rejects: a query that can't be planned runs whole, and reports its own error. */
  async #plan(ticket: AnsweredTicket, thread = this.#options.pool.leastBusy()): Promise<Plan> {
    const { pool, divide, afterMs } = this.#options;
    const whole = {
      threads: [thread],
      hasManyRows: false,
      run: (signal: AbortSignal) => pool.answer(thread, ticket, signal),
    };
    const split = await splitOf(ticket).catch(() => undefined);
    if (!split) return whole;
    const partsOf = (rows: number) =>
      afterMs === 0 ? pool.size : rows < dividedRowsMin ? 1 : Math.min(pool.size, Math.floor(rows / partRowsMin));
    const division = await divide({ ...split.rows, tenant: ticket.tenant, partsOf }).catch(() => undefined);
    if (!division) return whole;
    const hasManyRows = division.rows >= dividedRowsMin;
    const subqueries = split.subqueries(division.borders) as readonly AnsweredTicket[];
    if (subqueries.length < 2) return { ...whole, hasManyRows };
    // Ranges mostly end now. So the newest rows are always in the cache of the first thread.
    const threads = subqueries.map((_, i) => subqueries.length - 1 - i);
    async function run(signal: AbortSignal): Promise<Answer> {
      const cancel = new AbortController();
      const ofParts = AbortSignal.any([signal, cancel.signal]);
      const results = subqueries.map((subquery, i) => pool.answer(threads[i]!, subquery, ofParts));
      for (const result of results) result.catch(() => {});
      return (await split!.merge(results).finally(() => cancel.abort())) ?? whole.run(signal);
    }
    return { threads, hasManyRows, run };
  }
}

function limitsOf({ kind }: AnsweredTicket, { hasManyRows }: Plan): { warm: number; cold: number } {
  if (kind === 'promql') return hasManyRows ? busyMsMax.planned : busyMsMax.recent;
  if (!hasManyRows) return busyMsMax.whole;
  return kind === 'metrics' || kind === 'log_metrics' ? busyMsMax.scan : busyMsMax.selective;
}

/** The same for all refreshes of a panel. Of its times, only the length of the range counts, as a power of two. */
function keyOf(ticket: AnsweredTicket): string {
  const { start, end, startMs, endMs, q, match, tag, label } = ticket as Record<string, unknown>;
  const length = Math.round(Math.log2(Number(end ?? endMs) - Number(start ?? startMs)));
  return `${ticket.kind} ${ticket.tenant} ${length} ${tag ?? label} ${q ?? match}`;
}

function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

/** The CPU time that the main thread has used, for anything, since this object was created. */
class BusyClock {
  /** Once this much work is expected, every time counts as reached. */
  expectedMsMax = Infinity;
  #expectedMs = 0;
  #beganMs = threadCpuMs();

  /** Whether threads would be slower however long the query takes. */
  get isStopped(): boolean {
    return this.#beganMs === Infinity;
  }

  /** Work that each thread would repeat is no reason to move, so it isn't counted. */
  expect(ms: number, undividedMs: number): void {
    this.#beganMs += undividedMs;
    this.#expectedMs += ms;
  }

  /** The result of `work`, or undefined if the clock reaches `ms` first. */
  async until<T>(ms: number, work: Promise<T>): Promise<T | undefined> {
    for (;;) {
      if (this.isStopped) return work;
      const leftMs = this.#expectedMs >= this.expectedMsMax ? 0 : ms - (threadCpuMs() - this.#beganMs);
      const waitMs = Math.min(checkMsMax, Math.max(5, leftMs));
      const result = await (leftMs > 0 ? orAfter(work, waitMs) : Promise.race([work, undefined]));
      if (result !== undefined || leftMs <= 0) return result;
    }
  }
}
