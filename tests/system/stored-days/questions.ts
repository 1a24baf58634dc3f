// The queries over the stored days, each with its right result.
import { deepStrictEqual } from 'node:assert';
import { uncompressed } from '../../../bench/kit/sender.ts';
import {
  day,
  durationUsOf,
  gridsOf,
  hasChild,
  hour,
  idOf,
  isFailed,
  lineOf,
  type Month,
  newest,
  orderOf,
  podOf,
  pods,
  type Range,
  sampleOf,
  sampleSeconds,
  services,
  sumOver,
} from './rows.ts';

/** The parts of all APIs' responses that are checked. */
interface Body {
  readonly traces: { traceID: string }[];
  readonly trace: { resourceSpans: { scopeSpans: { spans: unknown[] }[] }[] };
  readonly series: { samples: { value?: number }[] }[];
  readonly scopes: { tags: string[] }[];
  readonly tagValues: unknown[];
  readonly data: string[] & { result: { values: [unknown, string][] }[] };
  readonly rows: { n: number }[];
}

export interface Question {
  readonly path: string;
  readonly posted?: string;
  seen(body: Body): unknown;
  expected(): unknown;
}

export type Questions = Readonly<Record<string, Question>>;
type Matches = (row: number) => boolean;

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
const valuesOf = ({ data }: Body): string[] => data.result.flatMap(({ values }) => values.map(([, value]) => value));
const pathOf = (path: string, parameters: object): string =>
  `${path}?${new URLSearchParams(parameters as Record<string, string>)}`;

/** The everyday queries of a range. In SQL, a range that reaches the end of the data has no upper bound. */
export function questionsOf(month: Month, range: Range): Questions {
  const traces = gridsOf(month, 'traces');
  const logs = gridsOf(month, 'logs');
  const seconds = range.end - range.start;
  const step = seconds > day ? hour : sampleSeconds;
  const search = (q: string, matches: Matches): Question => ({
    path: pathOf('/api/search', { q, limit: 20, ...range }),
    seen: (body) => body.traces.map(({ traceID }) => traceID.padStart(32, '0')).sort(),
    expected: () =>
      newest(traces, range, 20, matches)
        .map(([, row]) => idOf(row))
        .sort(),
  });
  const lines = (query: string, expected: () => string[]): Question => ({
    path: pathOf('/loki/api/v1/query_range', { query, limit: 100, ...range }),
    seen: (body) => valuesOf(body).sort(),
    expected: () => expected().sort(),
  });
  const steps = { start: range.start + step, end: range.end, step };
  const spanCount = (spans: string, matches: Matches): Question => ({
    path: pathOf('/api/metrics/query_range', {
      q: `${spans} | count_over_time() by (resource.service.name)`,
      ...steps,
    }),
    seen: ({ series }) => sum(series.flatMap(({ samples }) => samples.map(({ value = 0 }) => value))),
    expected: () => sumOver(traces, range, matches),
  });
  const lineCount = (filter: string, matches: Matches): Question => ({
    path: pathOf('/loki/api/v1/query_range', {
      query: `sum by (detected_level) (count_over_time({service_name=~".+"} ${filter} | drop __error__ [${step}s]))`,
      ...steps,
    }),
    seen: (body) => sum(valuesOf(body).map(Number)),
    expected: () => sumOver(logs, range, matches),
  });
  const sql = (select: string, time: string, expected: () => number): Question => ({
    path: '/api/sql',
    posted: `${select} ${time} >= ${range.start}000000000${range.end < month.end ? ` AND ${time} < ${range.end}000000000` : ''}`,
    seen: ({ rows }) => Number(rows[0]!.n),
    expected,
  });
  const podNames = (path: string, seen: Question['seen'], count: () => number): Question => ({
    path: pathOf(path, range),
    seen,
    expected: () => Math.min(pods, count()),
  });
  const [rare] = newest(logs, { ...range, end: range.start + seconds / 2 }, 1, () => true);
  return {
    'the newest 20 failed traces': search('{ status = error }', isFailed),
    'a structural search': search('{ status = error } > { name = "query" }', (row) => isFailed(row) && hasChild(row)),
    'a structural search without hits': search('{ name = "query" } > { status = error }', () => false),
    'a search without hits': search('{ span.app.field3 = "none" }', () => false),
    'failed spans by service': spanCount('{ status = error }', isFailed),
    'slow roots by service': spanCount('{ nestedSetParent < 0 && duration > 88us }', (row) => durationUsOf(row) > 88),
    'the p95 by service': {
      path: pathOf('/api/metrics/query_range', {
        q: '{ kind = server } | quantile_over_time(duration, .95) by (resource.service.name)',
        ...steps,
      }),
      seen: ({ series }) => series.length,
      expected: () => newest(traces, range, services, () => true).length,
    },
    'the attributes of resources': {
      path: pathOf('/api/v2/search/tags', { scope: 'resource', ...range }),
      seen: ({ scopes }) => scopes[0]!.tags,
      expected: () => ['k8s.pod.name', 'service.name'],
    },
    'the pods of spans': podNames(
      '/api/v2/search/tag/resource.k8s.pod.name/values',
      ({ tagValues }) => tagValues.length,
      () => sumOver(traces, range, () => 1),
    ),
    "a pod's newest lines": lines('{k8s_pod_name="pod-2"}', () =>
      newest(logs, range, 100, (row) => podOf(row) === 2).map(([, row]) => lineOf(row)),
    ),
    'a word of one line': lines(`{service_name=~".+"} |= "${orderOf(rare![1])}"`, () => [lineOf(rare![1])]),
    'log volume by level': lineCount('', () => true),
    'log volume of a word': lineCount('|= "declined"', isFailed),
    'the labels of lines': {
      path: pathOf('/loki/api/v1/labels', range),
      seen: ({ data }) => data,
      expected: () => ['k8s_pod_name', 'service_name'],
    },
    'the pods of lines': podNames(
      '/loki/api/v1/label/k8s_pod_name/values',
      ({ data }) => data.length,
      () => sumOver(logs, range, () => 1),
    ),
    "one pod's metric": {
      path: pathOf('/prometheus/api/v1/query_range', {
        query: 'queue_length{pod="pod-7"}',
        ...range,
        end: range.end - step,
        step,
      }),
      seen: (body) => valuesOf(body).map(Number),
      expected: () => Array.from({ length: seconds / step }, (_, i) => sampleOf(7, range.start + i * step)),
    },
    'the pods of metrics': podNames(
      '/prometheus/api/v1/label/pod/values',
      ({ data }) => data.length,
      () => pods,
    ),
    'SQL: count errors': sql('SELECT count(*) AS n FROM logs WHERE severity_number >= 17 AND', 'time', () =>
      sumOver(logs, range, isFailed),
    ),
  };
}

