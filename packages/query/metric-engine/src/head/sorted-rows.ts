// A generation in the order of its table's files. Series are sorted, not rows.
import { withCapacity } from '@signaldb/hash';
import type { RecordBatch } from 'apache-arrow';
import { hourOf, isOneHour } from './hours.ts';
import type { OpenGeneration } from './open-generation.ts';

/** The rows of one row group. */
export interface SortedRows {
  readonly hour: number;
  /** Together, they have a row for each series, without the columns of points. */
  readonly definitions: readonly RecordBatch[];
  readonly points: RecordBatch;
  /** For each point, the row of its series among the definitions. */
  readonly definitionOfPoint: Int32Array;
}

type Comparison = (a: number, b: number) => number;

const seriesPerPause = 4096;

function* merged(a: Int32Array, b: Int32Array, compare: Comparison): Generator<undefined, Int32Array> {
  const all = new Int32Array(a.length + b.length);
  let [i, k] = [0, 0];
  const advance = (end: number) => {
    while (i < a.length && k < b.length && i + k < end) all[i + k] = compare(a[i]!, b[k]!) <= 0 ? a[i++]! : b[k++]!;
  };
  while (i < a.length && k < b.length) {
    advance(i + k + 8 * seriesPerPause);
    yield;
  }
  all.set(i < a.length ? a.subarray(i) : b.subarray(k), i + k);
  return all;
}

function* mergeSort(ids: Int32Array, compare: Comparison): Generator<undefined, Int32Array> {
  if (ids.length <= seriesPerPause) {
    yield;
    return ids.sort(compare);
  }
  const half = ids.length >> 1;
  const [first, second] = [ids.subarray(0, half), ids.subarray(half)];
  return yield* merged(yield* mergeSort(first, compare), yield* mergeSort(second, compare), compare);
}

/** The series of a generation in order. Most were in the last files too, so only the others have to be sorted. */
function* sortedSeries(generation: OpenGeneration): Generator<undefined, Int32Array> {
  const { series } = generation;
  const compare = series.definitions.comparison();
  const isPlaced = new Uint8Array(generation.idsEnd);
  const known = series.lastOrder.slice();
  let count = 0;
  for (let i = 0; i < known.length; i++) if (generation.has(known[i]!)) known[count++] = known[i]!;
  for (let i = 0; i < count; i++) isPlaced[known[i]!] = 1;
  const others: number[] = [];
  for (let id = 0; id < isPlaced.length; id++) if (isPlaced[id] === 0 && generation.has(id)) others.push(id);
  const { definitions } = series;
  const ids = yield* merged(known.subarray(0, count), yield* mergeSort(Int32Array.from(others), compare), compare);
  // If series were removed meanwhile, their ids may soon belong to others.
  if (series.definitions === definitions && 2 * ids.length > series.lastOrder.length) series.lastOrder = ids;
  return ids;
}

/** The points of an hour that aren't in a row group yet. */
class Pending {
  readonly ids: number[] = [];
  positions = new Int32Array(16);
  definitionOfPoint = new Int32Array(16);
  rows = 0;

  add(id: number, position: number): void {
    if (this.rows === 0 || this.ids[this.ids.length - 1] !== id) this.ids.push(id);
    if (this.rows === this.positions.length) {
      this.positions = withCapacity(this.positions, this.rows + 1);
      this.definitionOfPoint = withCapacity(this.definitionOfPoint, this.rows + 1);
    }
    this.positions[this.rows] = position;
    this.definitionOfPoint[this.rows++] = this.ids.length - 1;
  }
}

/** A row group with fewer points in each series has fewer rows, because its series have all their strings. */
const groupSeriesMax = 32_768;

/**
 * Yields the row groups of a generation that no longer grows, those of each hour in order. In between, it yields
 * nothing when others may work.
 */
export function* sortedRows(generation: OpenGeneration, rowsMax: number): Generator<SortedRows | undefined, void> {
  const ids = yield* sortedSeries(generation);
  const onlyHour = isOneHour(generation.minTimeMs, generation.maxTimeMs) ? hourOf(generation.minTimeMs) : undefined;
  const pending = new Map<number, Pending>();
  const full: [hour: number, Pending][] = [];
  const addSeries = (id: number) => {
    const count = findByTime(generation, id);
    for (let i = 0, hour = -1, own: Pending | undefined; i < count; i++) {
      const itsHour = onlyHour ?? hourOf(generation.timeMsAt(generation.found[i]!));
      if (itsHour !== hour) own = pending.get(itsHour);
      hour = itsHour;
      if (own && (own.rows >= rowsMax || (i === 0 && own.ids.length >= groupSeriesMax))) {
        full.push([hour, own]);
        own = undefined;
      }
      own ??= pending.set(hour, new Pending()).get(hour)!;
      own.add(id, generation.found[i]!);
    }
  };
  function* rowsOf([hour, { ids: own, positions, definitionOfPoint, rows }]: [number, Pending]) {
    const definitions: RecordBatch[] = [];
    for (let first = 0; first < own.length; first += seriesPerPause) {
      const some = Int32Array.from(own.slice(first, first + seriesPerPause));
      definitions.push(...generation.series.definitions.batchesOf(some));
      yield;
    }
    const points = generation.pointsAt(positions.subarray(0, rows));
    yield { hour, definitions, points, definitionOfPoint: definitionOfPoint.subarray(0, rows) };
  }
  for (let first = 0; first < ids.length; first += seriesPerPause) {
    ids.subarray(first, first + seriesPerPause).forEach(addSeries);
    yield;
    for (const group of full.splice(0)) yield* rowsOf(group);
  }
  for (const group of pending) yield* rowsOf(group);
}

/** Like `find`, in the order of time. */
function findByTime(generation: OpenGeneration, id: number): number {
  const count = generation.find(id);
  for (let i = 0, previousMs = -Infinity; i < count && count > 1; i++) {
    const timeMs = generation.timeMsAt(generation.found[i]!);
    if (timeMs < previousMs) {
      generation.found.subarray(0, count).sort((a, b) => generation.timeMsAt(a) - generation.timeMsAt(b) || a - b);
      break;
    }
    previousMs = timeMs;
  }
  return count;
}
