// The queries whose responses are compared. Roll-ups can serve most of them. The others look similar, but need the rows.
import type { Random } from '../../../bench/shop/random.ts';
import { type Period, requestId } from './rows.ts';

const pathOf = (path: string, parameters: object): string =>
  `${path}?${new URLSearchParams(parameters as Record<string, string>)}`;

interface Steps {
  readonly start: number;
  readonly end: number;
  readonly step: number;
}

const traceql = (q: string, steps: Steps, isInstant = false): string =>
  pathOf(`/api/metrics/query${isInstant ? '' : '_range'}`, { q: `${q} with(exemplars=false)`, ...steps });
const evaluated =
  (api: string) =>
  (query: string, steps: Steps, isInstant = false): string =>
    isInstant
      ? pathOf(`/${api}/api/v1/query`, { query, time: steps.end })
      : pathOf(`/${api}/api/v1/query_range`, { query, ...steps });
const [logql, promql] = [evaluated('loki'), evaluated('prometheus')];

const allLines = '{service_name=~".+"}';
const calls =
  '{ parent.resource.service.name != resource.service.name } | count_over_time() by (parent.resource.service.name, resource.service.name)';

/** For each kind of roll-up, a query that needs no data file of the period's inner hours. */
export function probesOf({ startMs, endMs }: Period): string[] {
  const steps = { start: startMs / 1000 - 86_400, end: endMs / 1000 + 86_400, step: 3600 };
  return [
    traceql('{} | rate() by (resource.service.name)', steps),
    traceql(calls, steps),
    logql(`sum by (detected_level) (count_over_time(${allLines} [1h]))`, steps),
    logql(`sum(count_over_time(${allLines} |= "0123456789abcdef" [1h]))`, steps),
    promql('sum by (job) (avg_over_time(queue_length[1h]))', steps),
    promql('sum by (job) (rate(requests_total[330s]))', { ...steps, step: 300 }),
  ];
}

function stepsIn({ between, pick }: Random, { startMs, endMs }: Period): Steps {
  const step = pick([3600, 3600, 3600, 3600, 7200, 21_600, 300, 900, 1000]);
  const offset = (): number => pick([0, 0, 0, 0, 300, between(1, 3599)]);
  return {
    start: startMs / 1000 + 3600 * between(-2, 1) + offset(),
    end: endMs / 1000 + 3600 * between(-1, 2) + offset(),
    step,
  };
}

type Maker = (random: Random, steps: Steps) => string;

const spanFilters = [
  '{}',
  '{ status = error }',
  '{ kind = server }',
  '{ resource.service.name = "cart" }',
  '{ nestedSetParent < 0 }',
  '{ span.http.route != "/a" }',
  '{ span.http.response.status_code >= 500 || name = "GET" }',
  '{ duration > 1ms }',
];
const spanFields = [
  'resource.service.name',
  'name',
  'status',
  'span.http.route',
  'resource.k8s.pod.name',
  'span.server.address',
];
const durations = ['sum', 'avg', 'min', 'max', 'histogram'].map((name) => `${name}_over_time(duration)`);
const streams = [allLines, '{service_name="cart"}', '{k8s_namespace_name="shop", k8s_pod_name!~".*1"}'];
const streamLabels = ['service_name', 'k8s_namespace_name', 'k8s_pod_name'];
const selectors = [
  'requests_total',
  'requests_total{job="cart"}',
  'queue_length',
  'requests_total{code="500", pod!~".*1"}',
];
const overTime = ['sum', 'avg', 'min', 'max', 'count', 'last', 'present'].map((name) => `${name}_over_time`);

const spanMetrics: Maker = ({ pick, chance }, steps) => {
  const measure = pick(
    chance(0.5) ? ['rate()', 'count_over_time()'] : [...durations, 'quantile_over_time(duration, .5, .95)'],
  );
  return traceql(`${pick(spanFilters)} | ${measure} by (${pick(spanFields, 2)})`, steps, chance(0.2));
};

const lineMetrics: Maker = ({ pick, chance }, steps) => {
  const lines = `${pick(streams)} ${pick(['', '', '', '| detected_level="error"', '|= "warn"'])}`;
  const window = pick([steps.step, steps.step, 300, steps.end - steps.start]);
  const measure = `${pick(['count_over_time', 'rate', 'bytes_over_time'])}(${lines} [${window}s])`;
  return logql(
    `${pick(['sum', 'sum', 'max'])} by (${pick([...streamLabels, 'detected_level'])}) (${measure})`,
    steps,
    chance(0.2),
  );
};

const sampleMetrics: Maker = ({ pick, chance }, steps) => {
  const window = pick([300, 60, steps.step, steps.step + 30, steps.step + 60, steps.end - steps.start]);
  const name = pick(chance(0.5) ? ['rate', 'increase'] : [...overTime, 'irate', 'delta', 'resets', 'changes']);
  const series = chance(0.15)
    ? pick(selectors)
    : `${name}(${pick(selectors)}[${window}s]${pick(['', '', '', ' offset 1h'])})`;
  // Steps that aren't hourly use segments only from eight hours on.
  const long = { ...steps, start: steps.start - (steps.step < 3600 ? 6 * 3600 : 0) };
  return promql(`${pick(['', 'sum', 'sum by (namespace)', 'max by (job)', 'count'])} (${series})`, long, chance(0.3));
};

const makers: readonly Maker[] = [
  spanMetrics,
  spanMetrics,
  ({ chance }, steps) => traceql(calls, steps, chance(0.5)),
  ({ pick }, { start, end }) =>
    pathOf(`/api/v2/search/${pick(['tags', ...spanFields.map((field) => `tag/${field}/values`)])}`, {
      start,
      end,
      q: pick(spanFilters, 3),
      limit: 5000,
    }),
  lineMetrics,
  lineMetrics,
  ({ pick }, steps) => `${logql(`${pick(streams)} |= "${requestId}"`, steps)}&limit=5000`,
  ({ pick }, { start, end }) => {
    const path = pick([
      'labels',
      'series',
      'index/stats',
      'index/volume',
      ...streamLabels.map((name) => `label/${name}/values`),
    ]);
    return pathOf(`/loki/api/v1/${path}`, {
      start,
      end,
      [path === 'series' ? 'match[]' : 'query']: pick(streams),
      limit: 5000,
    });
  },
  sampleMetrics,
  sampleMetrics,
  sampleMetrics,
  ({ pick }, { start, end }) =>
    pathOf(`/prometheus/api/v1/${pick(['labels', 'series', 'label/pod/values'])}`, {
      start,
      end,
      'match[]': pick(selectors),
    }),
];

/** Some queries of each kind. */
export const randomQueries = (random: Random, period: Period): string[] =>
  makers.map((make) => make(random, stepsIn(random, period)));
