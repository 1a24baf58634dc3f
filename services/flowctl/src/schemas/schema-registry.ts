import { GrpcError, Status } from '@signaldb/grpc';
import type * as pb from '@signaldb/proto/flowctl/control_plane';
import { type SchemaInfo, type SchemaQuery, wire } from '@signaldb/protocol';
import { CompatibilityLevel, compatibility, fingerprint } from '@signaldb/schema';
import type { Schema } from 'apache-arrow';
import type { Leases } from '../membership/leases.ts';
import type { Machine } from '../state/machine.ts';
import { parseSchema } from './schema-text.ts';

/** The versions of each event type's schema, and their compatibility. */
export interface SchemaRegistry {
  /** @param serviceId a registered service that supports the schema */
  register(schema: SchemaInfo, serviceId?: string): Promise<SchemaInfo>;
  get(query: SchemaQuery): SchemaInfo;
  validate(request: pb.CompatibilityRequest): pb.CompatibilityResponse;
  /** The services that support a schema of the target event type with which they can read data of the source schema. */
  compatibleServices(request: pb.CompatibilityRequest): pb.ServiceList;
}

/** Whether readers with the newer schema can read data of the older one. */
const isReadable = (older: Schema, newer: Schema): boolean =>
  (compatibility(older, newer).level & CompatibilityLevel.backward) !== 0;

export function createSchemaRegistry(machine: Machine, leases: Leases): SchemaRegistry {
  const versionsOf = (eventType: string) => machine.state.schemas.get(eventType) ?? [];

  function find({ eventType, version = 0, fingerprint: wanted = '' }: SchemaQuery): SchemaInfo | undefined {
    const versions = versionsOf(eventType);
    if (wanted) return versions.find((schema) => schema.schemaFingerprint === wanted);
    return version === 0 ? versions.at(-1) : versions[version - 1];
  }

  function get(query: SchemaQuery): SchemaInfo {
    const found = find(query);
    if (found) return found;
    const { eventType, version = 0, fingerprint: wanted = '' } = query;
    const which = wanted ? ` with the fingerprint ${wanted}` : version === 0 ? '' : ` of version ${version}`;
    throw new GrpcError(Status.NOT_FOUND, `event type "${eventType}" has no registered schema${which}`);
  }

  const sourceOf = (request: pb.CompatibilityRequest): Schema =>
    parseSchema(get({ eventType: request.sourceEventType, fingerprint: request.sourceSchemaFingerprint }));

  /** Finds the schema that a service supports: a definition, or the fingerprint of a registered schema. */
  function supportedSchema(given: SchemaInfo): Schema | undefined {
    const { eventType, schemaFingerprint, schemaDefinition } = given;
    const schema = schemaDefinition !== '' ? given : find({ eventType, fingerprint: schemaFingerprint });
    try {
      return schema && parseSchema(schema);
    } catch {
      return undefined; // A service with an unreadable schema must not hide the others.
    }
  }

  return {
    get,
    async register(given, serviceId) {
      if (!given.eventType) throw new GrpcError(Status.INVALID_ARGUMENT, 'event_type is missing.');
      const schema = parseSchema(given);
      // The schemas are compared here and not in the state machine, because replicas of another version might come to
      // another result.
      for (;;) {
        const versions = versionsOf(given.eventType);
        const readable = versions.filter((older) => isReadable(parseSchema(older), schema));
        const outcome = await machine.propose({
          type: 'register-schema',
          schema: {
            ...given,
            schemaFormat: given.schemaFormat || 'arrow-json',
            schemaFingerprint: fingerprint(schema),
            version: versions.length + 1,
            compatibleVersions: readable.map(({ version }) => version),
          },
          ...(serviceId && { serviceId }),
        });
        if (outcome.ok) return outcome.value as SchemaInfo;
        if (outcome.code !== 'ABORTED') throw new GrpcError(Status[outcome.code], outcome.message);
      }
    },
    validate(request) {
      const { sourceEventType, targetEventType, targetSchemaFingerprint } = request;
      const target = get({ eventType: targetEventType || sourceEventType, fingerprint: targetSchemaFingerprint });
      const { level, changes } = compatibility(sourceOf(request), parseSchema(target));
      return {
        isCompatible: (level & CompatibilityLevel.backward) !== 0,
        level: level as pb.CompatibilityLevel,
        changes: changes.map(String),
      };
    },
    compatibleServices(request) {
      const source = sourceOf(request);
      const eventType = request.targetEventType || request.sourceEventType;
      const wanted = request.targetSchemaFingerprint;
      const canRead = (supported: SchemaInfo): boolean => {
        if (supported.eventType !== eventType) return false;
        const schema = supportedSchema(supported);
        return schema !== undefined && (!wanted || fingerprint(schema) === wanted) && isReadable(source, schema);
      };
      const services = [...machine.state.services.values()].filter(({ info }) => info.supportedSchemas.some(canRead));
      return { services: services.map(({ info }) => wire.statusToWire(leases.status(info.serviceId))) };
    },
  };
}
