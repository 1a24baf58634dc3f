// Numbers the distinct streams and series of all row groups, by 64-bit hashes of their labels. A stream is a few numbers in
// flat arrays, and the labels of a series are assembled only when it is used, so that they are garbage soon after.
// Streams whose samples are merged or compared form a family (union-find), which is read together.
import { PairIndex, withCapacity } from '@signaldb/hash';
import type { Labels } from '@signaldb/promql';
import { type GroupIndex, severalStarts } from '../series-index/group-index.ts';
import type { SelectedMetric } from './selected-metric.ts';
import { type LabelRules, labelsOf, stableLabelsOf } from './stream-labels.ts';

/** What merging needs to know about a stream. */
export interface FoundStream {
  readonly selected: SelectedMetric;
  /** The values of its replica labels, or "". */
  readonly replica: string;
  /** Equal for OTLP's gauges that differ only in what a restart changes. Other streams have no such number. */
  readonly siblings: number | undefined;
}

/** Any odd number. Multiplying by it makes a resource's label hash differently from the same label of a point. */
const resourceFactor = 0x2c1b3c6d;

/** Whether a name sorts after another. The first characters nearly always decide, and are compared faster than strings. */
const isAfter = (name: string, other: string): boolean =>
  name.charCodeAt(0) === other.charCodeAt(0) ? name > other : name.charCodeAt(0) > other.charCodeAt(0);

/** The labels must be those of a set whose hash is known. */
function hashOfLabels({ labelHashes }: GroupIndex, labels: readonly number[]): [low: number, high: number] {
  const sumOf = (half: number) => labels.reduce((sum, label) => (sum + labelHashes[2 * label + half]!) | 0, 0);
  return [sumOf(0), sumOf(1)];
}

/** One half of the hash of a stream. It also computes the `labelHashes` of the stream's labels. */
export function streamHashOf(index: GroupIndex, stream: number, { hash }: SelectedMetric, half: 0 | 1): number {
  const { setHashes } = index;
  const resource = index.hashSet(index.data.resources[stream]!);
  const point = index.hashSet(index.data.attributes[stream]!);
  return (Math.imul(setHashes[resource + half]!, resourceFactor) + setHashes[point + half]! + hash[half]!) | 0;
}

/** The distinct streams and series that selectors have found. Both are numbered from 0. */
export class FoundSeries {
  /** The metric of each stream. */
  readonly metrics: SelectedMetric[] = [];
  /** For each stream, the key of the start time that all its rows have, or `severalStarts`. */
  readonly startKeys: number[] = [];
  /** Whether samples around a query's times affect its result, as those of replicas, siblings and deltas do. */
  needsContext = false;
  readonly #rules: LabelRules;
  readonly #streamNumbers = new PairIndex();
  readonly #seriesNumbers = new PairIndex();
  /** For each stream, its labels in `#labels` and its outputs in `#seriesOfOutputs` begin here. */
  #labelStarts = new Int32Array(16);
  #outputStarts = new Int32Array(16);
  /** Positions in `#texts`, sorted by name within a stream. The name and the bound aren't among them. */
  #labels = new Int32Array(16);
  #seriesOfOutputs = new Int32Array(16);
  /** For each series, the first stream that has it and the number of its output there. */
  #origins = new Int32Array(16);
  /** Names and values in turn. They are copied, so that a plan doesn't hold indexes. */
  readonly #texts = ['', ''];
  /** For each stream of a family with several: an earlier one, or the stream itself if it is the first. */
  readonly #parents = new Map<number, number>();
  readonly #replicas = new Map<number, string>();
  /** For each stream, `siblings` plus 1. */
  #siblings = new Int32Array(16);
  readonly #resourceNumbers = new PairIndex();
  /** By the number of the resource, the hash of its `stableLabelsOf`. */
  readonly #processHashes: (readonly [low: number, high: number])[] = [];
  readonly #siblingNumbers = new PairIndex();
  readonly #firstSiblings: number[] = [];
  #lastIndex: GroupIndex | undefined;
  /** Whether that index has a replica label. */
  #hasReplicas = false;
  /** For each label of that index, its position in `#texts`, or 0. */
  #textsOfIndex = new Int32Array(0);

  constructor(rules: LabelRules) {
    this.#rules = rules;
  }

  /** The number of series. */
  get size(): number {
    return this.#seriesNumbers.size;
  }

  /** Adds a stream of a row group, unless it is known. Returns its number. */
  add(index: GroupIndex, stream: number, selected: SelectedMetric): number {
    const low = streamHashOf(index, stream, selected, 0);
    const number = this.#streamNumbers.numberOf(low, streamHashOf(index, stream, selected, 1));
    const startKey = index.data.startKeys[stream] ?? severalStarts;
    if (number === this.metrics.length) {
      this.#addStream(index, stream, selected);
      this.startKeys.push(startKey);
    } else if (this.startKeys[number] !== startKey) this.startKeys[number] = severalStarts;
    return number;
  }

  /** The number of the series that an output of a stream gives. */
  seriesOf(stream: number, output: number): number {
    return this.#seriesOfOutputs[this.#outputStarts[stream]! + output]!;
  }

