// The files and batches of the tables of metrics, as row groups for the metric engine.
import { openSeriesIndex, type PointGroup } from '@signaldb/metric-engine';
import { overlaps, type TimeRange } from '@signaldb/query-kit/time';
import { isSortedFile } from '@signaldb/tables';
import type { TableFile } from '../files/table-file.ts';
import { allGroups, type GroupOpener, type ScanContext, type TenantTables } from '../row-groups/scan-tables.ts';

const pointOpener = ({ rowGroups, sideFiles }: ScanContext): GroupOpener<PointGroup> => ({
  ofBatch: (file, batch, table) => [{ table, rows: rowGroups.ofBatch(file, batch) }],
  async ofFile(file, open, table) {
    const { key, groups } = await open();
    const hasIndex = file.source.kind === 'object' && isSortedFile(file.source.uri);
    const index = hasIndex
      ? await sideFiles.getInParts(file, { name: 'seriesIndex', key }, (read) => openSeriesIndex(read, table, groups))
      : undefined;
    return groups.map((rows, i) => ({ table, rows, stored: index?.groups[i] }));
  },
});

const isBatch = ({ source }: TableFile): boolean => source.kind === 'batch';

/** Returns a function for the groups that may have rows of some times. Files are opened when a selector needs them. */
export function pointGroups(context: ScanContext, { open }: TenantTables): (times: TimeRange) => Promise<PointGroup[]> {
  const opener = pointOpener(context);
  let batches: Promise<Map<TableFile, readonly PointGroup[]>> | undefined;
  return async (times) => {
    // Writers keep a listed batch for a short time only, so the first selector fetches all of them.
    batches ??= open({ ...opener, isWanted: isBatch });
    const files = open({ ...opener, isWanted: (file) => !isBatch(file) && overlaps(file.times, times) });
    const [ofBatches, ofFiles] = await Promise.all([batches, files]);
    const recent = [...ofBatches].flatMap(([file, groups]) => (overlaps(file.times, times) ? groups : []));
    return [...allGroups(ofFiles), ...recent].filter(({ rows }) => rows.rows > 0);
  };
}
