// Applies the matchers of a selector to indexes: first to the metrics, and then to the streams of those that remain.
import { formatDecimal, type Matcher } from '@signaldb/promql';
import type { Metric } from '../rows/metric.ts';
import { type GroupIndex, type GroupSummary, tickOf } from '../series-index/group-index.ts';
import { labelKeyOf, mayHaveLabel } from '../series-index/label-filter.ts';
import type { MetricStore, Times } from './point-groups.ts';

/** In `Output.part`: the column `count`. */
export const COUNT = -1;
/** In `Output.part`: the column `sum`. */
export const SUM = -2;

/** One of the series that each stream of a metric has. */
export interface Output {
  readonly name: string;
  /** The value of the metric's `ownLabel`, or "". */
  readonly own: string;
  /** The position of a bucket or quantile, `COUNT` or `SUM`. */
  readonly part: number;
}

/** A metric with its series that match. It stands for the equal metrics of all groups. */
export interface SelectedMetric {
  readonly number: number;
  readonly metric: Metric;
  /** The label that distinguishes the outputs. It replaces an attribute with this name. */
  readonly ownLabel: string | undefined;
  readonly outputs: readonly Output[];
}

const ownLabelOf = ({ kind }: Metric) => (kind === 'classic' ? 'le' : kind === 'summary' ? 'quantile' : undefined);

function outputsOf({ kind, name, bounds, hasSum }: Metric): Output[] {
  if (kind !== 'classic' && kind !== 'summary') return [{ name, own: '', part: 0 }];
  const partName = kind === 'classic' ? `${name}_bucket` : name;
  return [
    ...bounds.flatMap((bound, part) =>
      bound === 'Infinity' ? [] : [{ name: partName, own: formatDecimal(Number(bound)), part }],
    ),
    ...(kind === 'classic' ? [{ name: partName, own: '+Inf', part: COUNT }] : []),
    { name: `${name}_count`, own: '', part: COUNT },
    ...(hasSum ? [{ name: `${name}_sum`, own: '', part: SUM }] : []),
  ];
}

const suffixes = { classic: ['_bucket', '_count', '_sum'], summary: ['', '_count', '_sum'] };

/** `job` and `instance` of a resource are always labels, and replace attributes of a point with these names. */
export const isIdentifying = (name: string): boolean => name === 'job' || name === 'instance';

/** Whether a resource's label is a label of its series. */
export const isPromoted = ({ resourceLabels }: Pick<MetricStore, 'resourceLabels'>, name: string): boolean =>
  resourceLabels === undefined || resourceLabels.has(name) || isIdentifying(name);

/** The number of results of a regular expression, and of metrics, that are remembered. */
const rememberedMax = 100_000;

function remembering(matcher: Matcher): Matcher {
  if (matcher.values || !matcher.operator.endsWith('~') || /^\.[*+]$/.test(matcher.value)) return matcher;
  const results = new Map<string, boolean>();
  const matches = (value: string): boolean => {
    let result = results.get(value);
    if (result === undefined) {
      result = matcher.matches(value);
      if (results.size < rememberedMax) results.set(value, result);
    }
    return result;
  };
  return { ...matcher, matches };
}

const [UNKNOWN, ABSENT, MATCHING, DIFFERENT] = [0, 1, 2, 3];

/** A matcher applied to the sets of one index. */
class SetTest {
  readonly matcher: Matcher;
  readonly #index: GroupIndex;
  readonly #name: number;
  readonly #verdicts: Uint8Array;
  readonly #matchesEmpty: boolean;
  readonly #usesResource: boolean;
  readonly #prefersResource: boolean;

  constructor(index: GroupIndex, matcher: Matcher, name: number, usesResource: boolean) {
    this.matcher = matcher;
    this.#index = index;
    this.#name = name;
    this.#verdicts = new Uint8Array(index.data.setSizes.length);
    this.#matchesEmpty = matcher.matches('');
    this.#usesResource = usesResource;
    this.#prefersResource = isIdentifying(matcher.name);
  }

  accepts(resource: number, attributes: number): boolean {
    let verdict = this.#verdictOf(this.#prefersResource ? resource : attributes);
    if (verdict === ABSENT && this.#usesResource)
      verdict = this.#verdictOf(this.#prefersResource ? attributes : resource);
    return verdict === ABSENT ? this.#matchesEmpty : verdict === MATCHING;
  }

  #verdictOf(set: number): number {
    if (this.#verdicts[set] === UNKNOWN) {
      const label = this.#index.labelIn(set, this.#name);
      if (label < 0) this.#verdicts[set] = ABSENT;
      else this.#verdicts[set] = this.matcher.matches(this.#index.data.values[label]!) ? MATCHING : DIFFERENT;
    }
    return this.#verdicts[set]!;
  }
}

const isSample = ({ kind }: Metric): boolean => kind !== 'exemplars' && kind !== 'metadata';

