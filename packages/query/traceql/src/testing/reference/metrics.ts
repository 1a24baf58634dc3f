import type { AggregateName, Compare, Metrics, MetricsFunction } from '../../ast.ts';
import type { MetricsQuery } from '../../check.ts';
import { labelOf } from '../../format.ts';
import { aggregate, bucketBound, bucketNumberOf, numbersOf } from '../../values/aggregate.ts';
import { SampleRuns } from '../../values/sample-runs.ts';
import { evaluateSeries, keyOfLabels, type Labels, type Series } from '../../values/series.ts';
import { type MetricsRange, type TimeSteps, timeSteps } from '../../values/time-steps.ts';
import { isDuration } from '../../values/units.ts';
import type { Value } from '../../values/values.ts';
import { compareSpans } from './compare.ts';
import { pickExemplars } from './exemplars.ts';
import { type FoundSpan, spansIn } from './found-spans.ts';
import type { PlainTrace } from './plain-trace.ts';
import { quantile } from './quantile.ts';
import { valueFor } from './read-field.ts';

/** Evaluates a metrics query. `exemplarsMax` is the greatest number of exemplars per series. */
export function evaluateMetrics(
  query: MetricsQuery,
  traces: readonly PlainTrace[],
  range: MetricsRange,
  { exemplarsMax = 0 }: { readonly exemplarsMax?: number } = {},
): readonly Series[] {
  const steps = timeSteps(range);
  const fromSpans = (expression: Metrics | Compare): readonly Series[] => {
    const found = spansIn(expression.pipeline, traces, steps, query.countsAtEnd);
    if (expression.node === 'compare') return compareSpans(expression, found, steps);
    const isTotalCount = expression.field === undefined && expression.by.length === 0;
    if (isTotalCount && found.length === 0 && traces.length > 0)
      return [{ labels: [], samples: new Array<number>(steps.count).fill(0), exemplars: [] }];
    return seriesOf(expression, found, steps, exemplarsMax);
  };
  const encoded = (node: Metrics | Compare) =>
    fromSpans(node).map((one) => ({ ...one, samples: SampleRuns.of(one.samples) }));
  const onCut = () => {
    throw new RangeError('the result has too many samples');
  };
  return evaluateSeries(query.series, encoded, onCut).map((one) => ({ ...one, samples: one.samples.toArray() }));
}

function seriesOf(metrics: Metrics, found: readonly FoundSpan[], steps: TimeSteps, exemplarsMax: number): Series[] {
  const { field: measured } = metrics;
  const unit = measured && isDuration(measured) ? 1e9 : 1;
  const groups = new Map<string, { labels: Labels; spans: FoundSpan[] }>();
  const add = (labels: Labels, span: FoundSpan) => {
    const key = keyOfLabels(labels);
    if (!groups.has(key)) groups.set(key, { labels, spans: [] });
    groups.get(key)!.spans.push(span);
  };
  for (const one of found) {
    const labels = metrics.by.map((field): [string, Value] => [labelOf(field), valueFor(one.facts, one.span, field)]);
    const values = measured ? numbersOf([valueFor(one.facts, one.span, measured)]) : [];
    if (metrics.function === 'histogram_over_time') {
      for (const value of values)
        add([...labels, ['__bucket', bucketBound(bucketNumberOf(Number(value))) / unit]], {
          ...one,
          values: [Number(value) / unit],
        });
    } else if (!measured || values.length > 0)
      add(labels, { ...one, values: values.map((value) => Number(value) / unit) });
  }
  const make = (labels: Labels, spans: readonly FoundSpan[], sample: Sampler): Series => {
    const inSteps = Map.groupBy(spans, ({ step }) => step);
    const samples = Array.from({ length: steps.count }, (_, step) => sample(inSteps.get(step) ?? []));
    return { labels, samples, exemplars: pickExemplars(samples, inSteps, exemplarsMax) };
  };
  return [...groups.values()].flatMap(({ labels, spans }) =>
    metrics.function === 'quantile_over_time'
      ? metrics.quantiles.map((q) => make([...labels, ['p', q]], spans, (some) => quantile(valuesOf(some), q)))
      : [make(labels, spans, samplerOf(metrics, steps))],
  );
}

/** The aggregate that a metrics function calculates for each step. */
const aggregateOf: Readonly<Partial<Record<MetricsFunction, AggregateName>>> = {
  rate: 'count',
  count_over_time: 'count',
  min_over_time: 'min',
  max_over_time: 'max',
  avg_over_time: 'avg',
  sum_over_time: 'sum',
};

type Sampler = (spans: readonly FoundSpan[]) => number | undefined;

const valuesOf = (spans: readonly FoundSpan[]): number[] => spans.flatMap(({ values }) => values);

/** Counts are 0 in steps without spans. All other functions have no sample there. */
function samplerOf({ function: name }: Metrics, { stepNs }: TimeSteps): Sampler {
  if (name === 'rate') return (spans) => spans.length / (Number(stepNs) / 1e9);
  const aggregateName = aggregateOf[name] ?? 'count';
  if (aggregateName === 'count') return (spans) => spans.length;
  return (spans) => {
    const value = aggregate(aggregateName, valuesOf(spans));
    return value === undefined ? undefined : Number(value);
  };
}
