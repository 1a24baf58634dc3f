// Warnings and infos. Clients and Prometheus' test scripts compare their texts, so these are Prometheus' texts
// wherever it has one.
import { quote } from '../errors.ts';
import { formatGeneral } from '../format-number.ts';

/** A remark about a result. It begins with `PromQL warning: ` or `PromQL info: `. */
export type Annotation = `PromQL ${'warning' | 'info'}: ${string}`;

type Operation = 'addition' | 'subtraction' | 'aggregation';

/** The samples of a classic histogram in which a bucket had fewer observations than the one below it. */
export interface Repairs {
  readonly samples: number;
  readonly firstMs: number;
  readonly lastMs: number;
  readonly boundMin: number;
  readonly boundMax: number;
  readonly differenceMax: number;
}

/** Like Go's `%.2g`. */
const twoDigits = (value: number): string => formatGeneral(Number(value.toPrecision(2)), 100);
const second = (ms: number): string => new Date(ms).toJSON()?.replace(/\.\d+Z$/, 'Z') ?? String(ms);

const warning = (text: string): Annotation => `PromQL warning: ${text}`;
const info = (text: string): Annotation => `PromQL info: ${text}`;
const named = (name: string): string => `for metric name ${quote(name)}`;
const ifNamed = (name: string): string => (name === '' ? '' : ` ${named(name)}`);

/** Every annotation, by its cause. `name` is the name of a metric. */
export const annotations = {
  invalidQuantile: (quantile: number) =>
    warning(`quantile value should be between 0 and 1, got ${formatGeneral(quantile)}`),
  invalidRatio: (ratio: number) =>
    warning(`ratio value should be between -1 and 1, got ${formatGeneral(ratio)}, capping to ${Math.sign(ratio)}`),
  invalidRule: (rule: number) =>
    warning(`strategy should be 0, 1, or 2 (default), using 2, got ${formatGeneral(rule)}`),
  badBucketLabel: (name: string, value: string) =>
    warning(`bucket label "le" is missing or has a malformed value of ${quote(value)}${ifNamed(name)}`),
  mixedRange: (name: string) => warning(`encountered a mix of histograms and floats ${named(name)}`),
  mixedGroup: () => warning('encountered a mix of histograms and floats for aggregation'),
  classicAndNative: (name: string) => warning(`vector contains a mix of classic and native histograms${ifNamed(name)}`),
  notCounter: (name: string) => warning(`this native histogram metric is not a counter: ${quote(name)}`),
  notGauge: (name: string) => warning(`this native histogram metric is not a gauge: ${quote(name)}`),
  exponentialAndCustom: (name: string) =>
    warning(`vector contains a mix of histograms with exponential and custom buckets schemas ${named(name)}`),
  incompatibleLayout: (operator: string) =>
    warning(`incompatible bucket layout encountered for binary operator ${operator}`),
  conflictingResets: (operation: Operation) => warning(`conflicting counter resets during histogram ${operation}`),
  rawDeltas: (name: string) =>
    warning(`the samples of ${quote(name)} are deltas, not running totals; use increase(), rate() or sum_over_time()`),
  mixedDeltas: (name: string) => warning(`ignored cumulative samples in a range that also has deltas ${named(name)}`),
  sortInRangeQuery: () => warning('sort is ineffective for range queries since results are always ordered by labels'),
  possiblyNotCounter: (name: string) =>
    info(`metric might not be a counter, name does not end in _total/_sum/_count/_bucket: ${quote(name)}`),
  forcedMonotonicity: (name: string, { samples, firstMs, lastMs, boundMin, boundMax, differenceMax }: Repairs) =>
    info(
      'input to histogram_quantile needed to be fixed for monotonicity ' +
        `(see https://prometheus.io/docs/prometheus/latest/querying/functions/#histogram_quantile)${ifNamed(name)}, ` +
        `from buckets ${formatGeneral(boundMin)} to ${formatGeneral(boundMax)}, with a max diff of ${twoDigits(differenceMax)}, ` +
        `over ${samples} samples from ${second(firstMs)} to ${second(lastMs)}`,
    ),
  incompatibleTypes: (left: string, operator: string, right: string) =>
    info(`incompatible sample types encountered for binary operator "${operator}": ${left} ${operator} ${right}`),
  ignoredInGroup: (aggregation: string) => info(`ignored histogram in ${aggregation} aggregation`),
  ignoredInRange: (name: string) =>
    info(`ignored histograms in a range containing both floats and histograms ${named(name)}`),
  nanInQuantile: (name: string, effect: 'NaN' | 'skewed higher') =>
    info(`input to histogram_quantile has NaN observations, result is ${effect}${ifNamed(name)}`),
  nanInFraction: (name: string) =>
    info(`input to histogram_fraction has NaN observations, which are excluded from all fractions${ifNamed(name)}`),
  reconciledBounds: (operation: Operation) => info(`mismatched custom buckets were reconciled during ${operation}`),
};

/** Whether an annotation of a result follows from the name of a metric alone, whatever its samples are. */
export const isAboutNames = (text: string): boolean => text.startsWith('PromQL info: metric might not be a counter');
