// The queries over the copies. Each checks its response against what the generators have sent.
import assert from 'node:assert/strict';
import { cluster } from '../../fleet/logs/lines.ts';
import { dayOf, withPodsOf } from '../copies/changes.ts';
import { hourOfSoughtTrace } from '../copies/day-index.ts';
import { type Original, soughtRequestId } from '../copies/original.ts';
import { hoursFrom as numbersFrom } from '../copies/roll-ups.ts';
import { soughtTraceId } from '../copies/trace-ids.ts';
import type { Counts, Signal } from '../hour/ingest.ts';
import { services, spansPerTrace } from '../hour/spans.ts';
import { day, hour, type Range } from '../times.ts';
import { countersOf, increaseOf } from './counters.ts';

type Point = [time: number, value: string];

/** The parts of all APIs' responses that are checked. */
interface Body {
  readonly trace: { resourceSpans: { scopeSpans: { spans: unknown[] }[] }[] };
  readonly series: {
    labels: { key: string; value: { stringValue?: string } }[];
    samples: { timestampMs: string; value?: number }[];
  }[];
  readonly tagValues: { value: string }[];
  readonly data: string[] & { result: { metric: Record<string, string>; values: Point[]; value: Point }[] };
}

export interface Query {
  readonly signal: Signal;
  path(original: Original): string;
  /** @throws if the response is wrong */
  check(body: Body, original: Original): void;
}

export type Queries = Readonly<Record<string, Query>>;

/** The service, namespace and job of the rows that arrive meanwhile. */
export const arriving = 'arriving';

const pathOf = (path: string, parameters: object) => (): string =>
  `${path}?${new URLSearchParams(parameters as Record<string, string>)}`;
const assertClose = (seen: number, expected: number, what: string): void =>
  assert(Math.abs(seen - expected) <= 1e-9 * expected, `${what} is ${seen} instead of ${expected}`);
const assertNames = (seen: readonly string[], expected: Iterable<string>): void =>
  assert.deepEqual(seen.filter((name) => name !== arriving).sort(), [...new Set(expected)].sort());

/** Grafana aligns the ranges of PromQL and LogQL to the step. */
const aligned = ({ start, end }: Range, step: number) => ({
  start: start - (start % step),
  end: end - (end % step),
  step,
});
const timesOf = ({ start, end, step }: ReturnType<typeof aligned>): number[] =>
  Array.from({ length: (end - start) / step + 1 }, (_, i) => start + i * step);

/** Compares counts by group and time. @param groupOf returns false for rows that aren't counted */
function assertCounts(
  seen: readonly (readonly [group: string, time: number, count: number])[],
  counts: Counts,
  steps: ReturnType<typeof aligned>,
  groupOf: (labels: string[]) => string | false,
): void {
  const sums = new Map<string, number>();
  for (const [group, time, count] of seen)
    sums.set(`${group} at ${time}`, (sums.get(`${group} at ${time}`) ?? 0) + count);
  const groups = Map.groupBy(Object.keys(counts), (key) => groupOf(key.split('\t')));
  groups.delete(false);
  assert.equal(
    seen.find(([group]) => group !== arriving && !groups.has(group)),
    undefined,
  );
  for (const [group, keys] of groups) {
    const minutes = numbersFrom(0, 60).map((minute) => keys.reduce((sum, key) => sum + counts[key]![minute]!, 0));
    for (const time of timesOf(steps)) {
      let expected = 0;
      for (let minute = (time - steps.step) / 60; minute < time / 60; minute++) expected += minutes[minute % 60]!;
      assertClose(sums.get(`${group} at ${time}`) ?? 0, expected, `${group} at ${time}`);
    }
  }
}

