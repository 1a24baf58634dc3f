export { GrpcError, Status } from '@signaldb/grpc';
export type { DurabilityLevel } from '@signaldb/protocol/client';
export type { ConnectOptions, SignaldbClient } from './client.ts';
export { connect } from './connect.ts';
export type { Parameter } from './parameters.ts';
export type { Query, QueryOptions } from './query.ts';
export type { Rows } from './rows/row-converter.ts';
export type {
  AlterTableChanges,
  Columns,
  ColumnType,
  CreateTableOptions,
  PartitionTransform,
  TableDescription,
  Tables,
} from './tables.ts';
export type { Acknowledgement } from './write/pending-batch.ts';
export type { Write, WriteStream, WriteStreamOptions } from './write/write-stream.ts';
