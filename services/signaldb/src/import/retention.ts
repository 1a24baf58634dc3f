// Whether SignalDB would keep the rows of an import.
import type { TableRetention } from '@signaldb/protocol/admin-actions';
import { durationText, numberText } from './progress.ts';
import type { Server } from './server.ts';
import { type Source, timeText } from './source.ts';

export interface RetentionCheck {
  readonly source: Pick<Source, 'noun' | 'tables'>;
  readonly target: Pick<Server, 'json'>;
  readonly startMs: number;
  /** Whether `--match` selects the rows. They may then be those that a condition keeps for longer. */
  readonly isSelection: boolean;
  /** A continued import goes on, although its start may have expired meanwhile. */
  readonly isContinued: boolean;
}

const hourMs = 3_600_000;
/** Lets `--start 30d` fit a limit of 30 days. */
const marginMs = 60_000;

/** Whether a time is older than an age. No age means forever. */
export const isOlder = (timeMs: number, ageMs: number | undefined): boolean =>
  ageMs !== undefined && timeMs < Date.now() - ageMs - marginMs;

/** A value for `--start` that stays within an age for an hour. */
export const startWithin = (ageMs: number): string => timeText(Math.ceil((Date.now() - ageMs) / hourMs + 1) * hourMs);

/**
 * Returns a sentence for each limit that may delete some of the rows.
 * @throws Error if the oldest rows would be deleted, except for those that a condition keeps
 */
export async function checkRetention(check: RetentionCheck): Promise<string[]> {
  const { source, target, startMs, isSelection, isContinued } = check;
  const { noun } = source;
  const { tables } = await target.json<{ tables: TableRetention[] }>('/api/retention');
  const sentences = new Set<string>();
  for (const { table, ageMsMax, defaultAgeMsMax = ageMsMax, bytesMax, conditions = [] } of tables) {
    if (!source.tables.includes(table)) continue;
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
  return [...sentences];
}