function spanQueries(range: Range, step: number): Queries {
  const metrics = (q: string) => pathOf('/api/metrics/query_range', { q, ...range, step });
  const wholeSteps = aligned({ ...range, start: range.start + 2 * step }, step);
  const rates = (q: string, groupOf: (labels: string[]) => string | false): Query => ({
    signal: 'traces',
    path: metrics(q),
    check({ series }, { counts }) {
      const seen = series.flatMap(({ labels, samples }) =>
        samples.map(
          ({ timestampMs, value = 0 }) =>
            [labels[0]!.value.stringValue!, Number(timestampMs) / 1000, value * step] as const,
        ),
      );
      assertCounts(seen, counts, wholeSteps, groupOf);
    },
  });
  const values = (tag: string, column: number): Query => ({
    signal: 'traces',
    path: pathOf(`/api/v2/search/tag/${tag}/values`, { ...range, limit: 5000 }),
    check: ({ tagValues }, { counts }) =>
      assertNames(
        tagValues.map(({ value }) => value),
        Object.keys(counts).map((key) => key.split('\t')[column]!),
      ),
  });
  return {
    'rate by service': rates(
      '{ kind = server } | rate() by (resource.service.name)',
      ([service, , isServer]) => isServer === 'true' && service!,
    ),
    'errors by service': rates(
      '{ status = error } | rate() by (resource.service.name)',
      ([service, , , isFailed]) => isFailed === 'true' && service!,
    ),
    'one service by operation': rates(
      '{ resource.service.name = "svc-3" } | rate() by (name)',
      ([service, name]) => service === 'svc-3' && name!,
    ),
    'the p95 by service': {
      signal: 'traces',
      path: metrics('{ kind = server } | quantile_over_time(duration, .95) by (resource.service.name)'),
      check({ series }) {
        assert.equal(series.length, services);
        // All hours have the same durations, whether they are rolled up or not.
        for (const { samples } of step === hour ? series : [])
          assert.equal(new Set(samples.slice(2, -1).map(({ value }) => value)).size, 1);
      },
    },
    'the services of spans': values('resource.service.name', 0),
    'the names of spans': values('name', 1),
    'a trace by its id': {
      signal: 'traces',
      path: (original) =>
        `/api/v2/traces/${soughtTraceId(hourOfSoughtTrace(Math.floor(range.end / hour)), original.hour)}`,
      check: ({ trace }) =>
        assert.equal(
          trace.resourceSpans.flatMap(({ scopeSpans }) => scopeSpans.flatMap(({ spans }) => spans)).length,
          spansPerTrace,
        ),
    },
  };
}

const slots = numbersFrom(0, cluster.pods);
const { job, namespace } = cluster.namesOf(10, 0);
const slotsOfJob = slots.filter((slot) => cluster.namesOf(slot, 0).job === job);
const namespaces = new Set(slots.map((slot) => cluster.namesOf(slot, 0).namespace));

/** A part of an hour lacks some pods, so only those of the range's whole hours have to be there. */
function assertPodsOfJob(seen: readonly string[], { start, end }: Range): void {
  const real = slotsOfJob.flatMap((slot) =>
    [0, cluster.generationAt(slot, 119)].map((generation) => cluster.namesOf(slot, generation).pod),
  );
  const podsOf = (first: number, after: number): string[] =>
    [...new Set(numbersFrom(first, after - first).map(dayOf))].flatMap((one) =>
      real.map((pod) => withPodsOf(one, pod)),
    );
  const possible = podsOf(Math.floor(start / hour) - 1, Math.floor(end / hour) + 1);
  assert(seen.length >= slotsOfJob.length);
  assertNames(seen, [
    ...podsOf(Math.ceil(start / hour), Math.floor(end / hour)),
    ...seen.filter((pod) => possible.includes(pod)),
  ]);
}

