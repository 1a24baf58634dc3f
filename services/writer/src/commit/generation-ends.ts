// Decides when the generations of a table of metrics end. They last for minutes, so that a series has several samples in
// each file, unless somebody waits for the rows or memory is short.
import { rationsCommits } from '../config.ts';
import type { LogTable } from '../rows/log-table.ts';
import type { TableWriter } from '../table/table-writer.ts';
import type { WriterContext } from '../writer-context.ts';

/** A crash repeats the work since the last commit. This much takes some seconds. See `LogStream.work`. */
const workMax = 6_000_000;
/** A commit writes the labels of all series. Without this allowance, a million would be committed every minute beside spans and logs. */
const workPerSeriesMax = 20;
/** SQL makes a chunk, and every later query has to read each of them. */
const chunksMax = 32;

/** Whether a table's rows may wait for `config.generationMs`. */
export const mayWait = ({ parts }: TableWriter): boolean =>
  parts.every(
    ({ log, state, chunks, firstUncommittedLsn }) =>
      firstUncommittedLsn === undefined ||
      (state === 'open' && !log.isInputOver && chunks.every(({ spareOf, points }) => points && !spareOf)),
  );

/** Whether a table's rows can wait for longer than `config.commitIntervalMs`, so that others have to ask for their commit. */
export const waitsLong = ({ config }: WriterContext, { hasSeries, state }: TableWriter): boolean =>
  hasSeries || (state.signal !== undefined && rationsCommits(config));

/** The memory of a table's uncommitted points. */
export const pointBytesOf = ({ parts }: TableWriter): number =>
  parts.flatMap((part) => [part, ...part.chunks]).reduce((sum, { points }) => sum + (points?.bytes ?? 0), 0);

function isLarge({ log, chunks, points }: LogTable, chunksAllowed: number): boolean {
  const oldest = chunks.find((chunk) => chunk.points)?.points ?? points;
  if (chunks.length > chunksAllowed) return true;
  return (
    oldest !== undefined && log.work - oldest.sinceWork >= Math.max(workMax, workPerSeriesMax * oldest.head.series.size)
  );
}

/** Whether a table has to be committed now, whatever the age of its rows is. */
export function isFull({ config }: WriterContext, { parts }: TableWriter): boolean {
  return parts.some((part) => isLarge(part, config.cutIntervalMs === undefined ? chunksMax : Infinity));
}

/**
 * Loads a table whose rows wait for long. It may have been dropped meanwhile, or a pipeline may have begun to read it. Returns
 * whether another writer has committed some of the same writes, which SQL counts twice until this one commits.
 */
export async function hasRepeats(table: TableWriter): Promise<boolean> {
  await table.checkCommittedLsns();
  if (!table.state.isOpen) return false;
  const runs = table.parts.flatMap(({ log: { logId }, chunks, waiting }) =>
    [...chunks, ...waiting].flatMap((rows) => rows.runs.map((run) => ({ logId, run }))),
  );
  return (await table.committedWrites.among(table.state.metadata, runs)).length > 0;
}

/**
 * While a table's commit doesn't end, its points move to hot files, so that ingest and queries go on. Queries then read
 * these files.
 */
export function spill({ heads: { uncommitted } }: WriterContext, table: TableWriter): void {
  if (uncommitted.used < 0.75 * uncommitted.bytesMax) return;
  for (const part of table.parts) {
    if (part.chunks.some(({ state }) => state === 'encoding')) continue;
    for (const chunk of part.chunks) table.commits.releasePoints(chunk);
    if ((part.points?.bytes ?? 0) > uncommitted.bytesMax / 16) table.cutter.cut(part);
  }
}
