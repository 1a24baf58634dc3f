// Plans the reads of a selector from indexes alone: which streams match, and which rows of which row groups they have.
import type { Codes, Columns, RowGroup } from '@signaldb/columns';
import { QueryError } from '@signaldb/query-kit/errors';
import { isCumulative, isSpread, type Metric } from '../rows/metric.ts';
import { type GroupIndex, type GroupSummary, severalStarts, startKeyOf } from '../series-index/group-index.ts';
import { TimeLists } from '../series-index/time-lists.ts';
import { FoundSeries } from './found-series.ts';
import { indexOf, type MetricStore, overlaps, type PointGroup, type Times, visitIndexes } from './point-groups.ts';
import type { Selector } from './selector.ts';
import { IndexStreams, type StreamSource } from './stream-source.ts';

/** A run is the rows of one stream in one row group. Each array has an element for each run. */
interface Runs {
  /** The numbers of the streams in `Plan.found`. */
  readonly streams: Uint32Array;
  /** The first rows, or with `isIndirect` the first positions in the index's `order`. */
  readonly starts: Uint32Array;
  readonly lengths: Uint32Array;
  /** With `PlannedRead.times`, their lists there. */
  readonly timeLists: Uint32Array;
  /** As in the index. Those of remote write are all equal, unless they are cumulative. */
  readonly startKeys: Uint32Array;
}

/** A row group, or a range of its rows, that has rows of selected streams. */
export interface PlannedRead extends Runs, Pick<GroupSummary, 'maxTimeMs'> {
  readonly group: PointGroup;
  /** Whether the rows of a stream are scattered, as in files that aren't sorted by series. */
  readonly isIndirect: boolean;
  /** Whether the read has all rows of the group. */
  readonly isWhole: boolean;
  /** Whether the rows of each run are in the order of time. */
  readonly isAscending: boolean;
  /** The times, if the index has them. The runs then have only rows within the plan's times. */
  readonly times: TimeLists | undefined;
  readonly fromRow: number;
  readonly toRow: number;
  /** See `rankOf`. */
  readonly rank: number;
}

export interface Plan {
  readonly found: FoundSeries;
  /** In the order of their ranks. */
  readonly reads: readonly PlannedRead[];
  /** For each stream of `target_info`, the intervals in which its resource has points, in each row group. */
  readonly targets: ReadonlyMap<number, readonly Times[]>;
}

export const tooManySamples = (samplesMax: number): QueryError =>
  new QueryError(
    'LIMIT',
    `the query needs more than ${samplesMax} samples in memory; select fewer series or a shorter time`,
    'samplesMax',
  );

/** The error of a selector with more series than a query may have. */
export const tooManySeries = (seriesMax: number): QueryError =>
  new QueryError('LIMIT', `the query selects more than ${seriesMax} series; add label matchers`, 'seriesMax');

/** Beyond this share of a group's rows, whole columns are read, which other queries can use too. */
const partialShareMax = 0.5;

/**
 * Reads are in the order of their first times, so that few series have to be sorted. The groups of a sorted file keep
 * their order, because a series may continue from one into the next.
 */
const rankOf = ({ stored }: PointGroup, { minTimeMs }: GroupSummary): number => stored?.fileStartMs ?? minTimeMs;

const mapRuns = (
  { streams, starts, lengths, timeLists, startKeys }: Runs,
  convert: (numbers: Uint32Array) => Uint32Array,
): Runs => ({
  streams: convert(streams),
  starts: convert(starts),
  lengths: convert(lengths),
  timeLists: convert(timeLists),
  startKeys: convert(startKeys),
});

/** The rows to fetch for some runs: those from the first to the last, if that saves enough. */
function rowsOf(
  { starts, lengths }: Runs,
  { rows, data }: GroupIndex,
): Pick<PlannedRead, 'isWhole' | 'fromRow' | 'toRow'> {
  let fromRow = rows;
  let toRow = 0;
  for (let run = 0; run < starts.length; run++) {
    fromRow = Math.min(fromRow, starts[run]!);
    toRow = Math.max(toRow, starts[run]! + lengths[run]!);
  }
  const isWhole = data.order.length > 0 || toRow - fromRow > rows * partialShareMax;
  return isWhole ? { isWhole, fromRow: 0, toRow: rows } : { isWhole, fromRow, toRow };
}

export interface PlanOptions {
  readonly seriesMax: number;
  /** Wider times. If the selector turns out to need them, the plan stays incomplete, and says so in `found.needsContext`. */
  readonly context?: Times | undefined;
  /** Whether the series of a metric need the context. Default: if its points are spread. */
  readonly needsContext?: (metric: Metric) => boolean;
  /** Whether runs keep their rows of other times, even if the index knows the times. */
  readonly keepsAllRows?: boolean;
  /** Leaves out further streams. */
  readonly isWanted?: ((source: StreamSource, stream: number, metric: Metric) => boolean) | undefined;
}

