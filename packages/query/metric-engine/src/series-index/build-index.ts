// Builds the index of a row group from its columns. Labels are read only in the rows in which they change. Except where
// times are concerned, "row" means one of these first rows.

import type { Codes, Column, Columns, RowGroup } from '@signaldb/columns';
import { PairIndex } from '@signaldb/hash';
import { rowsByKey } from '@signaldb/query-kit';
import { millisecondsOf, timeMsAt } from '../rows/cells.ts';
import { boundLabels, type Metric, metricAt, metricColumns, metricPaths, targetInfo } from '../rows/metric.ts';
import { type DistinctRows, distinctRows } from './distinct-rows.ts';
import { firstRowsOf } from './first-rows.ts';
import { GroupIndex, type GroupSummary, narrow, severalStarts, startKeyOf, tickOf } from './group-index.ts';
import { addInterval, type Interval, mergeIntervals } from './intervals.ts';
import { isAttributePath, LabelSets } from './label-sets.ts';

/** The columns of a group from which its index is built. */
export const sourcePaths = (table: string, group: RowGroup): string[] => [...indexedPaths(table, group), 'start_time'];

/** Those of them that decide which streams and rows a selector finds. */
export function indexedPaths(table: string, { leaves }: Pick<RowGroup, 'leaves'>): string[] {
  const own = new Set(['time', ...metricPaths(table)]);
  return [...leaves.keys()].filter(
    (path) => own.has(path) || isAttributePath('metric', path) || isAttributePath('resource', path),
  );
}

/** The streams of a group, before they are sorted by metric. Those of `target_info` come last. */
class Streams {
  readonly metrics: Uint32Array;
  readonly resources: Uint32Array;
  readonly attributes: Uint32Array;
  readonly rowStarts: Uint32Array;
  readonly rowCounts: Uint32Array;
  readonly firstTimesMs: Float64Array;
  readonly lastTimesMs: Float64Array;
  readonly times = { minTimeMs: Infinity, maxTimeMs: -Infinity };

  constructor(count: number) {
    this.metrics = new Uint32Array(count);
    this.resources = new Uint32Array(count);
    this.attributes = new Uint32Array(count);
    this.rowStarts = new Uint32Array(count);
    this.rowCounts = new Uint32Array(count);
    this.firstTimesMs = new Float64Array(count).fill(Infinity);
    this.lastTimesMs = new Float64Array(count).fill(-Infinity);
  }

  cover(stream: number, firstMs: number, lastMs: number): void {
    if (firstMs < this.firstTimesMs[stream]!) this.firstTimesMs[stream] = firstMs;
    if (lastMs > this.lastTimesMs[stream]!) this.lastTimesMs[stream] = lastMs;
    if (firstMs < this.times.minTimeMs) this.times.minTimeMs = firstMs;
    if (lastMs > this.times.maxTimeMs) this.times.maxTimeMs = lastMs;
  }
}

/** For each row, the numbers of its metric, its resource and its attributes. */
type RowParts = Readonly<Record<'metrics' | 'resources' | 'points', DistinctRows>>;

/** Numbers the distinct combinations of the parts. `runs` counts the rows that differ from the previous one. */
function numberStreams(parts: RowParts, rows: number) {
  const [metrics, resources, points] = [parts.metrics.numbers, parts.resources.numbers, parts.points.numbers];
  const pairs = new PairIndex();
  const triples = new PairIndex();
  const streamOfRow = new Uint32Array(rows);
  const firstRows = new Uint32Array(rows);
  let runs = 0;
  for (let row = 0, pair = 0, stream = 0, count = 0; row < rows; row++) {
    const isOtherPair = row === 0 || metrics[row] !== metrics[row - 1] || resources[row] !== resources[row - 1];
    if (isOtherPair) pair = pairs.numberOf(metrics[row]!, resources[row]!);
    if (isOtherPair || points[row] !== points[row - 1]) {
      runs++;
      stream = triples.numberOf(pair, points[row]!);
      if (stream === count) firstRows[count++] = row;
    }
    streamOfRow[row] = stream;
  }
  return { streamOfRow, firstRows: firstRows.subarray(0, triples.size), runs };
}

