import { type CallContext, encodeSchemaBytes } from '@signaldb/flight';
import { type RecordBatch, Schema } from 'apache-arrow';
import { foreignKeys } from '../metadata/foreign-keys.ts';
import { likePattern } from '../metadata/like-pattern.ts';
import type { SqlMetadata, TableEntry } from '../metadata/metadata.ts';
import { compareTexts as compare, isNamed, isTable } from '../metadata/metadata-order.ts';
import { batchOf, type Row } from '../metadata/rows.ts';
import {
  catalogsSchema,
  dbSchemasSchema,
  foreignKeysSchema,
  primaryKeysSchema,
  sqlInfoSchema,
  tablesSchema,
  tablesWithColumnsSchema,
  tableTypesSchema,
  xdbcTypeInfoSchema,
} from '../metadata/schemas.ts';
import { type SqlInfoValue, sqlInfoBatch } from '../metadata/sql-info.ts';
import { defaultSqlTypes, xdbcTypeRows } from '../metadata/xdbc-types.ts';
import type { Command, CommandMessage } from '../wire/command.ts';

/** The result of a metadata command. Its schema is known before its rows are read. */
interface MetadataResult {
  readonly schema: Schema;
  read(metadata: SqlMetadata, context: CallContext, info: Readonly<Record<number, SqlInfoValue>>): Promise<RecordBatch>;
}

function resultOf(
  schema: Schema,
  rows: (metadata: SqlMetadata, context: CallContext) => Promise<Row[]>,
): MetadataResult {
  return { schema, read: async (metadata, context) => batchOf(schema, await rows(metadata, context)) };
}

/** Undefined for other commands than those of metadata. */
export function metadataResult(command: Command): MetadataResult | undefined {
  const { name, message } = command;
  switch (name) {
    case 'CommandGetSqlInfo':
      return { schema: sqlInfoSchema, read: async (_metadata, _context, info) => sqlInfoBatch(info, message.info) };
    case 'CommandGetXdbcTypeInfo':
      return resultOf(xdbcTypeInfoSchema, async ({ types }) =>
        xdbcTypeRows(types ?? defaultSqlTypes, message.dataType),
      );
    case 'CommandGetCatalogs':
      return resultOf(catalogsSchema, async (metadata, context) => sortedNames(await metadata.catalogs(context)));
    case 'CommandGetDbSchemas':
      return resultOf(dbSchemasSchema, (metadata, context) => dbSchemas(message, metadata, context));
    case 'CommandGetTables':
      return resultOf(message.includeSchema ? tablesWithColumnsSchema : tablesSchema, (metadata, context) =>
        tables(message, metadata, context),
      );
    case 'CommandGetTableTypes':
      return resultOf(tableTypesSchema, async (metadata, context) =>
        sortedNames((await metadata.tableTypes?.(context)) ?? ['TABLE', 'VIEW']),
      );
    case 'CommandGetPrimaryKeys':
      return resultOf(primaryKeysSchema, (metadata, context) => primaryKeys(message, metadata, context));
    case 'CommandGetExportedKeys':
    case 'CommandGetImportedKeys':
    case 'CommandGetCrossReference':
      return resultOf(foreignKeysSchema, (metadata, context) => foreignKeys(command, metadata, context));
    default:
      return undefined;
  }
}

const sortedNames = (names: readonly string[]): Row[] => [...names].sort().map((name) => [name]);

async function dbSchemas(
  { catalog, dbSchemaFilterPattern }: CommandMessage<'CommandGetDbSchemas'>,
  metadata: SqlMetadata,
  context: CallContext,
): Promise<Row[]> {
  const matches = likePattern(dbSchemaFilterPattern);
  const found = (await metadata.schemas(context))
    .filter((entry) => isNamed(entry.catalog, catalog) && matches(entry.schema))
    .sort((a, b) => compare(a.catalog, b.catalog) || compare(a.schema, b.schema));
  return found.map((entry) => [entry.catalog, entry.schema]);
}

async function tables(
  command: CommandMessage<'CommandGetTables'>,
  metadata: SqlMetadata,
  context: CallContext,
): Promise<Row[]> {
  const { catalog, dbSchemaFilterPattern, tableNameFilterPattern, tableTypes, includeSchema } = command;
  const schemaMatches = likePattern(dbSchemaFilterPattern);
  const tableMatches = likePattern(tableNameFilterPattern);
  const filter = {
    catalog,
    schemaPattern: dbSchemaFilterPattern,
    tablePattern: tableNameFilterPattern,
    types: tableTypes,
    includeColumns: includeSchema,
  };
  const found = (await metadata.tables(filter, context))
    .filter(
      (entry) =>
        isNamed(entry.catalog, catalog) &&
        schemaMatches(entry.schema ?? '') &&
        tableMatches(entry.table) &&
        (tableTypes.length === 0 || tableTypes.includes(entry.type)),
    )
    .sort(byName);
  const columnsOf = ({ columns }: TableEntry) => (includeSchema ? [encodeSchemaBytes(columns ?? new Schema([]))] : []);
  return found.map((entry) => [entry.catalog, entry.schema, entry.table, entry.type, ...columnsOf(entry)]);
}

async function primaryKeys(
  { catalog, dbSchema, table }: CommandMessage<'CommandGetPrimaryKeys'>,
  metadata: SqlMetadata,
  context: CallContext,
): Promise<Row[]> {
  const found = [...((await metadata.primaryKeys?.({ catalog, schema: dbSchema, table }, context)) ?? [])]
    .filter((key) => isTable(key, { catalog, schema: dbSchema, table }))
    .sort(
      (a, b) =>
        compare(a.catalog, b.catalog) ||
        compare(a.schema, b.schema) ||
        compare(a.keyName, b.keyName) ||
        a.sequence - b.sequence,
    );
  return found.map((key) => [key.catalog, key.schema, key.table, key.column, key.sequence, key.keyName]);
}

function byName(a: TableEntry, b: TableEntry): number {
  return (
    compare(a.catalog, b.catalog) || compare(a.schema, b.schema) || compare(a.table, b.table) || compare(a.type, b.type)
  );
}
