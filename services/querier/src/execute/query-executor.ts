// Plans a query, and runs its parts on the main thread and its helpers. services/querier/docs/plans.md#plans has the reasons.
import { GrpcError, Status } from '@signaldb/grpc';
import { executePlan, type Plan, planAt, planOf, type Split, splitOf } from '@signaldb/split';
import type { RecordBatch } from 'apache-arrow';
import type { AnsweredTicket, QueryRun } from '../query/answers.ts';
import { tenantsOf } from '../row-groups/scan-tables.ts';
import { type Placement, Placements, placementOf } from './placements.ts';
import { QueryWorkers, type WorkersOptions } from './query-workers.ts';
import type { RowEstimates } from './row-estimates.ts';

export interface ExecutorOptions extends WorkersOptions {
  readonly estimates: Pick<RowEstimates, 'of'>;
  /** Called after a query that may have filled the main thread's caches. */
  readonly onQueryEnd?: () => void;
}

type Batches = readonly RecordBatch[];

/** After a query that has worked no longer, a refresh is one part. */
const cheapMsMax = 250;
/** A refresh that takes longer has found little in the caches, so the next one is planned anew. */
const refreshMsMax = 500;
/** A query that can't be divided and works for longer runs in a query thread next time. */
const wholeMsMax = 2000;

/** Smaller parts don't help against an outage, a damaged file or a time-out. Any other error may be that of a limit. */
const otherCodes: readonly number[] = [Status.UNAVAILABLE, Status.DATA_LOSS, Status.DEADLINE_EXCEEDED];
const isOfLimit = (error: unknown): boolean => !(error instanceof GrpcError && otherCodes.includes(error.code));

export class QueryExecutor {
  readonly #options: ExecutorOptions;
  readonly #placements = new Placements();

  constructor(options: ExecutorOptions) {
    this.#options = options;
  }

  async answer(ticket: AnsweredTicket, run: QueryRun): Promise<Batches> {
    const workers = new QueryWorkers(this.#options, ticket, run);
    // A look-up by id reads few rows, most often those in the writer's memory, which a thread would have to copy.
    if (ticket.kind === 'trace') return workers.onMainThread();
    try {
      if (ticket.thread !== undefined) return await workers.inThread(ticket.thread);
      const placement = this.#placements.get(ticket);
      const refreshed = placement && (await this.#refresh(ticket, placement, workers));
      return refreshed ?? (await this.#first(ticket, workers));
    } finally {
      this.#options.onQueryEnd?.();
    }
  }

  /** Undefined if the query has to be planned anew. */
  async #refresh(ticket: AnsweredTicket, placement: Placement, workers: QueryWorkers): Promise<Batches | undefined> {
    const { isIndivisible } = placement;
    const batches = await this.#runAt(ticket, placement, workers).catch((error) => {
      if (!isIndivisible) this.#placements.set(ticket, undefined);
      // A refresh in one part may exceed a limit that each of several parts would stay within.
      if (isIndivisible || workers.signal.aborted || !isOfLimit(error)) throw error;
      return undefined;
    });
    if (!batches) return undefined;
    if (isIndivisible) this.#placeWhole(ticket, workers, placement);
    else this.#placements.set(ticket, workers.workedMs <= refreshMsMax ? placement : undefined);
    return batches;
  }

  /** Undefined if the placement doesn't fit any more. */
  async #runAt(ticket: AnsweredTicket, placement: Placement, workers: QueryWorkers): Promise<Batches | undefined> {
    const placed = placement.workers.flatMap((id) => workers.byId(id) ?? []);
    if (placed.length < placement.workers.length) return undefined;
    if (placed.length === 1) return workers.whole(placed[0]!);
    const split = await splitOf(ticket, { isLocal: workers.isLocal });
    const plan = split && planAt(split, placement.borders);
    if (!plan) return undefined;
    const assigned = placed.map((worker, from) => ({ from, to: from + 1, worker }));
    const executed = await executePlan(plan, { assigned, workers: () => [workers.first], signal: workers.signal });
    return executed ? workers.take(executed.answer) : workers.whole();
  }

  async #first(ticket: AnsweredTicket, workers: QueryWorkers): Promise<Batches> {
    const { isLocal, isForced, mayHaveHelp } = workers;
    const split = mayHaveHelp ? await splitOf(ticket, { isLocal, isOnlyIfFaster: !isForced }) : undefined;
    const plan = split && (await this.#plan(ticket, split, workers));
    const executed = plan && (await executePlan(plan, { workers: workers.joining(plan), signal: workers.signal }));
    if (executed) {
      const placement = placementOf(plan, executed.parts);
      const isCheap = placement && workers.workedMs <= cheapMsMax;
      if (!isForced) this.#placements.set(ticket, isCheap ? { workers: [workers.first.id], borders: [] } : placement);
      return workers.take(executed.answer);
    }
    const batches = await workers.whole();
    const placement = {
      workers: plan ? [workers.first.id] : [],
      borders: [],
      isIndivisible: !split || plan !== undefined,
    };
    if (!isForced) this.#placeWhole(ticket, workers, placement);
    return batches;
  }

  async #plan(ticket: AnsweredTicket, split: Split, workers: QueryWorkers): Promise<Plan | undefined> {
    const { isForced } = workers;
    const estimate = (tenant: string) => this.#options.estimates.of(tenant, split.rows.signal, { mayBeOld: !isForced });
    const spreads = await Promise.all(tenantsOf(ticket).map(estimate));
    return planOf(split, spreads.flat(), { workers: workers.count, isForced });
  }

  /** Notes where a query of one part runs next time. @param usual if it hasn't kept the main thread busy */
  #placeWhole(ticket: AnsweredTicket, workers: QueryWorkers, usual: Placement): void {
    const thread = workers.mainThreadMs > wholeMsMax ? workers.threadForWhole() : undefined;
    const placement = thread ? { ...usual, workers: [thread.id] } : usual;
    if (placement.workers.length > 0) this.#placements.set(ticket, placement);
  }
}
