// Which queries of PromQL, LogQL and TraceQL may run: services/querier/docs/plans.md#slots.
import { GrpcError, Metadata, Status } from '@signaldb/grpc';
import { busyHeader, type DescribedTicket } from '@signaldb/protocol';
import { type SlotRequest, Slots, Task } from '@signaldb/runtime/scheduler';
import { QueryQueue } from '@signaldb/sql-sandbox';
import type { QuerierConfig } from '../config.ts';
import { panelOf, taskPathOf } from '../query/ticket-keys.ts';

/** A query waits until this share of its time limit has passed. */
const waitShare = 0.75;

/** Routers and runners try another querier after this error. */
export const busyError = (message: string): GrpcError =>
  new GrpcError(Status.RESOURCE_EXHAUSTED, message, new Metadata({ [busyHeader]: 'true' }));

const noSlot =
  'too many heavy queries are running, and this one got no slot; try again in a moment, or narrow its range or its selectors';

/** The query that needs slots. */
export interface Claimant {
  readonly ticket: DescribedTicket;
  readonly signal: AbortSignal;
  readonly limitMs: number;
  abort(reason: unknown): void;
  /** Called each time that it gets a slot. */
  onSlot(): void;
}

/** The slots of each level, from level 1 on. */
type Levels = readonly [Slots, Slots];

/** A multilevel feedback queue. A query begins at once, and pauses at each level of its task until it has a slot there. */
export class QuerySlots {
  readonly #ofPeople: Levels;
  readonly #ofRules: Levels;
  readonly #teams: QueryQueue;

  constructor(
    { teamQueriesMax, queryTimeoutMs }: Pick<QuerierConfig, 'teamQueriesMax' | 'queryTimeoutMs'>,
    count: number,
  ) {
    this.#ofPeople = [new Slots(count), new Slots(count)];
    this.#ofRules = [new Slots(count), new Slots(count)];
    this.#teams = new QueryQueue({
      runningMax: Number.POSITIVE_INFINITY,
      shareRunningMax: teamQueriesMax,
      waitingMax: 64 * teamQueriesMax,
      waitMs: waitShare * queryTimeoutMs,
      rejection: `too many queries: this team runs ${teamQueriesMax} (setting querier.teamQueriesMax), and others are waiting; try again in a moment`,
    });
  }

  /** Whether any heavy query of a person waits for a slot. */
  get hasWaiting(): boolean {
    return this.#ofPeople.some(({ hasWaiting }) => hasWaiting);
  }

  /** Dispose of the result when the query has ended. */
  claim(claimant: Claimant): Claim {
    const { origin, thread } = claimant.ticket;
    if (origin?.rule !== undefined) return new Claim(claimant, this.#ofRules);
    return new Claim(claimant, this.#ofPeople, thread === undefined && origin?.share ? this.#teams : undefined);
  }
}

/** One query's way through the levels. */
export class Claim {
  readonly task: Task;
  /** Whether it waits for a slot. */
  isPaused = false;
  readonly #claimant: Claimant;
  readonly #levels: Levels;
  readonly #teams: QueryQueue | undefined;
  readonly #beganMs = performance.now();
  #slot: Disposable | undefined;
  #leaveTeam: (() => void) | undefined;
  /** Ends a wait for a slot. Most queries never need it. */
  #ended: AbortController | undefined;
  /** Reads ahead may go on after a query's end, and must not take a slot then. */
  #isOver = false;

  constructor(claimant: Claimant, levels: Levels, teams?: QueryQueue) {
    this.#claimant = claimant;
    this.#levels = levels;
    this.#teams = teams;
    const { ticket } = claimant;
    const path = taskPathOf(ticket);
    const onLevel = (level: number): Promise<void> => this.#enter(level);
    this.task = new Task(path[0] === 'rules' ? path : [...path, panelOf(ticket)], { onLevel });
  }

  /** Waits until the query's team has room for it. @throws GrpcError RESOURCE_EXHAUSTED; the signal's reason */
  async enterTeam(signal = this.#claimant.signal): Promise<void> {
    const { tenant, origin } = this.#claimant.ticket;
    this.#leaveTeam = await this.#teams?.enter(tenant, signal, origin?.share);
  }

  async #enter(level: number): Promise<void> {
    const { ticket, limitMs, abort, onSlot } = this.#claimant;
    // Its query holds a slot at another querier. If parts waited, two queriers could wait for each other.
    const isPart = ticket.thread !== undefined;
    if (this.#isOver || (isPart && this.#slot)) return;
    this.#ended ??= new AbortController();
    const signal = AbortSignal.any([this.#claimant.signal, this.#ended.signal]);
    this.#release();
    this.isPaused = true;
    try {
      // A rule has to be rejected before its runner gives up, or its evaluation is lost.
      const untilMs = this.#beganMs + Math.min(waitShare * limitMs, (ticket.origin?.limitMs ?? Infinity) / 2);
      const waitMsMax = isPart ? 0 : Math.max(0, untilMs - performance.now());
      const blockedMs = (): number => this.task.blockedMs;
      this.#slot = await this.#levels[level - 1]!.take({ ...lineOf(ticket, level), signal, waitMsMax, blockedMs });
      if (!this.#slot) throw busyError(noSlot);
      await this.enterTeam(signal);
      onSlot();
    } catch (error) {
      if (!signal.aborted) abort(error);
    } finally {
      this.isPaused = false;
      if (signal.aborted) this.#release();
    }
  }

  #release(): void {
    this.#slot?.[Symbol.dispose]();
    this.#leaveTeam?.();
  }

  [Symbol.dispose](): void {
    this.#isOver = true;
    this.#ended?.abort();
    this.#release();
  }
}

/** Long rules of one group run in order. Beside each other, they might all exceed their time limit. */
function lineOf(ticket: DescribedTicket, level: number): Pick<SlotRequest, 'sources' | 'panel'> {
  const [, tenant, source, rule] = taskPathOf(ticket);
  if (rule === undefined) return { sources: [tenant!, source!], panel: panelOf(ticket) };
  return { sources: [tenant!, source!, ticket.origin?.group ?? ''], panel: level === 1 ? rule : '' };
}
