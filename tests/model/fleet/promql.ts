import { bucketsOf } from '@signaldb/promql';
import type { ResultSeries } from '@signaldb/promql/testing/expectations';
import { QueryError } from '@signaldb/query-kit/errors';
import { differenceOfResults } from '../../interop/prometheus/compare-answers.ts';
import { RandomQueries } from '../../interop/prometheus/random-queries.ts';
import { askQuery, type QueryTimes, resultOf } from '../../interop/prometheus/results.ts';
import { type CheckContext, orError } from '../checks/context.ts';
import { prometheusOf, seriesRandom } from './fleet.ts';

/** Queries of a dashboard. They are the same in every state, so their cached results meet later data. */
const panels = [
  'sum by (job) (rate(requests_total[5m]))',
  'count by (__name__) (last_over_time({job="api", __name__=~"temperature|errors_total"}[10m]))',
  'histogram_quantile(0.9, sum by (le) (rate(duration_bucket[5m])))',
  'histogram_count(sum(increase(latency[10m])))',
];

/** These queries are much cheaper than those of the other checks. */
const queriesPerQuestion = 10;

/** Compares PromQL's results with those of its evaluator over the sent samples. */
export async function checkPromql(context: CheckContext): Promise<void> {
  const { random, fleet, questions, report } = context;
  const { startMs, endMs } = fleet;
  const asked = panels.map((query): [string, QueryTimes] => [query, { startMs, endMs, stepMs: 60_000 }]);
  for (let i = 0; i < questions * queriesPerQuestion; i++) {
    const timeMs = random.between(startMs, endMs + 300_000);
    const stepMs = random.pick([15_000, 61_500, 420_000]);
    const when = random.chance(0.5) ? timeMs : { startMs: timeMs - 20 * stepMs, endMs: timeMs, stepMs };
    asked.push([new RandomQueries(seriesRandom(random), timeMs).query(), when]);
  }
  for (const [query, when] of asked) {
    const difference = await orError(() => compare(context, query, when));
    if (difference) report({ through: 'PromQL', question: `${query} at ${JSON.stringify(when)}`, difference });
  }
}

async function compare({ fleet, ports }: CheckContext, query: string, when: QueryTimes): Promise<string | undefined> {
  const response = await askQuery(prometheusOf(ports), query, when);
  const expected = await fleet.samples.query(query, when).catch((error: unknown) => {
    if (error instanceof QueryError) return error;
    throw error;
  });
  if (expected instanceof QueryError)
    return response.code === 400 || response.code === 422 ? undefined : `${response.code}, but: ${expected.message}`;
  if (response.code !== 200) return `rejected: ${response.error}`;
  return differenceOfResults(resultOf(response).series.map(asShown), expected.series.map(asShown), 'the model');
}

/** Reduces histograms to what both the HTTP API and the evaluator show. */
const asShown = ({ labels, samples }: ResultSeries): ResultSeries => ({
  labels,
  samples: samples.map(([timeMs, sample]) => {
    if (typeof sample === 'number') return [timeMs, sample];
    const all = 'buckets' in sample ? sample.buckets : bucketsOf(sample);
    const buckets = all.map(({ lower, upper, count }) => ({ lower, upper, count }));
    return [timeMs, { count: sample.count, sum: sample.sum, buckets }];
  }),
});