/** The queries that name no times. */
export function timelessQuestionsOf(month: Month): Questions {
  const traces = gridsOf(month, 'traces');
  const byId = (grid: (typeof traces)[number], row = Math.floor(0.7 * grid.count)): Question => ({
    path: `/api/v2/traces/${idOf(row)}`,
    seen: ({ trace }) =>
      trace.resourceSpans.flatMap(({ scopeSpans }) => scopeSpans.flatMap(({ spans }) => spans)).length,
    expected: () => 1 + Number(hasChild(row)),
  });
  return {
    'an old trace by its id': byId(traces[0]),
    'the names of metrics': {
      path: '/prometheus/api/v1/label/__name__/values',
      seen: ({ data }) => data,
      expected: () => ['queue_length'],
    },
    'SQL: LIMIT 10': {
      path: '/api/sql',
      posted: 'SELECT * FROM traces LIMIT 10',
      seen: ({ rows }) => rows.length,
      expected: () => 10,
    },
    'SQL: count(*)': {
      path: '/api/sql',
      posted: 'SELECT count(*) AS n FROM traces',
      seen: ({ rows }) => Number(rows[0]!.n),
      expected: () => sumOver(traces, { start: 0, end: month.end }, (row) => 1 + Number(hasChild(row))),
    },
  };
}

/** Returns the milliseconds until the response has arrived. @throws if it is an error or wrong */
export async function ask(url: string, tenant: string, { path, posted, seen, expected }: Question): Promise<number> {
  const beganMs = performance.now();
  const headers = { ...uncompressed, 'x-scope-orgid': tenant };
  const response = await fetch(url + path, { headers, ...(posted && { method: 'POST', body: posted }) });
  const text = await response.text();
  const ms = performance.now() - beganMs;
  if (!response.ok) throw new Error(`status ${response.status}: ${text}`);
  deepStrictEqual(seen(JSON.parse(text)), expected());
  return ms;
}
