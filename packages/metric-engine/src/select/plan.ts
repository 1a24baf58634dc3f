// Finds the streams that a selector matches, and where their rows are. Only indexes are read.
import { PromQLError } from '@signaldb/promql';
import { FoundSeries } from './found-series.ts';
import { type MetricStore, type PointGroup, type Times, visitIndexes } from './point-groups.ts';
import type { Selector } from './selector.ts';

/** A group that has rows of selected streams. */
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
}

export interface Plan {
  readonly found: FoundSeries;
  /** In the order of their first times. */
  readonly groups: readonly PlannedGroup[];
  /** For each stream of `target_info`, the first and the last time of its resource in each group. */
  readonly targets: ReadonlyMap<number, readonly number[]>;
}

export const tooManySamples = (samplesMax: number): PromQLError =>
  new PromQLError(
    'LIMIT',
    `the query needs more than ${samplesMax} samples in memory; select fewer series or a shorter time`,
    'samplesMax',
  );

/** Plans the reads for a selector. @throws PromQLError if it exceeds a limit */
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
      const hasOrder = order.length > 0;
      let [fromRow, toRow] = hasOrder ? [0, group.rows.rows] : [group.rows.rows, 0];
      let length = 0;
      selector.visitStreams(index, times, (stream, selected) => {
        const number = found.add(index, stream, selected);
        if (found.labels.length > seriesMax)
          throw new PromQLError(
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
        fromRow = Math.min(fromRow, start);
        toRow = Math.max(toRow, start + rowCounts[stream]!);
      });
      pieceCount += length / 3;
      if (pieceCount > store.samplesMax) throw tooManySamples(store.samplesMax);
      const { minTimeMs } = index.summary;
      if (length > 0) groups.push({ group, pieces: scratch.slice(0, length), hasOrder, fromRow, toRow, minTimeMs });
    },
  );
  return { found, groups: groups.sort((a, b) => a.minTimeMs - b.minTimeMs), targets };
}
