import type { Schema } from 'apache-arrow';
import { malformed } from './ipc-error.ts';
import { defaultIpcLimits, type IpcLimits } from './limits.ts';
import { MessageKind, readMessage } from './read/message.ts';
import { readSchema } from './read/read-schema.ts';
import { writeSchema } from './write/write-schema.ts';

export const CONTINUATION = 0xffff_ffff;

/**
 * Encodes a schema as an encapsulated IPC message, which FlightInfo, SchemaResult and Flight SQL contain.
 * https://arrow.apache.org/docs/format/Columnar.html#encapsulated-message-format
 */
export function encodeSchemaBytes(schema: Schema): Uint8Array {
  return prefixedHeader(writeSchema(schema));
}

/** A message's flatbuffer after the continuation marker and its length, padded to a multiple of 8. */
export function prefixedHeader(header: Uint8Array): Uint8Array {
  const length = (header.length + 7) & ~7;
  const bytes = new Uint8Array(8 + length);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, CONTINUATION, true);
  view.setUint32(4, length, true);
  bytes.set(header, 8);
  return bytes;
}

/** Reads the output of `encodeSchemaBytes`, or the older form without the continuation marker. Throws IpcError. */
export function decodeSchemaBytes(bytes: Uint8Array, limits: IpcLimits = defaultIpcLimits): Schema {
  if (bytes.length < 8) throw malformed(`${bytes.length} bytes are too few for a schema`);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const start = view.getUint32(0, true) === CONTINUATION ? 8 : 4;
  const length = view.getUint32(start - 4, true);
  if (start + length > bytes.length) throw malformed(`a schema of ${length} bytes ends after ${bytes.length - start}`);
  const message = readMessage(bytes.subarray(start, start + length), limits.headerBytesMax);
  if (message.kind !== MessageKind.schema) throw malformed('the message contains no schema');
  return readSchema(message.header, limits);
}
