// How far the maintenance of a writer's tables is behind, for its metrics and for `signaldb status`.
import type { Metrics } from '@signaldb/runtime';
import { labelOf } from '../../metrics.ts';
import type { Visits } from './visits.ts';

/** A table that the writer maintains. */
export interface TableBacklog {
  readonly tenant: string;
  readonly name: string;
  readonly visits: Pick<Visits, 'behindSinceMs' | 'hoursWithoutRollUps'>;
}

/** The steps that are behind, longest first. */
const delaysOf = (tables: readonly TableBacklog[]) =>
  tables
    .flatMap(({ tenant, name, visits }) =>
      Array.from(visits.behindSinceMs, ([step, sinceMs]) => {
        return { tenant, name, step, seconds: Math.round((performance.now() - sinceMs) / 1000) };
      }),
    )
    .sort((a, b) => b.seconds - a.seconds);

const reportedMax = 5;

/** The figures for a heartbeat. */
export const backlogFigures = (tables: readonly TableBacklog[]): Record<string, number> =>
  Object.fromEntries(
    delaysOf(tables)
      .slice(0, reportedMax)
      .map(({ tenant, name, step, seconds }) => [`maintenance_behind.${step} of ${tenant}.${name}`, seconds]),
  );

export function watchBacklog(metrics: Metrics, tables: () => readonly TableBacklog[]): void {
  metrics.gauge({
    name: 'signaldb_writer_maintenance_behind_seconds',
    help: 'For how long a step of maintenance has not finished its work, in the table that is furthest behind',
    labels: ['table', 'step'],
    collect(gauge) {
      gauge.reset();
      for (const { name, step, seconds } of delaysOf(tables()).reverse())
        gauge.set({ table: labelOf(name), step }, seconds);
    },
  });
  metrics.gauge({
    name: 'signaldb_writer_hours_without_roll_ups',
    help: 'Hours that ended over an hour ago and lack a roll-up, in all tenants',
    labels: ['table'],
    collect(gauge) {
      gauge.reset();
      for (const [table, own] of Map.groupBy(tables(), ({ name }) => labelOf(name)))
        gauge.set(
          { table },
          own.reduce((sum, { visits }) => sum + visits.hoursWithoutRollUps, 0),
        );
    },
  });
}
