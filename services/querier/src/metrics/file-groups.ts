// The row groups of a file of metrics. With a series index, only those that a selector needs are looked at.

import type { RowGroup } from '@signaldb/columns';
import {
  type GroupChoice,
  openSeriesIndex,
  type PointGroup,
  pointGroupOf,
  type SeriesIndexFile,
} from '@signaldb/metric-engine';
import { ParquetError } from '@signaldb/parquet';
import type { Cache } from '@signaldb/runtime/cache';
import { isSortedFile } from '@signaldb/tables';
import { fileId, type TableFile } from '../files/table-file.ts';
import { type StoredRows, sourceOf } from '../row-groups/row-groups.ts';
import type { ScanContext } from '../row-groups/scan-tables.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';

/** Returns the groups of a file that have rows. It may leave out those that aren't chosen. */
export type FileGroups = (choose?: GroupChoice) => Promise<PointGroup[]>;

const placeIn = (cache: Cache, prefix: string): PointGroup['cache'] => ({
  derived: (key, make) => cache.memo(prefix + key, make, ({ bytes }) => bytes).value,
  known: (key) => cache.get(prefix + key),
});

/** Opens a file. Its footer is read when rows are, unless the series index has to be compared with it. */
export async function openPointFile(
  { rowGroups, sideFiles }: ScanContext,
  file: TableFile,
  open: () => Promise<StoredRows>,
  { name: table, columns }: Pick<TableSnapshot, 'name' | 'columns'>,
): Promise<FileGroups> {
  const { key } = sourceOf(file);
  const cache = placeIn(rowGroups.cache, `${key}\0\0`);
  const indexFor = (groups?: readonly RowGroup[]) =>
    file.source.kind === 'object' && isSortedFile(file.source.uri)
      ? sideFiles.getInParts(file, { name: 'seriesIndex', key }, (read, onDamaged) =>
          openSeriesIndex(read, table, { rowGroups: groups, cache, onDamaged }),
        )
      : undefined;
  const isAsWritten = key === fileId(file.source);
  const own = isAsWritten ? await indexFor() : undefined;
  if (!own?.isComplete) {
    const { groups, isAltered } = await open();
    // An index knows only the set of names, which stays the same if two columns exchange theirs.
    const index = isAltered ? undefined : isAsWritten ? own : await indexFor(groups);
    const all = groups.map((rows, i) => pointGroupOf(table, rows, index?.group(i)));
    return async (choose) => {
      const chosen = choose && index?.isComplete ? await choose(index) : [...all.keys()];
      return chosen.filter((i) => groups[i]!.rows > 0).map((i) => all[i]!);
    };
  }
  const openGroup = async ({ footer, count }: SeriesIndexFile, ordinal: number) => {
    if (footer?.fileBytes === file.bytes) return rowGroups.singleOfFile(file, columns, footer, ordinal);
    const { groups } = await open();
    if (groups.length === count) return groups[ordinal]!;
    throw new ParquetError(
      `the series index of ${key} belongs to another file; delete it, and maintenance builds it again`,
    );
  };
  const groupAt = (ordinal: number): PointGroup => {
    let opening: Promise<RowGroup> | undefined;
    return {
      table,
      stored: own.group(ordinal),
      open() {
        opening ??= openGroup(own, ordinal);
        return opening;
      },
      cache: placeIn(rowGroups.cache, `${key}\0${ordinal}\0\0`),
    };
  };
  return async (choose) => (choose ? await choose(own) : own.groupsWith(() => true)).map(groupAt);
}
