// The files and batches of the tables of metrics, as row groups for the metric engine.
import { type GroupChoice, type PointGroup, pointGroupOf } from '@signaldb/metric-engine';
import { overlaps, type TimeRange } from '@signaldb/query-kit/time';
import { fileId, type TableFile } from '../files/table-file.ts';
import { allGroups, type GroupOpener, type ScanContext, type TenantTables } from '../row-groups/scan-tables.ts';
import { type FileGroups, openPointFile } from './file-groups.ts';

/** Only writers of version 0.3 list metrics as batches. */
const isBatch = ({ source, generation }: TableFile): boolean => source.kind === 'batch' && !generation;

/** Opens all listed batches. They stay in the cache, because rules read the same ones many times a second. */
async function groupsOfBatches({ rowGroups }: ScanContext, { tables, open }: TenantTables) {
  const keyOf = ({ source }: TableFile) => `${fileId(source)}\0points`;
  const listed = [...tables.values()].flatMap(({ files }) => files.filter(isBatch));
  const known = new Map(listed.map((file) => [file, rowGroups.cache.get<PointGroup>(keyOf(file))]));
  const fetched = await open<PointGroup>({
    isWanted: (file) => isBatch(file) && !known.get(file),
    ofBatch: (file, batch, table) => [
      rowGroups.cache.set(keyOf(file), pointGroupOf(table, rowGroups.ofBatch(file, batch)), file.bytes),
    ],
    ofFile: async () => [],
  });
  return listed
    .filter(({ rows }) => rows > 0)
    .map((file) => ({ file, group: known.get(file) ?? fetched.get(file)![0]! }));
}

/** Returns a function for the groups that may have rows of some times. Files are opened when a selector needs them. */
export function pointGroups(
  context: ScanContext,
  listed: TenantTables,
): (times: TimeRange, choose?: GroupChoice) => Promise<PointGroup[]> {
  const opened = new Map<TableFile, Promise<FileGroups>>();
  const openerFor = (choose?: GroupChoice): GroupOpener<PointGroup> => ({
    ofBatch: () => [],
    async ofFile(file, open, table) {
      if (!opened.has(file)) opened.set(file, openPointFile(context, file, open, listed.tables.get(table)!));
      return (await opened.get(file)!)(choose);
    },
  });
  let batches: ReturnType<typeof groupsOfBatches> | undefined;
  const outsideHeads = [...listed.tables.values()].flatMap(({ files }) => files.filter((file) => !file.generation));
  return async (times, choose) => {
    if (!outsideHeads.some((file) => isBatch(file) || overlaps(file.times, times))) return [];
    // Writers keep a listed batch for a short time only, so the first selector fetches all of them.
    batches ??= groupsOfBatches(context, listed);
    const files = listed.open({
      ...openerFor(choose),
      isWanted: (file) => file.source.kind !== 'batch' && !file.generation && overlaps(file.times, times),
    });
    const [ofBatches, ofFiles] = await Promise.all([batches, files]);
    const recent = ofBatches.filter(({ file }) => overlaps(file.times, times));
    return [...allGroups(ofFiles), ...recent.map(({ group }) => group)];
  };
}
