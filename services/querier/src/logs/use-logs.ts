import { type LogGroup, type RunOptions, Stats } from '@signaldb/log-engine';
import type { TimeRange } from '@signaldb/query-kit/time';
import type { QueryRun } from '../query/answers.ts';
import { Outcome } from '../query/outcome.ts';
import type { LogContext } from './context.ts';
import { openLogFiles } from './log-groups.ts';

export interface UseLogsOptions {
  readonly tenant: string;
  readonly otherTenants?: readonly string[] | undefined;
  /** Undefined if the query reads no lines. */
  readonly times: TimeRange | undefined;
}

/** Opens the logs of some tenants for `work` and closes them afterwards. This includes rows in the writers' memory. */
export async function useLogs<T>(
  context: LogContext,
  { tenant, otherTenants = [], times }: UseLogsOptions,
  { outcome, signal }: QueryRun,
  work: (options: RunOptions) => Promise<T>,
): Promise<T> {
  async function useNext([tenant, ...others]: readonly string[], groups: readonly LogGroup[]): Promise<T> {
    if (tenant === undefined || times === undefined) {
      const stats = new Stats();
      const result = await work({ groups, signal, stats, memoryBytesMax: context.queryBytesMax });
      outcome.inspectedBytes = stats.bytes;
      outcome.inspectedSpans = stats.lines;
      outcome.inspectedFiles = stats.groupsRead;
      return result;
    }
    // Opening tables resets the outcome, so each tenant needs its own.
    const own = new Outcome();
    const result = await context.reader.use({ tenant, tables: ['logs'], times, batches: true }, own, async (open) => {
      const opened = await openLogFiles(context, open, { tenant, files: open.tables.get('logs')!.files, signal });
      return useNext(others, [...groups, ...[...opened.values()].flat()]);
    });
    for (const reason of own.reasons) outcome.addReason(reason);
    return result;
  }
  return useNext([tenant, ...otherTenants], []);
}