/** The matchers of one selector, with what they have found so far. */
export class Selector {
  readonly #store: Pick<MetricStore, 'resourceLabels'>;
  readonly #isWanted: (metric: Metric) => boolean;
  readonly #ofName: readonly Matcher[];
  readonly #others: readonly Matcher[];
  /** The names of the metrics that can match, if they are known. */
  readonly #candidates: ReadonlySet<string> | undefined;
  /** For each matcher that needs one of some labels, their keys. */
  readonly #needed: readonly (readonly number[])[];
  readonly #metrics = new Map<string, SelectedMetric | undefined>();
  readonly #recent = new Map<Metric, SelectedMetric | null>();

  constructor(store: Pick<MetricStore, 'resourceLabels'>, matchers: readonly Matcher[], isWanted = isSample) {
    const all = matchers.map(remembering);
    this.#store = store;
    this.#isWanted = isWanted;
    this.#ofName = all.filter(({ name }) => name === '__name__');
    // Equality is cheap, and usually excludes the most.
    this.#others = all.filter(({ name }) => name !== '__name__').sort((a, b) => Number(!a.values) - Number(!b.values));
    // An index doesn't have the bounds of histograms and summaries as labels.
    this.#needed = this.#others
      .filter(({ name, values }) => values && !values.has('') && name !== 'le' && name !== 'quantile')
      .map(({ name, values }) => Array.from(values!, (value) => labelKeyOf(name, value)));
    const names = this.#ofName.find(({ values }) => values)?.values;
    this.#candidates = names && new Set([...names].flatMap((name) => [name, name.replace(/_(bucket|count|sum)$/, '')]));
  }

  /** Whether every stream of a selected metric matches. */
  get isByNameOnly(): boolean {
    return this.#others.every(({ operator, value }) => operator === '=~' && value === '.*');
  }

  /** Whether a group has a metric that matches, and may have the labels that are needed. */
  mayMatch({ metrics, labelFilter }: GroupSummary): boolean {
    if (labelFilter && !this.#needed.every((keys) => keys.some((key) => mayHaveLabel(labelFilter, key)))) return false;
    return metrics.some((metric) => this.selected(metric));
  }

  /** A metric with its outputs that match, if there are any. */
  selected(metric: Metric): SelectedMetric | undefined {
    if (this.#candidates?.has(metric.name) === false || !this.#isWanted(metric)) return undefined;
    // The groups of a file share their metrics.
    const known = this.#recent.get(metric);
    if (known !== undefined) return known ?? undefined;
    const selected = this.#select(metric);
    if (this.#recent.size >= rememberedMax) this.#recent.clear();
    this.#recent.set(metric, selected ?? null);
    return selected;
  }

  #select(metric: Metric): SelectedMetric | undefined {
    const { kind, name, isVerbatim, isDelta, hasSum, bounds } = metric;
    const ownLabel = ownLabelOf(metric);
    const isNamed = (text: string) => this.#ofName.every(({ matches }) => matches(text));
    if (!(ownLabel ? suffixes[kind as 'classic'].some((suffix) => isNamed(name + suffix)) : isNamed(name)))
      return undefined;
    const key = `${kind} ${isVerbatim} ${isDelta} ${hasSum} ${bounds} ${name}`;
    if (!this.#metrics.has(key)) {
      const ofOwn = this.#others.filter((matcher) => matcher.name === ownLabel);
      const outputs = outputsOf(metric).filter(
        (one) => isNamed(one.name) && ofOwn.every(({ matches }) => matches(one.own)),
      );
      this.#metrics.set(
        key,
        outputs.length > 0 ? { number: this.#metrics.size, metric, ownLabel, outputs } : undefined,
      );
    }
    return this.#metrics.get(key);
  }

  /** Visits the streams of a group that match, and may have rows of these times. */
  visitStreams(index: GroupIndex, times: Times, visit: (stream: number, selected: SelectedMetric) => void): void {
    const { summary } = index;
    const { names, metricStarts, resources, attributes, firstTicks, lastTicks } = index.data;
    const tests: SetTest[] = [];
    const failed: string[] = [];
    for (const matcher of this.#others) {
      const name = names.indexOf(matcher.name);
      if (name >= 0) tests.push(new SetTest(index, matcher, name, isPromoted(this.#store, matcher.name)));
      else if (!matcher.matches('')) failed.push(matcher.name);
    }
    const firstTick = tickOf(summary, Math.max(times.startMs, summary.minTimeMs));
    const lastTick = tickOf(summary, Math.min(times.endMs, summary.maxTimeMs));
    for (let number = 0; number < summary.metrics.length; number++) {
      const selected = this.selected(summary.metrics[number]!);
      if (!selected || failed.some((name) => name !== selected.ownLabel)) continue;
      const own = tests.filter(({ matcher }) => matcher.name !== selected.ownLabel);
      for (let stream = metricStarts[number]!, end = metricStarts[number + 1]!; stream < end; stream++) {
        let passed = 0;
        while (passed < own.length && own[passed]!.accepts(resources[stream]!, attributes[stream]!)) passed++;
        if (passed === own.length && firstTicks[stream]! <= lastTick && lastTicks[stream]! >= firstTick)
          visit(stream, selected);
      }
    }
  }
}
