// Builds and merges the roll-ups of logs. A build is a query that counts all lines, so resent lines count once.
import { writeFile } from 'node:fs/promises';
import { openRowGroups } from '@signaldb/columns';
import { QueryError } from '@signaldb/query-kit/errors';
import type { BoundedRange } from '@signaldb/query-kit/time';
import { Cache } from '@signaldb/runtime/cache';
import type { RollUpBuild, RollUpBuilder, RollUpFile, RollUpMerge } from '@signaldb/side-files/day-index';
import { openLocalSummary, type Part, requiredPart } from '@signaldb/side-files/summary';
import { streamKey } from '../labels/index.ts';
import { scanLogs } from '../search/search-logs.ts';
import { readLengths } from '../select/line-pages.ts';
import { type LogGroup, logGroup } from '../select/log-group.ts';
import { maskOf, type RollUpInfo, slotsPerHour } from '../select/log-roll-up.ts';
import { columnsSignature, logSummaries, summarizedMetadata, unitsNs } from '../select/log-summary.ts';
import type { Part as RowsPart } from '../select/rows.ts';
import { Run } from '../select/run.ts';
import { labelsOf, streamLabels } from '../select/streams/stream-table.ts';
import { levelsOf } from '../summary/add-lines.ts';
import type { AddLines, SummarizedLabels } from '../summary/adders.ts';
import { offsetsOf, readCombinations, slotsOf } from '../summary/build-summary.ts';
import { LineCounts } from './line-counts.ts';
import { readRollUpNames } from './roll-up-names.ts';
import { writeRollUp } from './write-roll-up.ts';

const unitNs = 5n * unitsNs.minutes;
const cacheBytesMax = 64 << 20;
/** The memory limit for the counts of one hour. A merge holds the counts of a whole day in memory. */
const hourBytesMax = 24 << 20;

async function groupsOf({ uri: key, data, sideFile }: RollUpFile, cache: Cache): Promise<LogGroup[]> {
  const summaryOf = logSummaries(async () => sideFile && openLocalSummary(sideFile, { cache, key }));
  const all = await openRowGroups(data, { cache, key });
  return all.flatMap((rows, i) => {
    const summary = () => summaryOf(i).then((own) => (own?.info.columns === columnsSignature(rows) ? own : undefined));
    const bytes = data.size / all.length;
    // Rows may have differed only in a column that was dropped.
    return rows.rows > 0 ? logGroup(`${key} ${i}`, rows, { summary, bytes, ignoresMark: true }) : [];
  });
}

/** @param metadata the names by which lines are grouped, besides their streams */
async function countLines(groups: readonly LogGroup[], metadata: readonly string[], { baseHour, hours }: RollUpBuild) {
  const counts = new LineCounts();
  const run = new Run({ groups, memoryBytesMax: hours.length * hourBytesMax });
  const checkMemory = () => run.checkMemory(counts.bytes, 'send fewer streams');
  const startNs = BigInt(baseHour) * unitsNs.hours;
  const slotOf = (ns: bigint) => 2 * Number((ns - startNs) / unitNs) + Number(ns % unitNs > 0n);
  const bucketOf = ({ min, max }: BoundedRange) => (slotOf(min) === slotOf(max) ? slotOf(min) : undefined);

  function open({ stream, levels }: SummarizedLabels): AddLines {
    const group = counts.groupOf(counts.streamOf(streamKey(stream)), streamKey(levels));
    checkMemory();
    return (slot, lines, bytes) => counts.add(group, slot, lines, bytes);
  }

  async function addRows({ slice, rows }: RowsPart): Promise<void> {
    const lengths = await readLengths(slice, run);
    const slots = slotsOf(offsetsOf(await run.timesOf(slice), slice.rows, startNs), Number(unitNs));
    const { streams, levelsOf, numbers, count } = await readCombinations(slice, metadata, rows);
    const streamNumbers = new Uint32Array(streams.labels.length);
    const groupOf = new Int32Array(count).fill(-1);
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      if (groupOf[numbers[i]!]! < 0) {
        const code = streams.codes[row]!;
        streamNumbers[code] ||= counts.streamOf(streamKey(streams.labels[code]!));
        groupOf[numbers[i]!] = counts.groupOf(streamNumbers[code]!, levelsOf(row));
      }
      counts.add(groupOf[numbers[i]!]!, slots[row]!, 1, lengths[row]!);
    }
    checkMemory();
  }

  const range = { startNs, endNs: startNs + BigInt(hours.length) * unitsNs.hours };
  const counted = { names: metadata, readsStreamLabel: () => true, bucketOf, open };
  for await (const part of scanLogs({ type: 'logs', matchers: [], stages: [] }, range, run, counted))
    await addRows(part);
  return counts;
}