/** @throws QueryError if the selector exceeds a limit */
export async function planReads(
  store: MetricStore,
  selector: Selector,
  times: Times,
  { seriesMax, context, needsContext = isSpread, keepsAllRows, isWanted }: PlanOptions,
): Promise<Plan> {
  const found = new FoundSeries(store);
  const reads: PlannedRead[] = [];
  const targets = new Map<number, Times[]>();
  let runCount = 0;
  const none = new Uint32Array();
  let scratch: Runs = {
    streams: none,
    starts: none,
    lengths: none,
    timeLists: none,
    startKeys: none,
  };
  const needsIndex = (summary: GroupSummary): boolean => {
    if (context)
      found.needsContext ||= summary.metrics.some((metric) => needsContext(metric) && selector.selected(metric));
    return !(context && found.needsContext) && overlaps(summary, times) && selector.mayMatch(summary);
  };
  await visitIndexes(
    store,
    context ?? times,
    needsIndex,
    (index, group) => {
      const { summary, data } = index;
      const { rowStarts, rowCounts, order, isAscending } = data;
      const lists = data.timeSteps && !keepsAllRows ? new TimeLists(data.timeSteps, summary.minTimeMs) : undefined;
      const cutsStart = lists !== undefined && summary.minTimeMs < times.startMs;
      const cutsEnd = lists !== undefined && summary.maxTimeMs > times.endMs;
      if (scratch.streams.length < rowStarts.length)
        scratch = mapRuns(scratch, () => new Uint32Array(rowStarts.length));
      const { streams, starts, lengths, timeLists, startKeys } = scratch;
      let count = 0;
      const source = isWanted && new IndexStreams(index, store);
      selector.visitStreams(index, times, (stream, selected) => {
        if (source && !isWanted(source, stream, selected.metric)) return;
        const number = found.add(index, stream, selected);
        if (found.size > seriesMax) throw tooManySeries(seriesMax);
        if (++runCount > store.samplesMax) throw tooManySamples(store.samplesMax);
        if (selected.metric.kind === 'target') {
          if (!targets.has(number)) targets.set(number, []);
          targets.get(number)!.push(index.targetTimes(stream));
          return;
        }
        const list = lists ? data.timeLists![stream]! : 0;
        const rows = rowCounts[stream]!;
        const from = cutsStart ? lists.countUpTo(list, rows, times.startMs - 1) : 0;
        const to = cutsEnd ? lists.countUpTo(list, rows, times.endMs) : rows;
        if (from >= to) return;
        streams[count] = number;
        timeLists[count] = list;
        const hasStart = !selected.metric.isVerbatim || isCumulative(selected.metric);
        startKeys[count] = hasStart ? (data.startKeys[stream] ?? severalStarts) : startKeyOf(0);
        starts[count] = rowStarts[stream]! + from;
        lengths[count++] = to - from;
      });
      if (count === 0) return;
      const runs = mapRuns(scratch, (numbers) => numbers.slice(0, count));
      const rank = rankOf(group, summary);
      reads.push({
        group,
        isIndirect: order.length > 0,
        isAscending,
        times: lists,
        rank,
        maxTimeMs: summary.maxTimeMs,
        ...rowsOf(runs, index),
        ...runs,
      });
    },
    selector.names,
  );
  return { found, reads: reads.sort((a, b) => a.rank - b.rank), targets };
}

/** The columns of a read. A position in a run is the row `order[position]`, or else `position - fromRow`. */
export interface FetchedRows {
  readonly columns: Columns;
  readonly order: Codes | undefined;
}

export async function fetchRows(
  read: PlannedRead,
  pathsIn: (rows: RowGroup) => string[],
  signal?: AbortSignal,
): Promise<FetchedRows> {
  const { group, isWhole, fromRow, toRow } = read;
  // The order is fetched again, so that a plan doesn't hold those of all groups.
  const order = read.isIndirect ? (await indexOf(group, signal)).data.order : undefined;
  const rows = await group.open();
  const paths = pathsIn(rows);
  // Pages of lists can be skipped only with their offset index, which `readRows` reads.
  const selected = read.lengths.reduce((sum, length) => sum + length, 0);
  const skipsLists = group.stored && !order && paths.includes('bucket_counts') && selected <= toRow * partialShareMax;
  const columns = isWhole && !skipsLists ? rows.read(paths, signal) : rows.readRows(paths, fromRow, toRow, signal);
  return { columns: await columns, order };
}
