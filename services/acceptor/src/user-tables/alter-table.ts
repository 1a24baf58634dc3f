// Changes of users' tables.
import { createHash, randomUUID } from 'node:crypto';
import {
  applyUpdates,
  type Catalog,
  type CommitRequest,
  changeSchema,
  changeTable,
  commentColumns,
  currentSchema,
  defaultSpec,
  dropColumns,
  type IcebergSchema,
  makeNullable,
  moveColumns,
  renameColumns,
  sameColumns,
  sqlTypesOf,
  type TableMetadata,
} from '@signaldb/iceberg';
import type { AlterTableRequest } from '@signaldb/protocol';
import {
  isKeyedTable,
  parseLimits,
  retentionColumnProperty,
  retentionProperty,
  signalTableOf,
  timeColumnOf,
} from '@signaldb/tables';
import { addColumns, wantedColumns } from './add-columns.ts';
import { changedPartitionSpec } from './partition-fields.ts';
import { invalid, orGrpcError } from './table-errors.ts';
import { checkSettings } from './table-settings.ts';
import { alreadyTaken, findTaken } from './taken-names.ts';
import { checkKeyedNames, checkNames, newTableName, plainName } from './user-tables.ts';

/**
 * Changes a table in one commit and then renames it. Files and rows on their way keep their values, because they
 * identify columns by field ids.
 * @throws GrpcError NOT_FOUND, ALREADY_EXISTS, INVALID_ARGUMENT with the column or property
 */
export async function alterTable(catalog: Catalog, tenant: string, request: AlterTableRequest): Promise<void> {
  const name = plainName(tenant, request.name);
  const { name: _, idempotencyKey, ...changes } = request;
  const { properties, renameTo, ...ofColumns } = changes;
  if (Object.values(changes).every((change) => change == null))
    throw invalid(
      'the request has no change: name at least one, such as "schema_json", "drop_columns" or "rename_columns"',
    );
  if (signalTableOf(name) && (renameTo !== undefined || Object.values(ofColumns).some((change) => change != null)))
    throw invalid(`"${name}" is a signal's table: SignalDB itself decides on its name, columns and partitions`);
  const newName = renameTo === undefined ? undefined : newTableName(tenant, renameTo);
  const wanted = wantedColumns(request);
  const key = idempotencyKey === undefined ? randomUUID() : changeKey(idempotencyKey, changes);
  await orGrpcError(async () => {
    const isRenamed = newName !== undefined && newName !== name;
    await changeTable(catalog, tenant, name, key, async (base) => {
      if (isRenamed) await expectFree(catalog, tenant, newName, name);
      return commitOf(base, { ...request, name, wanted });
    });
    if (!isRenamed) return;
    await expectFree(catalog, tenant, newName, name);
    await catalog.renameTable({ namespace: tenant, name }, { namespace: tenant, name: newName });
  });
}

/** A client may use one key for several changes. */
const changeKey = (idempotencyKey: string, changes: object): string =>
  createHash('sha256')
    .update(JSON.stringify([idempotencyKey, changes]))
    .digest('hex')
    .slice(0, 32);

async function expectFree(catalog: Catalog, tenant: string, newName: string, name: string): Promise<void> {
  const taken = await findTaken(catalog, tenant, newName, name);
  if (taken !== undefined) throw alreadyTaken(taken);
}

type Changes = AlterTableRequest & { readonly wanted: ReturnType<typeof wantedColumns> };

/** The changes for this version of the table. Undefined if there are none. */
function commitOf(table: TableMetadata, changes: Changes): CommitRequest | undefined {
  const { base, requirements, updates } = withoutFormerSpecs(table, changes);
  const { schema, lastColumnId, properties: ofColumns } = changedColumns(base, changes);
  const properties = { ...ofColumns, ...checkSettings(changes.properties ?? {}, schema) };
  requirements.push(...sameColumns(base));
  if (!isSameSchema(schema, currentSchema(base))) updates.push(...changeSchema(base, schema, lastColumnId));
  const sqlTypes = sqlTypesOf({ ...base.properties, ...ofColumns });
  const spec = changedPartitionSpec(base, { schema, sqlTypes }, changes);
  if (spec) {
    updates.push({ action: 'add-spec', spec }, { action: 'set-default-spec', 'spec-id': -1 });
    requirements.push(
      { type: 'assert-default-spec-id', 'default-spec-id': base['default-spec-id'] },
      { type: 'assert-last-assigned-partition-id', 'last-assigned-partition-id': base['last-partition-id'] },
    );
  }
  const removals = Object.keys(properties).filter((key) => properties[key] === null && key in base.properties);
  const set = Object.entries(properties).filter(([key, value]) => value !== null && base.properties[key] !== value);
  if (set.length > 0)
    updates.push({ action: 'set-properties', updates: Object.fromEntries(set) as Record<string, string> });
  if (removals.length > 0) updates.push({ action: 'remove-properties', removals });
  if (spec || properties[retentionProperty] || retentionColumnProperty in properties)
    checkExpiry(applyUpdates(base, updates, Date.now()), signalTableOf(changes.name) !== undefined);
  return updates.length > 0 ? { requirements, updates } : undefined;
}

