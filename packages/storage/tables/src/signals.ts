import type { Signal } from './signal.ts';
import type { SignalTable } from './signal-table.ts';
import { logs } from './signals/logs.ts';
import { metrics } from './signals/metrics.ts';
import { traces } from './signals/traces.ts';

/** The signals, by their names. */
export const signals = { traces, logs, metrics } as const satisfies Record<string, Signal>;

export type SignalName = keyof typeof signals;

export const signalNames = Object.keys(signals) as readonly SignalName[];

/** The tables of all signals. */
export const signalTables: readonly SignalTable[] = Object.values(signals).flatMap(({ tables }) => tables);

const byName = new Map(signalTables.map((table) => [table.name, table]));

/** The signal's table with this name, or undefined for a user's own table. */
export const signalTableOf = (name: string): SignalTable | undefined => byName.get(name);

/** The views that every tenant has, each with the table that it shows row by row. */
export const signalViews: ReadonlyMap<string, string> = new Map([
  ['spans', 'traces'],
  ['span_events', 'traces'],
  ['log_lines', 'logs'],
]);