/** Gives each stream its metric and its label sets. Returns the set of `target_info` by the number of the resource. */
function addLabels(
  streams: Streams,
  firstRows: Uint32Array,
  parts: RowParts,
  metrics: readonly Metric[],
  sets: LabelSets,
) {
  const resourceSets = new Uint32Array(parts.resources.firstRows.length);
  const pointSets = new Uint32Array(2 * parts.points.firstRows.length);
  const targets = new Map<number, number>();
  for (let stream = 0; stream < firstRows.length; stream++) {
    const row = firstRows[stream]!;
    const metric = parts.metrics.numbers[row]!;
    const { isVerbatim } = metrics[metric]!;
    const point = 2 * parts.points.numbers[row]! + (isVerbatim ? 1 : 0);
    if (pointSets[point] === 0) pointSets[point] = sets.addPoint(row, isVerbatim);
    streams.metrics[stream] = metric;
    streams.attributes[stream] = pointSets[point]!;
    if (isVerbatim) continue;
    const number = parts.resources.numbers[row]!;
    if (resourceSets[number] === 0) {
      const { resource, target } = sets.addResource(row);
      resourceSets[number] = resource;
      if (target !== undefined) targets.set(number, target);
    }
    streams.resources[stream] = resourceSets[number]!;
    const boundLabel = boundLabels[metrics[metric]!.kind];
    streams.attributes[stream] = sets.withoutClashes(pointSets[point]!, resourceSets[number]!, boundLabel);
  }
  return targets;
}

/** The times of all rows of a group, in milliseconds. */
export function timesOf(time: Column | undefined, rows: number): Float64Array {
  const timesMs = new Float64Array(rows);
  if (time?.values.kind !== 'long') return timesMs;
  const { codes, values } = time;
  for (let row = 0; row < rows; row++) timesMs[row] = millisecondsOf(values.words, codes[row]!);
  return timesMs;
}

/** Returns whether the rows of each stream are in the order of time. */
function addRows(streams: Streams, streamOfRow: Uint32Array, starts: Uint32Array, timesMs: Float64Array): boolean {
  let isAscending = true;
  for (let i = 0; i < streamOfRow.length; i++) {
    const stream = streamOfRow[i]!;
    let firstMs = Infinity;
    let lastMs = streams.lastTimesMs[stream]!;
    for (let row = starts[i]!, end = starts[i + 1]!; row < end; row++) {
      const timeMs = timesMs[row]!;
      if (timeMs < firstMs) firstMs = timeMs;
      if (timeMs < lastMs) isAscending = false;
      else lastMs = timeMs;
    }
    if (streams.rowCounts[stream] === 0) streams.rowStarts[stream] = starts[i]!;
    streams.rowCounts[stream]! += starts[i + 1]! - starts[i]!;
    streams.cover(stream, firstMs, lastMs);
  }
  return isAscending;
}

/** All rows of a group, in the order of their streams. */
function rowsByStream(streamOfRow: Uint32Array, starts: Uint32Array, count: number) {
  const streams = new Uint32Array(starts.at(-1)!);
  for (let i = 0, row = 0; i < streamOfRow.length; i++)
    for (; row < starts[i + 1]!; row++) streams[row] = streamOfRow[i]!;
  return rowsByKey(streams, count);
}

/** For each stream, a hash of its start time, or `severalStarts`. */
function startKeysOf(streams: Streams, streamOfRow: Uint32Array, firstRows: Uint32Array, column: Column | undefined) {
  const keys = new Uint32Array(streams.metrics.length);
  const keyAt = (row: number) => startKeyOf(timeMsAt(column, row) ?? 0);
  for (let stream = 0; stream < firstRows.length; stream++) keys[stream] = keyAt(firstRows[stream]!);
  for (let row = 0; column && row < streamOfRow.length; row++) {
    const stream = streamOfRow[row]!;
    if (column.codes[row] !== column.codes[firstRows[stream]!] && keyAt(row) !== keys[stream])
      keys[stream] = severalStarts;
  }
  return keys;
}

/** For each resource, the intervals in which it has points. */
function intervalsOf({ numbers, firstRows }: DistinctRows, starts: Uint32Array, timesMs: Float64Array): Interval[][] {
  const intervals = firstRows.map((): Interval[] => []);
  for (let i = 0, row = 0; i < numbers.length; i++)
    for (const own = intervals[numbers[i]!]!; row < starts[i + 1]!; row++)
      addInterval(own, timesMs[row]!, timesMs[row]!);
  return intervals.map(mergeIntervals);
}

