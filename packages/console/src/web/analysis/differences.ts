// "What is different?": ranks the values that TraceQL's compare() counts in a selection of spans and in the others.
import { withoutStrings } from '../model/queries.ts';
import { sumOf as sumByTime } from '../model/series.ts';
import { type AnyValue, type Attributes, valueText } from '../model/span-tree.ts';
import { fittedStep } from '../model/time-range.ts';
import { conditionOf } from './conditions.ts';
import { type Period, samplePeriod } from './samples.ts';
import { type Source, spanSteps, spanTotals, unixNs } from './source.ts';

export interface Selection {
  /** A condition of TraceQL, without braces. Empty for all spans. */
  readonly condition: string;
  /** If set, only spans that start in it are selected. */
  readonly period?: Period | undefined;
}

export interface Difference {
  readonly attribute: string;
  readonly value: string;
  /** The conditions for spans with and without the value. */
  readonly filter: string;
  readonly exclusion: string;
  /** The shares of the selected spans and of the other spans that have the value. */
  readonly selectedShare: number;
  readonly otherShare: number;
  /** Whether `otherShare` is an upper bound, because the value is too rare among the others to be listed. */
  readonly isBound: boolean;
}

/** How many values of each attribute compare() lists in each cohort. */
const listedMax = 25;
/** In a large cohort, compare() doesn't list values with a smaller share. */
const listedShareMin = 0.001;
const [valuesMax, differenceMin, zScoreMin] = [3, 0.03, 3];

interface Count {
  readonly cohort: string;
  readonly attribute: string;
  readonly value: AnyValue;
  readonly count: number;
}

const sumOf = (counts: readonly Count[]) => counts.reduce((sum, { count }) => sum + count, 0);

/** The most spans of the baseline that can have a value which it doesn't list. */
function unlistedMax(own: readonly Count[]): number {
  const listed = own.filter(({ cohort }) => cohort === 'baseline');
  const total = sumOf(own.filter(({ cohort }) => cohort === 'baseline_total'));
  const least =
    listed.length < listedMax ? Math.ceil(total * listedShareMin) : Math.min(...listed.map(({ count }) => count));
  return Math.max(0, Math.min(least, total - sumOf(listed)));
}

/**
 * Ranks values by how much greater their share is in the selection than among the others. A two-proportion z-test drops
 * what chance explains. The fields in `ignored` define the selection, so they differ trivially.
 */
export function rankDifferences(totals: readonly { typed: Attributes; value: number }[], ignored: readonly string[]) {
  const counts = totals.flatMap(({ typed, value: count }): Count[] => {
    const cohort = valueText(typed.find(({ key }) => key === '__meta_type')?.value);
    return typed.flatMap(({ key, value = {} }) =>
      key === '__meta_type' ? [] : { cohort, attribute: key, value, count },
    );
  });
  // Every span has a status, so the greatest total is the size of the cohort.
  const sizeOf = (name: string) => counts.reduce((most, one) => Math.max(most, one.cohort === name ? one.count : 0), 0);
  const [selected, others] = [sizeOf('selection_total'), sizeOf('baseline_total')];
  const gapOf = ({ selectedShare, otherShare }: Difference) => selectedShare - otherShare;
  const isSignificant = (difference: Difference) => {
    const pooled = (difference.selectedShare * selected + difference.otherShare * others) / (selected + others);
    const standardError = Math.sqrt(pooled * (1 - pooled) * (1 / selected + 1 / others));
    return gapOf(difference) >= Math.max(differenceMin, zScoreMin * standardError);
  };
  const ofAttribute = (attribute: string, own: readonly Count[]) => {
    const baseline = new Map(
      own.flatMap((one) => (one.cohort === 'baseline' ? [[JSON.stringify(one.value), one.count]] : [])),
    );
    const bound = unlistedMax(own);
    return own
      .filter(({ cohort }) => cohort === 'selection')
      .map(({ value, count }): Difference => {
        const other = baseline.get(JSON.stringify(value));
        return {
          ...{ attribute, value: valueText(value) },
          ...{ filter: conditionOf(attribute, value), exclusion: conditionOf(attribute, value, true) },
          ...{ selectedShare: count / selected, otherShare: (other ?? bound) / others },
          isBound: other === undefined && bound > 0,
        };
      })
      .filter(isSignificant)
      .sort((a, b) => gapOf(b) - gapOf(a))
      .slice(0, valuesMax);
  };
  const differences = [...Map.groupBy(counts, ({ attribute }) => attribute)]
    .flatMap(([attribute, own]) => (ignored.includes(attribute) ? [] : ofAttribute(attribute, own)))
    .sort((a, b) => gapOf(b) - gapOf(a));
  return { selected, others, differences };
}

