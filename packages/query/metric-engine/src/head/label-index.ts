// The labels of the series as PromQL shows them. As in the index of a row group, a series has a metric and two sets of
// labels. Many series share each set, so the posting list of a label has sets, and each set has a list of its series.
//
// The series 0 = up{job="a",pod="x"}, 1 = cpu{job="a",pod="x"} and 2 = up{job="a",pod="y"} of remote write:
//
//   label     0: job="a"   1: pod="x"   2: pod="y"       id             0  1  2
//   position    0  1   2  3                              metricOf       0  1  0
//   setLabels [ 0  1 | 0  2 ]                            attributesOf   1  1  2
//   #setAt      1  1   2  2                              resourceOf     0  0  0   (set 0 is empty)
//
//   job="a" ─#postings─▶ positions 2, 0 ─#setAt─▶ sets 2, 1 ─#byAttributes─▶ ids 2 and 1, 0
//   up      ─#byMetric─▶ ids 2, 0
//
// `#byResource` does the same for the resources of OTLP. Links are stored plus 1, so that a new array has empty lists.
import { withCapacity } from '@signaldb/hash';
import type { Metric } from '../rows/metric.ts';
import type { HashedSets, LabelTexts } from '../select/stream-source.ts';
import { noLabel, ranksOf } from '../series-index/group-index.ts';
import { hashLabel } from '../series-index/hashes.ts';
import { Interner } from './bytes.ts';

/** Sets of labels with numbers of their own. Set `i` is `setLabels` from `startOf(i)` to `startOf(i + 1)`. */
export interface SetSource extends LabelTexts {
  readonly setLabels: ArrayLike<number>;
  startOf(set: number): number;
}

/** Linked lists of numbers, of which each is in one list at most. */
class Chains {
  /** By list: its newest member plus 1, and its length. */
  #lists = new Int32Array(16);
  /** By member: the one before it plus 1. */
  #links = new Int32Array(16);

  get bytes(): number {
    return this.#lists.byteLength + this.#links.byteLength;
  }

