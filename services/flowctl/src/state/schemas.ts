import type { SchemaInfo } from '@signaldb/protocol';
import { type CommandOf, done, refused, type Step } from './command.ts';
import { type FlowState, withEntry } from './state.ts';

/** A version in the state. */
export interface RegisteredSchema extends SchemaInfo {
  /** Milliseconds since 1970. Absent if SignalDB 0.1 registered it. */
  readonly registeredAtMs?: number;
  /** Only services that read the event type have registered it, so it may have just the columns that they need. */
  readonly readersOnly?: boolean;
}

/** The index of the newest version that isn't only a reader's. Without such a version, the index of the last one. */
export function newestIndex(versions: readonly Pick<RegisteredSchema, 'readersOnly' | 'version'>[]): number {
  const index = versions.findLastIndex(({ readersOnly }) => !readersOnly);
  return index < 0 ? versions.length - 1 : index;
}

/**
 * Adds the version that the command names. It is refused unless it is the next one, because the proposer has compared
 * the schema with the versions before it. A schema whose fingerprint is already registered keeps its version.
 */
export function registerSchema(
  state: FlowState,
  { schema, serviceId }: CommandOf<'register-schema'>,
): Step<SchemaInfo> {
  const versions: readonly RegisteredSchema[] = state.schemas.get(schema.eventType) ?? [];
  const same = versions.find((version) => version.schemaFingerprint === schema.schemaFingerprint);
  if (same?.readersOnly && !(schema as RegisteredSchema).readersOnly) {
    const { readersOnly: _, ...sent } = same;
    const schemas = withEntry(state.schemas, schema.eventType, versions.with(versions.indexOf(same), sent));
    return [withSupport({ ...state, schemas }, serviceId, sent), done(sent)];
  }
  if (same) return [withSupport(state, serviceId, same), done(same)];
  if (schema.version !== versions.length + 1) {
    return [state, refused('ABORTED', `"${schema.eventType}" already has version ${versions.length}.`)];
  }
  const schemas = withEntry(state.schemas, schema.eventType, [...versions, schema]);
  return [withSupport({ ...state, schemas }, serviceId, schema), done(schema)];
}

/** Names a registered schema without repeating its definition. */
export function schemaReference({ eventType, schemaFingerprint }: SchemaInfo): SchemaInfo {
  return { eventType, schemaFingerprint, schemaFormat: '', schemaDefinition: '', version: 0, compatibleVersions: [] };
}

const supportedMax = 256;

/**
 * Adds a schema to those that a registered service supports. Only its fingerprint is added, because the definition is
 * in the state already.
 */
function withSupport(state: FlowState, serviceId = '', schema: SchemaInfo): FlowState {
  const { eventType, schemaFingerprint } = schema;
  const service = state.services.get(serviceId);
  if (!service) return state;
  const others = service.info.supportedSchemas.filter(
    (known) => known.eventType !== eventType || known.schemaFingerprint !== schemaFingerprint,
  );
  const info = { ...service.info, supportedSchemas: [...others, schemaReference(schema)].slice(-supportedMax) };
  return { ...state, services: withEntry(state.services, serviceId, { ...service, info }) };
}
