import type { StoredData } from './data.ts';

const paths = {
  search: 'api/search',
  spanMetrics: 'api/metrics/query_range',
  logql: 'loki/api/v1/query_range',
  promql: 'prometheus/api/v1/query_range',
};

/** The address of a query over all of the stored data, without the host. */
export function queryPath({ fromMs, toMs }: StoredData, api: keyof typeof paths, query: string): string {
  const [start, end] = [fromMs, toMs].map((ms) => String(Math.floor(ms / 1000))) as [string, string];
  const name = api === 'search' || api === 'spanMetrics' ? 'q' : 'query';
  return `/${paths[api]}?${new URLSearchParams({ [name]: query, start, end, step: '30' })}`;
}

/** Returns the milliseconds until the whole answer has arrived. @throws if it is an error */
export async function timeOf(url: string): Promise<number> {
  const beganMs = performance.now();
  const response = await fetch(url);
  const text = await response.text();
  if (!response.ok) throw new Error(`${decodeURIComponent(url)} answers with ${response.status}: ${text}`);
  return performance.now() - beganMs;
}
