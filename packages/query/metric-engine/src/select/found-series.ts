// Numbers the distinct streams and series of all row groups, by 64-bit hashes of their labels. The labels of a series are
// assembled once. Streams whose samples are merged or compared form a family (union-find), which is read together.
import { PairIndex } from '@signaldb/hash';
import type { Labels } from '@signaldb/promql';
import { type GroupIndex, severalStarts } from '../series-index/group-index.ts';
import type { SelectedMetric } from './selected-metric.ts';
import { type LabelRules, labelsOf, stableLabelsOf } from './stream-labels.ts';

/** A stream with all its rows in the row groups of a query. */
export interface FoundStream {
  readonly selected: SelectedMetric;
  /** The number of the series of each output. */
  readonly series: number[];
  /** An earlier stream of the same family, or the stream itself if it is the first. */
  parent: number;
  /** Whether its samples have to be merged with others. */
  isShared: boolean;
  /** The values of its replica labels, or "". */
  replica: string;
  /** Equal for OTLP's gauges that differ only in what a restart changes. Other streams have no such number. */
  siblings: number | undefined;
}

/** Any odd number. Multiplying by it makes a resource's label hash differently from the same label of a point. */
const resourceFactor = 0x2c1b3c6d;

/** Inserts a label without a value into sorted labels. Returns the position of the value. */
function insertName(labels: string[], name: string): number {
  let at = labels.length;
  for (; at > 0 && labels[at - 2]! > name; at -= 2) {
    labels[at] = labels[at - 2]!;
    labels[at + 1] = labels[at - 1]!;
  }
  labels[at] = name;
  labels[at + 1] = '';
  return at + 1;
}

/** The labels must be those of a set whose hash is known. */
function hashOfLabels({ labelHashes }: GroupIndex, labels: readonly number[]): [low: number, high: number] {
  const sumOf = (half: number) => labels.reduce((sum, label) => (sum + labelHashes[2 * label + half]!) | 0, 0);
  return [sumOf(0), sumOf(1)];
}

/** The distinct streams and series that selectors have found. */
export class FoundSeries {
  readonly streams: FoundStream[] = [];
  /** For each stream, the key of the start time that all its rows have, or `severalStarts`. */
  readonly startKeys: number[] = [];
  /** By the number of the series. */
  readonly labels: Labels[] = [];
  /** Whether samples around a query's times affect its result, as those of replicas, siblings and deltas do. */
  needsContext = false;
  readonly #firstStreamOfSeries: number[] = [];
  readonly #rules: LabelRules;
  readonly #streamNumbers = new PairIndex();
  readonly #seriesNumbers = new PairIndex();
  readonly #resourceNumbers = new PairIndex();
  /** By the number of the resource, the hash of its `stableLabelsOf`. */
  readonly #processHashes: (readonly [low: number, high: number])[] = [];
  readonly #siblingNumbers = new PairIndex();
  readonly #firstSiblings: number[] = [];
  #lastIndex: GroupIndex | undefined;
  /** Whether that index has a replica label. */
  #hasReplicas = false;

  constructor(rules: LabelRules) {
    this.#rules = rules;
  }

  /** Adds a stream of a row group, unless it is known. Returns its number in `streams`. */
  add(index: GroupIndex, stream: number, selected: SelectedMetric): number {
    const { setHashes } = index;
    const resource = index.hashSet(index.data.resources[stream]!);
    const point = index.hashSet(index.data.attributes[stream]!);
    const low = Math.imul(setHashes[resource]!, resourceFactor) + setHashes[point]! + selected.hash[0]!;
    const high = Math.imul(setHashes[resource + 1]!, resourceFactor) + setHashes[point + 1]! + selected.hash[1]!;
    const number = this.#streamNumbers.numberOf(low | 0, high | 0);
    const startKey = index.data.startKeys[stream] ?? severalStarts;
    if (number === this.streams.length) {
      this.#addStream(index, stream, selected);
      this.startKeys.push(startKey);
    } else if (this.startKeys[number] !== startKey) this.startKeys[number] = severalStarts;
    return number;
  }

  /** The first stream of a stream's family. */
  familyOf(stream: number): number {
    const found = this.streams[stream]!;
    while (this.streams[found.parent]!.parent !== found.parent) found.parent = this.streams[found.parent]!.parent;
    return found.parent;
  }

