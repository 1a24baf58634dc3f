export { concatBatches } from '@signaldb/flight';
export type {
  FlightSqlClient,
  IngestTarget,
  PreparedStatement,
  QueryStream,
  SqlSavepoint,
  SqlTransaction,
  StatementOptions,
  StatementSource,
  TableReference,
  TablesFilter,
} from './client/client.ts';
export { createFlightSqlClient } from './client/create-client.ts';
export type { FetchSettings } from './client/fetch-query.ts';
export {
  type ColumnMetadata,
  columnMetadataKeys,
  columnMetadataOf,
  withColumnMetadata,
} from './metadata/column-metadata.ts';
export { likePattern } from './metadata/like-pattern.ts';
export type {
  ForeignKeyColumn,
  ForeignKeyRule,
  KeyColumn,
  PrimaryKeyColumn,
  SchemaEntry,
  SqlMetadata,
  TableEntry,
  TableFilter,
  TableName,
} from './metadata/metadata.ts';
export type { SqlInfoValue } from './metadata/sql-info.ts';
export { defaultSqlTypes, type SqlType } from './metadata/xdbc-types.ts';
export { announcedParameters } from './server/announced-parameters.ts';
export type {
  CancelledQuery,
  FlightSqlHandlers,
  SqlTransactions,
  SubstraitHandlers,
} from './server/handlers.ts';
export { createFlightSqlService, type FlightSqlOptions } from './server/service.ts';
export { fixedSessions } from './server/sessions.ts';
export { createHmacSeal, plainSeal, type TicketSeal } from './server/ticket-seal.ts';
export type { IngestMode, IngestRequest } from './wire/ingest-request.ts';
export type {
  QueryPlan,
  QueryProgress,
  QueryResult,
  SqlStatement,
  StatementDescription,
  StatementRun,
  SubstraitPlan,
  SubstraitStatement,
} from './wire/statement.ts';
