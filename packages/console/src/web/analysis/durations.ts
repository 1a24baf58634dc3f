// Percentiles of the durations of spans. Exact ones read every span. For many spans, they are estimated from a histogram,
// which the server can count from the summaries of its files.
import { quantileOfBuckets, type Series, sumOf } from '../model/series.ts';
import { fittedStep } from '../model/time-range.ts';
import type { RequestScope } from './services.ts';
import { type Source, spanCounts, spanSteps, spanTotals, withManySeries } from './source.ts';

interface Durations {
  readonly isEstimated: boolean;
  readonly stepSeconds: number;
  /** Why some groups are missing, if they are. */
  readonly message?: string | undefined;
  /** In seconds, with the quantile as the label `p`. */
  readonly series: readonly Series[];
  readonly totals: readonly { readonly labels: Series['labels']; readonly value: number }[];
}

interface DurationQuery {
  readonly spans: string;
  /** The field to group by. */
  readonly by?: string;
  /** The quantiles over time, and those of the whole range. */
  readonly charted: readonly number[];
  readonly totalled?: readonly number[];
  readonly stepSeconds: number;
}

/** The percentiles of more spans are estimated. */
export const exactSpansMax = 100_000;
const groupedStepsMax = 30;

export async function loadDurations(source: Source, query: DurationQuery, estimates: boolean): Promise<Durations> {
  const { spans, by, charted, totalled = [], stepSeconds } = query;
  const measured = (call: string) => `${spans}\n| ${call}${by ? ` by(${by})` : ''}`;
  if (estimates) {
    // A histogram has a dozen series for each line. Longer steps keep its response small.
    const step = Math.max(2 * stepSeconds, by ? fittedStep(source, groupedStepsMax) : 0);
    const { series, message } = await spanCounts(source, measured('histogram_over_time(duration)'), step);
    // A response that is cut may lack some buckets of its last group.
    const whole = series.filter(({ labels }) => !(message && by && labels[by] === series.at(-1)!.labels[by]));
    return { isEstimated: true, stepSeconds: step, message, ...estimated(whole, query) };
  }
  const exact = (quantiles: readonly number[]) => measured(`quantile_over_time(duration, ${quantiles})`);
  const [{ series }, { totals }] = await Promise.all([
    charted.length > 0 ? spanSteps(source, exact(charted), stepSeconds) : { series: [] },
    totalled.length > 0 ? spanTotals(withManySeries(source), exact(totalled)) : { totals: [] },
  ]);
  return { isEstimated: false, stepSeconds, series, totals };
}

/** The median, p95 and p99 of each group of requests. `charted` are the quantiles over time. */
export async function loadRequestDurations(
  source: Source,
  { condition, by }: RequestScope,
  { estimates, ...steps }: Pick<DurationQuery, 'charted' | 'stepSeconds'> & { readonly estimates: boolean },
) {
  const query = { spans: `{ ${condition} }`, by, totalled: [0.5, 0.95, 0.99], ...steps };
  const { totals, ...about } = await loadDurations(source, query, estimates);
  const seconds = new Map(totals.map(({ labels, value }) => [`${labels.p} ${labels[by] ?? ''}`, value]));
  return { ...about, secondsOf: (name: string, quantile: number) => seconds.get(`${quantile} ${name}`) ?? Number.NaN };
}

function estimated(histogram: readonly Series[], { by = '', charted, totalled = [] }: DurationQuery) {
  const groups = [...Map.groupBy(histogram, ({ labels }) => labels[by] ?? '')].map(([name, own]) => {
    const quantile = (p: number, countOf: (points: Series['points']) => number) =>
      quantileOfBuckets(
        p,
        own.map(({ labels, points }) => [Number(labels.__bucket), countOf(points)]),
      );
    return { labelsOf: (p: number) => ({ [by]: name, p: String(p) }), times: [...sumOf(own).keys()], quantile };
  });
  const total = (points: Series['points']) => [...points.values()].reduce((a, b) => a + b, 0);
  return {
    series: groups.flatMap(({ labelsOf, times, quantile }) =>
      charted.map((p) => ({
        labels: labelsOf(p),
        points: new Map(times.map((time) => [time, quantile(p, (points) => points.get(time) ?? 0)])),
      })),
    ),
    totals: groups.flatMap(({ labelsOf, quantile }) =>
      totalled.map((p) => ({ labels: labelsOf(p), value: quantile(p, total) })),
    ),
  };
}
