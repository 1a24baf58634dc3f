import {
  type CallOptions,
  cancelFlightInfo,
  closeSession,
  type FlightAction,
  type FlightClient,
  type FlightInfo,
  type FlightMessage,
  fetchEndpoints,
  getSessionOptions,
  type PollInfo,
  pollFlight,
  setSessionOptions,
} from '@signaldb/flight';
import { type CommandMessage, type CommandName, encodeCommand } from '../wire/command.ts';
import { ingestToWire } from '../wire/ingest-request.ts';
import type { FlightSqlClient, StatementOptions, StatementSource, TableReference } from './client.ts';
import { type FetchSettings, fetchOptions, readQuery, runQuery } from './fetch-query.ts';
import { commandMessages, prepareStatement, updatedRows } from './prepare-statement.ts';
import { beginTransaction } from './transaction-client.ts';

/**
 * Creates a Flight SQL client on top of a Flight client, which the caller has to close. The endpoints of a result are
 * fetched concurrently and returned in order. `connect` opens clients for other locations (see `fetchFlight`).
 */
export function createFlightSqlClient(client: FlightClient, settings: FetchSettings = {}): FlightSqlClient {
  const metadata = <N extends CommandName>(name: N, message: CommandMessage<N>, options?: CallOptions) =>
    runQuery(client, settings, encodeCommand(name, message), options);

  return {
    query: (statement, options = {}) => runQuery(client, settings, queryCommand(statement, options), options),
    async queryPolled(statement, options = {}) {
      let info: FlightInfo = { endpoints: [], totalRecords: -1, totalBytes: -1, ordered: true };
      const fetching = fetchOptions(settings, options);
      const onPoll = (poll: PollInfo) => {
        info = poll.info ?? info;
        options.onProgress?.(poll.progress);
      };
      const { metadata, signal, timeoutMs } = fetching;
      const endpoints = pollFlight(
        client,
        { command: queryCommand(statement, options) },
        { onPoll, ...(metadata && { metadata }), ...(signal && { signal }), ...(timeoutMs && { timeoutMs }) },
      );
      return readQuery(fetchEndpoints(client, endpoints, { ...fetching, ordered: true }), () => info);
    },
    getSchema: (statement, options = {}) => client.getSchema({ command: queryCommand(statement, options) }, options),
    update(statement, options = {}) {
      const command =
        typeof statement === 'string'
          ? encodeCommand('CommandStatementUpdate', { query: statement, transactionId: transactionIdOf(options) })
          : queryCommand(statement, options);
      return updatedRows(client, commandMessages(command), options);
    },
    prepare: (statement, options = {}) =>
      prepareStatement(client, settings, prepareAction(statement, options), options),
    ingest({ mode, temporary = false, options: own = {}, ...table }, schema, batches, options = {}) {
      const transaction = options.transaction && { transaction: options.transaction.id };
      const request = ingestToWire({ ...table, temporary, options: own, ...transaction }, mode);
      const command = encodeCommand('CommandStatementIngest', request);
      async function* messages(): AsyncGenerator<FlightMessage> {
        yield { descriptor: { command }, schema };
        for await (const batch of batches) yield { batch };
      }
      return updatedRows(client, messages(), options);
    },
    begin: (options) => beginTransaction(client, options),
    cancel: (info, options) => cancelFlightInfo(client, info, options),
    getCatalogs: (options) => metadata('CommandGetCatalogs', {}, options),
    getDbSchemas: ({ catalog, schemaPattern } = {}, options) =>
      metadata('CommandGetDbSchemas', { catalog, dbSchemaFilterPattern: schemaPattern }, options),
    getTables(filter = {}, options) {
      const command = {
        catalog: filter.catalog,
        dbSchemaFilterPattern: filter.schemaPattern,
        tableNameFilterPattern: filter.tablePattern,
        tableTypes: [...(filter.types ?? [])],
        includeSchema: filter.includeSchema ?? false,
      };
      return metadata('CommandGetTables', command, options);
    },
    getTableTypes: (options) => metadata('CommandGetTableTypes', {}, options),
    getPrimaryKeys: (table, options) => metadata('CommandGetPrimaryKeys', tableToWire(table), options),
    getExportedKeys: (table, options) => metadata('CommandGetExportedKeys', tableToWire(table), options),
    getImportedKeys: (table, options) => metadata('CommandGetImportedKeys', tableToWire(table), options),
    getCrossReference({ primary, foreign }, options) {
      const command = {
        pkCatalog: primary.catalog,
        pkDbSchema: primary.schema,
        pkTable: primary.table,
        fkCatalog: foreign.catalog,
        fkDbSchema: foreign.schema,
        fkTable: foreign.table,
      };
      return metadata('CommandGetCrossReference', command, options);
    },
    getXdbcTypeInfo: (dataType, options) => metadata('CommandGetXdbcTypeInfo', { dataType }, options),
    getSqlInfo: (ids = [], options) => metadata('CommandGetSqlInfo', { info: [...ids] }, options),
    getSessionOptions: (options) => getSessionOptions(client, options),
    setSessionOptions: (values, options) => setSessionOptions(client, values, options),
    async closeSession(options) {
      await closeSession(client, options);
    },
  };
}

function queryCommand(statement: StatementSource, options: StatementOptions): Uint8Array {
  const transactionId = transactionIdOf(options);
  return typeof statement === 'string'
    ? encodeCommand('CommandStatementQuery', { query: statement, transactionId })
    : encodeCommand('CommandStatementSubstraitPlan', { plan: planToWire(statement), transactionId });
}

function prepareAction(statement: StatementSource, options: StatementOptions): FlightAction {
  const transactionId = transactionIdOf(options);
  if (typeof statement === 'string') {
    const body = encodeCommand('ActionCreatePreparedStatementRequest', { query: statement, transactionId });
    return { type: 'CreatePreparedStatement', body };
  }
  const body = encodeCommand('ActionCreatePreparedSubstraitPlanRequest', {
    plan: planToWire(statement),
    transactionId,
  });
  return { type: 'CreatePreparedSubstraitPlan', body };
}

function planToWire({ bytes, version }: Exclude<StatementSource, string>) {
  return { plan: Buffer.from(bytes), version };
}

function tableToWire({ catalog, schema, table }: TableReference) {
  return { catalog, dbSchema: schema, table };
}

function transactionIdOf({ transaction }: StatementOptions): Buffer | undefined {
  return transaction && Buffer.from(transaction.id);
}
