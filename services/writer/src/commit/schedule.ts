import { setTimeout as sleep } from 'node:timers/promises';
import { readerPropertyPrefix } from '@signaldb/protocol';
import { cutBytes, notesBytes } from '../rows/cut.ts';
import type { TableSet } from '../table/table-set.ts';
import type { TableWriter } from '../table/table-writer.ts';
import type { WriterContext } from '../writer-context.ts';
import { commitTable } from './commit.ts';

const [tickMsMin, tickMsMax] = [50, 200];
/** Rows wait for their commit in memory, so that a light load makes one file of them. These limit that wait. */
const [cutMsMax, busyCutMsMax, busyMemoryShare] = [5000, 1000, 1 / 8];
/** About how long a pipeline takes for a small round. */
const pipelineMs = 700;

/** Cuts and commits rows when it is time. Commits take turns, see `CommitSlots`. */
export interface Schedule {
  /** Cuts and commits all received rows. Resolves when this is done. */
  flush(): Promise<void>;
  /** Commits a table as soon as possible, because a client waits for its rows. */
  commitEarly(table: TableWriter): void;
  close(): void;
}

/**
 * How many commits of a table clients may cause at once. Later ones have to wait, so that a client that waits for each
 * row doesn't permanently create a file and a snapshot for each row.
 */
const earlyCommitsBurstMax = 10;

interface Allowance {
  commits: number;
  /** The time up to which commits were counted, by `performance.now()`. */
  at: number;
}

export function startSchedule(context: WriterContext, tables: TableSet, fail: (error: unknown) => void): Schedule {
  const { config, hotFiles, recentBatches, memory } = context;
  const tickMs = Math.max(
    tickMsMin,
    Math.min(tickMsMax, config.commitIntervalMs / 20, (config.cutIntervalMs ?? cutMsMax) / 20),
  );
  const running = new Map<TableWriter, Promise<boolean>>();

  /** The rows of a table that pipelines read are due in their sinks after the interval, so they are committed earlier. */
  function intervalMsOf({ state }: TableWriter): number {
    const { commitIntervalMs } = config;
    const isRead =
      state.isOpen && Object.keys(state.metadata.properties).some((name) => name.startsWith(readerPropertyPrefix));
    return isRead ? Math.max(commitIntervalMs / 2, commitIntervalMs - pipelineMs) : commitIntervalMs;
  }

  function cutMsOf(table: TableWriter): number {
    const isBusy = memory.used > busyMemoryShare * memory.bytesMax;
    return config.cutIntervalMs ?? Math.min(intervalMsOf(table), isBusy ? busyCutMsMax : cutMsMax);
  }

  function isDue(table: TableWriter, now: number, isEarly: boolean): boolean {
    let bytes = 0;
    for (const { cuts } of table.parts) {
      if (cuts[0] && (isEarly || now - cuts[0].since >= intervalMsOf(table))) return true;
      for (const cut of cuts) bytes += cutBytes(cut);
    }
    return bytes >= config.commitBytesMin;
  }

  /**
   * Whether the notes on uncommitted requests take half of the memory. Then all tables are committed early: otherwise, many
   * small requests within a long commit interval would leave no memory for rows.
   */
  function areNotesLarge(): boolean {
    let bytes = 0;
    for (const { parts } of tables.all())
      for (const { cuts } of parts) for (const cut of cuts) bytes += notesBytes(cut);
    return bytes >= config.memoryBytesMax / 2;
  }

  function commit(table: TableWriter, { isAwaited = false } = {}): Promise<boolean> {
    const known = running.get(table);
    if (known) return known;
    const cut = isAwaited ? table.cutter.cutNow() : Promise.resolve();
    const commit = cut.then(() => commitTable(context, table)).finally(() => running.delete(table));
    running.set(table, commit);
    return commit;
  }

  const allowances = new WeakMap<TableWriter, Allowance>();

  /** Whether another commit for a waiting client may start now. If so, it is counted. */
  function isAllowed(table: TableWriter, now: number): boolean {
    const allowance = allowances.get(table) ?? { commits: earlyCommitsBurstMax, at: now };
    allowances.set(table, allowance);
    const earned =
      config.awaitedCommitIntervalMs > 0 ? (now - allowance.at) / config.awaitedCommitIntervalMs : earlyCommitsBurstMax;
    allowance.commits = Math.min(earlyCommitsBurstMax, allowance.commits + earned);
    allowance.at = now;
    if (allowance.commits < 1) return false;
    allowance.commits--;
    return true;
  }

  function commitEarly(table: TableWriter): void {
    if (running.has(table) || !table.isAwaited || !isAllowed(table, performance.now())) return;
    commit(table, { isAwaited: true }).then(() => commitEarly(table), failed);
  }

  function failed(error: unknown): void {
    if (!context.stopping.aborted) fail(error);
  }

  function tick(): void {
    const now = performance.now();
    const isEarly = areNotesLarge();
    for (const table of tables.all()) {
      if (table.isIdle) continue;
      const commitIfDue = () => {
        if (!running.has(table) && isDue(table, now, isEarly)) commit(table).catch(failed);
      };
      const cutMs = cutMsOf(table);
      table.cutter.cutAged(now - cutMs, { isCommitDue: cutMs >= intervalMsOf(table) })?.then(commitIfDue, failed);
      commitIfDue();
      commitEarly(table);
    }
    recentBatches.sweep();
    hotFiles.sweep().catch(fail);
  }

  const timer = setInterval(tick, tickMs);

  return {
    async flush() {
      const flushTable = async (table: TableWriter) => {
        await table.cutter.flush();
        while (!table.isIdle)
          if (!(await commit(table))) await sleep(tickMsMin, undefined, { signal: context.stopping });
      };
      await Promise.all([...tables.all()].map(flushTable));
    },
    commitEarly,
    close: () => clearInterval(timer),
  };
}
