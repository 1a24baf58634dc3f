// How the selectors of an account travel to queriers. Services ignore fields that they don't know, so a request with
// selectors has a form of its own, which a querier of an earlier release rejects.
import { z } from 'zod';
import { defineAction } from '../action.ts';
import { type DeepReadonly, fields } from '../message.ts';
import { tenantName } from '../values.ts';
import { describeStatement, listTenantTables } from './query-actions.ts';

const restriction = { tenant: tenantName, selectors: z.array(z.string()) };

/** The selectors for each tenant of which a ticket may read only some rows. */
export const restrictions = z.array(fields(restriction));

/** A ticket, or a query that runs for one. */
export type Restricted = {
  readonly restrictions?: DeepReadonly<z.output<typeof restrictions>> | undefined;
};

/** Undefined if a ticket may read all rows of the tenant. */
export const selectorsIn = (ticket: Restricted, tenant: string): readonly string[] | undefined =>
  ticket.restrictions?.find((one) => one.tenant === tenant)?.selectors;

/** The kinds of tickets that apply selectors. No other can have restrictions. */
export const restrictableKinds: ReadonlySet<string> = new Set([
  ...['sql', 'trace', 'search', 'tags', 'tag_values', 'metrics', 'promql', 'metric_series', 'metric_labels'],
  ...['metric_label_values', 'metric_metadata', 'metric_exemplars', 'metric_cardinality'],
  ...['log_search', 'log_metrics', 'log_streams', 'log_labels', 'log_label_values', 'log_stats', 'log_volume'],
  ...['log_fields', 'log_field_values', 'log_patterns', 'log_tail'],
]);

/** `describeStatement` for an account with selectors. */
export const describeRestricted = defineAction({
  type: 'describe_restricted',
  description: 'as "describe", with "selectors"',
  request: fields({ ...restriction, sql: z.string() }),
  result: describeStatement.result,
});

/** `listTenantTables` for an account with selectors. */
export const listRestrictedTables = defineAction({
  type: 'tables_restricted',
  description: 'as "tables", with "selectors"',
  request: fields(restriction),
  result: listTenantTables.result,
});
