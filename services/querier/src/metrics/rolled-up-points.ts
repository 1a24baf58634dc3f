// The metrics of a long range. Only the files that no segment covers are listed at once.
import { appliesToSegments, type MetricStore, type StoredSegment, type Times } from '@signaldb/metric-engine';
import { metricRollUpsOf } from '@signaldb/metric-engine/roll-up-kind';
import type { Source } from '@signaldb/query-kit/partial-results';
import { earliest, latest, nsPerMs, type TimeRange } from '@signaldb/query-kit/time';
import { hourMs } from '@signaldb/side-files/day-index';
import { isCommitted, type TableFile } from '../files/table-file.ts';
import { timesOfHours } from '../index/hours.ts';
import { ScanPlan } from '../index/scan-plan.ts';
import type { MatchingSegment } from '../index/segments.ts';
import type { ScanContext, TenantTables } from '../row-groups/scan-tables.ts';
import { filesIn } from '../tables/lazy-files.ts';
import { pointGroups, rangeOf } from './point-files.ts';

/** A tenant's rows outside the heads. */
export interface StoredPoints {
  /** With the files that are in no segment. */
  readonly listed: TenantTables;
  readonly store: Pick<MetricStore, 'groups' | 'parts' | 'rollUps'>;
}

/**
 * A small table has no segments, and another may lack some. With up to this many such files, a query checks whether they
 * have its metric, so that it can use the cells of other tables. Recent hours have no cells anyway.
 */
const checkedFilesMax = 256;
const [recentMs, dayMs] = [2 * hourMs, 24 * hourMs];
/** After this many damaged segments, a query does without all of them. */
const damagedSegmentsMax = 8;

const timesOf = ({ min = earliest, max = latest }: TimeRange): Times => ({
  startMs: Number(min / nsPerMs),
  endMs: Number(max / nsPerMs),
});

/** What cached results depend on in a segment: each stretch of its hours. */
export function sourcesOf({ key, hours }: StoredSegment): Source[] {
  const lasts = hours.filter((hour, i) => hours[i + 1] !== hour + 1);
  return hours
    .filter((hour, i) => hours[i - 1] !== hour - 1)
    .map((first, i) => ({ key: `${key} ${first} ${lasts[i]}`, times: timesOfHours(first, lasts[i]) }));
}

function storedSegment(table: string, segment: MatchingSegment): StoredSegment {
  const { key, bytes: size, baseHour, hours, allHours } = segment;
  // The engine reports missing bytes as damage.
  const read = async (start: number, end: number) =>
    (await segment.read((range) => range(start, end))) ?? new Uint8Array(0);
  return {
    table,
    key,
    baseHour,
    hours,
    allHours,
    file: { size, read },
    onDamaged: (error) => segment.read(() => Promise.reject(error)),
  };
}

interface RolledUpRequest {
  /** The time range of the query. */
  readonly times: Times;
  readonly signal: AbortSignal;
  /** The keys of the segments that this query has found unusable. */
  readonly damaged: ReadonlySet<string>;
}

const withNeighbours = ({ startMs, endMs }: Times): Times => ({ startMs: startMs - hourMs, endMs: endMs + hourMs });

/** The times to list for a query: whole days, because hours that share a file count only together. */
export function listedTimesOf(times: Times): Times {
  const { startMs, endMs } = withNeighbours(times);
  return { startMs: dayMs * Math.floor(startMs / dayMs), endMs: dayMs * (Math.floor(endMs / dayMs) + 1) - 1 };
}

/** Divides lazily listed tables into segments and other files. */
export async function rolledUpPoints(
  context: ScanContext,
  lazy: TenantTables,
  { times, signal, damaged }: RolledUpRequest,
): Promise<StoredPoints> {
  async function accepts({ key, bytes, read }: MatchingSegment): Promise<boolean> {
    if (!appliesToSegments(lazy.policy) || damaged.has(key) || damaged.size >= damagedSegmentsMax) return false;
    // Segments are often missing together, and each one that is found later restarts the query.
    return damaged.size === 0 || (await read((range) => range(bytes - 1, bytes)))?.length === 1;
  }
  const tables = await Promise.all(
    Array.from(lazy.tables.values(), async (table) => {
      const plan = new ScanPlan(context, table);
      const used = await plan.rollUps(metricRollUpsOf(table.name), { times: rangeOf(listedTimesOf(times)), accepts });
      const files = await filesIn(plan.rest(used), rangeOf(withNeighbours(times)));
      const old = files.filter(
        (file) => isCommitted(file) && !file.generation && timesOf(file.times).startMs < Date.now() - recentMs,
      );
      return { table, plan, used, files, checked: old.length <= checkedFilesMax ? old : [] };
    }),
  );
  const withFiles = (files: readonly (readonly TableFile[])[]): TenantTables => ({
    ...lazy,
    tables: new Map(tables.map(({ table }, i) => [table.name, { ...table, files: files[i]!, manifests: [] }])),
  });
  const listed = withFiles(tables.map(({ files }) => files));
  const segments = tables.flatMap(({ table, used }) => used.map((segment) => storedSegment(table.name, segment)));
  if (segments.length === 0) return { listed, store: pointGroups(context, listed, signal) };

  // The heads are asked only for these generations, each of which stands for all its files.
  const generations = new Set(tables.flatMap(({ files }) => files.flatMap(({ generation }) => generation?.name ?? [])));
  async function withHours(isWanted: (table: string, hour: number) => boolean, within: Times) {
    const all = tables.map(async ({ table, plan, used, files }) =>
      (await plan.filesOf(used, rangeOf(within), (hour) => isWanted(table.name, hour)))
        .filter(({ generation }) => !(generation && generations.has(generation.name)))
        .map(({ generation: _, ...file }): TableFile => file)
        .concat(files),
    );
    return pointGroups(context, withFiles(await Promise.all(all)), signal);
  }
  const rollUps = {
    segments,
    cache: context.rowGroups.cache,
    withHours,
    checkedGroups: pointGroups(context, withFiles(tables.map(({ checked }) => checked)), signal).groups,
    rawTimes: tables
      .flatMap(({ files, checked }) => files.filter((file) => !checked.includes(file)))
      .flatMap((file) => file.hours?.map((hour) => timesOfHours(hour)) ?? file.times)
      .map(timesOf),
  };
  return {
    listed,
    store: { rollUps, groups: async (within, choose) => (await withHours(() => true, within)).groups(within, choose) },
  };
}
