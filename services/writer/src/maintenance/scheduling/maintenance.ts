// Maintains the tables that this writer is responsible for, in the background: removes old rows, combines small files,
// expires old snapshots, and deletes files that aren't needed any more.

import { join } from 'node:path';
import { currentSnapshot, FilesChangedError } from '@signaldb/iceberg';
import { backoffMs, everyTick } from '@signaldb/runtime/async';
import { Deletions } from '../../files/deletions.ts';
import { isTransient } from '../../pacing/retry-budget.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { TableSet } from '../../table/table-set.ts';
import type { MaintenanceContext, WriterContext } from '../../writer-context.ts';
import { allTables } from '../all-tables.ts';
import { retireColumns } from '../cleanup/retire-columns.ts';
import { SavedDeletions } from '../cleanup/saved-deletions.ts';
import { countExpiring } from '../cleanup/snapshots.ts';
import { tableRowsMin } from '../index/update-roll-ups.ts';
import { type FailedTries, restoreSetAside } from '../restore-set-aside.ts';
import { TableSizes } from '../retention/table-sizes.ts';
import type { TableBacklog } from './backlog.ts';
import { Bursts } from './bursts.ts';
import { DormantTenants } from './dormant-tenants.ts';
import { isDue, maintainTable } from './maintain-table.ts';
import type { Shard } from './maintainer.ts';
import { StoreSpace } from './store-space.ts';
import { Visits } from './visits.ts';
import { createWorker, inWorkers, type MaintenanceWorker } from './workers.ts';

export interface Maintenance {
  readonly context: MaintenanceContext;
  /** Maintains all tables now. If a round is running, another one follows it, because that one may have missed something. */
  run(): Promise<void>;
  /** The visited tables for which this writer is still responsible. */
  backlog(): TableBacklog[];
  close(): Promise<void>;
}

export interface MaintenanceOptions {
  readonly context: WriterContext;
  readonly tables: TableSet;
  readonly dataDir: string;
  /** Whether this writer is responsible for a table. Exactly one writer is responsible for each table. */
  readonly isOwn: (tenant: string, table: string) => boolean;
  /** This writer's shard among those that divide the hours of a table once it is large. */
  readonly shardOf?: (table: string) => Shard | undefined;
  /** Default: 1. */
  readonly tablesAtOnce?: number;
}

/** The pause after a table's first failure. It doubles with each further failure, up to the maximum. */
const failureBackoff = { firstMs: 60_000, maxMs: 3_600_000 };
const burstCheckMs = 1000;

interface VisitOptions {
  readonly isForced: boolean;
  readonly isGone?: () => Promise<boolean>;
  /** Other engines may have changed the table since the last commit of this writer. */
  readonly isStale?: boolean;
  readonly hasBurstEnded?: boolean;
}

