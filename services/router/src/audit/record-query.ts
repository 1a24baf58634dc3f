// The audit records of slow and failed queries. Routers write them, because only they see a divided query whole, and
// outlive a querier that the query has crashed.
import { randomUUID } from 'node:crypto';
import { type Account, type AuditDetails, type AuditLog, identityOf, outcomeOfError } from '@signaldb/access';
import { GrpcError, Status } from '@signaldb/grpc';
import { type DescribedTicket, describeTicket, type QueryOrigin, valueErrorHeader } from '@signaldb/protocol';
import { toGrpcError } from '@signaldb/query-kit/statuses';
import { maskQuery } from './mask-query.ts';

/** Where the queries of one caller are recorded. */
export interface Recording {
  readonly recorder?: { readonly audit: AuditLog; readonly slowQueryMs: number };
  readonly account?: Account;
  readonly origin?: QueryOrigin | undefined;
  /** Says that a query's error needs no further record. */
  readonly onFailure?: (() => void) | undefined;
}

/** Grafana and the console send it with a dashboard's queries. */
export const dashboardHeader = 'x-dashboard-uid';

/** The origin of a new query. */
export const originOf = (account: Account, dashboard: string | undefined): QueryOrigin => ({
  id: randomUUID(),
  account: account.name,
  owner: identityOf(account),
  dashboard: dashboard?.slice(0, 100) || undefined,
});

const codesOfValidQueries: readonly number[] = [
  Status.CANCELLED,
  Status.DEADLINE_EXCEEDED,
  Status.FAILED_PRECONDITION,
  Status.RESOURCE_EXHAUSTED,
  Status.UNAVAILABLE,
  Status.INTERNAL,
];

/**
 * Starts to time a query. Call the result when it ends.
 * @param signal the caller's. A query whose caller has left doesn't count as failed
 */
export function beginQuery(
  { recorder, account, origin, onFailure }: Recording,
  ticket: DescribedTicket,
  signal?: AbortSignal,
): (error?: unknown) => void {
  const beganMs = performance.now();
  return (thrown) => {
    const durationMs = Math.round(performance.now() - beganMs);
    const hasFailed = thrown !== undefined && !signal?.aborted;
    if (thrown !== undefined) onFailure?.();
    if (!recorder || !origin || !(hasFailed || durationMs >= recorder.slowQueryMs)) return;
    const error = toGrpcError(thrown);
    const { code = Status.INTERNAL, details = '', metadata } = error instanceof GrpcError ? error : {};
    const limit = /\b(querier|router)\.[a-zA-Z]+(Max|Ms)\b/.exec(details)?.[0];
    const { tenant, language, text } = describeTicket(ticket);
    const isInvalid = hasFailed && !limit && !codesOfValidQueries.includes(code) && !metadata?.has(valueErrorHeader);
    recorder.audit.record({
      event: hasFailed ? 'failed_query' : 'slow_query',
      account: origin.account,
      ...account?.client,
      action: language,
      ...(thrown === undefined ? { outcome: 'done' } : outcomeOfError(error)),
      tenant,
      kind: ticket.kind,
      query: text && maskQuery(text, { isSql: language === 'sql', isInvalid }),
      query_id: ticket.queryId ?? origin.id,
      dashboard: origin.dashboard,
      duration_ms: durationMs,
      limit,
    });
  };
}

/** Runs a query, and records it if it is slow or fails. */
export async function recordQuery<T>(
  recording: Recording,
  ticket: DescribedTicket,
  signal: AbortSignal,
  run: () => Promise<T>,
): Promise<T> {
  const end = beginQuery(recording, ticket, signal);
  try {
    const result = await run();
    end();
    return result;
  } catch (error) {
    end(error);
    throw error;
  }
}

/** Runs a statement that writes, and records it. See `AuditLog.change`. */
export const recordWrite = <T>(
  { recorder, account, origin }: Recording,
  about: AuditDetails & { readonly action: string },
  write: (details: object) => Promise<T>,
): Promise<T> =>
  recorder?.audit.change({ account: origin?.account ?? '', ...account?.client, ...about }, write) ?? write({});
