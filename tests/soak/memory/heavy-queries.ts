import { setTimeout as sleep } from 'node:timers/promises';
import { connectFlight } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import type { ClusterPorts } from '../../system/ports.ts';

/** The times of the spans that were stored before the run, in seconds since 1970. */
export interface StoredTimes {
  readonly from: number;
  readonly to: number;
}

/** What became of one kind of query. */
export interface QueryResults {
  /** The duration of each query that was answered, in seconds. */
  readonly answered: number[];
  /** How often each error occurred. */
  readonly failures: Map<string, number>;
}

/** Two users who run one heavy query after another: one with TraceQL, one with SQL. */
export interface HeavyQueries {
  readonly results: ReadonlyMap<string, QueryResults>;
  stop(): Promise<void>;
}

type Query = (signal: AbortSignal) => Promise<unknown>;

/** `compare()` runs in the thread of ingest, which reaches its full speed only between two of them. */
const pauseMs = 4000;

/** Each user reads the stored spans, and then all spans, of which there are ever more. */
export function startHeavyQueries(ports: ClusterPorts, stored: StoredTimes): HeavyQueries {
  const compare =
    (to: () => number): Query =>
    async (signal) => {
      const query = { q: '{} | compare({status=error})', start: String(stored.from), end: String(to()) };
      const url = `http://127.0.0.1:${ports.routerHttp}/api/metrics/query_range?${new URLSearchParams(query)}`;
      const response = await fetch(url, { signal });
      const text = await response.text();
      if (!response.ok) throw new Error(text);
    };
  const sql =
    (text: string): Query =>
    (signal) =>
      firstValue(ports, text, signal);
  const isStored = `start_time < ${stored.to}000000000`;
  const users: Record<string, Query>[] = [
    {
      'compare, stored spans': compare(() => stored.to),
      'compare, all spans': compare(() => Math.ceil(Date.now() / 1000)),
    },
    {
      'SQL, group stored spans': sql(
        `SELECT trace_id, span_id, count(*), max(start_time) FROM traces WHERE ${isStored} GROUP BY ALL ORDER BY 3 DESC, 1 LIMIT 10`,
      ),
      'SQL, join stored spans': sql(
        `WITH spans AS (SELECT trace_id, span_id, parent_span_id, service_name FROM traces WHERE ${isStored})
         SELECT a.service_name, b.service_name, count(*) FROM spans a
         JOIN spans b ON a.trace_id = b.trace_id AND a.span_id = b.parent_span_id GROUP BY ALL`,
      ),
      // DuckDB can't move lists to disk, so this takes all the memory that it gets.
      'SQL, lists of all spans': sql(
        'SELECT max(len(l)) FROM (SELECT list(traces) AS l FROM traces GROUP BY trace_id)',
      ),
    },
  ];
  const results = new Map<string, QueryResults>(
    users.flatMap((queries) => Object.keys(queries)).map((name) => [name, { answered: [], failures: new Map() }]),
  );
  const stop = new AbortController();

  async function run(query: Query, { answered, failures }: QueryResults): Promise<void> {
    const began = performance.now();
    try {
      await query(stop.signal);
      answered.push((performance.now() - began) / 1000);
    } catch (error) {
      const message = (error as Error).message.trim().replace(/\d+(\.\d+)?/g, 'N');
      if (!stop.signal.aborted) failures.set(message, (failures.get(message) ?? 0) + 1);
    }
  }

  const running = users.map(async (queries) => {
    for (;;) {
      for (const [name, query] of Object.entries(queries)) {
        if (stop.signal.aborted) return;
        await run(query, results.get(name)!);
        await sleep(pauseMs);
      }
    }
  });
  return {
    results,
    async stop() {
      stop.abort();
      await Promise.all(running);
    },
  };
}

/** Runs SQL, and returns the first column of its first row. */
export async function firstValue(ports: ClusterPorts, sql: string, signal?: AbortSignal): Promise<unknown> {
  const flight = connectFlight(`grpc://127.0.0.1:${ports.routerFlight}`);
  try {
    let value: unknown;
    for await (const batch of await createFlightSqlClient(flight).query(sql, signal && { signal }))
      value ??= batch.getChildAt(0)?.get(0);
    return value;
  } finally {
    await flight.close();
  }
}
