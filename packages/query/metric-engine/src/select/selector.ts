// Applies the matchers of a selector in stages: to a file's postings, to a row group's summary, to its metrics, and to
// their streams. Within a group, the streams of a matching metric are scanned, and each label value is tested once.

import type { Matcher } from '@signaldb/promql';
import type { Policy } from '@signaldb/query-kit/policy';
import { Cache } from '@signaldb/runtime/cache';
import { boundLabels, hasSamples, type Metric, targetInfo } from '../rows/metric.ts';
import { type GroupIndex, type GroupSummary, noLabel, tickOf } from '../series-index/group-index.ts';
import type { SeriesIndexFile } from '../series-index/index-file.ts';
import { labelKeyOf, mayHaveLabel } from '../series-index/label-filter.ts';
import type { Postings } from '../series-index/postings.ts';
import { labelSetsOf, permittedSeries, selectorsFor } from './permitted-series.ts';
import type { GroupChoice, Times } from './point-groups.ts';
import { metricKey, type SelectedMetric, selectOutputs } from './selected-metric.ts';
import { LabelLookup, type LabelRules } from './stream-labels.ts';

type LabelTest = Pick<Matcher, 'name' | 'matches'>;

const cachedResultsMax = 100_000;

/** Caches the results of a regular expression, because most row groups have the same values. */
function withCache(matcher: Matcher): Matcher {
  if (matcher.values || !matcher.operator.endsWith('~') || /^\.[*+]$/.test(matcher.value)) return matcher;
  const results = new Map<string, boolean>();
  const matches = (value: string): boolean => {
    const result = results.get(value) ?? matcher.matches(value);
    if (results.size < cachedResultsMax) results.set(value, result);
    return result;
  };
  return { ...matcher, matches };
}

const [untested, accepted, rejected] = [0, 1, 2];

/** One matcher for each label, because each test takes memory for all streams of an index. */
function oneForEachLabel(matchers: readonly Matcher[]): LabelTest[] {
  return Array.from(
    Map.groupBy(matchers, ({ name }) => name),
    ([name, all]) =>
      all.length === 1 ? all[0]! : { name, matches: (value) => all.every(({ matches }) => matches(value)) },
  );
}

/** The test of a matcher for the streams of one index. */
class StreamTest {
  readonly matcher: LabelTest;
  readonly #values: readonly string[];
  readonly #lookup: LabelLookup;
  /** By the number of the label, plus 1. The first is for streams without the label. */
  readonly #results: Uint8Array;

  constructor(rules: LabelRules, index: GroupIndex, matcher: LabelTest) {
    this.matcher = matcher;
    this.#values = index.data.values;
    this.#lookup = new LabelLookup(rules, index, matcher.name);
    this.#results = new Uint8Array(this.#values.length + 1);
  }

