// The series of a selector straight from a head in the same thread. That works for series that need no merging: floats
// of remote write from one replica, each with a single id.

import { PairIndex } from '@signaldb/hash';
import type { Labels, Selection, StoredSeries } from '@signaldb/promql';
import type { TimeSlice } from '@signaldb/query-kit';
import type { Cache } from '@signaldb/runtime/cache';
import { mixedSenders } from '../merge/merge-family.ts';
import { orderOf, sortSamples } from '../merge/merge-samples.ts';
import { contextMs } from '../merge/times.ts';
import type { HeadRequest } from '../select/head-request.ts';
import type { LabelRules } from '../select/stream-labels.ts';
import { type Generation, generationsAt, type HeadTable, readLastOf } from './generation.ts';
import type { LabelIndex } from './label-index.ts';
import { MatchingSeries, namedSeries } from './matching-series.ts';
import { SampleBuffer } from './sample-buffer.ts';

/** A batch is garbage before the collector would have to move it. The next one overwrites its samples. */
const [batchSeriesMax, batchSamplesMax] = [512, 1 << 16];

const [noIds, noTimes] = [new Int32Array(0), new Float64Array(0)];

interface Selected {
  readonly labels: LabelIndex;
  readonly generations: readonly Generation[];
  readonly ids: Int32Array;
}

interface Matched {
  readonly ids: Int32Array;
  /** An index only grows, so the ids are right as long as this stays the same. */
  readonly namedSeries: number;
}

interface HeadQuery {
  readonly slice: TimeSlice;
  /** Keeps the ids that the selectors of rules match. */
  readonly cache: Cache;
}

/** Numbers for indexes and for the matchers of selectors. Only rules pass the same matchers a second time. */
const serials = new WeakMap<object, number>();
let lastSerial = 0;
const serialOf = (object: object): number => serials.get(object) ?? serials.set(object, ++lastSerial).get(object)!;

async function matchingIds(labels: LabelIndex, request: HeadRequest, { slice, cache }: HeadQuery): Promise<Int32Array> {
  const count = namedSeries(labels, request);
  if (count === 0) return noIds;
  const isRepeated = serials.has(request.matchers);
  const key = `series ids ${serialOf(labels)} ${serialOf(request.matchers)} ${request.replicaLabels} ${request.policy?.key}`;
  const known = isRepeated ? cache.get<Matched>(key) : undefined;
  if (known && known.namedSeries === count) return known.ids;
  const matching = new MatchingSeries(labels, request).ids();
  let step = matching.next();
  for (; !step.done; step = matching.next()) await slice.pause();
  if (count === undefined || !isRepeated) return step.value;
  const ids = step.value.slice();
  return cache.set(key, { ids, namedSeries: count }, 512 + ids.byteLength).ids;
}

/** Undefined if some of the series aren't plain. */
export async function plainSeries(
  tables: readonly HeadTable[],
  selection: Selection,
  { replicaLabels, resourceLabels, hasScopeLabel, policy }: LabelRules,
  query: HeadQuery,
): Promise<AsyncIterable<StoredSeries[]> | undefined> {
  const request = { ...selection, wanted: 'samples', replicaLabels, resourceLabels, hasScopeLabel, policy } as const;
  const context = { startMs: request.startMs - contextMs, endMs: request.endMs + contextMs };
  const selected: Selected[] = [];
  const names = new Set<string>();
  for (const table of tables) {
    if (generationsAt(table, context).length === 0) continue;
    const ids = await matchingIds(table.labels, request, query);
    if (ids.length === 0) continue;
    if (!arePlain(table.labels, ids, request, names)) return undefined;
    selected.push({ ...table, generations: generationsAt(table, request), ids });
  }
  return batchesOf(selected, request);
}

/** @param earlierNames the names of the selected metrics of other tables. It gets those of this one */
function arePlain(labels: LabelIndex, ids: Int32Array, request: LabelRules, earlierNames: Set<string>): boolean {
  const { metricOf, attributesOf, metrics } = labels;
  const nameNumbers = new Map<string, number>();
  const nameOfMetric = new Int32Array(metrics.length);
  const identities = labels.hasTwins ? new PairIndex() : undefined;
  for (let i = 0; i < ids.length; i++) {
    const metric = metricOf[ids[i]!]!;
    if (nameOfMetric[metric] === 0) {
      const { kind, isVerbatim, name } = metrics[metric]!;
      if (kind !== 'float' || !isVerbatim || earlierNames.has(name)) return false;
      nameOfMetric[metric] = nameNumbers.get(name) ?? nameNumbers.set(name, nameNumbers.size + 1).size;
    }
    if (identities && identities.numberOf(nameOfMetric[metric]!, attributesOf[ids[i]!]!) < i) return false;
  }
  for (const name of nameNumbers.keys()) earlierNames.add(name);
  return (request.replicaLabels ?? []).every((replicaLabel) => {
    const name = labels.nameNumber(replicaLabel);
    if (name < 0) return true;
    const first = labels.labelIn(attributesOf[ids[0]!]!, name);
    return ids.every((id) => labels.labelIn(attributesOf[id]!, name) === first);
  });
}

