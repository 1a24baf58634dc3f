// "What is different?": ranks the values that TraceQL's compare() counts in a selection of spans and in the others.
import { withoutStrings } from '../model/queries.ts';
import { type AnyValue, type Attributes, valueText } from '../model/traces/span-tree.ts';
import { conditionOf } from './conditions.ts';
import type { Period } from './samples.ts';
import { type Source, spanTotals, unixNs } from './source.ts';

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

/** How many of the selected and of the other spans a sample has. */
export interface SampledSpans {
  readonly selected: number;
  readonly others: number;
}

/**
 * Ranks values by how much greater their share is in the selection than among the others. A two-proportion z-test drops
 * what chance explains. The fields in `ignored` define the selection, so they differ trivially.
 */
export function rankDifferences(
  totals: readonly { typed: Attributes; value: number }[],
  ignored: readonly string[],
  sample?: SampledSpans,
) {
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
  const seen = sample ?? { selected, others };
  const isSignificant = (difference: Difference) => {
    const withValue = difference.selectedShare * seen.selected + difference.otherShare * seen.others;
    const pooled = withValue / (seen.selected + seen.others);
    const standardError = Math.sqrt(pooled * (1 - pooled) * (1 / seen.selected + 1 / seen.others));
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

/** How the message of a response begins if compare() has sampled. */
const sampledNote = /^sampled (\d+) spans of the selection and (\d+) [^;]*(?:; )?/;

/** Compares a selection of the spans that a query finds with the rest of them. Unless `isWhole`, many spans are sampled. */
export async function loadDifferences(source: Source, spans: string, selection: Selection, isWhole = true) {
  const { condition, period } = selection;
  const times = period ? `, ${unixNs(period.fromMs)}, ${unixNs(period.toMs)}` : '';
  const query = `${spans}\n| compare({ ${condition} }, ${listedMax}${times}) with(sample=${!isWhole})`;
  const { totals, message = '' } = await spanTotals(source, query);
  const note = sampledNote.exec(message);
  const sample: SampledSpans | undefined = note ? { selected: Number(note[1]), others: Number(note[2]) } : undefined;
  const ignored = withoutStrings(condition).match(/[\w.]+/g) ?? [];
  return {
    ...rankDifferences(totals, ignored, sample),
    message: message.replace(sampledNote, '') || undefined,
    sample,
  };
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