const unlessTooLarge = (error: unknown): undefined | Promise<never> =>
  error instanceof QueryError && error.code === 'LIMIT' ? undefined : Promise.reject(error);

const build: RollUpBuilder['build'] = async (input) => {
  const cache = new Cache({ bytesMax: cacheBytesMax });
  const groups = (await Promise.all(input.files.map((file) => groupsOf(file, cache)))).flat();
  const names = groups.every(({ rows }) => rows.leaves.get('time') === 'long') && (await readRollUpNames(groups));
  if (!names) return 'declined';
  for (const grouped of names.grouped.length > 0 ? [names.grouped, []] : [names.grouped]) {
    const counts = await countLines(groups, [...summarizedMetadata, ...grouped], input).catch(unlessTooLarge);
    if (!counts) continue;
    for (const name of [...names.grouped, ...names.other])
      counts.addName(grouped.includes(name) ? 'grouped' : 'other', name, maskOf(input));
    for (const path of names.resource) counts.addName('resource', path, maskOf(input));
    await writeFile(input.path, writeRollUp(counts, input.hours.length));
    return 'built';
  }
  return 'declined';
};

/** Adds some hours of a block. @param shift its base hour minus the new one */
function addBlock(
  counts: LineCounts,
  [groups, cells, sizes]: readonly [Part, Part, Part],
  mask: number,
  shift: number,
) {
  const [labels, levels] = [streamLabels(labelsOf(groups)), levelsOf(groups)];
  const [streams, groupHours] = [groups.numbers('streamNumbers'), groups.numbers('groupHours')];
  const numbers = Array.from(
    groups.numbers('streamHours'),
    (hours, i) => hours & mask && counts.streamOf(streamKey(labels(i))),
  );
  const [lengths, distances] = [cells.numbers('lengths'), cells.numbers('distances')];
  const [lines, bytes] = [cells.numbers('counts'), sizes.numbers('bytes')];
  const slots = slotsPerHour['five minutes'];
  for (let i = 0, from = 0; i < lengths.length; from += lengths[i++]!) {
    if (!(groupHours[i]! & mask)) continue;
    const group = counts.groupOf(numbers[streams[i]!]!, levels.texts[levels.codes[i]!]!);
    for (let cell = from, slot = 0; cell < from + lengths[i]!; cell++) {
      slot += distances[cell]!;
      if (mask & (1 << Math.floor(slot / slots))) counts.add(group, slot + shift * slots, lines[cell]!, bytes[cell]!);
    }
  }
}

async function merge({ inputs, baseHour, path }: RollUpMerge): Promise<void> {
  const counts = new LineCounts();
  for (const input of inputs) {
    const summary = await openLocalSummary<RollUpInfo>(input.file);
    const { blocks } = summary;
    const [mask, shift] = [maskOf(input), input.baseHour - baseHour];
    for (const [kind, name, hours] of blocks[0]!.info.names!) counts.addName(kind, name, (hours & mask) * 2 ** shift);
    for (const block of blocks.filter(({ info }) => info.set === 'streams')) {
      const partOf = (name: string) => requiredPart(summary, block, name);
      const parts = await Promise.all([partOf('groups'), partOf('five minutes'), partOf('five minutes bytes')]);
      addBlock(counts, parts, mask, shift);
    }
  }
  await writeFile(path, writeRollUp(counts, Math.max(...inputs.flatMap(({ hours }) => hours)) + 1 - baseHour));
}

/** It declines hours with too many streams or names. */
export const logCountsBuilder: RollUpBuilder = { build, merge };
