// The methods for schemas have three generations of messages under the same names:
// - the binary form, proto/binary/flowctl/arrow.proto
// - the text form, proto/flowctl/control_plane.proto
// - the unwrapped requests at the end of that file, whose schemas are in the text form
// The generated decoders skip fields of another wire type, so decoding a request as one form shows whether it has it.
import * as binary from '@signaldb/proto/flowctl/arrow';
import * as pb from '@signaldb/proto/flowctl/control_plane';
import { type SchemaInfo, type SchemaQuery, type ServiceInfo, wire } from '@signaldb/protocol';
import { inBinaryFormat, inTextFormat, isBinaryFormat } from '../schemas/schema-formats.ts';

/** The form of an answer. `unwrapped` is a `SchemaInfo` in the text form without a message around it. */
export type SchemaForm = 'binary' | 'text' | 'unwrapped';

/** A request of RegisterSchema in any form. */
export interface SchemaRegistration {
  readonly serviceId: string;
  readonly schema: SchemaInfo | undefined;
  readonly form: SchemaForm;
}

/** A request of GetSchema in any form. */
export interface SchemaRequest {
  readonly query: SchemaQuery;
  /** Undefined if the request is the same in several forms. */
  readonly form: SchemaForm | undefined;
}

/** Whether a definition is bytes. Clients of the text form can send a binary format only in base64. */
function hasBytes({ schemaFormat, schemaDefinition }: binary.SchemaInfo): boolean {
  return isBinaryFormat(schemaFormat) && /[^A-Za-z0-9+/=\s]/.test(schemaDefinition.toString('latin1'));
}

/** Bytes and strings have the same wire type, so the binary form's decoder reads both forms. */
function schemaOf(message: binary.SchemaInfo): SchemaInfo {
  const bytes = message.schemaDefinition;
  const schemaDefinition = hasBytes(message) ? bytes.toString('base64') : new TextDecoder().decode(bytes);
  return { ...message, schemaDefinition, compatibleVersions: [] };
}

/** Decodes a request of Register. */
export function decodeServiceInfo(bytes: Buffer): ServiceInfo {
  const message = binary.ServiceInfo.decode(bytes);
  const info = wire.serviceInfoFromWire({ ...message, supportedSchemas: [] });
  return { ...info, supportedSchemas: message.supportedSchemas.map(schemaOf) };
}

/** Decodes a request of RegisterSchema. Only the unwrapped form has fields after the second. */
export function decodeSchemaRegistration(bytes: Buffer): SchemaRegistration {
  const unwrapped = binary.SchemaInfo.decode(bytes);
  if (unwrapped.schemaDefinition.length > 0 || unwrapped.schemaFingerprint !== '')
    return { serviceId: '', schema: schemaOf(unwrapped), form: 'unwrapped' };
  const { serviceId, schemaInfo } = binary.SchemaRegistration.decode(bytes);
  const form = schemaInfo && hasBytes(schemaInfo) ? 'binary' : 'text';
  return { serviceId, schema: schemaInfo && schemaOf(schemaInfo), form };
}

/** Decodes a request of GetSchema. The unwrapped form has the numbers of version and fingerprint exchanged. */
export function decodeSchemaRequest(bytes: Buffer): SchemaRequest {
  const unwrapped = pb.GetSchemaRequest.decode(bytes);
  const isUnwrapped = unwrapped.version !== 0 || unwrapped.schemaFingerprint !== '';
  const { eventType, version, schemaFingerprint } = isUnwrapped ? unwrapped : pb.SchemaRequest.decode(bytes);
  const query = { eventType, version, fingerprint: schemaFingerprint };
  if (isUnwrapped) return { query, form: 'unwrapped' };
  return { query, form: version === 0 ? undefined : 'text' };
}

/** Decodes a request of ListCompatibleServices. */
export function decodeListRequest(bytes: Buffer): pb.CompatibilityRequest | pb.ListCompatibleServicesRequest {
  return beginsWithSchema(bytes)
    ? pb.ListCompatibleServicesRequest.decode(bytes)
    : pb.CompatibilityRequest.decode(bytes);
}

/** Decodes a request of ValidateSchemaCompatibility. */
export function decodeValidateRequest(bytes: Buffer): pb.CompatibilityRequest | pb.ValidateSchemaCompatibilityRequest {
  return beginsWithSchema(bytes)
    ? pb.ValidateSchemaCompatibilityRequest.decode(bytes)
    : pb.CompatibilityRequest.decode(bytes);
}

/** The tags of the first four fields of a `SchemaInfo`. As text, they are three control characters and a quote. */
const schemaTags = [0x0a, 0x12, 0x1a, 0x22];

/** Whether the first field of a request is a `SchemaInfo` and not the name of an event type. */
function beginsWithSchema(bytes: Buffer): boolean {
  if (!schemaTags.includes(pb.CompatibilityRequest.decode(bytes).sourceEventType.charCodeAt(0))) return false;
  try {
    pb.ListCompatibleServicesRequest.decode(bytes);
    return true;
  } catch {
    return false;
  }
}

/** Field 1, with a length. */
const schemaInfoTag = (1 << 3) | 2;
/** Field 6, as one varint. */
const compatibleVersionTag = 6 << 3;

/** Encodes the answer of RegisterSchema or GetSchema. `SchemaAck` and `SchemaResponse` have the same field. */
export async function encodeSchemaAnswer(schema: SchemaInfo, form: SchemaForm): Promise<Uint8Array> {
  if (form === 'binary') {
    const info = await inBinaryFormat(schema);
    const schemaDefinition = Buffer.from(info.schemaDefinition, 'base64');
    const schemaInfo = { ...info, schemaDefinition, compatibleVersions: info.compatibleVersions.map(String) };
    return binary.SchemaResponse.encode({ schemaInfo }).finish();
  }
  // The numbers aren't packed. A client of the binary form then skips them, and doesn't read their bytes as a string.
  const writer = pb.SchemaInfo.encode({ ...(await inTextFormat(schema)), compatibleVersions: [] });
  for (const version of schema.compatibleVersions) writer.uint32(compatibleVersionTag).int32(version);
  const info = writer.finish();
  if (form === 'unwrapped') return info;
  return pb.SchemaResponse.encode({ schemaInfo: undefined }).uint32(schemaInfoTag).bytes(info).finish();
}