  #join(stream: number, other: number): void {
    const families = [this.familyOf(stream), this.familyOf(other)];
    this.streams[Math.max(...families)]!.parent = Math.min(...families);
    this.streams[stream]!.isShared = this.streams[other]!.isShared = true;
  }

  #addToSiblings(index: GroupIndex, stream: number, number: number): void {
    const found = this.streams[number]!;
    const { metric, hash } = found.selected;
    if (metric.type !== 'gauge' || metric.isVerbatim || metric.isDelta) return;
    const { setHashes } = index;
    const { resources, attributes } = index.data;
    // The resource of `target_info` is stored as the attributes of its points.
    const resource = (metric.kind === 'target' ? attributes : resources)[stream]!;
    const point = (metric.kind === 'target' ? resources : attributes)[stream]!;
    const resourceNumber = this.#resourceNumbers.numberOf(setHashes[2 * resource]!, setHashes[2 * resource + 1]!);
    this.#processHashes[resourceNumber] ??= hashOfLabels(index, stableLabelsOf(index, resource));
    const process = this.#processHashes[resourceNumber];
    const low = Math.imul(process[0], resourceFactor) + setHashes[2 * point]! + hash[0]!;
    const high = Math.imul(process[1], resourceFactor) + setHashes[2 * point + 1]! + hash[1]!;
    found.siblings = this.#siblingNumbers.numberOf(low | 0, high | 0);
    if (found.siblings === this.#firstSiblings.length) this.#firstSiblings.push(number);
    else {
      this.#join(number, this.#firstSiblings[found.siblings]!);
      this.needsContext = true;
    }
  }

  /** Returns the labels that aren't replica labels. */
  #setReplicaAside(index: GroupIndex, labels: readonly number[], found: FoundStream): number[] {
    const isReplica = (label: number) => this.#rules.replicaLabels!.includes(index.nameOf(label));
    for (const label of labels.filter(isReplica)) found.replica += `${index.data.values[label]}\0`;
    this.needsContext ||= found.replica !== '';
    return labels.filter((label) => !isReplica(label));
  }

  #addStream(index: GroupIndex, stream: number, selected: SelectedMetric): void {
    const { outputs, boundLabel } = selected;
    const number = this.streams.length;
    const series: number[] = new Array(outputs.length);
    const found: FoundStream = { selected, series, parent: number, isShared: false, replica: '', siblings: undefined };
    this.streams.push(found);
    this.#addToSiblings(index, stream, number);
    if (index !== this.#lastIndex) {
      this.#lastIndex = index;
      this.#hasReplicas = index.data.names.some((name) => this.#rules.replicaLabels?.includes(name));
    }
    const { labelHashes } = index;
    const { names, labelNames, values } = index.data;
    let numbers = labelsOf(this.#rules, index, stream, boundLabel);
    if (this.#hasReplicas) numbers = this.#setReplicaAside(index, numbers, found);
    // The labels that all series of the stream have, with room for the name.
    const common: string[] = new Array(2 * numbers.length + 2);
    let nameAt = 1;
    let low = 0;
    let high = 0;
    for (let i = 0; i < numbers.length; i++) {
      const label = numbers[i]!;
      const name = names[labelNames[label]!]!;
      if (nameAt === 2 * i + 1 && name <= '__name__') nameAt += 2;
      const at = nameAt > 2 * i + 1 ? 2 * i : 2 * i + 2;
      common[at] = name;
      common[at + 1] = values[label]!;
      low = (low + labelHashes[2 * label]!) | 0;
      high = (high + labelHashes[2 * label + 1]!) | 0;
    }
    common[nameAt - 1] = '__name__';
    common[nameAt] = '';
    // `le` and `quantile` sort after `__name__`, so they don't move it.
    const withBound = boundLabel ? common.slice() : common;
    const boundAt = boundLabel ? insertName(withBound, boundLabel) : 0;
    for (let i = 0; i < outputs.length; i++) {
      const { name, bound, hash } = outputs[i]!;
      series[i] = this.#seriesNumbers.numberOf((low + hash[0]!) | 0, (high + hash[1]!) | 0);
      if (series[i]! < this.labels.length) {
        this.#join(number, this.#firstStreamOfSeries[series[i]!]!);
        continue;
      }
      const labels = bound !== '' ? withBound.slice() : outputs.length > 1 ? common.slice() : common;
      labels[nameAt] = name;
      if (bound !== '') labels[boundAt] = bound;
      this.labels.push(labels);
      this.#firstStreamOfSeries.push(number);
    }
  }
}
