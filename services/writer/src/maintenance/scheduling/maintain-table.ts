import type { MaintainedTable } from '../../table/maintained-table.ts';
import { forgetRestored } from '../../table/restored-rows.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { isPostponed, steps } from './steps.ts';
import { type Visits, warnRarely } from './visits.ts';

/** How often a table without new commits is visited, because its rows and snapshots get older. */
const unchangedMs = 600_000;
const expiringMsMax = 20_000;

/** Whether there may be anything to do in a visit. */
export const isDue = ({ state }: MaintainedTable, visits: Visits): boolean =>
  visits.done === undefined ||
  visits.done !== state.base['metadata-location'] ||
  performance.now() - visits.lookedMs >= unchangedMs;

/** Applies each step once. It throws the first error after all steps have run, and the next visit tries again. */
export async function maintainTable(
  context: MaintenanceContext,
  table: MaintainedTable,
  visits: Visits,
): Promise<void> {
  const visit = { context, table, visits, expiringMsMax };
  const seen = table.state.base['metadata-location'];
  const errors: unknown[] = [];
  let isSettled = true;
  visits.lookedMs = performance.now();
  visits.behind.clear();
  for (const [name, step] of Object.entries(steps)) {
    if (!(visits.isMaintainer || step.isDivided) || step.isDue?.(visit) === false) continue;
    // A step that hangs or fails is behind too.
    if (!visits.behindSinceMs.has(name)) visits.behindSinceMs.set(name, performance.now());
    if (step.canWait && isPostponed(visit)) {
      isSettled = false;
      continue;
    }
    try {
      const { hasMore, isBehind, isUnsettled } = await step.apply(visit);
      if (hasMore) visits.behind.add(name);
      else if (!isBehind) visits.behindSinceMs.delete(name);
      if (hasMore || isUnsettled) isSettled = false;
    } catch (error) {
      const warning = step.warningFor?.(error);
      if (warning) warnRarely(visit, warning, error as Error);
      else errors.push(error);
    }
  }
  if (visits.isMaintainer) await forgetRestored(context, table);
  if (errors.length > 0) throw errors[0];
  // A commit during the visit makes another one due, because earlier steps haven't seen its files or properties.
  visits.done = isSettled ? seen : undefined;
}
