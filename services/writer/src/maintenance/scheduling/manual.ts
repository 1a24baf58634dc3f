// Maintenance that an operator starts, without a writer.

import { setTimeout as sleep } from 'node:timers/promises';
import type { MaintenanceContext } from '../../writer-context.ts';
import { allTables } from '../all-tables.ts';
import { TableSizes } from '../retention/table-sizes.ts';
import { type StoredData, withTools } from '../tools.ts';
import { type MaintenanceStep, type Step, type StepCount, steps } from './steps.ts';
import { type Visit, Visits } from './visits.ts';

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
export interface StepResult extends StepCount {
  readonly tenant: string;
  readonly table: string;
  readonly step: MaintenanceStep;
  readonly error?: Error;
}

/**
 * Maintains tables one after another. Writers may maintain and write them at the same time. Files that aren't needed any
 * more are deleted at the end, after the time for which queries may still read them. Returns the number of tables.
 */
export async function maintainTables(options: MaintainOptions): Promise<number> {
  return withTools(options, (context) => runSteps(options, context));
}

/** Applies a step until it has nothing left to do. */
async function applyWhole(step: Step, visit: Visit): Promise<StepCount | undefined> {
  for (;;) {
    const { hasMore, counted } = await step.apply(visit);
    if (!hasMore) return counted;
    visit.context.stopping.throwIfAborted();
  }
}

async function runSteps(options: MaintainOptions, tools: MaintenanceContext): Promise<number> {
  const { config, store, steps: names, isDryRun, report, signal } = options;
  const sizes = new TableSizes(tools);
  await sizes.survey();
  const context = { ...tools, config: sizes.configFor(tools.config) };
  const deferred: (readonly [Step, Visit])[] = [];
  async function run(step: Step, visit: Visit): Promise<StepCount> {
    const planned = await step.plan(visit);
    if (isDryRun) return planned;
    if (!step.isDeferred) return (await applyWhole(step, visit)) ?? planned;
    if (planned.count > 0) deferred.push([step, visit]);
    return planned;
  }
  let tables = 0;
  const isLeftOut = (tenant: string, table: string) =>
    (options.tenant ?? tenant) !== tenant || (options.table ?? table) !== table;
  const onFailure = (error: unknown, tenant: string, table: string) =>
    report({ tenant, table, step: names[0]!, count: 0, error: error as Error });
  for await (const table of allTables(context, { isLeftOut, onFailure })) {
    tables++;
    const visits = new Visits(0);
    visits.compaction.isManual = true;
    for (const name of names) {
      const about = { tenant: table.tenant, table: table.name, step: name };
      try {
        report({ ...about, ...(await run(steps[name], { context, table, visits })) });
      } catch (error) {
        signal.throwIfAborted();
        report({ ...about, count: 0, error: error as Error });
      }
    }
  }
  if (!isDryRun && names.includes('orphans'))
    await store.deleteAbandonedUploads(new Date(context.now() - config.orphanAgeMsMin), { signal });
  await context.deletions.finish(signal);
  if (deferred.length > 0) await sleep(config.deleteGraceMs, undefined, { signal });
  for (const [step, visit] of deferred) await applyWhole(step, visit);
  return tables;
}