export function startMaintenance(options: MaintenanceOptions): Maintenance {
  const { context, tables, dataDir, isOwn, tablesAtOnce = 1 } = options;
  const { config, logger, metrics } = context;
  const stop = new AbortController();
  const stopping = AbortSignal.any([context.stopping, stop.signal]);
  const workers = Array.from({ length: tablesAtOnce }, () => createWorker(config.encoderThreads > 0));
  const deletions = new Deletions(context.store, config.deleteGraceMs);
  const own = { ...context, stopping, ...workers[0]!, deletions };
  const space = new StoreSpace(context);
  const room = { workers, hasRoom: () => !context.guard.isShort && !space.isShort };
  const sizes = new TableSizes(own);
  const saved = space.dir === undefined ? undefined : new SavedDeletions(own, join(dataDir, 'deletions.json'));
  /** By the UUIDs of the tables. */
  const visits = new Map<string, Visits>();
  const namesOfVisits = new WeakMap<Visits, Pick<TableBacklog, 'tenant' | 'name'>>();
  /** A small table's work costs less than the further visits would. */
  const shardOf = ({ name, state }: MaintainedTable): Shard | undefined =>
    state.signal && Number(currentSnapshot(state.metadata)?.summary['total-records']) >= tableRowsMin
      ? options.shardOf?.(name)
      : undefined;
  const mayDivide = (name: string): boolean => options.shardOf?.(name) !== undefined;
  const takesPart = (table: MaintainedTable): boolean =>
    isOwn(table.tenant, table.name) || shardOf(table) !== undefined;

  const failed: FailedTries = new Map();
  /** The UUIDs of signals' tables that were dropped. They stay open here until rows arrive again. */
  const dropped = new Set<string>();

  const bursts = new Bursts(tables);
  const dormant = new DormantTenants();
  let allVisitedMs = Number.NEGATIVE_INFINITY;
  let roundEndedMs = Number.NEGATIVE_INFINITY;
  let uploadsCleanedMs = Number.NEGATIVE_INFINITY;
  /** Whether a table has more to compact than its visit took. The next round then doesn't wait for the interval. */
  let isBehind = false;
  let running: Promise<void> | undefined;

  /**
   * User tables may be dropped. If nothing was written to one for a round, this asks the catalog whether it still
   * exists, and otherwise forgets it.
   */
  async function forgetDropped(): Promise<void> {
    for (const table of tables.all()) {
      if (stopping.aborted) return;
      if (table.uuid !== undefined && table.isIdle && visits.has(table.uuid)) await table.drops.checkGone();
    }
    tables.forgetGone();
  }

  async function round(isWhole: boolean): Promise<void> {
    const afterBurst = bursts.ended();
    if (!context.overload.postponesWork) bursts.forget();
    isBehind = false;
    await forgetDropped();
    const allTablesMs = Math.min(config.allTablesIntervalMs, space.pace.allTablesMs);
    const visitsAll = isWhole || performance.now() - allVisitedMs >= allTablesMs;
    if (visitsAll) dropped.clear();
    const isThere = ({ state }: MaintainedTable) => !dropped.has(state.metadata['table-uuid']);
    const open = [...tables.all()].filter((table) => table.state.isConfirmed && !table.drops.isGone && isThere(table));
    if (visitsAll) await sizes.survey();
    else sizes.update(open);
    await inWorkers(open.values(), room, async (table, worker) => {
      if (stopping.aborted) return;
      const isGone = () => table.drops.checkGone();
      const how = { isForced: isWhole, isGone, isStale: visitsAll, hasBurstEnded: afterBurst.has(table) };
      // Others may have made the table large since this writer's last commit.
      if (visitsAll && !takesPart(table) && mayDivide(table.name)) await catchUp(table);
      if (takesPart(table)) await visit(table, worker, how);
      else visits.get(table.state.metadata['table-uuid'])?.assign(false, undefined);
      await retireColumns(own, table).catch((err) => {
        if (!stopping.aborted) logger.warn({ err, tenant: table.tenant, table: table.name }, 'cannot retire columns');
      });
    });
    if (stopping.aborted) return;
    // If other writers have created a dropped table again, it is one of the others.
    if (visitsAll) await visitOthers(open.filter(isThere), isWhole);
    const areUploadsDue =
      config.orphanIntervalMs > 0 && performance.now() - uploadsCleanedMs >= config.orphanIntervalMs;
    if (areUploadsDue && isOwn('', 'uploads')) await cleanUploads();
    await restoreSetAside(own, { tables, isOwn, failed }).catch((error) => {
      if (!stopping.aborted) logger.warn({ err: error }, 'rows that were set aside cannot be listed');
    });
    await deletions.run(stopping, space.deleteGraceMsMax).catch((error) => {
      if (!stopping.aborted) logger.warn({ err: error }, 'files could not be deleted, left for the next round');
    });
    if (!isWhole) tables.closeIdle(config.maintenanceIntervalMs, isSettled);
  }

  /** Reads the commits of other writers. After a failure, a later round tries again. */
  async function catchUp({ tenant, name, state, catalogLock }: MaintainedTable): Promise<void> {
    try {
      await catalogLock.run(() => state.catchUp());
    } catch (err) {
      if (!stopping.aborted) logger.warn({ err, tenant, table: name }, 'a table cannot be reloaded for maintenance');
    }
  }

  /** Whether this writer has no maintenance left to do for a table. */
  function isSettled(table: MaintainedTable): boolean {
    const { state } = table;
    if (!state.isOpen || !takesPart(table)) return true;
    return visits.get(state.metadata['table-uuid'])?.done === state.base['metadata-location'];
  }

  async function cleanUploads(): Promise<void> {
    uploadsCleanedMs = performance.now();
    try {
      const count = await context.store.deleteAbandonedUploads(new Date(context.now() - config.orphanAgeMsMin), {
        signal: stopping,
      });
      if (count > 0) logger.info({ count }, 'deleted what remained of abandoned uploads');
    } catch (error) {
      if (!stopping.aborted) logger.info({ err: error }, 'abandoned uploads cannot be deleted');
    }
  }

  /** Visits the tables that this writer doesn't write to. */
  async function visitOthers(open: readonly MaintainedTable[], isForced: boolean): Promise<void> {
    allVisitedMs = performance.now();
    const known = new Set(open.map((table) => table.state.metadata['table-uuid']));
    const names = new Set(open.map(({ tenant, name }) => `${tenant}/${name}`));
    const awake = new Set([...open.map(({ tenant }) => tenant), ...sizes.largeTenants]);
    if (isForced || space.isShort) dormant.clear();
    const leftOut = dormant.beginRound(awake);
    for (const uuid of [...leftOut.values()].flat()) known.add(uuid);
    const visited = new Map<string, string[]>();
    const others = allTables(own, {
      isTenantLeftOut(tenant) {
        if (!leftOut.has(tenant)) visited.set(tenant, []);
        return leftOut.has(tenant);
      },
      isLeftOut: (tenant, name) => names.has(`${tenant}/${name}`) || !(isOwn(tenant, name) || mayDivide(name)),
      onFailure(err, tenant, table) {
        awake.add(tenant);
        logger.warn({ err, tenant, table }, 'a table cannot be maintained');
      },
    });
    try {
      await inWorkers(others, room, async (table, worker) => {
        const { 'table-uuid': uuid } = table.state.metadata;
        if (!takesPart(table)) return;
        known.add(uuid);
        visited.get(table.tenant)!.push(uuid);
        const wasSettled = isSettled(table);
        await visit(table, worker, { isForced });
        if (!wasSettled || !isSettled(table)) awake.add(table.tenant);
        if (visits.get(uuid)!.isBehind) allVisitedMs = Number.NEGATIVE_INFINITY;
        context.keys.forget(uuid); // this memory is only for tables that are written to
      });
      for (const [tenant, uuids] of visited) if (!awake.has(tenant)) dormant.add(tenant, uuids);
      for (const uuid of visits.keys()) if (!known.has(uuid)) visits.delete(uuid);
    } catch (error) {
      if (!stopping.aborted) logger.warn({ err: error }, 'the tables cannot be listed for maintenance');
    }
  }

  async function visit(table: MaintainedTable, worker: MaintenanceWorker, options: VisitOptions): Promise<void> {
    const { isForced, isGone, isStale = false, hasBurstEnded = false } = options;
    const uuid = table.state.metadata['table-uuid'];
    const known = visits.get(uuid) ?? new Visits(config.orphanIntervalMs);
    visits.set(uuid, known);
    namesOfVisits.set(known, { tenant: table.tenant, name: table.name });
    known.behind.clear();
    // A compaction that has failed for lack of space must not delay the retention that would free some.
    const isPaused =
      Math.min(known.retryAtMs, Math.max(0, known.lookedMs) + space.pace.allTablesMs) > performance.now();
    if (isPaused && !isStale) return;
    try {
      if (isStale && !(await table.catalogLock.run(() => table.state.catchUp()))) {
        dropped.add(uuid);
        return;
      }
      known.assign(isOwn(table.tenant, table.name), shardOf(table));
      if (!known.isMaintainer && !known.compaction.isOwn) return;
      await saved?.resume(table);
      const current = sizes.configFor(space.configOf(table.state.signal !== undefined));
      const canFree =
        known.isMaintainer &&
        (sizes.isTooLarge(table) || (space.isShort && countExpiring(table.state, current, context.now()) > 0));
      if (isPaused || (!isForced && !canFree && !isDue(table, known))) return;
      if (context.guard.isShort) await Promise.all([worker.database.close(), worker.jobs.close()]);
      await context.guard.room(stopping);
      known.compaction.isManual = isForced;
      known.compaction.hasBurstEnded = hasBurstEnded;
      // Compaction also saves space.
      const overload = space.isShort || sizes.isTooLarge(table) ? undefined : context.overload;
      await maintainTable({ ...own, ...worker, config: current, overload }, table, known);
      isBehind ||= known.isBehind && config.maintenanceIntervalMs > 0;
      known.failures = 0;
    } catch (error) {
      known.done = undefined;
      if (stopping.aborted || isPaused || (await isGone?.())) return;
      // Retention or a merge of another writer has replaced the files.
      if (known.compaction.isOwn && error instanceof FilesChangedError) return catchUp(table);
      metrics.failed('maintenance');
      const retryMs = isTransient(error) ? 0 : Math.round(backoffMs(known.failures++, failureBackoff));
      known.retryAtMs = performance.now() + retryMs;
      logger.warn(
        { err: error, tenant: table.tenant, table: table.name, retryMs },
        'maintenance of a table failed and will be tried again',
      );
    }
  }

  const run = (isWhole: boolean) => {
    running ??= round(isWhole)
      .finally(() => Promise.all(workers.flatMap(({ database, jobs }) => [database.close(), jobs.closeIfIdle()])))
      .finally(() => saved?.save())
      .finally(() => {
        running = undefined;
        roundEndedMs = performance.now();
      });
    return running;
  };
  let next: Promise<void> | undefined;
  const runAnew = async (): Promise<void> => {
    await running;
    next = undefined;
    if (!stopping.aborted) await run(true);
  };
  const isTimed = config.maintenanceIntervalMs > 0;
  const rounds = isTimed ? setInterval(() => void run(false), config.maintenanceIntervalMs).unref() : undefined;
  let wasPostponed = false;
  const check = async (): Promise<void> => {
    await space.measure();
    if (stopping.aborted) return;
    if (space.isShort) void context.hotFiles.purge(space.pace.graceMs);
    const isEarly = space.isShort && performance.now() - roundEndedMs >= space.pace.roundMs;
    const isPostponed = context.overload.postponesWork;
    // Start a round as soon as an overload ends, because periodic overloads could coincide with every timed round.
    const isResumed = wasPostponed && !isPostponed;
    wasPostponed = isPostponed;
    if ((bursts.check() && !isPostponed) || isBehind || isEarly || isResumed) await run(false);
  };
  const checks = isTimed ? everyTick(burstCheckMs, () => void check()) : undefined;
  return {
    context: own,
    run() {
      next ??= runAnew();
      return next;
    },
    backlog: () =>
      [...visits].flatMap(([uuid, own]) => {
        const { tenant, name } = namesOfVisits.get(own)!;
        if ((isOwn(tenant, name) || (own.compaction.isOwn && mayDivide(name))) && !dropped.has(uuid))
          return { tenant, name, visits: own };
        own.behindSinceMs.clear();
        return [];
      }),
    async close() {
      clearInterval(rounds);
      checks?.close();
      stop.abort(new Error('maintenance was stopped'));
      await next;
      await running;
      await Promise.all(workers.map(({ jobs }) => jobs.close()));
    },
  };
}
