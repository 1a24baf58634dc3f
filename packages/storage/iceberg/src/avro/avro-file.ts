import { Buffer } from 'node:buffer';
import { randomBytes } from 'node:crypto';
import { writeVarint } from '@signaldb/codecs';
import avro from 'avsc';
import { toLong } from '../json.ts';
import { decompressor, deflate } from './avro-codecs.ts';
import { AvroCursor } from './avro-cursor.ts';
import { AvroError } from './avro-error.ts';
import { type AvroReader, compileAvroReader } from './avro-reader.ts';

/** An Avro schema as JSON. Additional attributes such as `field-id` are written to the file unchanged. */
export type AvroSchema =
  | string
  | AvroSchema[]
  | { readonly type: string | object; readonly [attribute: string]: unknown };

export interface AvroFile {
  /** The schema of the file's writer. */
  readonly schema: unknown;
  readonly metadata: ReadonlyMap<string, Uint8Array>;
  readonly records: readonly unknown[];
}

export type AvroCodec = 'null' | 'deflate';

const magic = Buffer.from('Obj\x01', 'latin1');
const syncLength = 16;

/** The size limit of a decompressed block. A larger manifest would be a mistake or an attack. */
const blockBytesMax = 1 << 30;

// Iceberg's 64-bit ids don't fit a JavaScript number, so a long may be written as a number or a bigint.
const longType = avro.types.LongType.__with({
  fromBuffer: (bytes: Buffer) => toLong(bytes.readBigInt64LE()),
  toBuffer: (value: number | bigint) => {
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64LE(BigInt(value));
    return bytes;
  },
  fromJSON: (value: number) => value,
  toJSON: (value: number | bigint) => value,
  isValid: (value: unknown) => typeof value === 'bigint' || Number.isSafeInteger(value),
  compare: (a: number | bigint, b: number | bigint) => (a < b ? -1 : a > b ? 1 : 0),
});

const headerMetadata = avro.Type.forSchema({ type: 'map', values: 'bytes' });

/**
 * Creates the Avro type for writing records. Logical types are ignored, so values must have the form in which Avro
 * stores them.
 */
export function avroType(schema: unknown): avro.Type {
  return avro.Type.forSchema(withWideLongs(schema) as avro.Schema, {
    wrapUnions: 'never',
    typeHook: (part) => ((part as { wide?: unknown }).wide === true ? longType : undefined),
  });
}

/**
 * Longs inside arrays are counts, sizes and offsets, of which a file has hundreds. They are written much faster as
 * plain numbers.
 */
function withWideLongs(schema: unknown): unknown {
  if (schema === 'long') return { type: 'long', wide: true };
  if (Array.isArray(schema)) return schema.map(withWideLongs);
  if (schema === null || typeof schema !== 'object') return schema;
  const { type, fields } = schema as { type?: unknown; fields?: readonly { readonly type: unknown }[] };
  if (type === 'long') return { ...schema, wide: true };
  if (type === 'record')
    return { ...schema, fields: fields?.map((field) => ({ ...field, type: withWideLongs(field.type) })) };
  return typeof type === 'object' ? { ...schema, type: withWideLongs(type) } : schema;
}

/**
 * The number of records per block. Large files are written in several blocks, so that other work can run in between.
 */
const blockRecordsMax = 100;

/** Writes an object container file. */
export async function writeAvroFile(options: {
  readonly schema: AvroSchema;
  readonly type: avro.Type;
  readonly metadata: Readonly<Record<string, string>>;
  readonly records: readonly unknown[];
  readonly codec?: AvroCodec;
  /** Set it if equal contents have to result in equal bytes. */
  readonly sync?: Uint8Array;
}): Promise<Uint8Array> {
  const { codec = 'deflate', records, type, sync = randomBytes(syncLength) } = options;
  const entries = { ...options.metadata, 'avro.schema': JSON.stringify(options.schema), 'avro.codec': codec };
  const header = Object.fromEntries(Object.entries(entries).map(([key, value]) => [key, Buffer.from(value)]));
  const parts = [magic, headerMetadata.toBuffer(header), sync];
  for (let begin = 0; begin < records.length; begin += blockRecordsMax) {
    const some = records.slice(begin, begin + blockRecordsMax);
    const plain = Buffer.concat(some.map((record) => type.toBuffer(record)));
    const block = codec === 'deflate' ? await deflate(plain) : plain;
    parts.push(encodeLong(some.length), encodeLong(block.length), block, sync);
  }
  return Buffer.concat(parts);
}

