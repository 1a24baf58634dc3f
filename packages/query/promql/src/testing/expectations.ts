// Compares the result of an `eval` with the lines below it.
import { type Bucket, bucketsOf, compact, type Histogram } from '../histogram/histogram.ts';
import type { WrittenSeries } from '../notation/series-notation.ts';
import { formatLabels, type Labels } from '../vector/labels.ts';
import type { Sample } from '../vector/series.ts';

/** A line such as `expect warn msg: …`. */
export interface Expectation {
  readonly kind: string;
  /** The rest of the line. */
  readonly detail: string;
}

/** A histogram as the HTTP API shows it: with the bounds of the buckets that aren't empty, and without a schema. */
interface ShownHistogram {
  readonly count: number;
  readonly sum: number;
  readonly buckets: readonly Bucket[];
}

/** A series of a result. A scalar is one without labels. */
export interface ResultSeries {
  readonly labels: Labels;
  readonly samples: readonly (readonly [timeMs: number, sample: Sample | ShownHistogram])[];
}

/** The result of a query. */
export interface ScriptResult {
  readonly type: 'scalar' | 'string' | 'vector' | 'matrix';
  readonly series: readonly ResultSeries[];
  /** The value of a string. */
  readonly text?: string;
  readonly warnings: readonly string[];
  readonly infos: readonly string[];
}

/** The relative difference that two floats may have. */
const tolerance = 1e-6;

function isClose(a: number, b: number): boolean {
  return (
    a === b || Object.is(a, b) || Math.abs(a - b) < tolerance * Math.min(Math.abs(a) + Math.abs(b), Number.MAX_VALUE)
  );
}

function numbersOf(histogram: Histogram): number[] {
  const { schema, bounds, count, sum, zeroThreshold, zeroCount } = histogram;
  const sides = [compact(histogram.positive), compact(histogram.negative)];
  const buckets = sides.flatMap(({ indexes, counts }) => [indexes.length, ...indexes, ...counts]);
  return [schema, count, sum, zeroThreshold, zeroCount, ...buckets, bounds?.length ?? -1, ...(bounds ?? [])];
}

const shownNumbers = ({ count, sum }: Histogram | ShownHistogram, buckets: readonly Bucket[]): number[] => [
  count,
  sum,
  ...buckets.flatMap((bucket) => (bucket.count === 0 ? [] : [bucket.lower, bucket.upper, bucket.count])),
];

const areClose = (a: readonly number[], b: readonly number[]): boolean =>
  a.length === b.length && a.every((value, i) => isClose(value, b[i]!));

function isSameSample(actual: Sample | ShownHistogram, expected: Sample | 'stale'): boolean {
  if (typeof actual === 'number') return typeof expected === 'number' && isClose(actual, expected);
  if (typeof expected !== 'object') return false;
  if ('buckets' in actual)
    return areClose(shownNumbers(actual, actual.buckets), shownNumbers(expected, bucketsOf(expected)));
  // Clients see no hints, and only that of a gauge is independent of the storage.
  if (expected.hint !== 'unknown' && (expected.hint === 'gauge') !== (actual.hint === 'gauge')) return false;
  return areClose(numbersOf(actual), numbersOf(expected));
}

const show = (samples: unknown): string =>
  JSON.stringify(samples, (_, value) => (typeof value === 'number' && !Number.isFinite(value) ? `${value}` : value));

/**
 * Compares series, whose expected samples have the times that `timeOf` gives for their positions.
 * @throws Error for the first difference
 */
export function checkSeries(
  actual: readonly ResultSeries[],
  expected: readonly WrittenSeries[],
  timeOf: (position: number) => number,
  isOrdered: boolean,
): void {
  const present = expected.filter(({ samples }) => samples.some((sample) => sample !== undefined));
  const names = (all: readonly { labels: Labels }[]) => {
    const texts = all.map(({ labels }) => formatLabels(labels));
    return (isOrdered ? texts : texts.sort()).join(' ');
  };
  if (names(actual) !== names(present))
    throw new Error(`expected the series [${names(present)}], got [${names(actual)}]`);
  for (const { labels, samples } of present) {
    const got = actual.find((other) => formatLabels(other.labels) === formatLabels(labels))!.samples;
    const wanted = samples.flatMap((sample, i) => (sample === undefined ? [] : [[timeOf(i), sample] as const]));
    const isSame = ([timeMs, sample]: (typeof got)[number], i: number) =>
      timeMs === wanted[i]![0] && isSameSample(sample, wanted[i]![1]);
    if (got.length !== wanted.length || !got.every(isSame))
      throw new Error(`expected ${show(wanted)} for ${formatLabels(labels)}, got ${show(got)}`);
  }
}

/**
 * Whether a message is the one that follows `msg:`, or matches the pattern that follows `regex:`. Scripts may leave out
 * what Prometheus adds only in its API's answers: the position, and the details of a repaired histogram.
 */
export function matchesMessage({ detail }: Expectation, message: string): boolean {
  const [, mode, text] = /^(msg|regex):\s*(.*)$/.exec(detail) ?? [];
  const forms = [message, message.replace(/(, from buckets .*)? \(\d+:\d+\)$/, '')];
  return mode === undefined || forms.some((form) => (mode === 'msg' ? form === text : new RegExp(text!).test(form)));
}

/** @throws Error if an expected annotation is missing, or if there is another one of a level that has expectations */
export function checkAnnotations({ warnings, infos }: ScriptResult, expectations: readonly Expectation[]): void {
  for (const [level, messages] of Object.entries({ warn: warnings, info: infos })) {
    const wanted = expectations.filter(({ kind }) => kind === level);
    if (wanted.length === 0 && !expectations.some(({ kind }) => kind === `no_${level}`)) continue;
    const isMissing = wanted.some((expectation) => !messages.some((message) => matchesMessage(expectation, message)));
    const hasOthers = messages.some((message) => !wanted.some((expectation) => matchesMessage(expectation, message)));
    if (isMissing || hasOthers) throw new Error(`expected ${level} ${show(wanted)}, got ${show(messages)}`);
  }
}