/** Adds a stream of `target_info` for each interval of a resource, after `count` others. Returns their times. */
function addTargets(
  streams: Streams,
  count: number,
  metric: number,
  targets: ReadonlyMap<number, number>,
  intervals: readonly Interval[][],
): number[] {
  const timesMs: number[] = [];
  for (const [resource, target] of targets)
    for (const { startMs, endMs } of intervals[resource]!) {
      const position = timesMs.length / 2;
      streams.metrics[count + position] = metric;
      streams.attributes[count + position] = target;
      streams.rowStarts[count + position] = position;
      streams.cover(count + position, startMs, endMs);
      timesMs.push(startMs, endMs);
    }
  return timesMs;
}

function inOrder(numbers: Uint32Array, order: Uint32Array): Codes {
  const sorted = new Uint32Array(order.length);
  for (let i = 0; i < order.length; i++) sorted[i] = numbers[order[i]!]!;
  return narrow(sorted);
}

function ticksOf(summary: GroupSummary, timesMs: Float64Array, order: Uint32Array): Uint16Array {
  const ticks = new Uint16Array(order.length);
  for (let i = 0; i < order.length; i++) ticks[i] = tickOf(summary, timesMs[order[i]!]!);
  return ticks;
}

/** Builds the index of a row group that has rows, from the columns that `sourcePaths` names. */
export function buildIndex(
  table: string,
  all: Columns,
  allRows: number,
  timesMs = timesOf(all.get('time'), allRows),
): GroupIndex {
  const attributesOf = (columns: Columns, scope: 'metric' | 'resource') =>
    [...columns].flatMap(([path, column]) => (isAttributePath(scope, path) ? [column] : []));
  const deciding = [metricColumns(table, all), attributesOf(all, 'resource'), attributesOf(all, 'metric')].flat();
  const withoutTime = new Map([...all].filter(([path]) => path !== 'time'));
  const { columns, starts: rowStarts } = firstRowsOf(
    withoutTime,
    deciding.concat(all.get('start_time') ?? []),
    allRows,
  );
  const rows = rowStarts.length - 1;
  const parts = {
    metrics: distinctRows(metricColumns(table, columns), rows),
    resources: distinctRows(attributesOf(columns, 'resource').concat(columns.get('scope_name') ?? []), rows),
    points: distinctRows(attributesOf(columns, 'metric'), rows),
  };
  const metrics = parts.metrics.firstRows.map((row) => metricAt(table, columns, row));
  const { streamOfRow, firstRows, runs } = numberStreams(parts, rows);
  const count = firstRows.length;
  const intervals = metrics.every(({ isVerbatim }) => isVerbatim)
    ? []
    : intervalsOf(parts.resources, rowStarts, timesMs);
  const streams = new Streams(count + intervals.flat().length);
  const sets = new LabelSets(columns);
  const targets = addLabels(streams, firstRows, parts, metrics, sets);
  const labels = sets.finish();
  const isAscending = addRows(streams, streamOfRow, rowStarts, timesMs);
  const byStream = runs > count ? rowsByStream(streamOfRow, rowStarts, count) : undefined;
  if (byStream) streams.rowStarts.set(byStream.starts.subarray(0, count));
  const targetTimesMs = addTargets(streams, count, metrics.length, targets, intervals);
  const summary = { metrics: targetTimesMs.length > 0 ? [...metrics, targetInfo] : metrics, ...streams.times };
  const { rows: order, starts } = rowsByKey(
    streams.metrics.subarray(0, count + targetTimesMs.length / 2),
    summary.metrics.length,
  );
  return new GroupIndex(summary, {
    ...labels,
    targetTimesMs,
    isAscending,
    metricStarts: narrow(starts),
    resources: inOrder(streams.resources, order),
    attributes: inOrder(streams.attributes, order),
    rowStarts: inOrder(streams.rowStarts, order),
    rowCounts: inOrder(streams.rowCounts, order),
    firstTicks: ticksOf(summary, streams.firstTimesMs, order),
    lastTicks: ticksOf(summary, streams.lastTimesMs, order),
    order: narrow(byStream?.rows ?? new Uint32Array(0)),
    startKeys: inOrder(startKeysOf(streams, streamOfRow, firstRows, columns.get('start_time')), order),
  });
}
