import { GrpcError, type ServerCall, type ServiceImplementation, Status } from '@signaldb/grpc';
import * as pb from '@signaldb/proto/flowctl/control_plane';
import { type SchemaInfo, wire } from '@signaldb/protocol';
import { CompatibilityLevel, compatibility } from '@signaldb/schema';
import type { Schema } from 'apache-arrow';
import type { Leases } from '../membership/leases.ts';
import { isBinaryFormat } from '../schemas/schema-formats.ts';
import type { SchemaRegistry } from '../schemas/schema-registry.ts';
import type { Machine } from '../state/machine.ts';
import {
  decodeListRequest,
  decodeSchemaRegistration,
  decodeSchemaRequest,
  decodeValidateRequest,
  encodeSchemaAnswer,
  type SchemaForm,
} from './schema-messages.ts';

const methods = pb.ControlPlaneService;
const encoded = (answer: Uint8Array) => answer;

/** The methods of `flowctl.ControlPlane` for schemas, with decoders that take each form of their requests. */
export const schemaMethods = {
  registerSchema: {
    ...methods.registerSchema,
    requestDeserialize: decodeSchemaRegistration,
    responseSerialize: encoded,
  },
  getSchema: { ...methods.getSchema, requestDeserialize: decodeSchemaRequest, responseSerialize: encoded },
  listCompatibleServices: { ...methods.listCompatibleServices, requestDeserialize: decodeListRequest },
  validateSchemaCompatibility: { ...methods.validateSchemaCompatibility, requestDeserialize: decodeValidateRequest },
} as const;

export interface SchemaServiceParts {
  readonly schemas: SchemaRegistry;
  readonly machine: Machine;
  readonly leases: Leases;
}

const { backward } = CompatibilityLevel;

/** The handlers of `schemaMethods`. */
export function schemaService(parts: SchemaServiceParts): ServiceImplementation<typeof schemaMethods> {
  const { schemas, machine, leases } = parts;
  const read = async (schema: SchemaInfo) => (await schemas.read(schema)).schema;
  const sourceOf = (request: pb.CompatibilityRequest) =>
    read(schemas.get({ eventType: request.sourceEventType, fingerprint: request.sourceSchemaFingerprint }));

  /** The services that support a schema of the event type which has the level, with the source as the older schema. */
  async function readersOf(source: Schema, wanted: { eventType: string; level: number; fingerprint?: string }) {
    const canRead = async (supported: SchemaInfo): Promise<boolean> => {
      if (supported.eventType !== wanted.eventType) return false;
      // A service whose schema is unknown or unreadable must not hide the others.
      const target = await schemas.read({ ...supported, version: 0 }).catch(() => undefined);
      if (!target || (wanted.fingerprint && target.fingerprint !== wanted.fingerprint)) return false;
      return compare(source, target.schema, wanted.level).isCompatible;
    };
    const readers = new Set<string>();
    for (const { info } of machine.state.services.values())
      for (const supported of info.supportedSchemas) if (await canRead(supported)) readers.add(info.serviceId);
    const statuses = leases.list().filter(({ serviceId }) => readers.has(serviceId));
    return { services: statuses.map(wire.statusToWire) };
  }

  return {
    async registerSchema({ serviceId, schema, form }) {
      return encodeSchemaAnswer(await schemas.register(required(schema, 'schema_info'), serviceId), form);
    },
    async getSchema({ query, form }, call) {
      const wanted = form === 'unwrapped' ? form : (requestedForm(call) ?? form);
      const found = schemas.get(query);
      return encodeSchemaAnswer(found, wanted ?? (isBinaryFormat(found.schemaFormat) ? 'binary' : 'text'));
    },
    async listCompatibleServices(request) {
      if ('level' in request) {
        const schema = required(request.schema, 'schema');
        return readersOf(await read(schema), { eventType: schema.eventType, level: request.level || backward });
      }
      const eventType = request.targetEventType || request.sourceEventType;
      const fingerprint = request.targetSchemaFingerprint;
      return readersOf(await sourceOf(request), { eventType, level: backward, fingerprint });
    },
    async validateSchemaCompatibility(request) {
      if ('level' in request) {
        const older = await read(required(request.older, 'older'));
        return compare(older, await read(required(request.newer, 'newer')), request.level);
      }
      const eventType = request.targetEventType || request.sourceEventType;
      const target = schemas.get({ eventType, fingerprint: request.targetSchemaFingerprint });
      return compare(await sourceOf(request), await read(target), backward);
    },
  };
}

function compare(older: Schema, newer: Schema, wantedLevel: number): pb.CompatibilityResponse {
  const { level, changes } = compatibility(older, newer);
  return { isCompatible: (level & wantedLevel) === wantedLevel, level, changes: changes.map(String) };
}

function required(schema: SchemaInfo | undefined, field: string): SchemaInfo {
  if (!schema) throw new GrpcError(Status.INVALID_ARGUMENT, `${field} is missing.`);
  return schema;
}

function requestedForm({ metadata }: ServerCall): SchemaForm | undefined {
  const form = metadata.get(wire.schemaFormHeader);
  if (form === undefined || form === 'binary' || form === 'text') return form;
  throw new GrpcError(Status.INVALID_ARGUMENT, `The header ${wire.schemaFormHeader} must be "binary" or "text".`);
}
