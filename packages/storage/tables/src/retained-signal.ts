import type { TableMetadata } from '@signaldb/iceberg';
import { nameBeforeReplacement } from './restored-tables.ts';
import type { SignalTable } from './signal-table.ts';
import { signalTableOf } from './signals.ts';
import { userTableProperty } from './table-properties.ts';

/** The signal whose retention applies to a table, also after a restore has replaced the table. */
export const retainedSignalOf = (name: string, properties: TableMetadata['properties']): SignalTable | undefined =>
  properties[userTableProperty] === undefined ? signalTableOf(nameBeforeReplacement(name)) : undefined;
