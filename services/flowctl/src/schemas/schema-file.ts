// Reads a schema from a file that a user names. Files with rows may be large, so only their schema is read.
import { type FileHandle, open } from 'node:fs/promises';
import { encodeSchemaBytes } from '@signaldb/flight';
import { GrpcError } from '@signaldb/grpc';
import type { SchemaInfo } from '@signaldb/protocol';
import { InputError, readTextFile } from '@signaldb/runtime';
import { schemaFromJson } from '@signaldb/schema';
import type { Schema } from 'apache-arrow';
import { Footer } from 'apache-arrow/ipc/metadata/file';
import { schemaOfParquet } from './parquet-schema.ts';
import { parseSchema } from './schema-formats.ts';

/** The schema of an Arrow file or stream is at its start. */
const headBytesMax = 768 * 1024;
const footerBytesMax = 64 << 20;
const textBytesMax = 16 << 20;

const forms =
  'Give an Arrow schema, stream or file, a Parquet file, or JSON such as {"fields": [{"name": "id", "type": "int64"}]}';

/** Reads the schema of an Arrow, Parquet or JSON file, which is recognised by its content. Errors name the file. */
export async function readSchemaFile(file: string): Promise<Schema> {
  try {
    await using handle = await open(file);
    return await schemaIn(handle, file);
  } catch (error) {
    if (error instanceof InputError) throw new Error(`${error.in(file)}. ${forms}.`);
    const { message } = (error instanceof GrpcError ? (error.cause ?? error) : error) as Error;
    throw new Error(`No schema can be read from ${file}: ${message}. ${forms}.`);
  }
}

/** A schema as the registry takes it. */
export function schemaInfoOf(eventType: string, schema: Schema): SchemaInfo {
  return ipcInfo(eventType, Buffer.from(encodeSchemaBytes(schema)));
}

function ipcInfo(eventType: string, bytes: Buffer): SchemaInfo {
  const definition = { schemaFormat: 'arrow_ipc', schemaDefinition: bytes.toString('base64') };
  return { eventType, ...definition, schemaFingerprint: '', version: 0, compatibleVersions: [] };
}

async function schemaIn(handle: FileHandle, file: string): Promise<Schema> {
  const { size } = await handle.stat();
  const read = async (position: number, length: number) =>
    (await handle.read({ buffer: Buffer.alloc(length), position })).buffer;
  const head = await read(0, Math.min(size, headBytesMax));
  const magic = head.toString('latin1', 0, 4);
  /** The footer of a file that ends with the footer's length and a magic number. */
  const footer = async (magicBytes: number) => {
    const end = size - magicBytes - 4;
    const length = end > 0 ? (await read(end, 4)).readUInt32LE() : 0;
    if (length === 0 || length > Math.min(end, footerBytesMax)) throw new Error('its footer is damaged or too large');
    return read(end - length, size - end + length);
  };
  const atStart = async () => (await parseSchema(ipcInfo('', head))).schema;
  if (magic === '\xff\xff\xff\xff') return atStart();
  // Arrow's JavaScript library writes the schema of a file into its footer only.
  if (magic === 'ARRO') return atStart().catch(async () => Footer.decode(await footer(6)).schema);
  if (magic === 'PAR1') return schemaOfParquet(Buffer.concat([head.subarray(0, 4), await footer(4)]));
  if (size > textBytesMax) throw new Error(`it is neither Arrow nor Parquet, and has more than ${textBytesMax} bytes`);
  return schemaFromJson(readTextFile(file));
}
