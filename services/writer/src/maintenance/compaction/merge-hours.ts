// Merges the files of finished hours of a signal's table. The new files belong to a second partition spec, by day. New
// rows are still partitioned by hour, which stays the table's default.
import { randomUUID } from 'node:crypto';
import {
  changeTable,
  currentSnapshot,
  type DataFile,
  defaultSpec,
  deserializeValue,
  mayDeleteFiles,
  type TableMetadata,
  totalRows,
} from '@signaldb/iceberg';
import { ParquetError } from '@signaldb/parquet';
import { isSortedFile } from '@signaldb/tables';
import { daySpecOf, isOfFormerSpec, isOfMergedHours, partitioningOf } from '../../columns/partitioning.ts';
import { discardColdFiles, storeSources } from '../../commit/cold-files.ts';
import type { Source } from '../../commit/sources.ts';
import { expectRewritable, NotRewritableError } from '../../files/foreign-files.ts';
import { ScratchFiles } from '../../files/scratch-files.ts';
import { isBuiltFromFile } from '../../side-files/kinds.ts';
import { commitTo, type MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { commitReplacement } from '../rewrite/commit-replacement.ts';
import { builtSideFiles } from './add-side-files.ts';
import { chooseMerges, filesOf, type Hours, hourMs, hoursPerDay, type Merge } from './choose-hours.ts';
import { download, sourcesToJoin } from './combine-files.ts';
import { FormerEncodingError, seriesOrderOf, sortSeries, streamOrderOf } from './sort-series.ts';
import { retentionOf } from './table-retention.ts';

/**
 * What a row of metrics counts for in a day. Sorted samples take far less, but a query for one hour decodes all merged
 * hours of its series.
 */
const seriesRowBytes = 8;
/** Six hours of metrics may be this many times larger, because a long range reads a page of each run for each series. */
const seriesShortFactor = 4;

/** The side files that are built again. Hourly summaries repeat their groups, so one for all hours is smaller. */
const rebuiltSideFiles = ['spanSummary'];

/** The merges that are possible among the small files of a table. */
export function findMerges(
  { config, now }: Pick<MaintenanceContext, 'config' | 'now'>,
  table: MaintainedTable,
  small: readonly DataFile[],
): Iterable<Merge> {
  const { metadata, signal } = table.state;
  const { mergedHoursBytesMax: bytesMax } = config;
  if (!signal || partitioningOf(metadata).kind !== 'hour') return [];
  // An equality delete of an hour's partition wouldn't apply to a day's files.
  if (Number(currentSnapshot(metadata)?.summary['total-equality-deletes'] ?? 0) > 0) return [];
  const hasSeries = 'seriesBy' in signal.order;
  const retention = retentionOf(config, table);
  if (!retention || (hasSeries && !seriesOrderOf(table))) return [];
  const files = small.filter(
    (file) =>
      (!isOfFormerSpec(file, metadata) || isOfMergedHours(file, metadata)) &&
      (!hasSeries || isSortedFile(file['file-path'])),
  );
  const limits = hasSeries
    ? { rowsMax: bytesMax / seriesRowBytes, shortBytesMax: bytesMax * seriesShortFactor }
    : { rowsMax: Infinity };
  const hoursOf = (file: DataFile) => hoursOfFile(file, metadata);
  return chooseMerges(files, { nowMs: now(), bytesMax, ...limits, retention, hoursOf });
}

function hoursOfFile(file: DataFile, metadata: TableMetadata): Hours {
  const value = Number(file.partition[0]);
  if (!isOfFormerSpec(file, metadata)) return [value, value];
  const hourAt = (side: 'lower-bounds' | 'upper-bounds') => {
    const bound = file[side]?.get(defaultSpec(metadata).fields[0]!['source-id']);
    return bound && Math.floor(Number(deserializeValue('timestamptz', bound)) / 1000 / hourMs);
  };
  return [hourAt('lower-bounds') ?? value * hoursPerDay, hourAt('upper-bounds') ?? (value + 1) * hoursPerDay - 1];
}

/** Replaces the runs with one, in a single commit. Throws like `sortSeries`, and ParquetError. */
export async function mergeHours(context: MaintenanceContext, table: MaintainedTable, merge: Merge): Promise<void> {
  const target = { specId: await daySpecId(context, table), partition: [merge.day] };
  if (seriesOrderOf(table)) return sortSeries(context, table, merge.runs, target);
  if (!streamOrderOf(table)) return concatenate(context, table, merge, target);
  await sortSeries(context, table, merge.runs, target).catch((error) => {
    // Row groups with former encodings or types can still be copied.
    if (!(error instanceof FormerEncodingError || error instanceof NotRewritableError)) throw error;
    return concatenate(context, table, merge, target);
  });
}

/** Adds the partition spec to the table if it is missing. */
async function daySpecId(context: MaintenanceContext, table: MaintainedTable): Promise<number> {
  if (!daySpecOf(table.state.metadata))
    await commitTo(context, table, ({ catalog, ns, table: name }) =>
      changeTable(catalog, ns, name, randomUUID(), (base) => {
        if (daySpecOf(base) || partitioningOf(base).kind !== 'hour') return undefined;
        const lastId = base['last-partition-id'];
        const field = { ...defaultSpec(base).fields[0]!, 'field-id': lastId + 1, name: 'time_day', transform: 'day' };
        const specId = Math.max(...base['partition-specs'].map((spec) => spec['spec-id'])) + 1;
        return {
          requirements: [{ type: 'assert-last-assigned-partition-id', 'last-assigned-partition-id': lastId }],
          updates: [{ action: 'add-spec', spec: { 'spec-id': specId, fields: [field] } }],
        };
      }),
    );
  const spec = daySpecOf(table.state.metadata);
  if (!spec) throw new ParquetError('the table is no longer partitioned by hour');
  return spec['spec-id'];
}

/** Copies the row groups as they are, and merges the side files or builds them again. */
async function concatenate(
  context: MaintenanceContext,
  table: MaintainedTable,
  merge: Merge,
  target: Pick<Source, 'specId' | 'partition'>,
): Promise<void> {
  await using scratch = new ScratchFiles(context);
  const { metadata, signal, version } = table.state;
  const remove = filesOf(merge);
  // A merged file has a side file only if all its parts have it, and these can't be added later.
  const required = Object.keys(signal!.sideFiles).filter((name) => !isBuiltFromFile(name));
  // Side files that nobody deletes would outlive their data.
  const rebuilt = mayDeleteFiles(metadata) ? rebuiltSideFiles.filter((name) => name in signal!.sideFiles) : [];
  const sources: Source[] = [];
  for (const file of remove) {
    const local = await download(context, table, metadata, file, scratch);
    expectRewritable(local);
    const own = local.isOwn ? await sourcesToJoin(context, version, [local], scratch) : undefined;
    if (!own?.every(({ sideFiles }) => required.every((name) => sideFiles.includes(name))))
      throw new NotRewritableError(file['file-path'], 'another engine has written it, or it lacks its index');
    for (const source of own)
      sources.push({ ...source, ...target, sideFiles: source.sideFiles.filter((name) => !rebuilt.includes(name)) });
  }
  const addSideFiles = builtSideFiles(context, table, rebuilt);
  const cold = await storeSources(context, metadata, sources, { addSideFiles });
  const rows = totalRows(cold.map(({ dataFile }) => dataFile));
  if (cold.length >= remove.length || rows !== totalRows(remove)) {
    await discardColdFiles(context, cold);
    throw new ParquetError(`${remove.length} files would become ${cold.length}, with ${rows} rows`);
  }
  // With `applied`, the commit fails if any delete file has appeared for the old partitions.
  await commitReplacement(context, table, cold, { remove, applied: new Set() });
  const about = { tenant: table.tenant, table: table.name, files: remove.length, into: cold.length, rows };
  context.logger.debug(about, 'merged hours');
}
