// The row groups of a file of metrics. With a series index, only those that a selector needs are looked at.

import type { RowGroup } from '@signaldb/columns';
import {
  type GroupChoice,
  type PointGroup,
  pointGroupOf,
  readSeriesDirectory,
  type SeriesDirectory,
  type SeriesIndexFile,
} from '@signaldb/metric-engine';
import { ParquetError } from '@signaldb/parquet';
import type { Cache } from '@signaldb/runtime/cache';
import { isSortedFile } from '@signaldb/tables';
import { fileId, type TableFile } from '../files/table-file.ts';
import { isFetchedWhole } from '../row-groups/file-reader.ts';
import { type StoredRows, sourceOf } from '../row-groups/row-groups.ts';
import type { ScanContext } from '../row-groups/scan-tables.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';

const placeIn = (cache: Cache, prefix: string): PointGroup['cache'] => ({
  derived: (key, make) => cache.memo(prefix + key, make, ({ bytes }) => bytes).value,
  known: (key) => cache.get(prefix + key),
});

async function indexOfFile(
  { rowGroups, sideFiles }: ScanContext,
  file: TableFile,
  table: string,
  groups?: readonly RowGroup[],
): Promise<SeriesDirectory | undefined> {
  if (file.source.kind !== 'object' || !isSortedFile(file.source.uri)) return undefined;
  const { key } = sourceOf(file);
  const cache = placeIn(rowGroups.cache, `${key}\0\0`);
  return sideFiles.getInParts(file, { name: 'seriesIndex', key }, (read, onDamaged) =>
    readSeriesDirectory(read, table, { rowGroups: groups, cache, onDamaged }),
  );
}

/**
 * Returns the groups of a file that have rows. It may leave out those that aren't chosen. The footer is read when rows
 * are, unless the series index has to be compared with it.
 */
export async function openPointFile(
  context: ScanContext,
  file: TableFile,
  open: () => Promise<StoredRows>,
  { name: table, columns }: Pick<TableSnapshot, 'name' | 'columns'>,
  choose?: GroupChoice,
): Promise<PointGroup[]> {
  const { key } = sourceOf(file);
  const isAsWritten = key === fileId(file.source);
  const directory = isAsWritten ? await indexOfFile(context, file, table) : undefined;
  const names = directory && choose?.metricNames?.();
  if (names && !directory.mayHave(names)) return [];
  const own = directory?.open();
  if (!own?.isComplete) {
    const { groups, isAltered } = await open();
    // An index knows only the set of names, which stays the same if two columns exchange theirs.
    const index = isAltered ? undefined : isAsWritten ? own : (await indexOfFile(context, file, table, groups))?.open();
    const all = groups.map((rows, i) => pointGroupOf(table, rows, index?.group(i)));
    const chosen = choose && index?.isComplete ? await choose(index) : [...all.keys()];
    return chosen.filter((i) => groups[i]!.rows > 0).map((i) => all[i]!);
  }
  const chosen = choose ? await choose(own) : own.groupsWith(() => true);
  const groupAt = indexedGroups(context.rowGroups, file, open, { name: table, columns }, own, chosen);
  return chosen.map((ordinal) => groupAt(ordinal, own.group(ordinal)));
}

/** Up to this many consecutive groups are opened together, because one request then has the metadata of all. */
const openedTogetherMax = 32;

/** A plan keeps the groups of thousands of files. So they refer neither to the index's directory nor to opened rows. */
function indexedGroups(
  rowGroups: ScanContext['rowGroups'],
  file: TableFile,
  open: () => Promise<StoredRows>,
  { name: table, columns }: Pick<TableSnapshot, 'name' | 'columns'>,
  { footer, count }: SeriesIndexFile,
  chosen: readonly number[],
): (ordinal: number, stored: PointGroup['stored']) => PointGroup {
  const { key } = sourceOf(file);
  const { length } = chosen;
  const areNeighbours = length > 1 && length <= openedTogetherMax && chosen.at(-1)! - chosen[0]! < length;
  let cached: Promise<void> | undefined;
  const openGroup = async (ordinal: number) => {
    if (footer?.fileBytes === file.bytes && !isFetchedWhole(file)) {
      const single = (one: number) => rowGroups.singleOfFile(file, columns, footer, one);
      if (areNeighbours) cached ??= Promise.all(chosen.map(single)).then(() => {});
      await cached;
      return single(ordinal);
    }
    const { groups } = await open();
    if (groups.length === count) return groups[ordinal]!;
    throw new ParquetError(
      `the series index of ${key} belongs to another file; delete it, and maintenance builds it again`,
    );
  };
  return (ordinal, stored) => ({
    table,
    stored,
    open: () => openGroup(ordinal),
    cache: placeIn(rowGroups.cache, `${key}\0${ordinal}\0\0`),
  });
}
