// Builds the summary of a file of logs, with a block for each row group. packages/storage/side-files/docs/summaries-format.md describes it.
import { crc32 } from 'node:zlib';
import { openRowGroups, type RowGroup } from '@signaldb/columns';
import type { ByteReader } from '@signaldb/parquet';
import { type RowLists, rowsByKey } from '@signaldb/query-kit';
import { Cache } from '@signaldb/runtime/cache';
import { type BlockInput, encodePart, openLocalSummary, writeSummary } from '@signaldb/side-files/summary';
import { combinationsOf, readMetadata, readNames, readStreams, streamKey } from '../labels/index.ts';
import { distinct } from '../labels/label-column.ts';
import { Duplicates } from '../select/duplicates.ts';
import { readLengths } from '../select/line-pages.ts';
import { logGroup } from '../select/log-group.ts';
import {
  columnsSignature,
  logSummaries,
  type SummaryInfo,
  summarizedMetadata,
  type Unit,
  unitsNs,
} from '../select/log-summary.ts';
import { planOf } from '../select/plan.ts';
import { firstRows } from '../select/rows.ts';
import { Run } from '../select/run.ts';
import { codesMax, labelPrefix } from '../select/streams/stream-table.ts';
import { highOf, lowOf, type Times } from '../select/times.ts';
import { CellWriter, typed } from './cell-writer.ts';

/** With fewer rows for each group or cell, reading the summary would save little. */
const rowsPerCellMin = 3;
/** Times within a row group are exact as numbers up to about 100 days. */
const spanNsMax = 32n * 24n * unitsNs.hours;
/** Limits of the slots of a unit, and of their product with the groups. */
const [slotsMax, groupSlotsMax] = [4096, 1 << 23];
/** For the columns of one row group, or of two that are compared. */
const cacheBytesMax = 32 << 20;

/**
 * Throws ParquetError.
 * @param visit gets each row group before it is summarized. A column that both read is decoded once
 */
export async function buildLogSummary(
  file: ByteReader,
  visit?: (rows: RowGroup) => Promise<void>,
): Promise<Uint8Array> {
  const cache = new Cache({ bytesMax: cacheBytesMax });
  const all = await openRowGroups(file, { cache, key: '' });
  const blocks: BlockInput<SummaryInfo>[] = [];
  for (const [firstRowGroup, rows] of all.entries()) {
    await visit?.(rows);
    const block = await summarize(rows);
    if (block) blocks.push({ firstRowGroup, rowGroups: 1, ...block });
    cache.shrink(cache.bytes);
  }
  const bytes = writeSummary(blocks, 2);
  if (blocks.length < 2 || (await hasEqualLines(all, bytes, cache))) return bytes;
  const marked = blocks.map((block) => {
    const distinctFrom = [block.firstRowGroup, all.length - 1 - block.firstRowGroup] as const;
    return { ...block, info: { ...block.info, distinctFrom } };
  });
  return writeSummary(marked, 2);
}

/** A sort divides a loud stream among row groups whose times may overlap. Each query would have to compare their rows. */
async function hasEqualLines(all: readonly RowGroup[], bytes: Uint8Array, cache: Cache): Promise<boolean> {
  const summaryOf = logSummaries(() => openLocalSummary(bytes, { cache, key: 'summary' }));
  const groups = all.map((rows, i) => logGroup(String(i), rows, { ignoresMark: true, summary: () => summaryOf(i) }));
  const duplicates = new Duplicates(planOf([], []), new Run({ groups }), 'equal');
  for (const group of groups) if ((await duplicates.of(group)).length > 0) return true;
  return false;
}

async function summarize(rows: RowGroup): Promise<Pick<BlockInput<SummaryInfo>, 'info' | 'parts'> | undefined> {
  const group = logGroup('', rows, { ignoresMark: true });
  const { min, max } = group.times;
  if (rows.leaves.get('time') !== 'long' || min < 0n || max - min > spanNsMax) return undefined;
  const run = new Run({ groups: [group] });
  const groups = await groupsOf(rows);
  if (!groups) return undefined;
  const baseNs = min - (min % unitsNs.hours);
  const offsets = offsetsOf(await run.timesOf(rows), rows.rows, baseNs);
  const lengths = await readLengths(rows, run);
  const measures = measuresOf(groups.streams, offsets, lengths);
  const parts: Record<string, Uint8Array> = { groups: encodePart({ ...groups.part, ...measures }) };
  if (measures.otherRows.every((count) => count === 0))
    parts.rows = encodePart({ levels: Array.from(groups.ofRows, (number) => groups.part.levels[number]) });
  const byGroup = rowsByKey(groups.ofRows, groups.part.levels.length);
  for (const unit of ['hours', 'minutes'] satisfies Unit[]) {
    if ((2n * (max - baseNs)) / unitsNs[unit] >= slotsMax) continue;
    const cells = cellsOf(byGroup, slotsOf(offsets, Number(unitsNs[unit])), lengths);
    if (cells) parts[unit] = encodePart(typed(cells.arrays));
  }
  const info = {
    baseNs: String(baseNs),
    otherNames: (await readNames(rows)).metadata.filter((name) => !summarizedMetadata.includes(name)),
    isDistinct: (await new Duplicates(planOf([], []), run, 'equal').of(group)).length === 0,
    columns: columnsSignature(rows),
    levelsBySeverity: true as const,
  };
  return { info, parts };
}

