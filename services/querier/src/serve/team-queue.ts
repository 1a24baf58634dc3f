// Limits the queries that each team runs in this process, so that it leaves processor time and memory to others.
import { untilIdle } from '@signaldb/query-kit';
import { Semaphore } from '@signaldb/runtime/async';
import { QueryQueue } from '@signaldb/sql-sandbox';
import type { QuerierConfig } from '../config.ts';

/** A team's further queries start one by one, each when the thread is idle. */
const unpacedMax = 2;
const idleWaitMsMax = 2000;

/**
 * Queries that wait for the object store should overlap. Those that compute shouldn't, because each one lengthens every
 * turn of the event loop, and a write or an SQL query needs many turns.
 */
export class TeamQueue {
  readonly #slots: QueryQueue;
  readonly #teams = new Map<string, { readonly starts: Semaphore; queries: number }>();
  readonly #untilIdle: typeof untilIdle;

  constructor(
    { teamQueriesMax, queryTimeoutMs }: Pick<QuerierConfig, 'teamQueriesMax' | 'queryTimeoutMs'>,
    idle = untilIdle,
  ) {
    this.#untilIdle = idle;
    this.#slots = new QueryQueue({
      runningMax: Number.POSITIVE_INFINITY,
      shareRunningMax: teamQueriesMax,
      waitingMax: 64 * teamQueriesMax,
      waitMs: 0.75 * queryTimeoutMs,
      rejection: `too many queries: this team runs ${teamQueriesMax} (setting querier.teamQueriesMax), and others are waiting; try again in a moment`,
    });
  }

  /** Waits until a query may start. Call the result once, when it has ended. Throws as `QueryQueue.enter` does. */
  async enter(tenant: string, signal: AbortSignal, share: string): Promise<() => void> {
    const leave = await this.#slots.enter(tenant, signal, share);
    const key = `${tenant}/${share}`;
    const team = this.#teams.get(key) ?? { starts: new Semaphore(), queries: 0 };
    this.#teams.set(key, team);
    if (++team.queries > unpacedMax)
      await team.starts.run(async () => (signal.aborted ? undefined : this.#untilIdle(idleWaitMsMax)));
    return () => {
      if (--team.queries === 0) this.#teams.delete(key);
      leave();
    };
  }
}
