// Maintenance that an operator starts, without a writer.

import { setTimeout as sleep } from 'node:timers/promises';
import type { MaintainedTable } from '../table/maintained-table.ts';
import type { MaintenanceContext } from '../writer-context.ts';
import { allTables } from './all-tables.ts';
import { bundleAllFiles } from './bundles/update-bundles.ts';
import { CompactionNotes, compactTable, findFilesToCompact } from './compaction/compaction.ts';
import { type ExpiredRows, expireRows } from './expire-rows.ts';
import { findOrphans } from './orphans.ts';
import { findExpired, removeExpired } from './retention.ts';
import { countExpiring, expireOldSnapshots } from './snapshots.ts';
import { type StoredData, withTools } from './tools.ts';
import { indexAllFiles } from './trace-index/update-index.ts';

export const maintenanceSteps = ['retention', 'compaction', 'trace-index', 'bundles', 'snapshots', 'orphans'] as const;
export type MaintenanceStep = (typeof maintenanceSteps)[number];

export interface MaintainOptions extends StoredData {
  /** Absent: all tenants. */
  readonly tenant?: string | undefined;
  /** Absent: all tables. */
  readonly table?: string | undefined;
  readonly steps: readonly MaintenanceStep[];
  /** Whether only to say what would be done. */
  readonly isDryRun: boolean;
  /** Called with each result and each error. */
  readonly report: (result: StepResult) => void;
}

/** What a step did to a table, or would do. */
export interface StepResult {
  readonly tenant: string;
  readonly table: string;
  readonly step: MaintenanceStep;
  /** The number of files or snapshots. */
  readonly count: number;
  readonly bytes?: number;
  /** For retention: what rules with conditions remove from files that stay. */
  readonly byCondition?: Pick<ExpiredRows, 'rows' | 'files' | 'problems'>;
  readonly error?: Error;
}

/**
 * Maintains tables one after another. Writers may maintain and write them at the same time. Files that aren't needed any
 * more are deleted at the end, after the time for which queries may still read them. Returns the number of tables.
 */
export async function maintainTables(options: MaintainOptions): Promise<number> {
  return withTools(options, (context) => runSteps(options, context));
}

async function runSteps(options: MaintainOptions, context: MaintenanceContext): Promise<number> {
  const { config, store, steps, isDryRun, report, signal } = options;
  const suspects: { readonly table: MaintainedTable; readonly keys: ReadonlySet<string> }[] = [];
  const work: Readonly<Record<MaintenanceStep, (table: MaintainedTable) => Promise<StepCount>>> = {
    async retention(table) {
      const expired = await findExpired(context, table, context.now());
      if (!isDryRun && expired.files.length > 0) await removeExpired(context, table, expired);
      const byCondition = await expireRows(context, table, { isDryRun, removed: expired.files });
      const isRelevant = byCondition.rows > 0 || byCondition.problems.length > 0;
      return { count: expired.files.length, bytes: expired.bytes, ...(isRelevant && { byCondition }) };
    },
    async compaction(table) {
      const small = await findFilesToCompact(context, table);
      const notes = new CompactionNotes();
      notes.isByHand = true;
      while (!isDryRun && (await compactTable(context, table, notes))) signal.throwIfAborted();
      return { count: small.length, bytes: small.reduce((sum, file) => sum + file['file-size-in-bytes'], 0) };
    },
    'trace-index': async (table) => ({ count: await indexAllFiles(context, table, isDryRun) }),
    bundles: async (table) => ({ count: await bundleAllFiles(context, table, isDryRun) }),
    async snapshots(table) {
      const count = countExpiring(table.state.metadata, context.config, context.now());
      if (!isDryRun && count > 0) await expireOldSnapshots(context, table);
      return { count };
    },
    async orphans(table) {
      const orphans = await findOrphans(context, table);
      if (!isDryRun && orphans.length > 0) suspects.push({ table, keys: new Set(orphans.map(({ key }) => key)) });
      return { count: orphans.length, bytes: orphans.reduce((sum, { size }) => sum + size, 0) };
    },
  };
  let tables = 0;
  const isLeftOut = (tenant: string, table: string) =>
    (options.tenant ?? tenant) !== tenant || (options.table ?? table) !== table;
  const onFailure = (error: unknown, tenant: string, table: string) =>
    report({ tenant, table, step: steps[0]!, count: 0, error: error as Error });
  for await (const table of allTables(context, { isLeftOut, onFailure })) {
    tables++;
    for (const step of steps) {
      const about = { tenant: table.tenant, table: table.name, step };
      try {
        report({ ...about, ...(await work[step](table)) });
      } catch (error) {
        signal.throwIfAborted();
        report({ ...about, count: 0, error: error as Error });
      }
    }
  }
  if (!isDryRun && steps.includes('orphans'))
    await store.deleteAbandonedUploads(new Date(context.now() - config.orphanAgeMsMin), { signal });
  await context.deletions.finish(signal);
  // A file is deleted only if a second search finds it too, because a clock may have been changed before the first one.
  if (suspects.length > 0) await sleep(config.deleteGraceMs, undefined, { signal });
  for (const { table, keys } of suspects) {
    const orphans = (await findOrphans(context, table)).filter(({ key }) => keys.has(key));
    await store.delete(
      orphans.map(({ key }) => key),
      { signal },
    );
  }
  return tables;
}

type StepCount = Pick<StepResult, 'count' | 'bytes' | 'byCondition'>;