function logQueries(range: Range, step: number): Queries {
  const all = '{k8s_namespace_name=~".+"}';
  return {
    'log volume by namespace and level': {
      signal: 'logs',
      path: pathOf('/loki/api/v1/query_range', {
        query: `sum by (k8s_namespace_name, detected_level) (count_over_time(${all} [${step}s]))`,
        ...aligned({ ...range, end: range.end + step - 1 }, step),
      }),
      check({ data }, { counts }) {
        const seen = data.result.flatMap(({ metric, values }) =>
          values.map(([time, value]) => [metric.k8s_namespace_name!, time, Number(value)] as const),
        );
        assertCounts(seen, counts, aligned(range, step), ([own]) => own!);
      },
    },
    'the namespaces of lines': {
      signal: 'logs',
      path: pathOf('/loki/api/v1/label/k8s_namespace_name/values', range),
      check: ({ data }) => assertNames(data, namespaces),
    },
    "the pods of one service's lines": {
      signal: 'logs',
      path: pathOf('/loki/api/v1/label/k8s_pod_name/values', { query: `{service_name="${job}"}`, ...range }),
      check: ({ data }) => assertPodsOfJob(data, range),
    },
    'a request by its id': {
      signal: 'logs',
      path: () => pathOf('/loki/api/v1/query_range', { query: `${all} |= "${soughtRequestId()}"`, ...range })(),
      check: ({ data }, { start }) =>
        assert.deepEqual(
          data.result.flatMap(({ values }) => values.map(([ns]) => Number(String(ns).slice(0, -9)))),
          start >= range.start ? [start] : [],
        ),
    },
  };
}

/** The rates of a counter by namespace. Those of one namespace are checked at each step. */
function ratesOf(metric: string, isOfJob: boolean, range: Range, step: number, window: number): Query {
  const query = `sum by (namespace) (rate(${metric}${isOfJob ? `{job="${job}"}` : ''}[${window}s]))`;
  return {
    signal: 'metrics',
    path: pathOf('/prometheus/api/v1/query_range', { query, ...aligned(range, step) }),
    check({ data: { result } }) {
      assertNames(
        result.map((series) => series.metric.namespace!),
        isOfJob ? [namespace] : namespaces,
      );
      const counters = countersOf(
        metric,
        isOfJob ? slotsOfJob : slots.filter((slot) => cluster.namesOf(slot, 0).namespace === namespace),
      );
      const { values } = result.find((series) => series.metric.namespace === namespace)!;
      assert.deepEqual(
        values.map(([time]) => time),
        timesOf(aligned(range, step)),
      );
      const ofFirstDay = values
        .slice(0, day / step)
        .map(([time]) => increaseOf(counters, 1000 * (time - window), 1000 * time));
      for (const [i, [time, value]] of values.entries())
        assertClose(Number(value), ofFirstDay[i % (day / step)]! / window, `the rate at ${time}`);
    },
  };
}

const requests = 'http_requests_total';
/** Grafana's `$__rate_interval` for scrapes every 30 seconds. */
const rateIntervalOf = (step: number): number => Math.max(120, step + 30);

export const cpuByNamespace = (range: Range, step: number, window = rateIntervalOf(step)): Query =>
  ratesOf('container_cpu_usage_seconds_total', false, range, step, window);

export const rateQueries = (range: Range, step: number): Queries => ({
  "one job's rate": ratesOf(requests, true, range, step, rateIntervalOf(step)),
  'CPU by namespace': cpuByNamespace(range, step),
});

/** The range begins and ends at whole minutes. */
export function queriesOf(range: Range): Queries {
  const { start, end } = range;
  const step = end - start >= day ? hour : 60;
  return {
    ...spanQueries(range, step),
    ...logQueries(range, step),
    'the namespaces of metrics': {
      signal: 'metrics',
      path: pathOf('/prometheus/api/v1/label/namespace/values', range),
      check: ({ data }) => assertNames(data, namespaces),
    },
    "the pods of one job's metrics": {
      signal: 'metrics',
      path: pathOf('/prometheus/api/v1/label/pod/values', { 'match[]': `up{job="${job}"}`, ...range }),
      check: ({ data }) => assertPodsOfJob(data, range),
    },
    "one job's increase": {
      signal: 'metrics',
      path: pathOf('/prometheus/api/v1/query', {
        query: `sum(increase(${requests}{job="${job}"}[${end - start}s]))`,
        time: end,
      }),
      check: ({ data }) =>
        assertClose(
          Number(data.result[0]?.value[1]),
          increaseOf(countersOf(requests, slotsOfJob), 1000 * start, 1000 * end),
          'the increase',
        ),
    },
    ...rateQueries(range, step),
    'CPU by namespace, with [5m]': cpuByNamespace(range, step, 300),
  };
}
