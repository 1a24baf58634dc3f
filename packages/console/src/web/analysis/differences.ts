// "What is different?": ranks the values that TraceQL's compare() counts in a selection of spans and in the others.
import { quote, withFilters, withoutStrings } from '../model/queries.ts';
import { sumOf as sumOfSeries } from '../model/series.ts';
import { type AnyValue, type Attributes, valueText } from '../model/traces/span-tree.ts';
import { conditionOf } from './conditions.ts';
import { type Period, samplePeriod } from './samples.ts';
import { serviceField } from './services.ts';
import { type Source, spanCounts, spanTotals, unixNs } from './source.ts';
import { loadSpanRows, sampledSpansMax, summaryStep } from './span-scans.ts';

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

const sumOf = (counts: readonly { count: number }[]) => counts.reduce((sum, { count }) => sum + count, 0);

const countsOf = (totals: readonly { typed: Attributes; value: number }[]): Count[] =>
  totals.flatMap(({ typed, value: count }) => {
    const cohort = valueText(typed.find(({ key }) => key === '__meta_type')?.value);
    return typed.flatMap(({ key, value = {} }) =>
      key === '__meta_type' ? [] : { cohort, attribute: key, value, count },
    );
  });

/** Every span has a status, so the greatest total is the size of its cohort. */
function sizesOf(counts: readonly Count[]) {
  const sizeOf = (name: string) => counts.reduce((most, one) => Math.max(most, one.cohort === name ? one.count : 0), 0);
  return { selected: sizeOf('selection_total'), others: sizeOf('baseline_total') };
}

/** The most spans of the baseline that can have a value which it doesn't list. */
function unlistedMax(own: readonly Count[]): number {
  const listed = own.filter(({ cohort }) => cohort === 'baseline');
  const total = sumOf(own.filter(({ cohort }) => cohort === 'baseline_total'));
  const least =
    listed.length < listedMax ? Math.ceil(total * listedShareMin) : Math.min(...listed.map(({ count }) => count));
  return Math.max(0, Math.min(least, Math.round(total - sumOf(listed))));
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
  const counts = countsOf(totals);
  const { selected, others } = sizesOf(counts);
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

async function compare(source: Source, spans: string, { condition, period }: Selection, isWhole: boolean) {
  const times = period ? `, ${unixNs(period.fromMs)}, ${unixNs(period.toMs)}` : '';
  const query = `${spans}\n| compare({ ${condition} }, ${listedMax}${times}) with(sample=${!isWhole})`;
  const { totals, message = '' } = await spanTotals(source, query);
  const note = sampledNote.exec(message);
  const sample: SampledSpans | undefined = note ? { selected: Number(note[1]), others: Number(note[2]) } : undefined;
  return { totals, sample, ...sizesOf(countsOf(totals)), message: message.replace(sampledNote, '') || undefined };
}
type Comparison = Awaited<ReturnType<typeof compare>>;

const operationsMax = 6;

/** The operations with the most selected spans. None if the selection is spread over many. */
async function selectedOperations(source: Source, spans: string, { condition, period }: Selection) {
  const query = `${withFilters(spans, [condition])}\n| count_over_time() by(${serviceField}, name)`;
  const { totals } = await spanTotals({ ...source, ...period }, query);
  const all = totals.map(({ labels, value }) => ({ service: labels[serviceField], name: labels.name, count: value }));
  const total = sumOf(all);
  const first = all
    .flatMap(({ service, name, count }) => (service && name && count > 0 ? { service, name, count } : []))
    .sort((a, b) => b.count - a.count)
    .slice(0, operationsMax);
  return { total, operations: sumOf(first) > total / 2 ? first : [] };
}

/**
 * Adds up the comparisons of several operations by direct standardization: the other spans are weighted so that they have
 * the selection's mix of operations. `seen` has Kish's effective size for them.
 */
function standardized(parts: readonly Comparison[]) {
  const sum = (of: (part: Comparison) => number) => parts.reduce((total, part) => total + of(part), 0);
  const [selected, others] = [sum((part) => part.selected), sum((part) => part.others)];
  const merged = new Map<string, { typed: Attributes; value: number }>();
  for (const part of parts)
    for (const { typed, labels, value } of part.totals) {
      const weight = labels.__meta_type?.startsWith('baseline') ? part.selected / selected / (part.others / others) : 1;
      const key = JSON.stringify(typed);
      merged.set(key, { typed, value: (merged.get(key)?.value ?? 0) + weight * value });
    }
  const seenOf = (part: Comparison) => part.sample ?? part;
  const read = { selected: sum((part) => seenOf(part).selected), others: sum((part) => seenOf(part).others) };
  return {
    ...{ totals: [...merged.values()], selected, others },
    seen: { ...read, others: 1 / sum((part) => (part.selected / selected) ** 2 / seenOf(part).others) },
    sample: parts.some((part) => part.sample) ? read : undefined,
    message: parts.find((part) => part.message)?.message,
  };
}

/**
 * Compares a selection of the spans that a query finds with the other spans of the same `operations`, because spans of
 * different operations differ in nearly everything. If most selected spans have no such others, `operations` is empty,
 * and all other spans are used. Unless `isWhole`, many spans are sampled.
 */
export async function loadDifferences(source: Source, spans: string, selection: Selection, isWhole = true) {
  const { total, operations } = await selectedOperations(source, spans, selection);
  const compared = await Promise.all(
    operations.map(async ({ service, name }) => {
      const own = withFilters(spans, [`${serviceField} = ${quote(service)} && name = ${quote(name)}`]);
      return { name, ...(await compare(source, own, selection, isWhole)) };
    }),
  );
  const parts = compared.filter(({ selected, others }) => selected > 0 && others > 0);
  const isAlike = parts.reduce((sum, { selected }) => sum + selected, 0) > total / 2;
  const found = isAlike
    ? standardized(parts)
    : { seen: undefined, ...(await compare(source, spans, selection, isWhole)) };
  const { totals, selected, others, seen, sample, message } = found;
  const ignored = withoutStrings(selection.condition).match(/[\w.]+/g) ?? [];
  return {
    ...{ selected, others, sample, message },
    differences: rankDifferences(totals, ignored, seen ?? sample).differences,
    operations: isAlike ? [...new Set(parts.map(({ name }) => name))] : [],
  };
}

/** Each operation's comparison reads the spans of all services. */
const comparedRowsMax = sampledSpansMax / 4;

/**
 * The same for any range. Unless `isWhole`, one with too many spans is compared only in `sampledIn`, around the minute
 * with the most selected spans. A selection of a period is compared with the whole range.
 */
export async function loadDifferencesInRange(source: Source, spans: string, selection: Selection, isWhole: boolean) {
  const sampledIn = isWhole || selection.period ? undefined : await comparedPeriod(source, spans, selection.condition);
  return { ...(await loadDifferences({ ...source, ...sampledIn }, spans, selection, isWhole)), sampledIn };
}

async function comparedPeriod(source: Source, spans: string, condition: string): Promise<Period | undefined> {
  const options = { rows: await loadSpanRows(source), stepSeconds: summaryStep(source), wanted: new Map() };
  if (!samplePeriod(source, { ...options, rowsMax: sampledSpansMax })) return undefined;
  const query = `${withFilters(spans, [condition])}\n| count_over_time()`;
  const wanted = sumOfSeries((await spanCounts(source, query, options.stepSeconds)).series);
  return samplePeriod(source, { ...options, wanted, rowsMax: comparedRowsMax });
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