  accepts(stream: number): boolean {
    const label = this.#lookup.labelOf(stream);
    if (this.#results[label + 1] === untested)
      this.#results[label + 1] = this.matcher.matches(label === noLabel ? '' : this.#values[label]!)
        ? accepted
        : rejected;
    return this.#results[label + 1] === accepted;
  }
}

/** For each row group, 1 if it has a value that matches. */
function matchedGroups(postings: Postings, { matches, values: listed }: Matcher, groups: number): Uint8Array {
  const isMatched = new Uint8Array(groups);
  const mark = (value: number) => {
    for (const group of postings.groupsOf(value)) isMatched[group] = 1;
  };
  if (listed?.size === 1) {
    const value = postings.positionOf([...listed][0]!);
    if (value >= 0) mark(value);
  } else
    for (let value = 0, { values } = postings; value < values.length; value++) if (matches(values[value]!)) mark(value);
  return isMatched;
}

/** Matchers that list their values come first: they are cheap, and usually exclude the most. */
const cheapFirst = (matchers: readonly Matcher[]): Matcher[] =>
  matchers.toSorted((a, b) => Number(!a.values) - Number(!b.values));

/** The matchers that the labels of a stream have to meet, except for its metric's bounds. */
export function labelMatchersOf({ replicaLabels }: LabelRules, matchers: readonly Matcher[]): Matcher[] {
  // Merged series lack the replica labels, so all of them match `prometheus_replica=""`.
  const isAlwaysTrue = ({ name, operator }: Matcher) => operator === '=' && replicaLabels?.includes(name);
  return cheapFirst(matchers.filter((matcher) => matcher.name !== '__name__' && !isAlwaysTrue(matcher)));
}

/** The matchers of one selector, with the metrics that they have selected so far. */
export class Selector {
  readonly #rules: LabelRules;
  readonly #isWanted: (metric: Metric) => boolean;
  readonly #nameMatchers: readonly Matcher[];
  readonly #labelMatchers: readonly Matcher[];
  readonly #labelTests: readonly LabelTest[];
  /** The names of the metrics that can match, if the selector lists them. */
  readonly #candidates: ReadonlySet<string> | undefined;
  /** The matchers that reject a stream without their label. */
  readonly #required: readonly Matcher[];
  /** For each of these that lists its values, their keys in a Bloom filter. */
  readonly #filterKeys: readonly (readonly number[])[];
  readonly #byKey = new Map<string, SelectedMetric | undefined>();
  /** Saves building a key: the row groups of a file share their `Metric` objects. */
  readonly #byObject = new Cache<SelectedMetric | undefined, Metric>({ entriesMax: cachedResultsMax });

  constructor(rules: LabelRules, matchers: readonly Matcher[], isWanted = hasSamples) {
    this.#rules = rules;
    this.#isWanted = isWanted;
    this.#nameMatchers = cheapFirst(matchers.filter(({ name }) => name === '__name__')).map(withCache);
    this.#labelMatchers = labelMatchersOf(rules, matchers).map(withCache);
    this.#labelTests = oneForEachLabel(this.#labelMatchers);
    // The bounds of histograms and summaries aren't among the labels of an index.
    this.#required = this.#labelMatchers.filter(
      ({ name, matches }) => !matches('') && !Object.values(boundLabels).includes(name),
    );
    this.#filterKeys = this.#required
      .filter(({ values }) => values)
      .map(({ name, values }) => Array.from(values!, (value) => labelKeyOf(name, value)));
    const names = this.#nameMatchers[0]?.values;
    this.#candidates = names && new Set([...names].flatMap((name) => [name, name.replace(/_(bucket|count|sum)$/, '')]));
  }

  /** The names of all metrics that can match, if the selector lists them and none is `target_info`. */
  get names(): ReadonlySet<string> | undefined {
    return this.#candidates?.has(targetInfo.name) ? undefined : this.#candidates;
  }

  /** Whether every stream of a selected metric matches. */
  get isByNameOnly(): boolean {
    return (
      !this.#rules.policy && this.#labelMatchers.every(({ operator, value }) => operator === '=~' && value === '.*')
    );
  }

  /** The row groups of a file that may have matching streams, in order. */
  async groupsIn(file: SeriesIndexFile): Promise<number[]> {
    let groups = file.groupsWith((metric) => this.selected(metric) !== undefined);
    for (const matcher of this.#required) {
      // The section of one group costs about as much as the postings of a label.
      if (groups.length <= 1) break;
      const postings = await file.postings(matcher.name);
      if (!postings) continue;
      const isMatched = matchedGroups(postings, matcher, file.count);
      groups = groups.filter((group) => isMatched[group] === 1);
    }
    const { policy } = this.#rules;
    return policy && groups.length > 1 ? this.#permittedGroups(file, groups, policy) : groups;
  }

  /** Leaves out the row groups in which no selector of a policy finds a value for its first label. */
  async #permittedGroups(file: SeriesIndexFile, groups: number[], policy: Policy): Promise<number[]> {
    const metrics = this.#candidates
      ? Array.from(this.#candidates, (name) => ({ name }))
      : file.metrics.filter((one) => this.selected(one));
    const found: Uint8Array[] = [];
    for (const [test] of selectorsFor(policy, metrics)) {
      if (!test) return groups;
      for (const postings of await Promise.all(test.pointKeys.map((key) => file.postings(key)))) {
        if (!postings) return groups;
        found.push(matchedGroups(postings, test, file.count));
      }
    }
    return groups.filter((group) => found.some((isMatched) => isMatched[group] === 1));
  }