/** The limits of `readAvroFile`. */
export interface AvroLimits {
  /** The total size of all decompressed blocks. Default: only the limit of a single block applies. */
  readonly plainBytesMax?: number;
}

/** Reads a complete object container file. Throws AvroError. */
export async function readAvroFile(bytes: Uint8Array, limits: AvroLimits = {}): Promise<AvroFile> {
  try {
    return await read(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength), limits);
  } catch (error) {
    if (error instanceof AvroError) throw error;
    throw new AvroError(`broken Avro file: ${error instanceof Error ? error.message : error}`);
  }
}

const readHeaderMetadata = compileAvroReader({ type: 'map', values: 'bytes' });

async function read(bytes: Buffer, { plainBytesMax = Infinity }: AvroLimits): Promise<AvroFile> {
  const { schema, metadata, blocks } = openContainer(bytes, Math.min(blockBytesMax, plainBytesMax));
  const readRecord = compileAvroReader(schema);
  const records: unknown[] = [];
  let plainBytes = 0;
  for (const { count, read: readBytes } of blocks) {
    const block = await readBytes();
    plainBytes += block.length;
    if (plainBytes > plainBytesMax)
      throw new AvroError(`the Avro file has more than ${plainBytesMax} bytes of records`);
    readBlock(block, count, readRecord, records);
  }
  return { schema, metadata, records };
}

/** The parts of an object container file, with compressed blocks. */
interface Container {
  readonly schema: unknown;
  readonly metadata: ReadonlyMap<string, Uint8Array>;
  readonly sync: Uint8Array;
  readonly blocks: Iterable<{ readonly count: number; read(): Buffer | Promise<Buffer> }>;
}

function openContainer(bytes: Buffer, plainBytesMax = blockBytesMax): Container {
  if (!bytes.subarray(0, magic.length).equals(magic))
    throw new AvroError('not an Avro file: the magic number is missing');
  const cursor = new AvroCursor(bytes, magic.length);
  const metadata = readHeaderMetadata(cursor) as Map<string, Uint8Array>;
  const schema = JSON.parse(text(metadata.get('avro.schema')) || 'null');
  const codec = text(metadata.get('avro.codec')) || 'null';
  const decompress = decompressor(codec, plainBytesMax);
  const sync = cursor.take(syncLength);
  function* blocks() {
    while (cursor.remaining > 0) {
      const count = cursor.size();
      const block = cursor.take(cursor.size());
      if (!cursor.take(syncLength).equals(sync)) throw new AvroError('an Avro block without its sync marker');
      yield { count, read: () => decompress(block) };
    }
  }
  return { schema, metadata, sync, blocks: blocks() };
}

/**
 * Changes the encoded records of an object container file, and compresses them with deflate. Everything else, including
 * unknown metadata, stays as its writer wrote it. Throws AvroError.
 * @param edit returns the new bytes for the records of a block
 * @returns undefined if no block has changed
 */
export async function editAvroFile(
  bytes: Uint8Array,
  edit: (block: Buffer, count: number, schema: unknown) => Buffer,
): Promise<Uint8Array | undefined> {
  const { schema, metadata, sync, blocks } = openContainer(
    Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength),
  );
  const header = { ...Object.fromEntries(metadata), 'avro.codec': 'deflate' };
  const entries = Object.entries(header).map(([key, value]) => [key, Buffer.from(value)]);
  const parts = [magic, headerMetadata.toBuffer(Object.fromEntries(entries)), sync];
  let isChanged = false;
  for (const { count, read: readBytes } of blocks) {
    const plain = await readBytes();
    const edited = edit(plain, count, schema);
    isChanged ||= edited !== plain;
    const block = await deflate(edited);
    parts.push(encodeLong(count), encodeLong(block.length), block, sync);
  }
  return isChanged ? Buffer.concat(parts) : undefined;
}

function readBlock(block: Buffer, count: number, readRecord: AvroReader, into: unknown[]): void {
  // Every record takes at least one byte, so a greater count is invalid.
  if (count < 0 || count > block.length)
    throw new AvroError(`an Avro block of ${block.length} bytes with ${count} records`);
  const cursor = new AvroCursor(block);
  for (let i = 0; i < count; i++) into.push(readRecord(cursor));
  if (cursor.remaining > 0) throw new AvroError('an Avro block has additional bytes after its last record');
}

const text = (bytes: Uint8Array | undefined) => Buffer.from(bytes ?? []).toString('utf8');

/** Encodes an integer: zig-zag, with seven bits per byte. */
export function encodeLong(value: number): Uint8Array {
  const bytes = Buffer.allocUnsafe(10);
  return bytes.subarray(0, writeVarint(bytes, 0, value * 2));
}
