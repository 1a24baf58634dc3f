// Builds the summary of a file of spans. For each block of row groups, it is a GROUP BY with three grouping sets, which
// are counted by minute and by hour, and by shorter intervals where these have many spans.
import { openRowGroups, pathOf, type RowGroup } from '@signaldb/columns';
import type { ByteReader } from '@signaldb/parquet';
import { textOf } from '@signaldb/query-kit';
import { type BoundedRange, nsPerSecond } from '@signaldb/query-kit/time';
import {
  type BlockInput,
  encodePart,
  numberCells,
  type PartInput,
  type RowCells,
  sumByCell,
  writeSummary,
} from '@signaldb/side-files/summary';
import { readSpans, type SpanGroup, spanGroup } from '../run/span-group.ts';
import {
  type BlockInfo,
  type GroupingSet,
  overflowColumns,
  partNames,
  type SetName,
  setNames,
} from '../run/summary-format.ts';
import type { Spans } from '../spans/spans.ts';
import { durationsOf } from '../spans/trace-facts.ts';
import { chooseExemplars } from './choose-exemplars.ts';
import { chooseGroups } from './choose-groups.ts';
import { withEventLists } from './event-columns.ts';
import type { Grouping } from './grouping.ts';
import { secondOf, secondsOfRows } from './seconds.ts';
import { sketchOf } from './sketch.ts';

/** Building takes about 50 bytes of memory for each row of a block. */
const blockRowsMax = 2 ** 19;
/** Within this time, differences of start times are exact as doubles. */
const extentNsMax = 100n * 86_400n * nsPerSecond;
/** Usual steps of less than a minute are multiples of these. */
const shortSeconds = [1, 5, 15];
/** A short interval needs this many spans for each group, on average. */
const spansPerShortCellMin = 4;
/** The sum and the maximum of a cell take 8 bytes, so they are left out if cells have fewer spans on average. */
const spansPerTotalMin = 8;
const overflowKeysMax = 1000;

/** Builds the summary of a Parquet file whose columns have the table's names. Throws ParquetError. */
export async function buildSummary(file: ByteReader): Promise<Uint8Array> {
  const groups = await openRowGroups(file);
  const blocks: BlockInput<BlockInfo>[] = [];
  for (const { from, to, times } of blocksOf(groups)) {
    const block = await summarize(groups.slice(from, to), times);
    if (block !== undefined) blocks.push({ firstRowGroup: from, rowGroups: to - from, ...block });
  }
  return writeSummary(blocks);
}

const canBeSummarized = ({ times, rows }: SpanGroup): boolean =>
  times.max - times.min <= extentNsMax &&
  ['trace_id', 'span_id', 'start_time', 'duration_ns'].every((path) => rows.leaves.has(path));

/** Divides the row groups that can be summarized into blocks of consecutive ones. */
function blocksOf(groups: readonly RowGroup[]) {
  const blocks: { from: number; to: number; rows: number; times: BoundedRange }[] = [];
  for (const [i, rows] of groups.entries()) {
    const group = spanGroup('', rows);
    if (!canBeSummarized(group) || rows.rows > 8 * blockRowsMax) continue;
    const last = blocks.at(-1);
    const min = last && last.times.min < group.times.min ? last.times.min : group.times.min;
    const max = last && last.times.max > group.times.max ? last.times.max : group.times.max;
    if (last?.to === i && last.rows + rows.rows <= blockRowsMax && max - min <= extentNsMax)
      Object.assign(last, { to: i + 1, rows: last.rows + rows.rows, times: { min, max } });
    else blocks.push({ from: i, to: i + 1, rows: rows.rows, times: group.times });
  }
  return blocks;
}

