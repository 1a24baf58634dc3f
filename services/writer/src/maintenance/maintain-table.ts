import type { MaintainedTable } from '../table/maintained-table.ts';
import { forgetRestored } from '../table/restored-rows.ts';
import type { MaintenanceContext } from '../writer-context.ts';
import { BundleNotes, updateBundles } from './bundles/update-bundles.ts';
import { CompactionNotes, compactTable } from './compaction/compaction.ts';
import { expireRows } from './expire-rows.ts';
import type { StoredTimes } from './file-times.ts';
import { MissingManifestsError } from './missing-manifests.ts';
import { findOrphans } from './orphans.ts';
import { findExpired, removeExpired } from './retention.ts';
import { countExpiring, expireOldSnapshots, expiryDelayMs } from './snapshots.ts';
import { TraceIndexNotes, updateTraceIndex } from './trace-index/update-index.ts';

/** What is remembered about a table between two visits. */
export class Visits {
  readonly compaction = new CompactionNotes();
  readonly traceIndex = new TraceIndexNotes();
  readonly bundles = new BundleNotes();
  /** The table's metadata file after the last visit that found nothing more to do. */
  done: string | undefined;
  /** Whether the last visit stopped at a limit, so that there may be more files to compact or to index. */
  isBehind = false;
  /** When the last search for old rows and snapshots was, by `performance.now()`. */
  lookedMs = Number.NEGATIVE_INFINITY;
  /** When the next search of the table's folder is, by `performance.now()`. */
  searchAtMs: number;
  /** The keys of files that the last search found unused. If the next search finds them too, they are deleted. */
  unused: ReadonlySet<string> = new Set();
  readonly stored: StoredTimes = new Map();
  /** The files that were checked for rows whose condition has a shorter retention. */
  readonly checked = new Set<string>();
  /** When each warning for the operator was last logged, by `performance.now()`. */
  readonly warned = new Map<string, number>();
  /** The failures of a table that has a problem of its own, and when its maintenance is tried again. */
  failures = 0;
  retryAtMs = 0;

  constructor(orphanIntervalMs: number) {
    // The searches of different tables are spread over time, also after a restart.
    this.searchAtMs = performance.now() + Math.random() * orphanIntervalMs;
  }
}

/** How often a table without new commits is visited, because its rows and snapshots get older. */
const unchangedMs = 600_000;
const warningIntervalMs = 3_600_000;
/** How many groups of files are compacted in one visit, so that other tables get their turn. */
const groupsMax = 8;
/** The same for the time in which files are rewritten for rules with conditions. */
const expiringMsMax = 20_000;

/** Whether there may be anything to do in a visit. */
export const isDue = ({ state }: MaintainedTable, visits: Visits): boolean =>
  visits.done === undefined ||
  visits.done !== state.base['metadata-location'] ||
  performance.now() - visits.lookedMs >= unchangedMs;

