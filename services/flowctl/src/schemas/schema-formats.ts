// The formats of schema definitions. The state is JSON, so it has the bytes of the binary formats in base64.
import { decodeSchemaBytes, encodeSchemaBytes } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import type { SchemaInfo } from '@signaldb/protocol';
import { fingerprint, schemaFromJson } from '@signaldb/schema';
import type { Schema } from 'apache-arrow';
import { checkSchemaText } from '../membership/validate.ts';
import { schemaOfParquet } from './parquet-schema.ts';

/** A definition that was read. */
export interface ParsedSchema {
  readonly schema: Schema;
  readonly fingerprint: string;
}

/** Whether messages have the definitions of this format as bytes. */
export const isBinaryFormat = (format: string): boolean => format === 'arrow_ipc' || format === 'parquet';

/**
 * Parses a schema in the format in which it was registered.
 * @throws GrpcError INVALID_ARGUMENT
 */
export async function parseSchema({ eventType, schemaFormat, schemaDefinition }: SchemaInfo): Promise<ParsedSchema> {
  checkSchemaText(schemaDefinition);
  try {
    const schema = await readDefinition(schemaFormat, schemaDefinition);
    return { schema, fingerprint: fingerprint(schema) };
  } catch (error) {
    const format = (schemaFormat || 'arrow-json').slice(0, 100);
    throw new GrpcError(
      Status.INVALID_ARGUMENT,
      `schema_definition can't be read: ${(error as GrpcError).details ?? (error as Error).message} (event type "${eventType}", schema_format "${format}").`,
      undefined,
      { cause: error },
    );
  }
}

async function readDefinition(format: string, definition: string): Promise<Schema> {
  switch (format) {
    case '':
    case 'arrow-json':
      return schemaFromJson(JSON.parse(definition));
    case 'arrow-ipc':
      return decodeSchemaBytes(Buffer.from(definition, 'base64'));
    case 'arrow_ipc':
      return decodeSchemaBytes(withoutFileHeader(Buffer.from(definition, 'base64')));
    case 'parquet': {
      // The format is that of the events. Their schema may be given as for `arrow_ipc`.
      const bytes = Buffer.from(definition, 'base64');
      const isFile = bytes.toString('latin1', 0, 4) === 'PAR1' || bytes.toString('latin1', bytes.length - 4) === 'PAR1';
      return isFile ? schemaOfParquet(bytes) : decodeSchemaBytes(withoutFileHeader(bytes));
    }
    default:
      throw new Error('the format is unknown; there are arrow_ipc, parquet, arrow-json and arrow-ipc');
  }
}

/** An Arrow file has a magic number and padding before its stream, whose first message is the schema. */
function withoutFileHeader(bytes: Buffer): Buffer {
  if (bytes.toString('latin1', 0, 6) !== 'ARROW1') return bytes;
  let start = 8;
  while (start + 4 <= bytes.length && bytes.readUInt32LE(start) === 0) start += 4;
  return bytes.subarray(start);
}

/** The schema in a format that clients of the text form know. */
export async function inTextFormat(info: SchemaInfo): Promise<SchemaInfo> {
  return isBinaryFormat(info.schemaFormat) ? serialized(info, 'arrow-ipc') : info;
}

/** The schema in a format that clients of the binary form know. */
export async function inBinaryFormat(info: SchemaInfo): Promise<SchemaInfo> {
  return isBinaryFormat(info.schemaFormat) ? info : serialized(info, 'arrow_ipc');
}

async function serialized(info: SchemaInfo, schemaFormat: string): Promise<SchemaInfo> {
  const { schema } = await parseSchema(info);
  return { ...info, schemaFormat, schemaDefinition: Buffer.from(encodeSchemaBytes(schema)).toString('base64') };
}
