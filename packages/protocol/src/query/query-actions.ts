// The actions that queriers offer to routers, besides tickets.
import { z } from 'zod';
import type { Action } from '../action.ts';
import { answerMessage, type Content, emptyRequest, fields, requestMessage } from '../message.ts';
import { count, nanoseconds, tenantName, text } from '../values.ts';
import { announcement, shareTicket, statement } from './sql/sql-tickets.ts';
import { limit, times } from './ticket-fields.ts';

const describeRequest = requestMessage('describe request', fields({ tenant: tenantName, sql: z.string() }));
const description = answerMessage(
  'answer to describe',
  fields({
    /** As DuckDB calls it, for example SELECT or INSERT. */
    statementType: z.string(),
    /** See `schemaText`. null if the statement returns no rows. */
    schema: z.string().nullable(),
    parameters: z.string().nullable(),
    announcement,
  }),
);
export type StatementDescription = Content<typeof description>;

/** Describes an SQL statement without running it. Fails as running it would. */
export const describeStatement: Action<Content<typeof describeRequest>, StatementDescription> = {
  type: 'describe',
  description: 'returns the columns and parameters of an SQL statement: {"tenant", "sql"}',
  request: describeRequest,
  result: description,
};

const tablesRequest = requestMessage('tables request', fields({ tenant: tenantName }));
const table = answerMessage(
  'answer to tables',
  fields({
    name: z.string(),
    type: z.string(),
    /** See `schemaText`. Comments and the like are in the metadata of its fields. */
    schema: z.string(),
    /** -1 if unknown. */
    rows: z.number().default(-1),
    bytes: z.number().default(-1),
    primaryKey: z.array(z.string()).default([]),
    comment: z.string().nullable().default(null),
    /** For a query of all columns. */
    announcement,
  }),
);
export type TableDescription = Content<typeof table>;

/** Lists the tables of a tenant. Each result is one table. */
export const listTenantTables: Action<Content<typeof tablesRequest>, TableDescription> = {
  type: 'tables',
  description: 'lists the tables of a tenant with their columns: {"tenant"}',
  request: tablesRequest,
  result: table,
};

const planRequest = requestMessage('plan request', fields({ ...statement, sharesMax: count }));
export type PlanRequest = Content<typeof planRequest>;

const plan = answerMessage(
  'answer to plan',
  fields({
    /** See `schemaText`. */
    schema: z.string().default(''),
    /** Tickets that together have the rows of the statement, each row once. Empty if it can't be split, or isn't worth it. */
    shares: z.array(shareTicket).default([]),
    /** -1 if unknown. */
    totalRecords: z.number().default(-1),
    totalBytes: z.number().default(-1),
  }),
);
export type StatementPlan = Content<typeof plan>;

/** Splits a large result, so that several queriers can serve it. */
export const planStatement: Action<PlanRequest, StatementPlan> = {
  type: 'plan',
  description: 'returns tickets that several queriers can answer side by side, for a large result',
  request: planRequest,
  result: plan,
};

const divideRequest = requestMessage(
  'divide request',
  fields({ tenant: tenantName, signal: z.enum(['traces', 'logs', 'metrics']), ...times, parts: limit }),
);
export type DivideRequest = Content<typeof divideRequest>;
const division = answerMessage('answer to divide', fields({ borders: z.array(nanoseconds) }));

/** Divides a range of times into parts with about as many rows. Returns the times between them, in ascending order. */
export const divideTimes: Action<DivideRequest, Content<typeof division>> = {
  type: 'divide',
  description: 'returns the times at which a long query can be divided among queriers',
  request: divideRequest,
  result: division,
};

/** Fails with the reasons if the next query would fail. */
export const checkReady: Action<object, never> = {
  type: 'ready',
  description: 'fails with the reasons if the next query would fail',
  request: emptyRequest,
  result: answerMessage('answer to ready', z.never()),
};

// Clients hold tickets that are sealed with the same key as actions, so no ticket may pass for this request.
const sqlTenantsRequest = requestMessage('sql_tenants request', fields({ allTenants: z.literal(true) }));
const sqlTenant = answerMessage('answer to sql_tenants', fields({ tenant: tenantName }));

/** Each result is a tenant that has an SQL process. A new querier asks this of the others. */
export const listSqlTenants: Action<Content<typeof sqlTenantsRequest>, Content<typeof sqlTenant>> = {
  type: 'sql_tenants',
  description: 'lists the tenants that have an SQL process, the most recently used first',
  request: sqlTenantsRequest,
  result: sqlTenant,
};

const cancelRequest = requestMessage('cancel request', fields({ tenant: tenantName, queryId: text.max(200) }));
const cancelled = answerMessage('answer to cancel', fields({ cancelled: count }));

/** Cancels all tickets of a query, also those that come later. Returns how many were being answered. */
export const cancelQuery: Action<Content<typeof cancelRequest>, Content<typeof cancelled>> = {
  type: 'cancel',
  description: 'cancels the query whose tickets have this id: {"tenant", "query_id"}',
  request: cancelRequest,
  result: cancelled,
};
