// Counts which metrics and labels make the series, from the indexes.
import { PairIndex } from '@signaldb/hash';
import { type Listing, visitListed } from './lists.ts';
import { type MetricStore, withHead } from './select/point-groups.ts';
import type { SelectedMetric } from './select/selected-metric.ts';
import { Selector } from './select/selector.ts';
import type { LabelRules } from './select/stream-labels.ts';
import { IndexStreams, StreamDescription } from './select/stream-source.ts';
import type { GroupIndex } from './series-index/group-index.ts';

type Count = { readonly name: string; readonly value: number };

/** The lists have the names that Prometheus' `status/tsdb` gives them. Each has its greatest counts first. */
export interface Cardinality {
  readonly series: number;
  readonly labelPairs: number;
  /** Whether the counts of series are estimated from a sample. Those of values are then lower bounds. */
  readonly isCut: boolean;
  readonly seriesCountByMetricName: readonly Count[];
  readonly seriesCountByJob: readonly Count[];
  readonly seriesCountByNamespace: readonly Count[];
  readonly labelValueCountByLabelName: readonly Count[];
  readonly memoryInBytesByLabelName: readonly Count[];
  readonly seriesCountByLabelValuePair: readonly Count[];
}

/** The greatest `limit` counts. It sorts in rounds, so a million of them are never in memory together. */
function greatest(counts: Iterable<readonly [string, number]>, limit: number): Count[] {
  const byValue = (a: Count, b: Count) => b.value - a.value || (a.name < b.name ? -1 : 1);
  let kept: Count[] = [];
  let least = 0;
  for (const [name, value] of counts) {
    if (value > least) kept.push({ name, value });
    if (kept.length < 2 * limit + 10_000) continue;
    kept = kept.sort(byValue).slice(0, limit);
    least = kept.at(-1)!.value;
  }
  return kept.sort(byValue).slice(0, limit);
}

/** A counted series is a few hashes, so this many fit into the memory of one that a query selects. */
const countedPerSelected = 8;
/** Each label has counts for this many values, even if other labels have used up the memory for them. */
const valuesKeptMin = 256;
const namespacesMax = 100_000;

interface LabelCounts {
  /** The number of series, for the first values. */
  readonly series: Map<string, number>;
  otherValues: number;
  bytes: number;
}

/** Counts one of each `weight` streams, chosen by their hashes. */
class Census {
  readonly labels = new Map<string, LabelCounts>();
  readonly namespaces = new Map<string, number>();
  readonly series = new PairIndex();
  readonly weight: number;
  readonly #streams = new PairIndex();
  readonly #otherValues = new PairIndex();
  readonly #rules: LabelRules;
  readonly #seriesMax: number;
  readonly #description = new StreamDescription();
  #source: IndexStreams | undefined;
  #valuesKept = 0;

  /** @param weight a power of 2 */
  constructor(rules: LabelRules, seriesMax: number, weight: number) {
    this.#rules = rules;
    this.#seriesMax = seriesMax;
    this.weight = weight;
  }