  /** Assembles the labels of a series. */
  labelsOf(series: number): Labels {
    const stream = this.#origins[2 * series]!;
    const { outputs, boundLabel } = this.metrics[stream]!;
    const { name, bound } = outputs[this.#origins[2 * series + 1]!]!;
    const texts = this.#texts;
    const numbers = this.#labels;
    const end = this.#labelStarts[stream + 1]!;
    let from = this.#labelStarts[stream]!;
    const labels: string[] = new Array(2 * (end - from) + (bound === '' ? 2 : 4));
    for (let at = 0, added: string | undefined = '__name__'; at < labels.length; at += 2) {
      if (added !== undefined && (from === end || isAfter(texts[numbers[from]!]!, added))) {
        const isName: boolean = added === '__name__';
        labels[at] = added;
        labels[at + 1] = isName ? name : bound;
        // `le` and `quantile` sort after `__name__`.
        added = isName && bound !== '' ? boundLabel : undefined;
      } else {
        labels[at] = texts[numbers[from]!]!;
        labels[at + 1] = texts[numbers[from++]! + 1]!;
      }
    }
    return labels;
  }

  /** The labels of all series. */
  allLabels(): Labels[] {
    return Array.from({ length: this.size }, (_, series) => this.labelsOf(series));
  }

  /** Whether the samples of a stream have to be merged with others. */
  isShared(stream: number): boolean {
    return this.#parents.size > 0 && this.#parents.has(stream);
  }

  describe(stream: number): FoundStream {
    const siblings = this.#siblings[stream] ? this.#siblings[stream] - 1 : undefined;
    return { selected: this.metrics[stream]!, replica: this.#replicas.get(stream) ?? '', siblings };
  }

  /** The first stream of a stream's family. */
  familyOf(stream: number): number {
    if (!this.isShared(stream)) return stream;
    const parents = this.#parents;
    let first = stream;
    while (parents.get(first) !== first) first = parents.get(first)!;
    parents.set(stream, first);
    return first;
  }

  #join(stream: number, other: number): void {
    const families = [this.familyOf(stream), this.familyOf(other)];
    for (const family of families) this.#parents.set(family, Math.min(...families));
  }

  #addToSiblings(index: GroupIndex, stream: number, number: number): void {
    const { metric, hash } = this.metrics[number]!;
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
    const siblings = this.#siblingNumbers.numberOf(low | 0, high | 0);
    this.#siblings = withCapacity(this.#siblings, number + 1);
    this.#siblings[number] = siblings + 1;
    if (siblings === this.#firstSiblings.length) this.#firstSiblings.push(number);
    else {
      this.#join(number, this.#firstSiblings[siblings]!);
      this.needsContext = true;
    }
  }

  /** Returns the labels that aren't replica labels. */
  #setReplicaAside(index: GroupIndex, labels: readonly number[], number: number): number[] {
    const isReplica = (label: number) => this.#rules.replicaLabels!.includes(index.nameOf(label));
    const values = labels.filter(isReplica).map((label) => `${index.data.values[label]}\0`);
    if (values.length > 0) this.#replicas.set(number, values.join(''));
    this.needsContext ||= values.length > 0;
    return labels.filter((label) => !isReplica(label));
  }

  #addStream(index: GroupIndex, stream: number, selected: SelectedMetric): void {
    const { outputs, boundLabel } = selected;
    const number = this.metrics.push(selected) - 1;
    this.#addToSiblings(index, stream, number);
    const { names, values } = index.data;
    if (index !== this.#lastIndex) {
      this.#lastIndex = index;
      this.#hasReplicas = names.some((name) => this.#rules.replicaLabels?.includes(name));
      this.#textsOfIndex = new Int32Array(values.length);
    }
    let labels = labelsOf(this.#rules, index, stream, boundLabel);
    if (this.#hasReplicas) labels = this.#setReplicaAside(index, labels, number);
    const firstLabel = this.#labelStarts[number]!;
    const firstOutput = this.#outputStarts[number]!;
    this.#labelStarts = withCapacity(this.#labelStarts, number + 2);
    this.#outputStarts = withCapacity(this.#outputStarts, number + 2);
    this.#labelStarts[number + 1] = firstLabel + labels.length;
    this.#outputStarts[number + 1] = firstOutput + outputs.length;
    this.#labels = withCapacity(this.#labels, firstLabel + labels.length);
    this.#seriesOfOutputs = withCapacity(this.#seriesOfOutputs, firstOutput + outputs.length);
    const { labelHashes } = index;
    const positions = this.#textsOfIndex;
    let low = 0;
    let high = 0;
    for (let i = 0; i < labels.length; i++) {
      const label = labels[i]!;
      if (positions[label] === 0) positions[label] = this.#texts.push(index.nameOf(label), values[label]!) - 2;
      this.#labels[firstLabel + i] = positions[label]!;
      low = (low + labelHashes[2 * label]!) | 0;
      high = (high + labelHashes[2 * label + 1]!) | 0;
    }
    for (let output = 0; output < outputs.length; output++) {
      const { hash } = outputs[output]!;
      const { size } = this.#seriesNumbers;
      const series = this.#seriesNumbers.numberOf((low + hash[0]!) | 0, (high + hash[1]!) | 0);
      this.#seriesOfOutputs[firstOutput + output] = series;
      if (series < size) this.#join(number, this.#origins[2 * series]!);
      else {
        this.#origins = withCapacity(this.#origins, 2 * series + 2);
        this.#origins[2 * series] = number;
        this.#origins[2 * series + 1] = output;
      }
    }
  }
}
