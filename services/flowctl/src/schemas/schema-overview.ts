import type { SchemaConnection, SchemaOverview, SchemaVersion } from '@signaldb/cluster';
import { changesText, compatibility } from '@signaldb/schema';
import { newestIndex, type RegisteredSchema } from '../state/schemas.ts';
import type { FlowState } from '../state/state.ts';
import { connectionOf, type ReadSupported } from './connections.ts';

/** The differences of a version from the previous one, which never change. */
const knownChanges = new WeakMap<RegisteredSchema, string>();

/** The newest version of each event type. */
export const newestVersions = ({ versions }: SchemaOverview): SchemaVersion[] =>
  [...Map.groupBy(versions, ({ eventType }) => eventType).values()].map((all) => all[newestIndex(all)]!);

/** Lists the versions of each event type, and the connections between healthy services. */
export async function schemaOverview({ schemas, services }: FlowState, read: ReadSupported): Promise<SchemaOverview> {
  const supporters = Map.groupBy(
    [...services.values()].flatMap(({ info }) => info.supportedSchemas.map((schema) => ({ schema, info }))),
    ({ schema }) => `${schema.schemaFingerprint} ${schema.eventType}`,
  );
  const versions: SchemaVersion[] = [];
  for (const eventType of [...schemas.keys()].sort()) {
    const all: readonly RegisteredSchema[] = schemas.get(eventType)!;
    for (const [i, schema] of all.entries()) {
      const { version, schemaFingerprint: fingerprint, schemaFormat: format, compatibleVersions } = schema;
      versions.push({
        eventType,
        version,
        fingerprint,
        format,
        compatibleVersions,
        readersOnly: schema.readersOnly ?? false,
        registeredAtMs: schema.registeredAtMs ?? 0,
        changes: i === 0 ? '' : await changesOf(all[newestIndex(all.slice(0, i))]!, schema, read),
        serviceIds: [...new Set(supporters.get(`${fingerprint} ${eventType}`)?.map(({ info }) => info.serviceId))],
      });
    }
  }
  const healthy = [...services.values()].filter((service) => service.healthy).map(({ info }) => info);
  const withSchemas = healthy.filter(({ supportedSchemas }) => supportedSchemas.length > 0);
  const connections: SchemaConnection[] = [];
  for (const sender of withSchemas) {
    for (const reader of withSchemas) {
      const connection = await connectionOf({ sender, reader }, read);
      if (connection) connections.push(connection);
    }
  }
  return { versions, connections };
}

async function changesOf(previous: RegisteredSchema, schema: RegisteredSchema, read: ReadSupported): Promise<string> {
  if (!knownChanges.has(schema)) {
    const [older, newer] = await Promise.all([read(previous), read(schema)]);
    knownChanges.set(schema, older && newer ? changesText(compatibility(older.schema, newer.schema).changes) : '');
  }
  return knownChanges.get(schema)!;
}