  add(list: number, member: number): void {
    if (2 * list >= this.#lists.length) this.#lists = withCapacity(this.#lists, 2 * list + 2);
    if (member >= this.#links.length) this.#links = withCapacity(this.#links, member + 1);
    this.#links[member] = this.#lists[2 * list]!;
    this.#lists[2 * list] = member + 1;
    this.#lists[2 * list + 1]!++;
  }

  sizeOf(list: number): number {
    return 2 * list < this.#lists.length ? this.#lists[2 * list + 1]! : 0;
  }

  /** Writes the members of a list to the positions before `end`, the oldest first. Returns the first of these. */
  put(list: number, into: Int32Array, end: number): number {
    const links = this.#links;
    let start = end;
    if (2 * list >= this.#lists.length) return start;
    for (let next = this.#lists[2 * list]!; next > 0; next = links[next - 1]!) into[--start] = next - 1;
    return start;
  }

  /** Visits the members of a list, the newest first, until `visit` returns true. Returns whether it has. */
  some(list: number, visit: (member: number) => boolean): boolean {
    if (2 * list >= this.#lists.length) return false;
    for (let next = this.#lists[2 * list]!; next > 0; next = this.#links[next - 1]!) if (visit(next - 1)) return true;
    return false;
  }
}

/** What a label takes beside its characters: a string, and its entries in a map and in arrays. */
const labelBytes = 104;

/** A set is hashed when it is added. */
const positionOfHash = (set: number): number => 2 * set;

let lastSerial = 0;

/** Finds series by their labels. It only grows. */
export class LabelIndex implements SetSource {
  /** Tells indexes apart in the keys of caches. */
  readonly serial = ++lastSerial;
  readonly metrics: Metric[] = [];
  readonly names: string[] = [];
  readonly values: string[] = [];
  labelNames = new Int32Array(16);
  /** For each label, the number of earlier ones with its name. */
  positionInName = new Int32Array(16);
  /** The number of series. */
  size = 0;
  /** By id. */
  metricOf = new Int32Array(16);
  resourceOf = new Int32Array(16);
  attributesOf = new Int32Array(16);
  /** By id: the id of its resource's `target_info` plus 1, or 0. */
  targetOf = new Int32Array(16);
  readonly #metricNumbers = new Map<string, number>();
  readonly #metricsByName = new Map<string, number[]>();
  readonly #nameNumbers = new Map<string, number>();
  /** For each name, its labels by their values. */
  readonly #labels: Map<string, number>[] = [];
  readonly #sets = new Interner();
  /** These four are as in `GroupIndex`. */
  #setStarts = new Uint32Array(16);
  #setHashes = new Int32Array(16);
  #labelHashes = new Int32Array(16);
  #nameRanks: Uint32Array = new Uint32Array(0);
  /** By label, its positions in `setLabels`. */
  readonly #postings = new Chains();
  #setAt = new Int32Array(16);
  /** By label, the number of its series. One that has the label in both sets counts twice. */
  #seriesCounts = new Int32Array(16);
  readonly #byMetric = new Chains();
  readonly #byResource = new Chains();
  readonly #byAttributes = new Chains();
  /** Where `labelIn` has last found a name. The sets of one metric mostly have the same names. */
  readonly #lastPlaces = new Int32Array(64);
  #stringBytes = 0;

  constructor() {
    this.#sets.intern(); // Set 0 is empty.
  }

  get setLabels(): Int32Array {
    return this.#sets.buffer.ints;
  }

  get setCount(): number {
    return this.#sets.size;
  }

  get bytes(): number {
    const parts = [this.#sets, this.#postings, this.#byMetric, this.#byResource, this.#byAttributes];
    const arrays = 4 * this.metricOf.byteLength + this.#setAt.byteLength + 3 * this.#setStarts.byteLength;
    return parts.reduce((sum, { bytes }) => sum + bytes, arrays + this.#stringBytes);
  }

  startOf(set: number): number {
    return this.#setStarts[set]!;
  }

  /** The series that it has now, with their ids as the numbers of streams. */
  hashedSets(): HashedSets {
    const { names, values, labelNames, setLabels } = this;
    if (this.#nameRanks.length < names.length) this.#nameRanks = ranksOf(names);
    return {
      data: { names, values, labelNames, setLabels, resources: this.resourceOf, attributes: this.attributesOf },
      setStarts: this.#setStarts,
      nameRanks: this.#nameRanks,
      labelHashes: this.#labelHashes,
      setHashes: this.#setHashes,
      hashSet: positionOfHash,
      labelIn: (set, name) => this.labelIn(set, name),
    };
  }

  metricNumber(metric: Metric): number {
    const key = JSON.stringify(metric);
    if (!this.#metricNumbers.has(key)) {
      this.#metricNumbers.set(key, this.metrics.push(metric) - 1);
      const named = this.#metricsByName.get(metric.name) ?? this.#metricsByName.set(metric.name, []).get(metric.name)!;
      named.push(this.metrics.length - 1);
      this.#stringBytes += 256 + 2 * key.length;
    }
    return this.#metricNumbers.get(key)!;
  }

  /** Returns a function that gives the number in this index for a set of the source. */
  setCopier(source: SetSource): (set: number) => number {
    let sets = new Int32Array(16);
    let labels = new Int32Array(16);
    const copy = (set: number): number => {
      if (labels.length < source.values.length) labels = withCapacity(labels, source.values.length);
      for (let at = source.startOf(set), end = source.startOf(set + 1); at < end; at++) {
        const label = source.setLabels[at]!;
        labels[label] ||= this.#labelNumber(source.names[source.labelNames[label]!]!, source.values[label]!) + 1;
        this.#sets.buffer.addInt(labels[label]! - 1);
      }
      return this.#internSet();
    };
    return (set) => {
      if (set >= sets.length) sets = withCapacity(sets, set + 1);
      sets[set] ||= copy(set) + 1;
      return sets[set]! - 1;
    };
  }

  /** @param target see `targetOf` */
  add(id: number, metric: number, resource: number, attributes: number, target: number): void {
    if (id >= this.metricOf.length) {
      this.metricOf = withCapacity(this.metricOf, id + 1);
      this.resourceOf = withCapacity(this.resourceOf, id + 1);
      this.attributesOf = withCapacity(this.attributesOf, id + 1);
      this.targetOf = withCapacity(this.targetOf, id + 1);
    }
    this.metricOf[id] = metric;
    this.resourceOf[id] = resource;
    this.attributesOf[id] = attributes;
    this.targetOf[id] = target;
    this.size++;
    this.#byMetric.add(metric, id);
    this.#byAttributes.add(attributes, id);
    this.#count(attributes);
    if (resource === 0) return;
    this.#byResource.add(resource, id);
    this.#count(resource);
  }

  /** The metrics that may have series with some names. */
  metricsFor(names: Iterable<string>): Set<number> {
    const metrics = new Set<number>();
    for (const name of names)
      for (const family of [name, name.replace(/_(?:bucket|count|sum)$/, '')])
        for (const metric of this.#metricsByName.get(family) ?? []) metrics.add(metric);
    return metrics;
  }

  /** The number of a name, or -1. */
  nameNumber(name: string): number {
    return this.#nameNumbers.get(name) ?? -1;
  }

  /** The labels of a name, by their values. */
  labelsOf(name: number): ReadonlyMap<string, number> {
    return this.#labels[name] ?? new Map();
  }

  /** The label of a set that has this name, or `noLabel`. */
  labelIn(set: number, name: number): number {
    const { setLabels, labelNames } = this;
    const start = this.startOf(set);
    const end = this.startOf(set + 1);
    const guess = start + this.#lastPlaces[name & 63]!;
    if (guess < end && labelNames[setLabels[guess]!] === name) return setLabels[guess]!;
    for (let at = start; at < end; at++) {
      if (labelNames[setLabels[at]!] !== name) continue;
      this.#lastPlaces[name & 63] = at - start;
      return setLabels[at]!;
    }
    return noLabel;
  }

  /** The label of a series that has a name, or `noLabel`. */
  labelOf(id: number, name: number, isPromotedName: boolean): number {
    if (name < 0) return noLabel;
    const label = this.labelIn(this.attributesOf[id]!, name);
    return label === noLabel && isPromotedName ? this.labelIn(this.resourceOf[id]!, name) : label;
  }

  seriesOfLabel(label: number): number {
    return this.#seriesCounts[label]!;
  }

  seriesOfMetric(metric: number): number {
    return this.#byMetric.sizeOf(metric);
  }

  /** Writes the ids of a metric's series to the positions before `end`. Returns the first of these. */
  putOfMetric(metric: number, ids: Int32Array, end: number): number {
    return this.#byMetric.put(metric, ids, end);
  }

  /** The same for the series of a label. */
  putOfLabel(label: number, ids: Int32Array, end: number): number {
    let start = end;
    this.#postings.some(label, (at) => {
      start = this.#byResource.put(this.#setAt[at]!, ids, this.#byAttributes.put(this.#setAt[at]!, ids, start));
      return false;
    });
    return start;
  }

  /** Visits the series of a metric until `visit` returns true. Returns whether it has. */
  someOfMetric(metric: number, visit: (id: number) => boolean): boolean {
    return this.#byMetric.some(metric, visit);
  }

  /** The same for the series that have a label in one of their sets. */
  someOfLabel(label: number, visit: (id: number) => boolean): boolean {
    return this.#postings.some(label, (at) => {
      const set = this.#setAt[at]!;
      return this.#byAttributes.some(set, visit) || this.#byResource.some(set, visit);
    });
  }

  /** The same for the series with a set of attributes. */
  someOfAttributes(set: number, visit: (id: number) => boolean): boolean {
    return this.#byAttributes.some(set, visit);
  }

  #count(set: number): void {
    const { setLabels } = this;
    for (let at = this.startOf(set), end = this.startOf(set + 1); at < end; at++) this.#seriesCounts[setLabels[at]!]!++;
  }

  #internSet(): number {
    const known = this.#sets.size;
    const set = this.#sets.intern();
    if (set < known) return set;
    const end = this.#sets.buffer.length >> 2;
    this.#setStarts = withCapacity(this.#setStarts, set + 2);
    this.#setStarts[set + 1] = end;
    this.#setHashes = withCapacity(this.#setHashes, 2 * set + 2);
    if (end > this.#setAt.length) this.#setAt = withCapacity(this.#setAt, end);
    for (let at = this.startOf(set); at < end; at++) {
      this.#setAt[at] = set;
      const label = this.setLabels[at]!;
      this.#postings.add(label, at);
      this.#setHashes[2 * set]! += this.#labelHashes[2 * label]!;
      this.#setHashes[2 * set + 1]! += this.#labelHashes[2 * label + 1]!;
    }
    return set;
  }

  #labelNumber(name: string, value: string): number {
    if (!this.#nameNumbers.has(name)) {
      this.#nameNumbers.set(name, this.names.push(name) - 1);
      this.#labels.push(new Map());
      this.#stringBytes += 4 * labelBytes + name.length;
    }
    const nameNumber = this.#nameNumbers.get(name)!;
    const known = this.#labels[nameNumber]!.get(value);
    if (known !== undefined) return known;
    const label = this.values.push(value) - 1;
    this.positionInName = withCapacity(this.positionInName, label + 1);
    this.positionInName[label] = this.#labels[nameNumber]!.set(value, label).size - 1;
    this.labelNames = withCapacity(this.labelNames, label + 1);
    this.#seriesCounts = withCapacity(this.#seriesCounts, label + 1);
    this.labelNames[label] = nameNumber;
    this.#labelHashes = withCapacity(this.#labelHashes, 2 * label + 2);
    hashLabel(name, value, this.#labelHashes, label);
    this.#stringBytes += labelBytes + value.length;
    return label;
  }
}
