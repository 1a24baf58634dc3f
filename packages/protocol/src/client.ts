// The messages between a client and SignalDB. The packed library has only these.
export { type Action, callAction } from './action.ts';
export { schemaOfText, schemaText } from './arrow-text.ts';
export { unreadAcksMax } from './limits.ts';
export { tenantHeader } from './values.ts';
export { type DurabilityLevel, durabilityLevels } from './write/durability.ts';
export {
  type AlterTableRequest,
  alterTable,
  createTable,
  type DescribedTable,
  describeTable,
  dropTable,
  listTables,
  type TableChanges,
} from './write/table-actions.ts';
export { type WriteAck, writeAck, writeRequest } from './write/write-stream.ts';
