// The router's actions for operators.
import { z } from 'zod';
import type { Action } from '../action.ts';
import { answerMessage, emptyRequest, fields } from '../message.ts';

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