/** Undefined if there are too many. */
function cellsOf({ starts, rows }: RowLists, slots: Uint32Array, lengths: Uint32Array): CellWriter | undefined {
  let slotCount = 0;
  for (let row = 0; row < slots.length; row++) if (slots[row]! >= slotCount) slotCount = slots[row]! + 1;
  if ((starts.length - 1) * slotCount > groupSlotsMax) return undefined;
  const cells = new CellWriter(slotCount);
  for (let group = 1, i = 0; group < starts.length; group++) {
    for (; i < starts[group]!; i++) {
      const row = rows[i]!;
      cells.lines[slots[row]!]!++;
      cells.bytes[slots[row]!]! += lengths[row]!;
    }
    cells.endGroup();
    if (cells.arrays.counts.length * rowsPerCellMin > rows.length) return undefined;
  }
  return cells;
}

/** Numbers the combinations of a stream and some metadata in the selected rows. `levelsOf` returns that metadata as JSON. */
export async function readCombinations(rows: RowGroup, metadata: readonly string[], selected: Uint32Array) {
  const streams = await readStreams(rows);
  const columns = await Promise.all(metadata.map((name) => readMetadata(rows, name)));
  const levels = columns.flatMap((column, i) => (column ? { name: metadata[i]!, ...distinct(column).value } : []));
  const levelsOf = (row: number): string =>
    JSON.stringify(levels.flatMap(({ name, codes, text }) => (codes[row] ? [[name, text(codes[row])]] : [])));
  const all = [{ codes: streams.codes, count: streams.labels.length }, ...levels];
  return { streams, levelsOf, ...combinationsOf(all, selected) };
}

/** The combinations of a stream and levels. Undefined if there are too many. */
async function groupsOf(rows: RowGroup) {
  const { streams, levelsOf, numbers, count } = await readCombinations(rows, summarizedMetadata, firstRows(rows.rows));
  const groupOf = new Int32Array(count).fill(-1);
  const examples: number[] = [];
  const ofRows = new Uint32Array(rows.rows);
  for (let row = 0; row < ofRows.length; row++) {
    if (groupOf[numbers[row]!]! < 0) groupOf[numbers[row]!] = examples.push(row) - 1;
    ofRows[row] = groupOf[numbers[row]!]!;
  }
  const names = [...new Set(streams.labels.flatMap((stream) => [...stream.keys()]))].sort();
  if (examples.length * rowsPerCellMin > rows.rows || names.length * streams.labels.length > codesMax) return undefined;
  const part = {
    ...Object.fromEntries(names.map((name) => [labelPrefix + name, streams.labels.map((stream) => stream.get(name))])),
    hashes: Uint32Array.from(streams.labels, (stream) => crc32(streamKey(stream))),
    streamNumbers: Uint32Array.from(examples, (row) => streams.codes[row]!),
    levels: examples.map(levelsOf),
  };
  return { ofRows, streams, part };
}

/** For each row, its nanoseconds since the base. */
export function offsetsOf({ codes, words }: Times, rows: number, baseNs: bigint): Float64Array {
  const [high, low] = [highOf(baseNs), lowOf(baseNs)];
  const offsets = new Float64Array(rows);
  for (let row = 0; row < rows; row++)
    offsets[row] = (words[2 * codes[row]! + 1]! - high) * 2 ** 32 + ((words[2 * codes[row]!]! >>> 0) - low);
  return offsets;
}

/**
 * Each unit has two slots: one for the rows exactly at its start, and one for the others. A window of LogQL includes its
 * end, and a range of Loki's other endpoints includes its start.
 */
export function slotsOf(offsets: Float64Array, unitNs: number): Uint32Array {
  const slots = new Uint32Array(offsets.length);
  for (let row = 0; row < slots.length; row++) {
    const unit = Math.floor(offsets[row]! / unitNs);
    slots[row] = 2 * unit + (offsets[row] === unit * unitNs ? 0 : 1);
  }
  return slots;
}

/** For each stream: its first and its last microsecond since the base, its totals, and where its rows are. */
function measuresOf(
  { codes, labels }: Awaited<ReturnType<typeof readStreams>>,
  offsets: Float64Array,
  lengths: Uint32Array,
) {
  const create = () => new Float64Array(labels.length);
  const [firsts, lasts, lines, bytes] = [create().fill(Infinity), create(), create(), create()];
  const [firstRows, otherRows, isOrdered] = [create(), create(), create().fill(1)];
  for (let row = 0; row < offsets.length; row++) {
    const stream = codes[row]!;
    const offset = Math.floor(offsets[row]! / 1000);
    if (lines[stream] === 0) firstRows[stream] = row;
    otherRows[stream] = row - firstRows[stream]! - lines[stream]!;
    if (otherRows[stream]! > 0 || offset < lasts[stream]!) isOrdered[stream] = 0;
    if (offset < firsts[stream]!) firsts[stream] = offset;
    if (offset > lasts[stream]!) lasts[stream] = offset;
    lines[stream]!++;
    bytes[stream]! += lengths[row]!;
  }
  return { firsts, lasts, lines, bytes, firstRows, otherRows, isOrdered };
}