  /** Whether a row group has a metric that matches, and may have the listed label values. */
  mayMatch({ metrics, labelFilter, labelNames }: GroupSummary): boolean {
    const mayHaveAny = (keys: readonly number[]) => !labelFilter || keys.some((key) => mayHaveLabel(labelFilter, key));
    const hasLabels = !labelNames || this.#required.every(({ name }) => labelNames.includes(name));
    return hasLabels && this.#filterKeys.every(mayHaveAny) && metrics.some((metric) => this.selected(metric));
  }

  /** A metric with its outputs that match, if there are any. */
  selected(metric: Metric): SelectedMetric | undefined {
    if (this.#candidates?.has(metric.name) === false || !this.#isWanted(metric)) return undefined;
    return this.#byObject.memo(metric, () => this.#select(metric));
  }

  #select(metric: Metric): SelectedMetric | undefined {
    const isNamed = (name: string) => this.#nameMatchers.every(({ matches }) => matches(name));
    if (!boundLabels[metric.kind] && !isNamed(metric.name)) return undefined;
    const key = metricKey(metric);
    if (this.#byKey.has(key)) return this.#byKey.get(key);
    const boundMatchers = this.#labelMatchers.filter(({ name }) => name === boundLabels[metric.kind]);
    const selected = selectOutputs(
      metric,
      (name, bound) => isNamed(name) && boundMatchers.every(({ matches }) => matches(bound)),
    );
    this.#byKey.set(key, selected);
    return selected;
  }

  /** Visits the streams of a row group that match, and may have rows of these times. */
  visitStreams(index: GroupIndex, times: Times, visit: (stream: number, selected: SelectedMetric) => void): void {
    const { summary } = index;
    const { metricStarts, firstTicks, lastTicks, attributes, resources } = index.data;
    const { policy } = this.#rules;
    // A label that the index lacks is empty in all its streams, and needs no test for each.
    const { present = [], absent = [] } = Object.groupBy(this.#labelTests, ({ name }) =>
      index.data.names.includes(name) ? 'present' : 'absent',
    );
    const required = absent.filter(({ matches }) => !matches(''));
    const allTests = present.map((matcher) => new StreamTest(this.#rules, index, matcher));
    const firstTick = tickOf(summary, Math.max(times.startMs, summary.minTimeMs));
    const lastTick = tickOf(summary, Math.min(times.endMs, summary.maxTimeMs));
    for (let metric = 0; metric < summary.metrics.length; metric++) {
      const selected = this.selected(summary.metrics[metric]!);
      if (!selected || required.some(({ name }) => name !== selected.boundLabel)) continue;
      const tests = allTests.filter(({ matcher }) => matcher.name !== selected.boundLabel);
      const isPermitted = policy && permittedSeries(policy, labelSetsOf(index), selected.metric);
      for (let stream = metricStarts[metric]!, end = metricStarts[metric + 1]!; stream < end; stream++) {
        let passed = 0;
        while (passed < tests.length && tests[passed]!.accepts(stream)) passed++;
        if (passed < tests.length || firstTicks[stream]! > lastTick || lastTicks[stream]! < firstTick) continue;
        if (!isPermitted || isPermitted(attributes[stream]!, resources[stream]!)) visit(stream, selected);
      }
    }
  }
}

/** Chooses the row groups in which any of the selectors can match. */
export function choiceOf(selectors: readonly Selector[]): GroupChoice {
  if (selectors.length === 1) return choiceOfOne(() => selectors[0]!);
  return async (file) => {
    const chosen = await Promise.all(selectors.map((selector) => selector.groupsIn(file)));
    return [...new Set(chosen.flat())].sort((a, b) => a - b);
  };
}

/** The same for a selector that is created when a file needs it. */
export const choiceOfOne = (selector: () => Selector): GroupChoice =>
  Object.assign((file: SeriesIndexFile) => selector().groupsIn(file), { metricNames: () => selector().names });
