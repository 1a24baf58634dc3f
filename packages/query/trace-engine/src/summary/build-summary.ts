// Builds the summary of a file of spans. Its blocks are counted by minute and by hour, and by shorter intervals where
// these have many spans.
import { openRowGroups, type RowGroup } from '@signaldb/columns';
import type { ByteReader } from '@signaldb/parquet';
import { type BoundedRange, nsPerSecond } from '@signaldb/query-kit/time';
import type { SideFilePart } from '@signaldb/side-files';
import { type BlockInput, mergeSummaries, openLocalSummary, writeSummary } from '@signaldb/side-files/summary';
import { type SpanGroup, spanGroup } from '../run/span-group.ts';
import { type BlockInfo, shapesOf } from '../run/summary-format.ts';
import { intervalAt, secondOf } from './seconds.ts';
import { type BlockLayout, summarizeBlock } from './summarize-block.ts';

const blockRowsMax = 2 ** 19;
/** Within this time, differences of start times are exact as doubles. */
const extentNsMax = 100n * 86_400n * nsPerSecond;
/** Usual steps of less than a minute are multiples of these. */
const shortSeconds = [1, 5, 15];
/** A short interval needs this many spans for each group, on average. Further groups are taken to be rare ones. */
const [spansPerShortCellMin, busyGroupsMax] = [4, 4096];
/** A further table of durations is stored only if its cells have this many spans on average. */
const spansPerCellMin = { totals: 8, powers: 8, sketch: 64 };
/** It is also left out unless its cells have this many times the spans of the next shorter ones. */
const cellGrowthMin = 3;
/** If the groups have fewer spans on average, a summary saves too little. */
const spansPerGroupMin = 4;
const groupsMax = 1 << 16;

/** Builds the summary of a Parquet file whose columns have the table's names. Throws ParquetError. */
export async function buildSummary(file: ByteReader): Promise<Uint8Array> {
  const groups = await openRowGroups(file);
  const blocks: BlockInput<BlockInfo>[] = [];
  for (const { from, to, rows, times } of blocksOf(groups, blockRowsMax)) {
    const layout = layoutOf(rows, times);
    const block = await summarizeBlock(groups.slice(from, to), layout);
    if (block === undefined) continue;
    const info: BlockInfo = { rows, times: [`${times.min}`, `${times.max}`], base: layout.base, ...block.info };
    blocks.push({ firstRowGroup: from, rowGroups: to - from, info, parts: block.parts });
  }
  return writeSummary(blocks);
}

/**
 * Joins the summaries of concatenated files. Undefined if a new summary would be much better, because many small blocks
 * repeat many groups. Throws ParquetError.
 */
export async function joinSummaries(files: readonly SideFilePart[]): Promise<Uint8Array | undefined> {
  const bytes = mergeSummaries(files);
  const { blocks } = await openLocalSummary<BlockInfo>(bytes);
  const small = blocks.filter(({ info }) => info.rows < blockRowsMax / 4);
  const groups = small.reduce((sum, { info }) => sum + info.sets.operations!.groups, 0);
  return small.length > 2 && groups > busyGroupsMax ? undefined : bytes;
}

const canBeSummarized = ({ times, rows }: SpanGroup): boolean =>
  times.max - times.min <= extentNsMax &&
  ['trace_id', 'span_id', 'start_time', 'duration_ns'].every((path) => rows.leaves.has(path));

/** Divides the row groups that can be summarized into blocks of consecutive ones, with similar sizes. */
export function blocksOf(groups: readonly RowGroup[], rowsMax: number) {
  const total = groups.reduce((sum, { rows }) => sum + rows, 0);
  const share = total / Math.ceil(total / rowsMax);
  const blocks: { from: number; to: number; rows: number; times: BoundedRange }[] = [];
  for (const [i, rows] of groups.entries()) {
    const group = spanGroup('', rows);
    if (!canBeSummarized(group) || rows.rows > 8 * blockRowsMax) continue;
    const last = blocks.at(-1);
    const min = last && last.times.min < group.times.min ? last.times.min : group.times.min;
    const max = last && last.times.max > group.times.max ? last.times.max : group.times.max;
    if (last?.to === i && last.rows + rows.rows / 2 <= share && max - min <= extentNsMax)
      Object.assign(last, { to: i + 1, rows: last.rows + rows.rows, times: { min, max } });
    else blocks.push({ from: i, to: i + 1, rows: rows.rows, times: group.times });
  }
  return blocks;
}

function layoutOf(rows: number, { min }: BoundedRange): BlockLayout {
  return {
    base: 3600 * Math.floor((Number(secondOf(min)) - 1) / 3600),
    groupsMax: Math.min(groupsMax, rows / spansPerGroupMin),
    tickOf: (ns) => intervalAt(ns, 1),
    intervalOf: (tick, seconds) => Math.ceil(tick / seconds),
    tablesOf(set, { [set]: { count, paths }, services }, ticks) {
      // A compacted file may have long gaps, so only intervals with spans count.
      const spansIn = (seconds: number) => rows / new Set(ticks.map((tick) => Math.ceil(tick / seconds))).size;
      if (set === 'names') return [];
      if (set === 'resources' && paths.length === services.paths.length) return undefined;
      const short = shortSeconds.find((one) => spansIn(one) >= spansPerShortCellMin * Math.min(count, busyGroupsMax));
      const counts = [...(short ? [short] : []), 60, 3600];
      if (set === 'resources') return shapesOf({ counts });
      const dense = (measure: keyof typeof spansPerCellMin, lengths: readonly number[]) => {
        const all = lengths.filter((seconds) => spansIn(seconds) >= spansPerCellMin[measure] * count);
        return all.filter((seconds, i) => i === 0 || spansIn(seconds) > cellGrowthMin * spansIn(all[i - 1]!));
      };
      if (set === 'operations')
        return shapesOf({ counts, powers: dense('powers', [60, 3600]), sketch: counts.slice(0, 1) });
      return shapesOf({
        counts,
        totals: counts.filter((seconds) => seconds === short || spansIn(seconds) >= spansPerCellMin.totals * count),
        powers: dense('powers', [5, 60, 3600]),
        sketch: dense('sketch', [60, 3600]),
      });
    },
  };
}
