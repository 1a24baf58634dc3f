// Finds the series of a selector. Candidates come from the shortest posting list that the selector implies, and each
// is tested against all matchers.

import { isBoundName, type Matcher } from '@signaldb/promql';
import type { Policy } from '@signaldb/query-kit/policy';
import { Cache } from '@signaldb/runtime/cache';
import { boundLabels, hasSamples, type Metric } from '../rows/metric.ts';
import type { HeadRequest } from '../select/head-request.ts';
import { permittedSeries, type SeriesTest, selectorsFor } from '../select/permitted-series.ts';
import { labelMatchersOf, Selector } from '../select/selector.ts';
import { isPromoted } from '../select/stream-labels.ts';
import { noLabel } from '../series-index/group-index.ts';
import type { LabelIndex } from './label-index.ts';

const [untested, accepted, rejected] = [0, 1, 2];
/** Testing the value of a label costs about as much as testing this many series. */
const seriesPerValue = 4;
const testsPerPause = 4096;

/** The matchers of one label. */
interface LabelTest {
  readonly name: string;
  /** -1 if no series has the label. */
  readonly number: number;
  readonly isPromoted: boolean;
  readonly matchers: readonly Matcher[];
  /** By the label's position among those of its name, plus 1. The first is for series without the label. */
  readonly results: Uint8Array;
}

/** Some metrics or labels, whose series include all that match. */
interface Candidates {
  readonly of: 'metrics' | 'labels';
  readonly numbers: readonly number[];
  readonly series: number;
}

function matchesAll(matchers: readonly Matcher[], value: string): boolean {
  for (let i = 0; i < matchers.length; i++) if (!matchers[i]!.matches(value)) return false;
  return true;
}

/** Sorts ids in place, and returns them without repetitions. */
function distinct(ids: Int32Array): Int32Array {
  let ascending = 1;
  while (ascending < ids.length && ids[ascending - 1]! < ids[ascending]!) ascending++;
  if (ascending >= ids.length) return ids;
  ids.sort();
  let count = 1;
  for (let i = 1; i < ids.length; i++) if (ids[i] !== ids[count - 1]) ids[count++] = ids[i]!;
  return ids.subarray(0, count);
}

/** The number of series of the metrics that a selector names, if it does. That is mostly 0 in all tables but one. */
export function namedSeries(labels: LabelIndex, { matchers }: Pick<HeadRequest, 'matchers'>): number | undefined {
  const names = matchers.find(({ name, values }) => name === '__name__' && values)?.values;
  return names && [...labels.metricsFor(names)].reduce((sum, metric) => sum + labels.seriesOfMetric(metric), 0);
}

/** One selector and one index. Series with labels or metrics that the index gets later don't match. */
export class MatchingSeries {
  readonly #labels: LabelIndex;
  readonly #isWanted: (metric: Metric) => boolean;
  readonly #nameMatchers: readonly Matcher[];
  readonly #request: HeadRequest;
  /** Only for histograms and summaries. */
  #selector: Selector | undefined;
  readonly #tests: readonly LabelTest[];
  readonly #metricResults: Uint8Array;
  /** By metric, if the request has a policy. */
  readonly #permitted: SeriesTest[] = [];

