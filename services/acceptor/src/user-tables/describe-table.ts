import { type Catalog, currentSchema, defaultSpec, sqlTypesOf, userColumns } from '@signaldb/iceberg';
import { type DescribedTable, schemaText } from '@signaldb/protocol';
import { userTableProperty } from '@signaldb/tables';
import { orGrpcError } from './table-errors.ts';
import { isSettable } from './table-settings.ts';
import { plainName } from './user-tables.ts';

/** Describes a table of a user or of a signal. @throws GrpcError NOT_FOUND */
export async function describeTable(catalog: Catalog, tenant: string, given: string): Promise<DescribedTable> {
  const name = plainName(tenant, given);
  const { metadata } = await orGrpcError(() => catalog.loadTable(tenant, name));
  const schema = currentSchema(metadata);
  const keys = schema['identifier-field-ids'] ?? [];
  return {
    name,
    uuid: metadata['table-uuid'],
    tableType: metadata.properties[userTableProperty] ?? 'append_only',
    schemaId: metadata['current-schema-id'],
    schemaIpc: schemaText(userColumns(schema, sqlTypesOf(metadata.properties)).shown),
    columns: schema.fields.map(({ id, name: column, type, required, doc }) => ({
      id,
      name: column,
      type: typeof type === 'string' ? type : type.type,
      nullable: !required,
      ...(doc !== undefined && { comment: doc }),
    })),
    primaryKey: schema.fields.flatMap((field) => (keys.includes(field.id) ? [field.name] : [])),
    partitionSpec: {
      fields: defaultSpec(metadata).fields.map(({ name: field, transform, 'source-id': sourceId }) => ({
        sourceId,
        name: field,
        transform,
      })),
    },
    properties: Object.fromEntries(Object.entries(metadata.properties).filter(([key]) => isSettable(key))),
  };
}
