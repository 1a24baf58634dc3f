// The kinds of roll-ups in the day index. Their builders are loaded at their first use.
import { logCountsKind, logIdsKind } from '@signaldb/log-engine/roll-up-kinds';
import { metricRollUps } from '@signaldb/metric-engine/roll-up-kind';
import type { RollUpBuilder, RollUpKind } from '@signaldb/side-files/day-index';
import { callsKind } from '@signaldb/trace-engine/calls-kind';
import { spanRollUpKind } from '@signaldb/trace-engine/span-roll-up';

/** A kind of roll-up, with what maintenance needs to build it. */
export interface BuiltRollUp extends RollUpKind {
  /** The names of the tables that get it. */
  readonly tables: readonly string[];
  /** The name of a side file that saves the builder work. */
  readonly sideFile?: string;
  /** With `readsNeighbours`: it gets the files that have rows this close to its hours. At most an hour. */
  readonly reachMs?: number;
  /** If set, it is built only for the times for which a query has asked for this name. See `wantedSinceMs`. */
  readonly wantedAs?: string;
  load(): Promise<RollUpBuilder>;
}

export const rollUpKinds: readonly BuiltRollUp[] = [
  {
    ...logCountsKind,
    tables: ['logs'],
    sideFile: 'logSummary',
    load: async () => (await import('@signaldb/log-engine/build-roll-up')).logCountsBuilder,
  },
  { ...logIdsKind, tables: ['logs'], load: async () => (await import('@signaldb/log-engine/build-ids')).logIdsBuilder },
  ...metricRollUps.map((kind) => ({
    ...kind,
    sideFile: 'seriesIndex',
    load: async () => (await import('@signaldb/metric-engine/roll-up-builder')).metricRollUpBuilder,
  })),
  {
    ...spanRollUpKind,
    tables: ['traces'],
    load: async () => (await import('@signaldb/trace-engine/build-roll-up')).spanRollUpBuilder,
  },
  {
    ...callsKind,
    tables: ['traces'],
    sideFile: 'traceFilter',
    load: async () => (await import('@signaldb/trace-engine/calls-builder')).callsBuilder,
  },
];
