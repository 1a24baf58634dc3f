// The router's actions for operators.
import { z } from 'zod';
import { type Action, defineAction } from '../action.ts';
import { answerMessage, type Content, emptyRequest, fields } from '../message.ts';

/** The result has the same names as the JSON of `signaldb status`. docs/send/flight.md lists them. */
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
export const tenantsAction = defineAction({
  type: 'tenants',
  description: 'lists the tenants that have tables',
  request: emptyRequest,
  result: z.string(),
});

/** `null` if it is unknown. */
const total = z.number().nullable();

/** Writers answer it for routers, because they have the rules of retention. Each result is one table. */
export const storageAction = defineAction({
  type: 'storage',
  description: 'lists the tables of all tenants with their size and retention',
  request: emptyRequest,
  result: fields({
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
});
export type StoredTable = Content<typeof storageAction.result>;

/** Writers serve it for routers. Each result is one table of the signals, whether it exists yet or not. */
export const retentionAction = defineAction({
  type: 'retention',
  description: 'returns the retention of a tenant’s traces, logs and metrics',
  request: fields({ tenant: z.string() }),
  result: answerMessage(
    'response to retention',
    fields({
      table: z.string(),
      ageMsMax: z.number().optional(),
      bytesMax: z.number().optional(),
      /** The age of rows that no condition is true for. */
      defaultAgeMsMax: z.number().optional(),
      /** The rules that give some rows another age. */
      conditions: z.array(fields({ condition: z.string(), ageMsMax: z.number().optional() })).optional(),
    }),
  ),
});
export type TableRetention = Content<typeof retentionAction.result>;

const purgeFields = {
  table: z.string(),
  /** Hot files that were committed at least this long ago are deleted. */
  graceMs: z.number().nonnegative(),
};

/** The last step of `signaldb erase`. `left` has a sentence for each service that may still have a copy. */
export const purgeCopiesAction = defineAction({
  type: 'PurgeCopies',
  description: 'deletes committed rows from write-ahead logs, and replaced files from caches: {"table", "grace_ms"}',
  request: fields(purgeFields),
  result: answerMessage('response to PurgeCopies', fields({ left: z.array(z.string()) })),
});

/** Writers and queriers serve it for routers. They delete their copies of files that the table no longer has. */
export const purgeAction = defineAction({
  type: 'purge',
  description: 'deletes local copies of files that have left their table',
  request: fields({ ...purgeFields, tenant: z.string() }),
  result: answerMessage('response to purge', z.never()),
});
export type PurgeRequest = Content<typeof purgeAction.request>;

/** Acceptors serve it for routers. The records up to the LSN are deleted as soon as they are committed. */
export const trimAction = defineAction({
  type: 'trim',
  description: 'ends the open segment of the write-ahead log, and deletes committed segments',
  request: fields({ throughLsn: z.number().optional() }),
  result: answerMessage(
    'response to trim',
    fields({
      logId: z.string(),
      /** As in the request. Default: the last LSN of the WAL. */
      throughLsn: z.number(),
      /** The WAL and the copies on this disk, each with the lowest LSN that it may still have. */
      kept: z.array(fields({ logId: z.string(), firstLsn: z.number() })),
    }),
  ),
});
export type TrimmedLog = Content<typeof trimAction.result>;
