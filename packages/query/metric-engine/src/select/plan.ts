// Finds the streams that a selector matches, and where their rows are. Only indexes are read.
import { QueryError } from '@signaldb/query-kit/errors';
import { FoundSeries } from './found-series.ts';
import { type MetricStore, type PointGroup, type Times, visitIndexes } from './point-groups.ts';
import type { Selector } from './selector.ts';

/** A group, or a range of its rows, that has rows of selected streams. */
export interface PlannedGroup {
  readonly group: PointGroup;
  /** Three numbers for each selected stream: its number in `found`, its row start and its row count. */
  readonly pieces: Uint32Array;
  /** Whether row starts are positions in the index's `order`. */
  readonly hasOrder: boolean;
  /** All selected rows are within this range. */
  readonly fromRow: number;
  readonly toRow: number;
  readonly minTimeMs: number;
  /** Whether the rows of each piece are in the order of time. */
  readonly isAscending: boolean;
}

export interface Plan {
  readonly found: FoundSeries;
  /** In the order of their first times. */
  readonly groups: readonly PlannedGroup[];
  /** For each stream of `target_info`, the first and the last time of its resource in each group. */
  readonly targets: ReadonlyMap<number, readonly number[]>;
}

export const tooManySamples = (samplesMax: number): QueryError =>
  new QueryError(
    'LIMIT',
    `the query needs more than ${samplesMax} samples in memory; select fewer series or a shorter time`,
    'samplesMax',
  );

/** Selected rows with fewer others between them are read together. */
const gapRowsMax = 8192;
/** If the ranges have more than this share of a group's rows, the whole columns are read, which other queries can use too. */
const pagedShareMax = 0.5;

function sortedByRow(pieces: Uint32Array): Uint32Array {
  let isSorted = true;
  for (let at = 4; isSorted && at < pieces.length; at += 3) isSorted = pieces[at - 3]! < pieces[at]!;
  if (isSorted) return pieces;
  const places = Array.from({ length: pieces.length / 3 }, (_, i) => 3 * i).sort(
    (a, b) => pieces[a + 1]! - pieces[b + 1]!,
  );
  const sorted = new Uint32Array(pieces.length);
  for (let i = 0; i < sorted.length; i++) sorted[i] = pieces[places[Math.floor(i / 3)]! + (i % 3)]!;
  return sorted;
}

/** Narrows a group to the ranges that have its selected rows, if that saves enough. */
function inRanges(whole: PlannedGroup): PlannedGroup[] {
  const rowsMax = whole.toRow * pagedShareMax;
  let selectedRows = 0;
  for (let at = 2; at < whole.pieces.length; at += 3) selectedRows += whole.pieces[at]!;
  if (whole.hasOrder || selectedRows > rowsMax) return [whole];
  const pieces = sortedByRow(whole.pieces);
  const ranges: PlannedGroup[] = [];
  let rows = 0;
  for (let at = 0, first = 0; at < pieces.length; at += 3) {
    const toRow = pieces[at + 1]! + pieces[at + 2]!;
    if (at + 3 < pieces.length && pieces[at + 4]! - toRow < gapRowsMax) continue;
    const fromRow = pieces[first + 1]!;
    ranges.push({ ...whole, pieces: pieces.subarray(first, at + 3), fromRow, toRow });
    rows += toRow - fromRow;
    first = at + 3;
  }
  return rows > rowsMax ? [whole] : ranges;
}

/** Plans the reads for a selector. @throws QueryError if it exceeds a limit */
export async function planReads(
  store: MetricStore,
  selector: Selector,
  times: Times,
  seriesMax: number,
): Promise<Plan> {
  const found = new FoundSeries(store);
  const groups: PlannedGroup[] = [];
  const targets = new Map<number, number[]>();
  let pieceCount = 0;
  let scratch = new Uint32Array(0);
  await visitIndexes(
    store,
    times,
    (summary) => selector.mayMatch(summary),
    (index, group) => {
      const { rowStarts, rowCounts, order, targetTimesMs } = index.data;
      let length = 0;
      selector.visitStreams(index, times, (stream, selected) => {
        const number = found.add(index, stream, selected);
        if (found.labels.length > seriesMax)
          throw new QueryError(
            'LIMIT',
            `the query selects more than ${seriesMax} series; add label matchers`,
            'seriesMax',
          );
        const start = rowStarts[stream]!;
        if (selected.metric.kind === 'target') {
          if (!targets.has(number)) targets.set(number, []);
          targets.get(number)!.push(targetTimesMs[2 * start]!, targetTimesMs[2 * start + 1]!);
          pieceCount++;
          return;
        }
        if (length === scratch.length) {
          const full = scratch;
          scratch = new Uint32Array(4 * length + 12);
          scratch.set(full);
        }
        scratch[length++] = number;
        scratch[length++] = start;
        scratch[length++] = rowCounts[stream]!;
      });
      pieceCount += length / 3;
      if (pieceCount > store.samplesMax) throw tooManySamples(store.samplesMax);
      if (length === 0) return;
      const whole = {
        group,
        pieces: scratch.slice(0, length),
        hasOrder: order.length > 0,
        fromRow: 0,
        toRow: group.rows.rows,
        minTimeMs: index.summary.minTimeMs,
        isAscending: index.data.isAscending,
      };
      groups.push(...inRanges(whole));
    },
  );
  return { found, groups: groups.sort((a, b) => a.minTimeMs - b.minTimeMs), targets };
}