/** Does what a table needs now. Throws errors; the next visit tries again. */
export async function maintainTable(
  context: MaintenanceContext,
  table: MaintainedTable,
  visits: Visits,
): Promise<void> {
  const { config, now } = context;
  visits.lookedMs = performance.now();
  // Even if the limits can't be applied to the table, its small files have to be compacted.
  const retention = await settled(removeOldRows(context, table, visits));
  // Even if files can't be compacted, old snapshots have to expire.
  let groups = 0;
  const seenSnapshot = table.state.metadata['current-snapshot-id'];
  const compactSome = async () => {
    while (groups < groupsMax && (await compactTable(context, table, visits.compaction))) groups++;
  };
  const compaction = await settled(compactSome());
  const indexing = await settled(updateTraceIndex(context, table, visits.traceIndex, visits.compaction.isByHand));
  const bundling = await settled(updateBundles(context, table, visits.bundles, groups < groupsMax));
  visits.isBehind =
    groups === groupsMax || [indexing, bundling].some((step) => step.status === 'fulfilled' && step.value);
  const warnOfDamage = (error: unknown) => {
    if (!(error instanceof MissingManifestsError)) throw error;
    warnRarely(context, table, visits, 'old data files of a damaged table cannot be deleted', error);
  };
  const delayMs = visits.compaction.isByHand ? 0 : expiryDelayMs(context, table);
  if (countExpiring(table.state.metadata, config, now() - delayMs) > 0)
    await expireOldSnapshots(context, table).catch(warnOfDamage);
  await forgetRestored(context, table);
  if (config.orphanIntervalMs > 0 && performance.now() >= visits.searchAtMs)
    await deleteOrphans(context, table, visits).catch(warnOfDamage);
  if (compaction.status === 'rejected') throw compaction.reason;
  if (indexing.status === 'rejected') throw indexing.reason;
  if (bundling.status === 'rejected') throw bundling.reason;
  if (retention.status === 'rejected') {
    if (!(retention.reason instanceof RangeError)) throw retention.reason;
    warnRarely(context, table, visits, 'the retention of a table cannot be applied', retention.reason);
  }
  // Compaction hasn't seen the files of a commit that came during the visit.
  const isUnchanged = table.state.metadata['current-snapshot-id'] === seenSnapshot;
  const isCompact = isUnchanged && groups === 0 && !visits.isBehind && !visits.compaction.awaitsIdle;
  const isDone = isCompact && (retention.status === 'rejected' || !retention.value);
  visits.done = isDone ? table.state.base['metadata-location'] : undefined;
}

/**
 * Warns of a problem that an operator has to correct. Each visit of the table may find it again, so this is limited.
 */
function warnRarely(
  { logger }: MaintenanceContext,
  table: MaintainedTable,
  { warned }: Visits,
  message: string,
  err: Error,
): void {
  if (performance.now() - (warned.get(message) ?? Number.NEGATIVE_INFINITY) < warningIntervalMs) return;
  warned.set(message, performance.now());
  logger.warn({ err, tenant: table.tenant, table: table.name }, message);
}

const settled = async <T>(promise: Promise<T>): Promise<PromiseSettledResult<T>> =>
  (await Promise.allSettled([promise]))[0];

/** Returns whether there were any. */
async function removeOldRows(context: MaintenanceContext, table: MaintainedTable, visits: Visits): Promise<boolean> {
  const expired = await findExpired(context, table, context.now(), visits.stored);
  if (expired.files.length > 0) await removeExpired(context, table, expired);
  const rows = await expireRows(context, table, { checked: visits.checked, msMax: expiringMsMax });
  if (rows.problems.length > 0) {
    const error = new RangeError(rows.problems.join('; '));
    warnRarely(context, table, visits, 'a retention rule with a condition cannot be applied, so rows are kept', error);
  }
  return expired.files.length > 0 || rows.files > 0 || rows.hasMore;
}

/**
 * Deletes files that two searches have found unused. The time between them is long enough for queries that still read
 * such files. So nothing is deleted if a clock was changed and new files seemed to be old.
 */
async function deleteOrphans(context: MaintenanceContext, table: MaintainedTable, visits: Visits): Promise<void> {
  const { config, store, stopping, logger } = context;
  // If the search fails, perhaps because another table of the tenant is damaged, it isn't part of the next visits.
  visits.searchAtMs = performance.now() + config.deleteGraceMs;
  const found = await findOrphans(context, table);
  const orphans = found.filter(({ key }) => visits.unused.has(key));
  visits.unused = new Set(found.map(({ key }) => key));
  const isSuspicious = orphans.length < found.length;
  const pauseMs = isSuspicious ? config.deleteGraceMs : config.orphanIntervalMs;
  visits.searchAtMs = performance.now() + pauseMs;
  if (orphans.length === 0) return;
  await store.delete(
    orphans.map(({ key }) => key),
    { signal: stopping },
  );
  const bytes = orphans.reduce((sum, { size }) => sum + size, 0);
  logger.info(
    { tenant: table.tenant, table: table.name, files: orphans.length, bytes },
    'deleted files that the table did not refer to',
  );
}
