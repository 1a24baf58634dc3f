import { crc32c } from '@node-rs/crc32';
import { WalError } from '../errors.ts';

/** A record with bytes, a kind and a tenant. Only the caller knows their meaning. See packages/ingest/wal/docs/wal-format.md. */
export interface LogRecord {
  /** Log sequence number: 1, 2, 3 … Numbers rise and never repeat, but some may be left out. */
  readonly lsn: number;
  /** A number from 0 to 255, whose meaning the caller defines. */
  readonly kind: number;
  readonly tenant: string;
  readonly idempotencyKey?: string | undefined;
  readonly fingerprint?: string | undefined;
  /** When it was appended, in milliseconds since 1970. */
  readonly timeMs: number;
  readonly payload: Uint8Array;
}

export const recordHeaderBytes = 40;
export const recordMagic = Buffer.from('SDBR', 'latin1');
const magic = recordMagic.readUInt32LE(0);
const tenantBytesMax = 255;
const keyBytesMax = 1024;
/** Payloads up to this size are copied after their header, which is cheaper than writing another part. */
const copiedBytesMax = 4096;

/** A record that is ready to be written. Its parts follow one another. */
export interface EncodedRecord {
  readonly parts: readonly Uint8Array[];
  readonly bytes: number;
}

export interface RecordToEncode extends Omit<LogRecord, 'payload'> {
  readonly payload: Uint8Array | readonly Uint8Array[];
}

/** Encodes a record. Payload parts larger than 4 KiB aren't copied, so they must not change until they are written. */
export function encodeRecord(record: RecordToEncode, salt: number): EncodedRecord {
  const tenant = Buffer.from(record.tenant);
  const key = encodeKey(record);
  checkFields(record, tenant, key);
  const payload = record.payload instanceof Uint8Array ? [record.payload] : record.payload;
  const payloadBytes = payload.reduce((sum, part) => sum + part.length, 0);
  if (payloadBytes > 0x7fff_ffff) throw new WalError('INVALID_RECORD', `a record of ${payloadBytes} bytes`);
  const prefixBytes = recordHeaderBytes + tenant.length + key.length;
  const copied = payloadBytes <= copiedBytesMax;
  const head = Buffer.allocUnsafe(prefixBytes + (copied ? payloadBytes : 0));
  head.writeUInt32LE(magic, 0);
  head.writeUInt32LE(payloadBytes, 8);
  head[12] = record.kind;
  head[13] = tenant.length;
  head.writeUInt16LE(record.idempotencyKey === undefined ? noKey : key.length, 14);
  head.writeBigUInt64LE(BigInt(record.lsn), 16);
  head.writeBigUInt64LE(BigInt(record.timeMs), 24);
  head.writeUInt32LE(0, 32);
  tenant.copy(head, recordHeaderBytes);
  key.copy(head, recordHeaderBytes + tenant.length);
  if (copied) {
    let at = prefixBytes;
    for (const part of payload) {
      head.set(part, at);
      at += part.length;
    }
  }
  const parts = copied ? [head] : [head, ...payload];
  seal(parts, salt);
  return { parts, bytes: prefixBytes + payloadBytes };
}

/** The value of the key length if there is no key. */
const noKey = 0xffff;

/**
 * Separates a key from its fingerprint, which doesn't contain this character. If the key contains it, another one
 * follows.
 */
const separator = '\0';

function encodeKey({ idempotencyKey: key, fingerprint }: RecordToEncode): Buffer {
  if (key === undefined) return Buffer.alloc(0);
  const isPlain = fingerprint === undefined && !key.includes(separator);
  return Buffer.from(isPlain ? key : `${key}${separator}${fingerprint ?? ''}`);
}

function decodeKey(text: string | undefined): Pick<LogRecord, 'idempotencyKey' | 'fingerprint'> {
  if (text === undefined) return { idempotencyKey: undefined };
  const end = text.lastIndexOf(separator);
  if (end < 0) return { idempotencyKey: text };
  return { idempotencyKey: text.slice(0, end), fingerprint: text.slice(end + 1) || undefined };
}

