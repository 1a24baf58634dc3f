import { setTimeout as sleep } from 'node:timers/promises';
import type { Database } from '../checks/database.ts';
import type { Ledger } from '../checks/ledger.ts';
import { sendOnce } from './send-once.ts';
import type { Load } from './steady.ts';

export interface QueryLoadOptions {
  /** The router's HTTP port, such as `http://127.0.0.1:3200`. */
  readonly url: string;
  /** Sent with each request, such as a token. */
  readonly headers?: Readonly<Record<string, string>>;
  /** For queries over Flight SQL. */
  readonly database: Pick<Database, 'count'>;
  /** The spans that responses have to contain. */
  readonly ledger: Ledger;
  /** The time between a client's response and its next query. */
  readonly pauseMs: number;
}

export interface QueryOutcome {
  readonly kind: string;
  readonly tookMs: number;
  /** The kind of the query and the reason, if it failed or lacked spans. */
  readonly failure?: string;
  /** Whether it succeeded without spans that had been acknowledged. */
  readonly isIncomplete?: boolean;
}

export interface QueryLoad extends Load {
  /** The outcomes of the queries that ran at any time during `run`. Waits for them. */
  during(run: () => Promise<unknown>): Promise<QueryOutcome[]>;
}

/** Longer than a router lets a query run. */
const timeoutMs = 70_000;

class IncompleteError extends Error {}

/** Starts a client for each kind of query. Like Grafana, they never repeat a query that has failed. */
export function startQueryLoad({ url, headers = {}, database, ledger, pauseMs }: QueryLoadOptions): QueryLoad {
  const request = (path: string, body?: string): Promise<string> =>
    sendOnce(url + path, { headers: { 'content-type': 'text/plain', ...headers }, body, timeoutMs });
  async function findsAll(count: () => Promise<number>): Promise<void> {
    const { acknowledged } = ledger;
    const found = await count();
    if (!(found >= acknowledged))
      throw new IncompleteError(`found ${found} spans after ${acknowledged} were acknowledged`);
  }
  const countOverHttp = async () => {
    const csv = await request('/api/sql?format=csv', 'SELECT count(*) FROM traces');
    return Number(csv.split('\n')[1]);
  };
  const newestTrace = async () => {
    const [id] = ledger.requests.findLast(({ state }) => state === 'acknowledged')?.traces?.keys() ?? [];
    return id && request(`/api/traces/${id}`);
  };
  const queries = Object.entries({
    SQL: () => findsAll(countOverHttp),
    'trace by id': newestTrace,
    PromQL: () => request('/prometheus/api/v1/query?query=up'),
    'Flight SQL': () => findsAll(() => database.count({ name: 'traces', idColumn: 'span_id' }, timeoutMs)),
    TraceQL: () => request(`/api/search?q=${encodeURIComponent('{ status = error }')}`),
    LogQL: () => request(`/loki/api/v1/query_range?query=${encodeURIComponent('{service_name="shop"}')}`),
  });

  async function ask(kind: string, send: () => Promise<unknown>): Promise<QueryOutcome> {
    const beganMs = performance.now();
    try {
      await send();
      return { kind, tookMs: performance.now() - beganMs };
    } catch (error) {
      const { message, cause } = error as Error;
      const failure = `${kind}: ${message}${cause instanceof Error ? ` (${cause.message})` : ''}`;
      return { kind, tookMs: performance.now() - beganMs, failure, isIncomplete: error instanceof IncompleteError };
    }
  }

  const outcomes: Promise<QueryOutcome>[] = [];
  const running = new Set<Promise<QueryOutcome>>();
  let isStopped = false;
  const clients = queries.map(async ([kind, send], index) => {
    await sleep((pauseMs * index) / queries.length);
    while (!isStopped) {
      const outcome = ask(kind, send);
      outcomes.push(outcome);
      running.add(outcome);
      await outcome;
      running.delete(outcome);
      await sleep(pauseMs);
    }
  });
  return {
    async stop() {
      isStopped = true;
      await Promise.all(clients);
    },
    async during(run) {
      const [earlier, first] = [[...running], outcomes.length];
      await run();
      return Promise.all([...earlier, ...outcomes.slice(first)]);
    },
  };
}