async function* batchesOf(
  selected: readonly Selected[],
  request: Selection & LabelRules,
): AsyncGenerator<StoredSeries[]> {
  for (const one of selected) {
    const reader = new PlainReader(one, request);
    while (!reader.isDone) yield reader.nextBatch();
  }
}

class PlainReader {
  readonly #selected: Selected;
  readonly #request: Selection & LabelRules;
  readonly #usesLastOnly: boolean;
  readonly #samples: SampleBuffer;
  /** For each name: whether it sorts before `__name__` (-1), after it (1), or is left out (0). */
  readonly #sides: Int32Array;
  readonly #texts: string[] = [];
  #timesMs: Float64Array = noTimes;
  #next = 0;

  constructor(selected: Selected, request: Selection & LabelRules) {
    this.#selected = selected;
    this.#request = request;
    this.#usesLastOnly = request.usesLastOnly ?? false;
    this.#samples = new SampleBuffer(request);
    this.#sides = this.#sidesOf(request.usedLabels);
  }

  #sidesOf(usedLabels: Selection['usedLabels']): Int32Array {
    const { labels } = this.#selected;
    const sides = usedLabels ? new Int32Array(labels.names.length) : labels.sidesOfName.slice();
    for (const name of usedLabels?.map((text) => labels.nameNumber(text)) ?? [])
      if (name >= 0) sides[name] = labels.sidesOfName[name]!;
    for (const name of this.#request.replicaLabels ?? []) sides[labels.nameNumber(name)] = 0;
    return sides;
  }

  get isDone(): boolean {
    return this.#next === this.#selected.ids.length;
  }

  nextBatch(): StoredSeries[] {
    const { ids, generations } = this.#selected;
    const samples = this.#samples;
    const batch: StoredSeries[] = [];
    samples.clear();
    this.#timesMs = noTimes;
    const end = Math.min(ids.length, this.#next + batchSeriesMax);
    for (let size = 0; this.#next < end && size < batchSamplesMax; size += samples.end - samples.start) {
      const id = ids[this.#next++]!;
      samples.nextSeries();
      if (this.#usesLastOnly) readLastOf(generations, id, samples);
      else for (let i = 0; i < generations.length; i++) generations[i]!.read(id, samples);
      if (samples.end > samples.start) batch.push(this.#seriesOf(id));
    }
    return batch;
  }

  #seriesOf(id: number): StoredSeries {
    const { timesMs: all, buffer, start, end, stale: markers } = this.#samples;
    const length = end - start;
    const last = this.#timesMs;
    let isOrdered = true;
    let isSame = last.length === length;
    for (let i = 0; i < length; i++) {
      isSame &&= last[i] === all[start + i];
      isOrdered &&= i === 0 || all[start + i - 1]! < all[start + i]!;
    }
    // The series of one target usually have the same times. With the same array, the evaluator finds their windows once.
    if (!isSame) this.#timesMs = new Float64Array(buffer, 8 * start, length);
    const values = new Float64Array(buffer, 8 * (all.length + start), length);
    const stale = markers.length > 0 ? new Uint8Array(length) : undefined;
    if (stale) for (const marker of markers) stale[marker] = 1;
    const labels = this.#labelsOf(id, this.#sides);
    const series = { labels, timesMs: this.#timesMs, values, histograms: undefined, stale, deltaStartsMs: undefined };
    return isOrdered ? series : this.#sorted(series, id);
  }

  #sorted(series: StoredSeries, id: number): StoredSeries {
    const allLabels = () => this.#labelsOf(id, this.#sidesOf(undefined));
    return sortSamples(series, orderOf(series.timesMs), () => this.#request.warn(mixedSenders(allLabels())));
  }

  #labelsOf(id: number, sides: Int32Array): Labels {
    const index = this.#selected.labels;
    const { names, values, labelNames, setLabels } = index;
    const set = index.attributesOf[id]!;
    const first = index.startOf(set);
    const end = index.startOf(set + 1);
    const labels = this.#texts;
    const metric = index.metrics[index.metricOf[id]!]!.name;
    let hasName = false;
    let at = 0;
    for (let i = first; i < end; i++) {
      const name = labelNames[setLabels[i]!]!;
      const side = sides[name]!;
      if (side === 0) continue;
      if (side > 0 && !hasName) {
        hasName = true;
        labels[at++] = '__name__';
        labels[at++] = metric;
      }
      labels[at++] = names[name]!;
      labels[at++] = values[setLabels[i]!]!;
    }
    if (!hasName) {
      labels[at++] = '__name__';
      labels[at++] = metric;
    }
    return labels.slice(0, at);
  }
}
