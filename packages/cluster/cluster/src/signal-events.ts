import { encodeSchemaBytes } from '@signaldb/flight';
import type { SchemaInfo } from '@signaldb/protocol';
import { type SignalTable, signals, signalTables } from '@signaldb/tables';
import { Schema } from 'apache-arrow';

/** The words with which the control plane refuses a service because of its schemas. */
export const schemaRefusal = 'was rejected, because its schemas do not fit those of its neighbours';

/**
 * The event types of signals with their schemas: `signaldb.<table>` for each table, and `signaldb.<signal>` with the
 * columns that all tables of the signal have. Attribute columns come and go, so they aren't part of a schema.
 */
export function signalEvents(): { readonly types: string[]; readonly schemas: SchemaInfo[] } {
  const byName = new Map(signalTables.map((table) => [table.name, announcedSchema(table)]));
  for (const [name, { tables }] of Object.entries(signals)) {
    const all = tables.map(({ baseSchema }) => baseSchema.fields);
    const shared = all[0]!.filter((field) => all.every((fields) => fields.some((own) => `${own}` === `${field}`)));
    if (!byName.has(name)) byName.set(name, new Schema(shared));
  }
  const schemas = [...byName].map(([name, schema]) => ({
    eventType: `signaldb.${name}`,
    schemaFormat: 'arrow_ipc',
    schemaDefinition: Buffer.from(encodeSchemaBytes(schema)).toString('base64'),
    schemaFingerprint: '',
    version: 0,
    compatibleVersions: [],
  }));
  return { types: schemas.map(({ eventType }) => eventType), schemas };
}

function announcedSchema({ baseSchema, alwaysSet }: SignalTable): Schema {
  return new Schema(
    baseSchema.fields.map((field) => (alwaysSet.includes(field.name) ? field.clone({ nullable: false }) : field)),
  );
}
