import { behindTablesMax, type LogBehind, type LogTable } from '@signaldb/protocol';

/** How many tables are remembered by name. */
const knownMax = 20_000;
/** Rows are counted for this many LSNs together. */
const stepsMax = 128;

interface Step {
  throughLsn: number;
  rows: number;
  bytes: number;
}

/**
 * Knows which tables have rows after an LSN of the WAL, and at most how many. Its memory depends on the number of
 * tables, not of requests.
 */
export interface Uncommitted {
  add(lsn: number, tables: readonly LogTable[], rows: number, bytes: number): void;
  /** The WAL has older records than was known. */
  addUnknown(throughLsn: number): void;
  /** The tables that may have rows after an LSN. `null` if there are no such rows. */
  after(lsn: number, sinceMs: number): LogBehind | null;
  /** No LSN up to this one will be asked for again. */
  forget(lsn: number): void;
}

/** @param throughLsn the last LSN before this start; it isn't known which tables have rows up to there */
export function createUncommitted(throughLsn: number): Uncommitted {
  let unknownThroughLsn = throughLsn;
  const lastLsns = new Map<string, { readonly table: LogTable; lsn: number }>();
  let anyTableLsn = unknownThroughLsn;
  let steps: Step[] = [];

  function count(lsn: number, rows: number, bytes: number): void {
    if (steps.length >= stepsMax) {
      steps = steps.flatMap((step, i) => {
        const next = steps[i + 1];
        if (i % 2 === 1) return [];
        return next
          ? [{ throughLsn: next.throughLsn, rows: step.rows + next.rows, bytes: step.bytes + next.bytes }]
          : [step];
      });
    }
    steps.push({ throughLsn: lsn, rows, bytes });
  }

  return {
    add(lsn, tables, rows, bytes) {
      count(lsn, rows, bytes);
      for (const table of tables) {
        const key = `${table.tenant}/${table.tableUuid ?? table.table}`;
        const known = lastLsns.get(key);
        if (known) known.lsn = lsn;
        else if (lastLsns.size < knownMax) lastLsns.set(key, { table, lsn });
        else anyTableLsn = lsn;
      }
    },
    addUnknown(lsn) {
      unknownThroughLsn = Math.max(unknownThroughLsn, lsn);
      anyTableLsn = Math.max(anyTableLsn, lsn);
    },
    after(lsn, sinceMs) {
      const remaining = steps.filter(({ throughLsn }) => throughLsn > lsn);
      const tables = [...lastLsns.values()].filter((entry) => entry.lsn > lsn).map(({ table }) => table);
      const isUnknown = anyTableLsn > lsn;
      if (tables.length === 0 && !isUnknown) return null;
      return {
        tables: isUnknown || tables.length > behindTablesMax ? undefined : tables,
        ...(unknownThroughLsn <= lsn && {
          rows: remaining.reduce((sum, { rows }) => sum + rows, 0),
          bytes: remaining.reduce((sum, { bytes }) => sum + bytes, 0),
        }),
        sinceMs,
      };
    },
    forget(lsn) {
      steps = steps.filter(({ throughLsn }) => throughLsn > lsn);
      for (const [key, entry] of lastLsns) if (entry.lsn <= lsn) lastLsns.delete(key);
    },
  };
}
