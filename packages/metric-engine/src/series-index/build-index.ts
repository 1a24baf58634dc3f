// Builds the index of a row group from its columns.
import type { Columns, RowGroup } from '@signaldb/columns';
import { millisecondsOf } from '../rows/cells.ts';
import { type Metric, metricAt, metricColumns, metricPaths, targetInfo } from '../rows/metric.ts';
import { distinctRows } from './distinct-rows.ts';
import { GroupIndex, narrow, tickOf } from './group-index.ts';
import { Numbering } from './hashes.ts';
import { isAttributePath, LabelSets } from './label-sets.ts';

/** The columns of a group from which its index is built. */
export function indexedPaths(table: string, { leaves }: Pick<RowGroup, 'leaves'>): string[] {
  const own = new Set(['time', ...metricPaths(table)]);
  return [...leaves.keys()].filter(
    (path) => own.has(path) || isAttributePath('metric', path) || isAttributePath('resource', path),
  );
}

/** The streams that were found, before they are sorted by metric. */
class Streams {
  readonly metrics: number[] = [];
  readonly resources: number[] = [];
  readonly attributes: number[] = [];
  readonly rowStarts: number[] = [];
  readonly rowCounts: number[] = [];
  readonly firstTimesMs: number[] = [];
  readonly lastTimesMs: number[] = [];

  add(metric: number, resource: number, attributes: number, rowStart: number): number {
    this.resources.push(resource);
    this.attributes.push(attributes);
    this.rowStarts.push(rowStart);
    this.rowCounts.push(0);
    this.firstTimesMs.push(Infinity);
    this.lastTimesMs.push(-Infinity);
    return this.metrics.push(metric) - 1;
  }

  cover(stream: number, firstMs: number, lastMs: number): void {
    if (firstMs < this.firstTimesMs[stream]!) this.firstTimesMs[stream] = firstMs;
    if (lastMs > this.lastTimesMs[stream]!) this.lastTimesMs[stream] = lastMs;
  }
}

/** Sorts the numbers from 0 by their keys, and keeps the order of those with the same key. Key `k` begins at `starts[k]`. */
export function sortByKey(keys: ArrayLike<number>, keyCount: number): { order: Uint32Array; starts: Uint32Array } {
  const starts = new Uint32Array(keyCount + 1);
  for (let i = 0; i < keys.length; i++) starts[keys[i]! + 1]!++;
  for (let key = 0; key < keyCount; key++) starts[key + 1]! += starts[key]!;
  const next = starts.slice();
  const order = new Uint32Array(keys.length);
  for (let i = 0; i < keys.length; i++) order[next[keys[i]!]!++] = i;
  return { order, starts };
}

/** Finds the stream of each row. Returns the rows in the order of their streams, or nothing if they are in that order. */
function findStreams(table: string, columns: Columns, rows: number, sets: LabelSets, streams: Streams) {
  const distinctOf = (scope: 'metric' | 'resource') =>
    distinctRows(
      [...columns].flatMap(([path, column]) => (isAttributePath(scope, path) ? [column] : [])),
      rows,
    );
  const ofMetrics = distinctRows(metricColumns(table, columns), rows);
  const metrics = ofMetrics.firstRows.map((row) => metricAt(table, columns, row));
  const [ofResources, ofPoints] = [distinctOf('resource'), distinctOf('metric')];
  const resources: ReturnType<LabelSets['addResource']>[] = new Array(ofResources.firstRows.length);
  const pointSets = new Uint32Array(2 * ofPoints.firstRows.length);
  const [pairs, triples] = [new Numbering(), new Numbering()];
  const streamOfRow = new Uint32Array(rows);
  const time = columns.get('time');
  const words = time?.values.kind === 'long' ? time.values.words : new Int32Array(2);
  const timeCodes = time?.values.kind === 'long' ? time.codes : new Uint8Array(rows);
  let runs = 0;
  for (let row = 0, stream = 0, metric = -1, resource = -1, point = -1; row < rows; row++) {
    if (metric !== ofMetrics.numbers[row] || resource !== ofResources.numbers[row] || point !== ofPoints.numbers[row]) {
      runs++;
      metric = ofMetrics.numbers[row]!;
      resource = ofResources.numbers[row]!;
      point = ofPoints.numbers[row]!;
      stream = triples.numberOf(pairs.numberOf(metric, resource), point);
      if (stream === streams.metrics.length) {
        const { isVerbatim } = metrics[metric]!;
        const place = 2 * point + Number(isVerbatim);
        pointSets[place] ||= sets.addPoint(row, isVerbatim);
        if (!isVerbatim) resources[resource] ??= sets.addResource(row);
        streams.add(metric, isVerbatim ? 0 : resources[resource]!.resource, pointSets[place]!, row);
      }
    }
    streamOfRow[row] = stream;
    streams.rowCounts[stream]!++;
    const timeMs = millisecondsOf(words, timeCodes[row]!);
    streams.cover(stream, timeMs, timeMs);
  }
  if (runs === streams.metrics.length) return { metrics, resources, order: [] };
  const { order, starts } = sortByKey(streamOfRow, streams.metrics.length);
  for (let stream = 0; stream < streams.metrics.length; stream++) streams.rowStarts[stream] = starts[stream]!;
  return { metrics, resources, order };
}

/** Adds a stream of `target_info` for each resource that has one. It lasts as long as the resource's streams. */
function addTargets(streams: Streams, metrics: Metric[], resources: ReturnType<LabelSets['addResource']>[]): number[] {
  const count = streams.metrics.length;
  const targets = new Map<number, number>();
  resources.forEach(({ resource, target }) => {
    if (target !== undefined) targets.set(resource, streams.add(metrics.length, 0, target, targets.size));
  });
  if (targets.size === 0) return [];
  metrics.push(targetInfo);
  for (let stream = 0; stream < count; stream++) {
    const target = targets.get(streams.resources[stream]!);
    if (target !== undefined) streams.cover(target, streams.firstTimesMs[stream]!, streams.lastTimesMs[stream]!);
  }
  return [...targets.values()].flatMap((target) => [streams.firstTimesMs[target]!, streams.lastTimesMs[target]!]);
}

/** Builds the index of a row group that has rows, from the columns that `indexedPaths` names. */
export function buildIndex(table: string, columns: Columns, rows: number): GroupIndex {
  const sets = new LabelSets(columns);
  const streams = new Streams();
  const { metrics, resources, order } = findStreams(table, columns, rows, sets, streams);
  const targetTimesMs = addTargets(streams, metrics, resources);
  const summary = {
    metrics,
    minTimeMs: streams.firstTimesMs.reduce((a, b) => Math.min(a, b)),
    maxTimeMs: streams.lastTimesMs.reduce((a, b) => Math.max(a, b)),
  };
  const byMetric = sortByKey(streams.metrics, metrics.length);
  const sorted = (numbers: readonly number[]) => narrow(byMetric.order.map((stream) => numbers[stream]!));
  const ticks = (timesMs: readonly number[]) => narrow(byMetric.order.map((at) => tickOf(summary, timesMs[at]!)));
  return new GroupIndex(summary, {
    ...sets.finish(),
    targetTimesMs,
    metricStarts: narrow(byMetric.starts),
    resources: sorted(streams.resources),
    attributes: sorted(streams.attributes),
    rowStarts: sorted(streams.rowStarts),
    rowCounts: sorted(streams.rowCounts),
    firstTicks: ticks(streams.firstTimesMs),
    lastTicks: ticks(streams.lastTimesMs),
    order: narrow(order),
  });
}