  constructor(labels: LabelIndex, request: HeadRequest, isWanted = hasSamples) {
    this.#labels = labels;
    this.#isWanted = isWanted;
    this.#nameMatchers = request.matchers.filter(({ name }) => name === '__name__');
    this.#request = request;
    this.#metricResults = new Uint8Array(labels.metrics.length);
    const byName = Map.groupBy(labelMatchersOf(request, request.matchers), ({ name }) => name);
    this.#tests = Array.from(byName, ([name, matchers]) => {
      const number = labels.nameNumber(name);
      const results = new Uint8Array(labels.labelsOf(number).size + 1);
      return { name, number, isPromoted: isPromoted(request, name), matchers, results };
    });
  }

  /** Whether the selector has a metric. */
  hasMetric(metric: number): boolean {
    if (metric >= this.#metricResults.length) return false;
    this.#metricResults[metric] ||= this.#selects(this.#labels.metrics[metric]!) ? accepted : rejected;
    return this.#metricResults[metric] === accepted;
  }

  #selects(metric: Metric): boolean {
    if (!boundLabels[metric.kind]) return this.#isWanted(metric) && matchesAll(this.#nameMatchers, metric.name);
    this.#selector ??= new Selector(this.#request, this.#request.matchers, this.#isWanted);
    return this.#selector.selected(metric) !== undefined;
  }

  matches(id: number): boolean {
    const metric = this.#labels.metricOf[id]!;
    if (!this.hasMetric(metric)) return false;
    for (let i = 0; i < this.#tests.length; i++) {
      const test = this.#tests[i]!;
      if (this.#accepts(test, this.#labels.labelOf(id, test.number, test.isPromoted))) continue;
      // The bounds of histograms and summaries were tested with their metrics.
      if (test.name !== boundLabels[this.#labels.metrics[metric]!.kind]) return false;
    }
    const { policy } = this.#request;
    if (!policy) return true;
    const labels = this.#labels;
    this.#permitted[metric] ??= permittedSeries(policy, labels, labels.metrics[metric]!);
    return this.#permitted[metric](labels.attributesOf[id]!, labels.resourceOf[id]!);
  }

  /** The ids of the matching series, in ascending order. It yields when others may work. */
  *ids(): Generator<undefined, Int32Array> {
    const ids = (yield* this.candidates())!;
    let count = 0;
    for (let first = 0; first < ids.length; first += testsPerPause) {
      if (first > 0) yield;
      count = this.#keepMatching(ids, first, count);
    }
    return distinct(ids.subarray(0, count));
  }

  #keepMatching(ids: Int32Array, first: number, kept: number): number {
    let count = kept;
    for (let i = first, end = Math.min(ids.length, first + testsPerPause); i < end; i++)
      if (this.matches(ids[i]!)) ids[count++] = ids[i]!;
    return count;
  }

  /** The ids of series that include all matching ones, some perhaps twice. Undefined if there are over `seriesMax`. */
  *candidates(seriesMax = Infinity): Generator<undefined, Int32Array | undefined> {
    const labels = this.#labels;
    const { of, numbers, series } = yield* this.#shortestList();
    if (series > seriesMax) return undefined;
    // Series may have been added during a pause.
    const sizeOf = (number: number) =>
      of === 'metrics' ? labels.seriesOfMetric(number) : labels.seriesOfLabel(number);
    const ids = new Int32Array(numbers.reduce((sum, number) => sum + sizeOf(number), 0));
    let start = ids.length;
    for (const number of numbers)
      start = of === 'metrics' ? labels.putOfMetric(number, ids, start) : labels.putOfLabel(number, ids, start);
    return ids;
  }

  *#shortestList(): Generator<undefined, Candidates> {
    const labels = this.#labels;
    const required = this.#tests.filter((test) => !isBoundName(test.name) && !this.#accepts(test, noLabel));
    const ofLabels = (numbers: readonly number[]): Candidates => {
      return { of: 'labels', numbers, series: numbers.reduce((sum, label) => sum + labels.seriesOfLabel(label), 0) };
    };
    let best: Candidates = { of: 'metrics', numbers: [], series: Infinity };
    const offer = (candidates: Candidates) => {
      if (candidates.series < best.series) best = candidates;
    };
    const listedOf = ({ matchers }: LabelTest) => matchers.find(({ values }) => values)?.values;
    for (const test of required) {
      const all = labels.labelsOf(test.number);
      const listed = listedOf(test);
      if (listed) offer(ofLabels([...listed].flatMap((value) => all.get(value) ?? [])));
    }
    const names = this.#nameMatchers.find(({ values }) => values)?.values;
    if (names || best.series > 16 * seriesPerValue * this.#metricResults.length) {
      const numbers: number[] = [];
      let tests = 0;
      for (const metric of names ? labels.metricsFor(names) : this.#metricResults.keys()) {
        if (this.hasMetric(metric)) numbers.push(metric);
        if (++tests % testsPerPause === 0) yield;
      }
      offer({ of: 'metrics', numbers, series: numbers.reduce((sum, one) => sum + labels.seriesOfMetric(one), 0) });
    }
    for (const test of required) {
      const all = labels.labelsOf(test.number);
      if (listedOf(test) || seriesPerValue * all.size >= best.series) continue;
      const numbers: number[] = [];
      let tests = 0;
      for (const label of all.values()) {
        if (this.#accepts(test, label)) numbers.push(label);
        if (++tests % testsPerPause === 0) yield;
      }
      offer(ofLabels(numbers));
    }
    const { policy } = this.#request;
    const permitted = policy && this.#permittedLabels(policy, best);
    if (permitted) offer(ofLabels(permitted));
    return best;
  }

  /** Labels of which each permitted series has one. Undefined if there are none such, or too many to test. */
  #permittedLabels(policy: Policy, { of, numbers, series }: Candidates): number[] | undefined {
    const labels = this.#labels;
    const found: number[] = [];
    const metrics = of === 'metrics' ? numbers.map((metric) => labels.metrics[metric]!) : labels.metrics;
    for (const [test] of selectorsFor(policy, metrics)) {
      if (!test) return undefined;
      for (const all of test.pointKeys.map((key) => labels.labelsOf(labels.nameNumber(key)))) {
        if (seriesPerValue * all.size >= series || all.size > testsPerPause) return undefined;
        for (const [value, label] of all) if (test.matches(value)) found.push(label);
      }
    }
    return found;
  }

  #accepts({ matchers, results }: LabelTest, label: number): boolean {
    const at = label === noLabel ? 0 : this.#labels.positionInName[label]! + 1;
    if (results[at] === untested) {
      const value = label === noLabel ? '' : this.#labels.values[label]!;
      results[at] = matchesAll(matchers, value) ? accepted : rejected;
    }
    return results[at] === accepted;
  }
}

/** Rules and dashboards repeat their selectors. An index only grows, so ids stay right while `named` is the same. */
const matched = new Cache<{ readonly ids: Int32Array; readonly named: number }>({
  name: 'head-selectors',
  bytesMax: 8 << 20,
});

/** `MatchingSeries.ids` for metrics with samples. The result must not be changed. */
export function* cachedIds(labels: LabelIndex, request: HeadRequest): Generator<undefined, Int32Array> {
  const named = namedSeries(labels, request);
  if (named === undefined) return yield* new MatchingSeries(labels, request).ids();
  const { matchers, replicaLabels, policy } = request;
  const tests = matchers.map(({ name, operator, value }) => [name, operator, value, isPromoted(request, name)]);
  const key = JSON.stringify([labels.serial, tests, replicaLabels, policy?.key]);
  const known = matched.get(key);
  if (known?.named === named) return known.ids;
  const ids = (yield* new MatchingSeries(labels, request).ids()).slice();
  return matched.set(key, { ids, named }, 512 + key.length + ids.byteLength).ids;
}