function checkFields(record: RecordToEncode, tenant: Buffer, key: Buffer): void {
  const { kind, lsn, timeMs } = record;
  if (!Number.isInteger(kind) || kind < 0 || kind > 255) throw new WalError('INVALID_RECORD', `kind ${kind}`);
  if (tenant.length > tenantBytesMax) throw new WalError('INVALID_RECORD', `a tenant of ${tenant.length} bytes`);
  if (key.length > keyBytesMax) {
    throw new WalError('INVALID_RECORD', `an idempotency key of ${key.length} bytes (${keyBytesMax} at most)`);
  }
  if (!Number.isSafeInteger(lsn) || !Number.isSafeInteger(timeMs))
    throw new WalError('INVALID_RECORD', 'an invalid number');
}

/** Stores in an encoded record that the `gap` LSNs before it were never used. */
export function setGap(record: EncodedRecord, gap: number, salt: number): void {
  (record.parts[0] as Buffer).writeUInt32LE(gap, 32);
  seal(record.parts, salt);
}

function seal(parts: readonly Uint8Array[], salt: number): void {
  const head = parts[0] as Buffer;
  head.writeUInt32LE(headerChecksum(head, 0, salt), 36);
  let crc = crc32c(head.subarray(8), salt);
  for (let i = 1; i < parts.length; i++) crc = crc32c(parts[i]!, crc);
  head.writeUInt32LE(crc, 4);
}

/** The checksum of the fixed fields. It protects the length, which must be known before the rest can be read. */
function headerChecksum(buffer: Buffer, at: number, salt: number): number {
  return crc32c(buffer.subarray(at + 8, at + 36), salt);
}

/** The fixed fields of a record. */
export interface RecordHeader {
  readonly lsn: number;
  /** The number of unused LSNs before this one. */
  readonly gap: number;
  /** The size of the record: header, tenant, key and payload. */
  readonly bytes: number;
}

/** Decodes the header at `at`. Returns `undefined` if there is no complete and valid header. */
export function decodeHeader(buffer: Buffer, at: number, salt: number): RecordHeader | undefined {
  if (buffer.readUInt32LE(at) !== magic) return undefined;
  if (headerChecksum(buffer, at, salt) !== buffer.readUInt32LE(at + 36)) return undefined;
  const lsn = buffer.readUInt32LE(at + 20) * 2 ** 32 + buffer.readUInt32LE(at + 16);
  if (!Number.isSafeInteger(lsn) || lsn === 0) return undefined;
  const names = buffer[at + 13]! + (keyLength(buffer, at) ?? 0);
  return { lsn, gap: buffer.readUInt32LE(at + 32), bytes: recordHeaderBytes + names + buffer.readUInt32LE(at + 8) };
}

function keyLength(buffer: Buffer, at: number): number | undefined {
  const length = buffer.readUInt16LE(at + 14);
  return length === noKey ? undefined : length;
}

/** Whether the record of `bytes` bytes at `at` has the right checksum. */
export function isIntact(buffer: Buffer, at: number, bytes: number, salt: number): boolean {
  return crc32c(buffer.subarray(at + 8, at + bytes), salt) === buffer.readUInt32LE(at + 4);
}

/** Decodes the record at `at`, whose checksum must have been checked. The payload is a view into `buffer`. */
export function decodeRecord(buffer: Buffer, at: number, header: RecordHeader): LogRecord {
  const tenantEnd = at + recordHeaderBytes + buffer[at + 13]!;
  const keyBytes = keyLength(buffer, at);
  const keyEnd = tenantEnd + (keyBytes ?? 0);
  return {
    lsn: header.lsn,
    kind: buffer[at + 12]!,
    tenant: buffer.toString('utf8', at + recordHeaderBytes, tenantEnd),
    ...decodeKey(keyBytes === undefined ? undefined : buffer.toString('utf8', tenantEnd, keyEnd)),
    timeMs: Number(buffer.readBigUInt64LE(at + 24)),
    payload: buffer.subarray(keyEnd, at + header.bytes),
  };
}