  get isFull(): boolean {
    return Math.max(this.series.size, this.#otherValues.size) > countedPerSelected * this.#seriesMax;
  }

  add(index: GroupIndex, stream: number, selected: SelectedMetric): void {
    if (this.#source?.texts !== index.data) this.#source = new IndexStreams(index, this.#rules);
    const high = this.#source.hashOf(stream, 1) + selected.hash[1]!;
    if ((high >>> 0) * this.weight >= 2 ** 32) return;
    if (!addTo(this.#streams, this.#source.hashOf(stream, 0) + selected.hash[0]!, high)) return;
    this.#source.describe(stream, selected.metric, this.#description);
    const { hashes, count } = this.#description;
    const labels = this.#description.labels.subarray(0, count);
    const { labelHashes, data } = index;
    const named = (wanted: string) => labels.find((label) => index.nameOf(label) === wanted);
    const namespace = data.values[named('k8s_namespace_name') ?? named('namespace') ?? -1];
    for (const { name, bound, hash } of selected.outputs) {
      if (!addTo(this.series, hashes[0]! + hash[0]!, hashes[1]! + hash[1]!)) continue;
      this.#count('__name__', name);
      if (namespace && (this.namespaces.size < namespacesMax || this.namespaces.has(namespace)))
        this.namespaces.set(namespace, (this.namespaces.get(namespace) ?? 0) + this.weight);
      if (bound !== '') this.#count(selected.boundLabel!, bound);
      for (const label of labels) this.#count(index.nameOf(label), data.values[label]!, labelHashes, 2 * label);
    }
  }

  /** With its hash, a value may be counted without being kept. */
  #count(name: string, value: string, hashes?: ArrayLike<number>, at = 0): void {
    if (!this.labels.has(name)) this.labels.set(name, { series: new Map(), otherValues: 0, bytes: 0 });
    const counts = this.labels.get(name)!;
    // As in Prometheus: name and value, each after its length, once for each series.
    counts.bytes += this.weight * (Buffer.byteLength(name) + Buffer.byteLength(value) + 2);
    const known = counts.series.get(value);
    const hasRoom = this.#valuesKept < this.#seriesMax || counts.series.size < valuesKeptMin || name === 'job';
    if (known === undefined && hashes && !hasRoom) {
      if (addTo(this.#otherValues, hashes[at]!, hashes[at + 1]!)) counts.otherValues++;
      return;
    }
    if (known === undefined) this.#valuesKept++;
    counts.series.set(value, (known ?? 0) + this.weight);
  }
}

/** Returns whether the hash is new. */
function addTo(hashes: PairIndex, low: number, high: number): boolean {
  const { size } = hashes;
  return hashes.numberOf(low | 0, high | 0) === size;
}

/** Counts the series that have samples within the listing's times. Replicas count apart, as they are stored. */
export async function countSeries(
  tenant: MetricStore,
  listing: Omit<Listing, 'selectors'>,
  limit: number,
): Promise<Cardinality> {
  const store = withHead({ ...tenant, replicaLabels: [] }, { ...listing, matchers: [], wanted: 'series' });
  const selector = new Selector(store, []);
  for (let weight = 1; ; weight *= 8) {
    const census = new Census(store, listing.seriesMax, weight);
    await visitListed(
      store,
      listing,
      () => !census.isFull,
      (index, hasPoints) =>
        selector.visitStreams(index, listing, (stream, selected) => {
          if (!census.isFull && hasPoints?.(stream) !== false) census.add(index, stream, selected);
        }),
    );
    if (!census.isFull) return cardinalityOf(census, limit);
  }
}

function cardinalityOf({ labels, namespaces, series, weight }: Census, limit: number): Cardinality {
  function* pairs() {
    for (const [name, counts] of labels)
      for (const [value, count] of counts.series) yield [`${name}=${value}`, count] as const;
  }
  const perLabel = (measure: (counts: LabelCounts) => number) =>
    greatest(
      Array.from(labels, ([name, counts]) => [name, measure(counts)] as const),
      limit,
    );
  const valuesOf = (counts: LabelCounts) => counts.series.size + counts.otherValues;
  return {
    series: weight * series.size,
    labelPairs: [...labels.values()].reduce((sum, counts) => sum + valuesOf(counts), 0),
    isCut: weight > 1,
    seriesCountByMetricName: greatest(labels.get('__name__')?.series ?? [], limit),
    seriesCountByJob: greatest(labels.get('job')?.series ?? [], limit),
    seriesCountByNamespace: greatest(namespaces, limit),
    labelValueCountByLabelName: perLabel(valuesOf),
    memoryInBytesByLabelName: perLabel(({ bytes }) => bytes),
    seriesCountByLabelValuePair: greatest(pairs(), limit),
  };
}
