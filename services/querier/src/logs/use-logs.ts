import { type LogGroup, type RunOptions, Stats, withTenantLabel } from '@signaldb/log-engine';
import type { TimeRange } from '@signaldb/query-kit/time';
import type { QueryRun } from '../query/answers.ts';
import { allGroups, scanTables, tenantsOf } from '../row-groups/scan-tables.ts';
import type { LogContext } from './context.ts';
import { logOpener } from './log-groups.ts';

export interface UseLogsOptions {
  readonly tenant: string;
  readonly otherTenants?: readonly string[] | undefined;
  /** Undefined if the query reads no lines. */
  readonly times: TimeRange | undefined;
}

/** Opens the logs of some tenants for `work` and closes them afterwards. This includes rows in the writers' memory. */
export function useLogs<T>(
  context: LogContext,
  options: UseLogsOptions,
  run: QueryRun,
  work: (options: RunOptions) => Promise<T>,
): Promise<T> {
  const { times } = options;
  const requests = times ? tenantsOf(options).map((tenant) => ({ tenant, tables: ['logs'], times })) : [];
  const labelled = (group: LogGroup, tenant: string): LogGroup =>
    requests.length > 1 ? { ...group, rows: withTenantLabel(group.rows, tenant) } : group;
  return scanTables(context, requests, run, async (tenants) => {
    const opened = await Promise.all(tenants.map(({ open }) => open(logOpener(context))));
    const { outcome, signal } = run;
    const stats = new Stats();
    const result = await work({
      groups: opened.flatMap((files, i) => allGroups(files).map((group) => labelled(group, requests[i]!.tenant))),
      signal,
      stats,
      memoryBytesMax: context.queryBytesMax,
    });
    outcome.inspectedBytes = stats.bytes;
    outcome.inspectedSpans = stats.lines;
    outcome.inspectedFiles = stats.groupsRead;
    return result;
  });
}
