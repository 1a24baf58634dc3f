// The router's actions for operators.
import { z } from 'zod';
import type { Action } from '../action.ts';
import { answerMessage, type Content, emptyRequest, fields, requestMessage } from '../message.ts';

/** The result has the same names as the JSON of `signaldb status`. docs/flight.md lists them. */
export const statusAction: Action<object, object> = {
  type: 'Status',
  description: 'returns the version and your tables; for accounts with all tenants also services, alerts and advice',
  clients: 'all',
  request: emptyRequest,
  result: answerMessage('status', z.looseObject({})),
};

/** Writers answer it for routers, without ids. A router answers it for clients, with the ids of all writers. */
export const maintenanceAction: Action<object, { readonly status: 'done'; readonly writers: readonly string[] }> = {
  type: 'Maintenance',
  description: 'runs retention, compaction and snapshot expiry on all tables now; needs an account with all tenants',
  request: emptyRequest,
  result: answerMessage('answer to Maintenance', fields({ status: z.literal('done'), writers: z.array(z.string()) })),
};

/** Writers answer it for routers. Each result is one tenant. */
export const tenantsAction: Action<object, string> = {
  type: 'tenants',
  description: 'lists the tenants that have tables',
  request: emptyRequest,
  result: answerMessage('answer to tenants', z.string()),
};

/** `null` if it is unknown. */
const total = z.number().nullable();
const storedTable = answerMessage(
  'answer to storage',
  fields({
    tenant: z.string(),
    table: z.string(),
    rows: total,
    files: total,
    bytes: total,
    lastCommit: z.string().nullable(),
    retention: fields({ ageMsMax: z.number().optional(), bytesMax: z.number().optional() }),
    /** Why the table's metadata or its retention can't be read. */
    problem: z.string().optional(),
  }),
);
export type StoredTable = Content<typeof storedTable>;

/** Writers answer it for routers, because they have the rules of retention. Each result is one table. */
export const storageAction: Action<object, StoredTable> = {
  type: 'storage',
  description: 'lists the tables of all tenants with their size and retention',
  request: emptyRequest,
  result: storedTable,
};

const tableRetention = answerMessage(
  'response to retention',
  fields({ table: z.string(), ageMsMax: z.number().optional(), bytesMax: z.number().optional() }),
);
export type TableRetention = Content<typeof tableRetention>;

/** Writers serve it for routers. Each result is one table of the signals, whether it exists yet or not. */
export const retentionAction: Action<{ readonly tenant: string }, TableRetention> = {
  type: 'retention',
  description: 'returns the retention of a tenant’s traces, logs and metrics',
  request: requestMessage('retention request', fields({ tenant: z.string() })),
  result: tableRetention,
};
