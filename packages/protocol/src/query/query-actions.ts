// The actions that queriers offer to routers, besides tickets.
import { z } from 'zod';
import { defineAction } from '../action.ts';
import { type Content, emptyRequest, fields } from '../message.ts';
import { count, nanoseconds, tenantName, text } from '../values.ts';
import { announcement, shareTicket, statement } from './sql/sql-tickets.ts';
import { limit, times } from './ticket-fields.ts';

/** Describes an SQL statement without running it. Fails as running it would. */
export const describeStatement = defineAction({
  type: 'describe',
  description: 'returns the columns and parameters of an SQL statement: {"tenant", "sql"}',
  request: fields({ tenant: tenantName, sql: z.string() }),
  result: fields({
    /** As DuckDB calls it, for example SELECT or INSERT. */
    statementType: z.string(),
    /** See `schemaText`. null if the statement returns no rows. */
    schema: z.string().nullable(),
    parameters: z.string().nullable(),
    announcement,
  }),
});
export type StatementDescription = Content<typeof describeStatement.result>;

/** Lists the tables of a tenant. Each result is one table. */
export const listTenantTables = defineAction({
  type: 'tables',
  description: 'lists the tables of a tenant with their columns: {"tenant"}',
  request: fields({
    tenant: tenantName,
    /** The only table that the caller needs. Others and views may be left out. */
    wanted: z.string().optional(),
  }),
  result: fields({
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
});
export type TableDescription = Content<typeof listTenantTables.result>;

/** Splits a large result, so that several queriers can serve it. */
export const planStatement = defineAction({
  type: 'plan',
  description: 'returns tickets that several queriers can answer side by side, for a large result',
  request: fields({ ...statement, sharesMax: count }),
  result: fields({
    /** See `schemaText`. */
    schema: z.string().default(''),
    /** Tickets that together have the rows of the statement, each row once. Empty if it can't be split, or isn't worth it. */
    shares: z.array(shareTicket).default([]),
    /** -1 if unknown. */
    totalRecords: z.number().default(-1),
    totalBytes: z.number().default(-1),
  }),
});
export type PlanRequest = Content<typeof planStatement.request>;
export type StatementPlan = Content<typeof planStatement.result>;

/** Only routers of 0.7 send it. The result has no borders, so they leave the query whole. */
export const divideTimes = defineAction({
  type: 'divide',
  description: 'tells a router of 0.7 that the querier divides a long query itself',
  request: fields({ tenant: tenantName, signal: z.enum(['traces', 'logs', 'metrics']), ...times, parts: limit }),
  result: fields({ borders: z.array(nanoseconds) }),
});
export type DivideRequest = Content<typeof divideTimes.request>;

/** Counts the whole hours of a range that have committed rows, and those of them without a roll-up. */
export const countRawHours = defineAction({
  type: 'raw_hours',
  description: 'counts the hours of a range that have no roll-up',
  request: fields({ tenant: tenantName, signal: z.enum(['traces', 'logs', 'metrics']), ...times }),
  result: fields({ hours: count, rawHours: count }),
});

/** Fails with the reasons if the next query would fail. */
export const checkReady = defineAction({
  type: 'ready',
  description: 'fails with the reasons if the next query would fail',
  request: emptyRequest,
  result: z.never(),
});

// Clients hold tickets that are sealed with the same key as actions, so no ticket may pass for this request.

/** Each result is a tenant that has an SQL process. A new querier asks this of the others. */
export const listSqlTenants = defineAction({
  type: 'sql_tenants',
  description: 'lists the tenants that have an SQL process, the most recently used first',
  request: fields({ allTenants: z.literal(true) }),
  result: fields({ tenant: tenantName }),
});

/** Cancels all tickets of a query, also those that come later. Returns how many were being answered. */
export const cancelQuery = defineAction({
  type: 'cancel',
  description: 'cancels the query whose tickets have this id: {"tenant", "query_id"}',
  request: fields({ tenant: tenantName, queryId: text.max(200) }),
  result: fields({ cancelled: count }),
});
