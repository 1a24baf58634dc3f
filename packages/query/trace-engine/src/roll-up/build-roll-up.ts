// Builds roll-ups from the rows of data files, so that they don't depend on what a file's summary has left out. Each block
// of rows becomes a small segment in memory, and these are merged like any others.
import { rm, stat, writeFile } from 'node:fs/promises';
import { openRowGroups, type RowGroup } from '@signaldb/columns';
import { type ByteReader, bytesReader } from '@signaldb/parquet';
import { blockingReader } from '@signaldb/parquet/thread';
import { isWithin } from '@signaldb/query-kit/time';
import type { BuildOutcome, RollUpBuild, RollUpBuilder } from '@signaldb/side-files/day-index';
import { writeSummary } from '@signaldb/side-files/summary';
import type { RollUpInfo } from '../run/span-roll-up.ts';
import { partNames, shapesOf } from '../run/summary-format.ts';
import { blocksOf } from '../summary/build-summary.ts';
import { summarizeBlock } from '../summary/summarize-block.ts';
import { hourAt, hourNs, intervalOf, tickOf } from './intervals.ts';
import { groupsMax, mergeRollUps } from './merge-roll-ups.ts';

const tables = {
  services: shapesOf({ counts: [60, 300, 3600], totals: [300, 3600], powers: [300, 3600], sketch: [3600] }),
  resources: shapesOf({ counts: [300, 3600] }),
  operations: shapesOf({ counts: [300, 3600], totals: [3600], powers: [300, 3600], sketch: [3600] }),
  names: shapesOf({ counts: [3600] }),
};

const usualLimits = {
  blockRowsMax: 1_250_000,
  /** The maximum number of blocks that are merged at a time. Each takes up to about 3 MB. */
  blocksMax: 32,
};

const rowsOf = (all: readonly { readonly rows: number }[]): number => all.reduce((sum, { rows }) => sum + rows, 0);

/** See `RollUpBuilder.build`. */
export async function buildRollUp(
  { table, baseHour, hours, files, path }: RollUpBuild,
  limits = usualLimits,
): Promise<BuildOutcome> {
  const times = { min: BigInt(baseHour) * hourNs, max: BigInt(baseHour + hours.length) * hourNs - 1n };
  const groups: RowGroup[] = [];
  for (const { data } of files) groups.push(...(await openRowGroups(data)));
  const blocks = blocksOf(groups, limits.blockRowsMax).filter((block) => isWithin(block.times, times));
  if (blocks.length === 0 || rowsOf(blocks) !== rowsOf(files)) return 'declined';
  const pending: ByteReader[] = [];
  const merge = (target: string) =>
    mergeRollUps({
      table,
      baseHour,
      path: target,
      inputs: pending.splice(0).map((file) => ({ file, baseHour, hours })),
    });
  const scratchPaths = [`${path}.a`, `${path}.b`];
  try {
    for (const { from, to } of blocks) {
      if (pending.length === limits.blocksMax) {
        const target = scratchPaths.reverse()[0]!;
        await merge(target);
        pending.push(blockingReader(target, (await stat(target)).size));
      }
      const segment = await rollUpBlock(groups.slice(from, to), baseHour, hours.length);
      if (segment === undefined) return 'declined';
      if (blocks.length === 1) return await writeFile(path, segment).then(() => 'built');
      pending.push(bytesReader(segment));
    }
    await merge(path);
    return 'built';
  } finally {
    await Promise.all(scratchPaths.map((one) => rm(one, { force: true })));
  }
}

async function rollUpBlock(groups: readonly RowGroup[], baseHour: number, hours: number) {
  const rows = new Array<number>(hours).fill(0);
  const block = await summarizeBlock(groups, {
    base: 3600 * baseHour,
    groupsMax,
    intervalOf,
    tablesOf: (set) => tables[set],
    tickOf(ns) {
      rows[hourAt(ns)]!++;
      return tickOf(ns);
    },
  });
  if (block === undefined) return undefined;
  const schema = JSON.stringify({ columns: block.info.columns, overflow: block.info.overflow });
  const parts = { ...block.parts, [partNames.hours]: { schemas: rows.map(() => schema) } };
  return writeSummary<RollUpInfo>([{ firstRowGroup: 0, rowGroups: 0, info: { ...block.info, rows }, parts }]);
}

/** Builds and merges the segments of `spanRollUpKind`. */
export const spanRollUpBuilder: RollUpBuilder = { build: buildRollUp, merge: mergeRollUps };