async function summarize(groups: readonly RowGroup[], { min, max }: BoundedRange) {
  const rows = groups.reduce((sum, group) => sum + group.rows, 0);
  const base = 3600 * Math.floor((Number(secondOf(min)) - 1) / 3600);
  const [seconds, durations] = [new Uint32Array(rows), new Float64Array(rows)];
  for (let i = 0, at = 0; i < groups.length; at += groups[i++]!.rows) {
    const spans = await readSpans(spanGroup('', groups[i]!), ['start_time', 'duration_ns']);
    if (!hasTimes(spans)) return undefined;
    seconds.set(secondsOfRows(spans, base), at);
    durations.set(durationsOf(spans), at);
  }
  const groupings = await chooseGroups(groups, rows);
  if (groupings === undefined) return undefined;

  const parts: Record<string, Uint8Array> = {};
  const add = (name: string, part: PartInput | undefined): void => {
    if (part !== undefined) parts[name] = encodePart(part);
  };
  const sets: Partial<Record<SetName, GroupingSet>> = {};
  const spansPerSecond = rows / (Number(max - min) / 1e9 + 1);
  for (const set of setNames) {
    const grouping = groupings[set];
    if (set === 'resources' && grouping.count === groupings.services.count) continue;
    const short = shortSeconds.find((length) => length * spansPerSecond >= spansPerShortCellMin * grouping.count);
    const lengths: number[] = [];
    for (const length of [...(short ? [short] : []), 60, 3600]) {
      const found = cellsOf(grouping, seconds, length);
      if (found === undefined) continue;
      add(partNames.cells(set, length), found.cells);
      if (lengths.length === 0 && set === 'services') add(partNames.totals(set), totalsOf(found, durations));
      if (lengths.length === 0 && set === 'operations') add(partNames.sketch(set), sketchOf(found, durations));
      lengths.push(length);
    }
    add(partNames.groups(set), withEventLists(grouping.values));
    sets[set] = { groups: grouping.count, columns: grouping.paths, seconds: lengths };
  }
  add(partNames.exemplars, await chooseExemplars(groups, groupings, { durations, base }));
  const leafPaths = groups.flatMap(({ leaves }) =>
    [...leaves.keys()].map((path) => (path.startsWith('events\0') ? 'events' : path)),
  );
  const paths = leafPaths.filter((path) => !path.includes('\0'));
  const columns = Object.fromEntries(paths.map((path) => [path, groups[0]!.fieldIds?.get(path) ?? null]));
  const info: BlockInfo = {
    rows,
    times: [`${min}`, `${max}`],
    base,
    columns,
    overflow: await overflowOf(groups),
    sets,
  };
  return { info, parts };
}

function cellsOf({ ofRow, count }: Grouping, seconds: Uint32Array, length: number): RowCells | undefined {
  const intervals = new Uint32Array(seconds.length);
  for (let row = 0; row < intervals.length; row++) intervals[row] = (seconds[row]! + length - 1) / length;
  return numberCells(ofRow, count, intervals);
}

function totalsOf(found: RowCells, durations: Float64Array): PartInput | undefined {
  const { cells, cellOfRow } = found;
  if (cells.counts.length * spansPerTotalMin > durations.length) return undefined;
  const maxima = new Float64Array(cells.counts.length);
  for (let row = 0; row < durations.length; row++) {
    if (durations[row]! < 0) return undefined;
    if (durations[row]! > maxima[cellOfRow[row]!]!) maxima[cellOfRow[row]!] = durations[row]!;
  }
  const sums = sumByCell(found, durations);
  return Number.isSafeInteger(sums.reduce((a, b) => a + b)) ? { sums, maxima } : undefined;
}

async function overflowOf(groups: readonly RowGroup[]): Promise<BlockInfo['overflow']> {
  const overflow: Record<string, string[] | null> = {};
  for (const name of overflowColumns) {
    const keys = new Set<string>();
    for (const group of groups) {
      const [column] = (await group.read([pathOf(name, 'key')])).values();
      const values = column?.values;
      for (let code = 1; values?.kind === 'text' && code <= values.count && keys.size <= overflowKeysMax; code++)
        keys.add(textOf(values, code));
    }
    if (keys.size > 0) overflow[name] = keys.size > overflowKeysMax ? null : [...keys];
  }
  return overflow;
}

/** Whether every span has a start and a duration. Other engines may write rows without. */
export const hasTimes = (spans: Spans): boolean =>
  ['start_time', 'duration_ns'].every((path) => {
    const column = spans.required(path);
    return column.values.kind === 'long' && (column.isIdentity || !column.codes.includes(0));
  });
