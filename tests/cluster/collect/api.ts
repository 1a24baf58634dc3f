import { setTimeout as sleep } from 'node:timers/promises';
import type { Release } from '../acceptance/release.ts';

export type Labels = Readonly<Record<string, string>>;

/** SignalDB's HTTP API, as the account `admin`. */
export interface Api {
  /** Returns the JSON of a response, and throws if the status is an error. */
  call<T>(path: string, init?: RequestInit): Promise<T>;
  /** The labels of each result of a PromQL query. */
  series(query: string): Promise<Labels[]>;
  /** The lines of a LogQL query in the last hour, oldest first. */
  lines(query: string): Promise<string[]>;
}

export async function apiOf(release: Release, scheme = 'https'): Promise<Api> {
  const headers = { authorization: `Bearer ${await release.token()}` };
  const call: Api['call'] = async (path, init) => {
    const response = await fetch(`${scheme}://signaldb-router.${release.namespace}.svc.cluster.local:3200${path}`, {
      headers,
      ...init,
    });
    if (!response.ok) throw new Error(`${path} responds with ${response.status}: ${await response.text()}`);
    return response.json() as never;
  };
  const results = async <T>(path: string, params: Labels) =>
    (await call<{ data: { result: T[] } }>(`${path}?${new URLSearchParams(params)}`)).data.result;
  return {
    call,
    async series(query) {
      return (await results<{ metric: Labels }>('/prometheus/api/v1/query', { query })).map(({ metric }) => metric);
    },
    async lines(query) {
      const params = { query, since: '1h', limit: '5000', direction: 'forward' };
      const streams = await results<{ values: [string, string][] }>('/loki/api/v1/query_range', params);
      const entries = streams.flatMap(({ values }) => values);
      return entries.sort(([a], [b]) => Number(BigInt(a) - BigInt(b))).map(([, line]) => line);
    },
  };
}

/** Repeats a check until it doesn't throw. It pauses long enough to leave the cores to the cluster. */
export async function eventually<T>(check: () => Promise<T>, timeoutMs = 300_000): Promise<T> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > deadline) throw error;
    }
    await sleep(2000);
  }
}
