import type { CallContext } from '@signaldb/flight';
import { UpdateDeleteRules } from '@signaldb/proto/arrow/flight/protocol/sql/flight_sql';
import type { Command } from '../wire/command.ts';
import type { ForeignKeyColumn, KeyColumn, SqlMetadata, TableName } from './metadata.ts';
import { compareTexts, isTable } from './metadata-order.ts';
import type { Row } from './rows.ts';

type KeysCommand = Extract<
  Command,
  { name: 'CommandGetExportedKeys' | 'CommandGetImportedKeys' | 'CommandGetCrossReference' }
>;

/** The answer to GetExportedKeys, GetImportedKeys and GetCrossReference. */
export async function foreignKeys(command: KeysCommand, metadata: SqlMetadata, context: CallContext): Promise<Row[]> {
  const { primary, foreign } = tablesOf(command);
  const asked = { ...(primary && { primary }), ...(foreign && { foreign }) };
  const found = [...((await metadata.foreignKeys?.(asked, context)) ?? [])]
    .filter((key) => (!primary || isTable(key.primary, primary)) && (!foreign || isTable(key.foreign, foreign)))
    .sort(command.name === 'CommandGetExportedKeys' ? byForeign : byPrimary);
  return found.map((key) => [
    ...namesOf(key.primary),
    ...namesOf(key.foreign),
    key.sequence,
    key.foreignKeyName,
    key.primaryKeyName,
    UpdateDeleteRules[key.updateRule ?? 'NO_ACTION'],
    UpdateDeleteRules[key.deleteRule ?? 'NO_ACTION'],
  ]);
}

function tablesOf({ name, message }: KeysCommand): { primary?: TableName; foreign?: TableName } {
  switch (name) {
    case 'CommandGetExportedKeys':
      return { primary: { catalog: message.catalog, schema: message.dbSchema, table: message.table } };
    case 'CommandGetImportedKeys':
      return { foreign: { catalog: message.catalog, schema: message.dbSchema, table: message.table } };
    default:
      return {
        primary: { catalog: message.pkCatalog, schema: message.pkDbSchema, table: message.pkTable },
        foreign: { catalog: message.fkCatalog, schema: message.fkDbSchema, table: message.fkTable },
      };
  }
}

const namesOf = ({ catalog, schema, table, column }: KeyColumn): Row => [catalog, schema, table, column];

function byForeign(a: ForeignKeyColumn, b: ForeignKeyColumn): number {
  return compareKeys(a.foreign, b.foreign, a.foreignKeyName, b.foreignKeyName) || a.sequence - b.sequence;
}

function byPrimary(a: ForeignKeyColumn, b: ForeignKeyColumn): number {
  return (
    compareKeys(a.primary, b.primary, a.primaryKeyName, b.primaryKeyName) ||
    compareKeys(a.foreign, b.foreign, a.foreignKeyName, b.foreignKeyName) ||
    a.sequence - b.sequence
  );
}

function compareKeys(a: KeyColumn, b: KeyColumn, aName: string | undefined, bName: string | undefined): number {
  return (
    compareTexts(a.catalog, b.catalog) ||
    compareTexts(a.schema, b.schema) ||
    compareTexts(a.table, b.table) ||
    compareTexts(aName, bName)
  );
}