interface PartialCommit {
  readonly base: TableMetadata;
  readonly requirements: CommitRequest['requirements'][number][];
  readonly updates: CommitRequest['updates'][number][];
}

/** An empty table has no files with a former partition spec, so columns that only former specs name can be dropped. */
function withoutFormerSpecs(base: TableMetadata, { dropColumns: dropped = [] }: Changes): PartialCommit {
  const { 'partition-specs': specs, 'default-spec-id': current, snapshots } = base;
  const former = specs.flatMap(({ 'spec-id': id }) => (id === current ? [] : [id]));
  if (dropped.length === 0 || former.length === 0 || snapshots.length > 0)
    return { base, requirements: [], updates: [] };
  return {
    base: { ...base, 'partition-specs': [defaultSpec(base)] },
    requirements: [{ type: 'assert-ref-snapshot-id', ref: 'main', 'snapshot-id': null }],
    updates: [{ action: 'remove-partition-specs', 'spec-ids': former }],
  };
}

/** @throws GrpcError INVALID_ARGUMENT if rows have to expire at an age that SignalDB can't know */
function checkExpiry(table: TableMetadata, isSignal: boolean): void {
  if (timeColumnOf(table, isSignal)) return;
  const { [retentionProperty]: limits, [retentionColumnProperty]: column } = table.properties;
  if (column) throw invalid(`${retentionColumnProperty}: column "${column}" is neither a timestamp nor a date`);
  if (limits && parseLimits(limits).ageMsMax !== undefined)
    throw invalid(
      `rows can't expire by age, because their time isn't known: name a column of type timestamp or date in the property ${retentionColumnProperty}, or partition the table by time`,
    );
}

interface ChangedColumns {
  readonly schema: IcebergSchema;
  readonly lastColumnId: number;
  /** Properties that depend on the columns. */
  readonly properties: Readonly<Record<string, string>>;
}

function changedColumns(base: TableMetadata, changes: Changes): ChangedColumns {
  const { dropColumns: dropped = [], renameColumns: renamed = {}, wanted } = changes;
  const before = currentSchema(base);
  const kept = renameColumns(dropColumns(base, before, dropped), renamed);
  const { schema: wide, lastColumnId, properties } = addColumns(base, kept, wanted);
  const nullable = makeNullable(wide, changes.nullableColumns ?? []);
  const schema = moveColumns(commentColumns(nullable, changes.columnComments ?? {}), changes.moveColumns ?? []);
  checkNames(schema);
  if (isKeyedTable(base.properties)) checkKeyedNames(schema.fields);
  const isReplaced = changes.properties?.[retentionColumnProperty] !== undefined;
  return { schema, lastColumnId, properties: { ...properties, ...(!isReplaced && retentionColumn(base, schema)) } };
}

/** The property that names the column by whose time rows expire, if that column was renamed. */
function retentionColumn(base: TableMetadata, schema: IcebergSchema): Readonly<Record<string, string>> {
  const name = base.properties[retentionColumnProperty];
  const column = currentSchema(base).fields.find((field) => field.name === name);
  if (!column) return {};
  const now = schema.fields.find(({ id }) => id === column.id);
  if (now) return now.name === name ? {} : { [retentionColumnProperty]: now.name };
  throw invalid(
    `rows expire by the time in column "${name}": set ${retentionColumnProperty} to another one before you drop it`,
  );
}

const isSameSchema = (a: IcebergSchema, b: IcebergSchema): boolean => JSON.stringify(a) === JSON.stringify(b);
