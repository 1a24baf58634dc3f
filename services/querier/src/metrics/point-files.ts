// The files of the tables of metrics, as row groups for the metric engine. They have all rows, because
// the engine applies `MetricStore.policy` to the series in their indexes.
import type { GroupChoice, MetricStore, PointGroup, Times } from '@signaldb/metric-engine';
import { nsPerMs, overlaps, type TimeRange } from '@signaldb/query-kit/time';
import pMap from 'p-map';
import { type TableFile, unrestricted } from '../files/table-file.ts';
import type { ScanContext, TenantTables } from '../row-groups/scan-tables.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';
import { openPointFile } from './file-groups.ts';

/** Opening a file takes one or two small requests. */
const opensAtOnce = 128;
/** A list may hold all row groups of this many files. */
const partFiles = 256;

/** Stored times are 64-bit nanoseconds, so none is further from 0 than this. */
const storedMsMax = 9_223_372_036_853;

/** Converts a time range from milliseconds to nanoseconds. */
export function rangeOf({ startMs, endMs }: Times): TimeRange {
  return {
    min: startMs < -storedMsMax ? undefined : BigInt(Math.min(startMs, storedMsMax)) * nsPerMs,
    max: endMs > storedMsMax ? undefined : BigInt(Math.max(endMs, -storedMsMax) + 1) * nsPerMs - 1n,
  };
}

type GroupsAt = MetricStore['groups'];

interface StoredFile {
  readonly table: TableSnapshot;
  readonly file: TableFile;
}

/**
 * The groups outside the heads: all together, and as `MetricStore.parts`. Files are opened when a selector needs them,
 * and only the caches keep them open.
 */
export function pointGroups(
  context: ScanContext,
  listed: TenantTables,
  signal: AbortSignal,
): { readonly groups: GroupsAt; parts(): GroupsAt[] } {
  const stored = [...listed.tables.values()].flatMap((table) =>
    table.files.filter(({ generation }) => !generation).map((file) => ({ table, file: unrestricted(file) })),
  );

  async function groupsOf({ table, file }: StoredFile, choose?: GroupChoice): Promise<PointGroup[]> {
    signal.throwIfAborted();
    const open = () => context.rowGroups.ofFile(listed.tenant, file, table.columns);
    return openPointFile(context, file, open, table, choose);
  }

  const among =
    (files: readonly StoredFile[]): GroupsAt =>
    async (within, choose) => {
      const times = rangeOf(within);
      const wanted = files.filter(({ file }) => overlaps(file.times, times));
      if (wanted.length === 0) return [];
      return (await pMap(wanted, (one) => groupsOf(one, choose), { concurrency: opensAtOnce })).flat();
    };

  function parts(): GroupsAt[] {
    const left = stored.toSorted((a, b) => Number((b.file.times.max ?? 0n) - (a.file.times.max ?? 0n)));
    // The newest files have no series index yet. What the indexes list saves work on them, so they end their part.
    const found = [among(left.splice(0, partFiles).reverse())];
    while (left.length > 0) found.push(among(left.splice(0, partFiles)));
    return found;
  }

  return { groups: among(stored), parts };
}
