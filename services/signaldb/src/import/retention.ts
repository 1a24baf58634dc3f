// Whether SignalDB would keep the rows of an import.
import type { TableRetention } from '@signaldb/protocol/admin-actions';
import { durationText, numberText } from './progress.ts';
import type { Server } from './server.ts';
import { type Source, timeText, toNs, type Window } from './source.ts';
import { querySql, sqlWithin } from './target.ts';

export interface RetentionCheck {
  readonly source: Pick<Source, 'noun' | 'tables' | 'timeColumn'>;
  readonly target: Server;
  readonly startMs: number;
  /** Whether `--match` selects the rows. They may then be those that a condition keeps for longer. */
  readonly isSelection: boolean;
  /** A continued import goes on, although its start may have expired meanwhile. */
  readonly isContinued: boolean;
}

/** What the retention does to the range of an import. */
export interface Expiry {
  /** A sentence for each limit that may delete some of the rows. */
  readonly sentences: readonly string[];
  /** Counts the stored rows of a window that were already too old when this run began. */
  countExpired(window: Window): Promise<number>;
}

const hourMs = 3_600_000;
/** Lets `--start 30d` fit a limit of 30 days. */
const marginMs = 60_000;

/** Whether a time is older than an age. No age means forever. */
export const isOlder = (timeMs: number, ageMs: number | undefined): boolean =>
  ageMs !== undefined && timeMs < Date.now() - ageMs - marginMs;

/** A value for `--start` that stays within an age for an hour. */
export const startWithin = (ageMs: number): string => timeText(Math.ceil((Date.now() - ageMs) / hourMs + 1) * hourMs);

/** @throws Error if the oldest rows would be deleted, except for those that a condition keeps */
export async function checkRetention(check: RetentionCheck): Promise<Expiry> {
  const { source, target, startMs, isSelection, isContinued } = check;
  const { noun } = source;
  const nowMs = Date.now();
  const { tables: all } = await target.json<{ tables: TableRetention[] }>('/api/retention');
  const tables = all.filter(({ table }) => source.tables.includes(table));
  const sentences = new Set<string>();
  for (const { ageMsMax, defaultAgeMsMax = ageMsMax, bytesMax, conditions = [] } of tables) {
    if (defaultAgeMsMax !== undefined && isOlder(startMs, defaultAgeMsMax)) {
      const kept = conditions.filter((rule) => !isOlder(startMs, rule.ageMsMax)).map(({ condition }) => condition);
      const age = `${durationText(defaultAgeMsMax)}${kept.length > 0 ? `, except where ${kept.join(' or ')}` : ''}`;
      if (!isContinued && !(isSelection && kept.length > 0))
        throw new Error(
          `SignalDB keeps this tenant's ${noun} for ${age}, so it would delete those from ${timeText(startMs)} again. Raise the retention (writer.retention, or the table property signaldb.retention), ${kept.length > 0 ? 'select what it keeps with --match, ' : ''}or give --start ${startWithin(defaultAgeMsMax)}.`,
        );
      sentences.add(`The retention deletes ${noun} that are older than ${age}.`);
    }
    for (const { condition, ageMsMax: ownMs } of conditions)
      if (ownMs !== undefined && isOlder(startMs, ownMs))
        sentences.add(`The retention deletes ${noun} that are older than ${durationText(ownMs)} where ${condition}.`);
    if (bytesMax !== undefined)
      sentences.add(`The retention deletes the oldest ${noun} if their table exceeds ${numberText(bytesMax)} bytes.`);
  }
  return {
    sentences: [...sentences],
    async countExpired(window) {
      let rows = 0;
      for (const retention of tables) rows += await countExpiredIn(check, retention, window, nowMs - marginMs);
      return rows;
    },
  };
}

async function countExpiredIn(
  { source: { timeColumn }, target }: RetentionCheck,
  retention: TableRetention,
  window: Window,
  nowMs: number,
): Promise<number> {
  const { table, ageMsMax, defaultAgeMsMax, conditions = [] } = retention;
  const ages = [ageMsMax, defaultAgeMsMax, ...conditions.map((rule) => rule.ageMsMax)];
  if (!ages.some((ageMs) => ageMs !== undefined && window.startMs < nowMs - ageMs)) return 0;
  const { expiredSql } = await import('@signaldb/writer/expired-sql');
  // The rows of each window may add columns.
  const columns = await querySql<{ column_name: string; column_type: string }>(target, `DESCRIBE ${table}`);
  const tests = expiredSql(retention, new Map(columns.map((column) => [column.column_name, column.column_type]))).map(
    ({ ageMs, where }) => `(${timeColumn} < ${toNs(Math.max(0, nowMs - ageMs))} AND ${where})`,
  );
  const sql = `SELECT count(*) AS expired FROM ${table} WHERE ${sqlWithin(timeColumn, window)} AND (${tests.join(' OR ')})`;
  const [row] = await querySql<{ expired: number }>(target, sql);
  return row!.expired;
}
