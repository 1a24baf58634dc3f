// Who runs which query: docs/operate/monitor.md#running-queries.
import { z } from 'zod';
import { defineAction } from '../action.ts';
import { type Content, fields } from '../message.ts';

/** The request that a ticket belongs to. */
export const queryOrigin = fields({
  /** All tickets of one query have the same. */
  id: z.string(),
  account: z.string(),
  /** Tells apart accounts of the same name. */
  owner: z.string(),
  dashboard: z.string().optional(),
  /** Queries of one tenant take turns by this key. Absent from the tickets of release 0.5. */
  share: z.string().optional(),
  /** The rule whose query this is. Rules have slots of their own. */
  rule: z.string().optional(),
  /** The id of the rule's group. Groups take turns for those slots. */
  group: z.string().optional(),
  /** For how long the rule's runner waits for the result. */
  limitMs: z.number().optional(),
});
export type QueryOrigin = Readonly<z.output<typeof queryOrigin>>;

/** The origin of a rule's query. @param owner the owner of the rule's group, if it has one */
export const ruleOrigin = (
  rule: string,
  owner = '',
  more: Pick<QueryOrigin, 'group' | 'limitMs'> = {},
): QueryOrigin => ({
  id: crypto.randomUUID(),
  account: '',
  owner: '',
  share: `rules/${owner}`,
  rule,
  ...more,
});

/**
 * Whether a share that holds some slots may take one of the free ones. With this dynamic threshold, the first busy
 * share gets half of all slots, the next one half of the rest, and so on. So a newcomer finds a free slot.
 */
export const leavesRoom = ({ held, free }: { readonly held: number; readonly free: number }): boolean => held < free;

/** Marks the error of an SQL statement that is valid, but has failed on a value. Its audit record keeps its names. */
export const valueErrorHeader = 'x-signaldb-value-error';

/** What tickets of any kind say about their query. */
export interface DescribedTicket {
  readonly kind: string;
  readonly tenant: string;
  readonly otherTenants?: readonly string[] | undefined;
  readonly origin?: QueryOrigin | undefined;
  readonly thread?: number | undefined;
  readonly queryId?: string | undefined;
  readonly q?: string | undefined;
  readonly sql?: string | undefined;
  readonly match?: readonly string[] | undefined;
}

/** A ticket's query as people read it. Several tenants are joined as in the header X-Scope-OrgID. */
export function describeTicket({ kind, tenant, otherTenants = [], q, sql, match }: DescribedTicket) {
  const ofSignal = kind.startsWith('log_') ? 'logql' : /^(promql|metric_)/.test(kind) ? 'promql' : 'traceql';
  return {
    tenant: [tenant, ...otherTenants].join('|'),
    language: sql !== undefined ? 'sql' : kind === 'column_bytes' ? '' : ofSignal,
    text: sql ?? q ?? match?.join(' ') ?? '',
  };
}

// Clients hold tickets that are sealed with the same key, so these requests need a field that no ticket has.

/** Each result is one ticket, the oldest first. */
export const listRunningQueries = defineAction({
  type: 'running_queries',
  description: 'lists the running queries, or those of one owner or id',
  request: fields({ isListing: z.literal(true), owner: z.string().optional(), id: z.string().optional() }),
  result: fields({
    id: z.string(),
    /** Empty for the queries of rules and pipelines. */
    account: z.string(),
    tenant: z.string(),
    language: z.string(),
    kind: z.string(),
    text: z.string(),
    ageMs: z.number(),
    /** The estimated share of the work that is done, from 0 to 1. Only for a query of several parts. */
    progress: z.number().optional(),
    rule: z.string().optional(),
    dashboard: z.string().optional(),
  }),
});
export type RunningQuery = Content<typeof listRunningQueries.result>;

/** The response of `GET /api/queries`. `warnings` says why queries may be missing. */
export interface RunningQueryList {
  readonly queries: readonly RunningQuery[];
  readonly warnings: readonly string[];
}
