// Recognises the same stream in different groups, and the same series in different streams, by their hashes. Labels are
// assembled once for each series.
import { mix, PairIndex } from '@signaldb/hash';
import type { Labels } from '@signaldb/promql';
import type { GroupIndex } from '../series-index/group-index.ts';
import { hashLabel } from '../series-index/hashes.ts';
import type { MetricStore } from './point-groups.ts';
import { isIdentifying, isPromoted, type SelectedMetric } from './selector.ts';

/** A stream with all its rows in the groups of a query. */
export interface FoundStream {
  readonly selected: SelectedMetric;
  /** The number of the series of each output. */
  readonly series: readonly number[];
}

/**
 * Writes the labels of a stream to `into`, as their numbers in the index, sorted by name. Returns how many there are.
 * An attribute of the point replaces one of the resource.
 */
export function mergeSets(
  store: Pick<MetricStore, 'resourceLabels'>,
  { data, setStarts, nameRanks }: GroupIndex,
  stream: number,
  ownLabel: string | undefined,
  into: number[],
): number {
  const { names, labelNames, setLabels } = data;
  let r = setStarts[data.resources[stream]!]!;
  let a = setStarts[data.attributes[stream]!]!;
  const resourceEnd = setStarts[data.resources[stream]! + 1]!;
  const attributesEnd = setStarts[data.attributes[stream]! + 1]!;
  let count = 0;
  while (r < resourceEnd || a < attributesEnd) {
    const ofResource = r < resourceEnd ? nameRanks[labelNames[setLabels[r]!]!]! : names.length;
    const ofPoint = a < attributesEnd ? nameRanks[labelNames[setLabels[a]!]!]! : names.length;
    const label = ofResource < ofPoint ? setLabels[r]! : setLabels[a]!;
    const name = names[labelNames[label]!]!;
    if (ofResource === ofPoint) {
      if (isIdentifying(name)) a++;
      else r++;
      continue;
    }
    if (name !== ownLabel && (ofPoint < ofResource || isPromoted(store, name))) into[count++] = label;
    if (ofResource < ofPoint) r++;
    else a++;
  }
  return count;
}

/** The position at which a label belongs among sorted labels. */
function placeOf(labels: readonly string[], name: string): number {
  let at = 0;
  while (at < labels.length && labels[at]! < name) at += 2;
  return at;
}

/** The distinct streams and series that selectors have found. */
export class FoundSeries {
  readonly streams: FoundStream[] = [];
  /** By the number of the series. */
  readonly labels: Labels[] = [];
  /** For each series, the number of streams' outputs that belong to it. */
  readonly sources: number[] = [];
  readonly #store: Pick<MetricStore, 'resourceLabels'>;
  readonly #streamNumbers = new PairIndex();
  readonly #seriesNumbers = new PairIndex();
  /** For each metric: its number here, and for each of its outputs the hash of the name and the own label. */
  readonly #metrics = new Map<SelectedMetric, { readonly salt: number; readonly hashes: Int32Array }>();
  readonly #merged: number[] = [];
  #last: SelectedMetric | undefined;
  #lastSalt = 0;

  constructor(store: Pick<MetricStore, 'resourceLabels'>) {
    this.#store = store;
  }

  /** Adds a stream of a group, unless it is known. Returns its number in `streams`. */
  add(index: GroupIndex, stream: number, selected: SelectedMetric): number {
    if (selected !== this.#last) {
      this.#last = selected;
      this.#lastSalt = this.#hashesOf(selected).salt;
    }
    const { setHashes } = index;
    const resource = index.data.resources[stream]!;
    const attributes = index.data.attributes[stream]!;
    index.hashSet(resource);
    index.hashSet(attributes);
    const low = Math.imul(setHashes[2 * resource]!, 0x2c1b3c6d) + setHashes[2 * attributes]! + this.#lastSalt;
    const high =
      Math.imul(setHashes[2 * resource + 1]!, 0x297a2d39) + setHashes[2 * attributes + 1]! + mix(this.#lastSalt);
    const number = this.#streamNumbers.numberOf(low | 0, high | 0);
    if (number === this.streams.length)
      this.streams.push({ selected, series: this.#addSeries(index, stream, selected) });
    return number;
  }

  #hashesOf(selected: SelectedMetric) {
    let known = this.#metrics.get(selected);
    if (known) return known;
    const { outputs, ownLabel } = selected;
    const hashes = new Int32Array(4 * outputs.length);
    for (const [i, { name, own }] of outputs.entries()) {
      hashLabel('__name__', name, hashes, 2 * i);
      if (own !== '') hashLabel(ownLabel!, own, hashes, 2 * i + 1);
    }
    known = { salt: mix(this.#metrics.size + 1), hashes };
    this.#metrics.set(selected, known);
    return known;
  }

  #addSeries(index: GroupIndex, stream: number, selected: SelectedMetric): number[] {
    const { outputs, ownLabel } = selected;
    const { names, labelNames, values } = index.data;
    const merged = this.#merged;
    const count = mergeSets(this.#store, index, stream, ownLabel, merged);
    const shared: string[] = new Array(2 * count + 2);
    let nameAt = -1;
    let low = 0;
    let high = 0;
    for (let i = 0, at = 0; i < count; i++) {
      const label = merged[i]!;
      const name = names[labelNames[label]!]!;
      if (nameAt < 0 && index.nameRanks[labelNames[label]!]! >= index.metricNameRank) {
        nameAt = at;
        at += 2;
      }
      shared[at++] = name;
      shared[at++] = values[label]!;
      low = (low + index.labelHashes[2 * label]!) | 0;
      high = (high + index.labelHashes[2 * label + 1]!) | 0;
    }
    if (nameAt < 0) nameAt = 2 * count;
    shared[nameAt] = '__name__';
    shared[nameAt + 1] = outputs[0]!.name;
    const ownAt = ownLabel === undefined ? 0 : placeOf(shared, ownLabel);
    // `le` and `quantile` come after `__name__`.
    const withOwn = ownLabel === undefined ? shared : shared.toSpliced(ownAt, 0, ownLabel, '');
    const { hashes } = this.#hashesOf(selected);
    const series: number[] = new Array(outputs.length);
    for (let i = 0; i < outputs.length; i++) {
      const number = this.#seriesNumbers.numberOf(
        (low + hashes[4 * i]! + hashes[4 * i + 2]!) | 0,
        (high + hashes[4 * i + 1]! + hashes[4 * i + 3]!) | 0,
      );
      series[i] = number;
      if (number < this.labels.length) {
        this.sources[number]!++;
        continue;
      }
      const { name, own } = outputs[i]!;
      const labels = own !== '' ? withOwn.slice() : outputs.length > 1 ? shared.slice() : shared;
      if (own !== '') labels[ownAt + 1] = own;
      labels[nameAt + 1] = name;
      this.labels.push(labels);
      this.sources.push(1);
    }
    return series;
  }
}