/** compare() takes about 3 s of CPU time for a million spans. */
const sampledSpansMax = 80_000;
const sampleSteps = 360;

/** The spans that meet a condition, by step. Durations come from a histogram, which needs no scan. */
async function countSelected(source: Source, spans: string, condition: string, stepSeconds: number) {
  const bounds = /^(?:duration >=? ([\d.]+)ms)?(?: && )?(?:duration <= ([\d.]+)ms)?$/.exec(condition);
  const [lowMs, highMs] = [Number(bounds?.[1] ?? 0), Number(bounds?.[2] ?? Infinity)];
  const call = bounds ? 'histogram_over_time(duration)' : `{ ${condition} }\n| count_over_time()`;
  const { series } = await spanSteps(source, `${spans}\n| ${call}`, stepSeconds);
  const overlaps = (boundMs: number) => boundMs >= lowMs && boundMs / 2 <= highMs;
  return sumByTime(series.filter(({ labels }) => !bounds || overlaps(1000 * Number(labels.__bucket))));
}

/**
 * If the range has many spans, the period with most of the selected ones. If it has no other spans, because all of a
 * dragged period are selected, a second period is for those.
 */
async function sampleOf(source: Source, spans: string, { condition, period }: Selection): Promise<Period[]> {
  const stepSeconds = fittedStep(source, sampleSteps);
  const rows = sumByTime((await spanSteps(source, '{} | count_over_time()', stepSeconds)).series);
  const options = { rows, wanted: rows, stepSeconds, rowsMax: sampledSpansMax };
  if (samplePeriod(source, options) === undefined) return [];
  const wanted = await countSelected(source, spans, condition, stepSeconds);
  if (period === undefined) return [samplePeriod(source, { ...options, wanted }) ?? []].flat();
  const within = (from: number, to: number) => {
    const range = { fromMs: Math.max(from, source.fromMs), toMs: Math.min(to, source.toMs) };
    return range.fromMs < range.toMs ? [samplePeriod(range, { ...options, wanted }) ?? range] : [];
  };
  const selected = within(period.fromMs, period.toMs);
  if (selected.length === 0 || !/^(true)?$/.test(condition)) return selected;
  const hasEarlier = [...wanted].some(([time, count]) => count > 0 && time * 1000 <= period.fromMs);
  return [...selected, ...(hasEarlier ? within(0, period.fromMs) : within(period.toMs, Infinity))];
}

/**
 * Compares a selection of the spans that a query finds with the rest of them. Unless `isWhole`, a range with many spans
 * is read only in the periods of `sample`.
 */
export async function loadDifferences(source: Source, spans: string, selection: Selection, isWhole = true) {
  const { condition, period } = selection;
  const sample = isWhole ? [] : await sampleOf(source, spans, selection);
  const times = period ? `, ${unixNs(period.fromMs)}, ${unixNs(period.toMs)}` : '';
  const query = `${spans}\n| compare({ ${condition} }, ${listedMax}${times})`;
  const [first, second] = await Promise.all(
    (sample.length > 0 ? sample : [{}]).map((own) => spanTotals({ ...source, ...own }, query)),
  );
  const cohort = ({ totals }: typeof first & {}, name: string) =>
    totals.filter(({ labels }) => labels.__meta_type?.startsWith(name));
  const totals = [...cohort(first!, 'selection'), ...cohort(second ?? first!, 'baseline')];
  const ignored = withoutStrings(condition).match(/[\w.]+/g) ?? [];
  return { ...rankDifferences(totals, ignored), message: first!.message ?? second?.message, sample };
}

export const failedSpans = 'status = error';

/** The condition for durations between two bounds, which may be infinite. */
export const durationsBetween = (lowSeconds: number, highSeconds: number): string =>
  [
    lowSeconds > 0 && `duration >= ${Math.floor(lowSeconds * 1e6) / 1000}ms`,
    highSeconds < Infinity && `duration <= ${Math.max(0, Math.ceil(highSeconds * 1e6)) / 1000}ms`,
  ]
    .filter(Boolean)
    .join(' && ');

/** The condition for the slowest 5 % of the spans that a query finds. */
export async function slowSpans(source: Source, spans: string): Promise<string> {
  const { totals } = await spanTotals(source, `${spans}\n| quantile_over_time(duration, .95)`);
  return durationsBetween(totals[0]?.value ?? 0, Infinity) || 'duration > 0ms';
}
