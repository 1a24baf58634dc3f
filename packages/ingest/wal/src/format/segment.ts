import { crc32c } from '@node-rs/crc32';
import { WalError } from '../errors.ts';

export const segmentHeaderBytes = 64;
export const formatVersion = 1;
const magic = Buffer.from('SDBWAL\r\n', 'latin1');
const suffix = '.wal';

/** The header of each segment. */
export interface SegmentHeader {
  /** The log's id, a UUID. */
  readonly logId: string;
  /** The initial value of each record's checksum, so that bytes inside a payload can't be mistaken for a record. */
  readonly salt: number;
  /** The LSN of the first record is at least this. */
  readonly firstLsn: number;
  /** The last LSN of the log when the segment was created. */
  readonly previousLsn: number;
  /**
   * The number of records in earlier segments, counted from any of them. With it, the records of a missing segment can be
   * counted, although many LSNs are left out at each start. Segments of older versions don't have it.
   */
  readonly recordsBefore?: number | undefined;
}

export function encodeSegmentHeader(header: SegmentHeader): Buffer {
  const bytes = Buffer.alloc(segmentHeaderBytes);
  magic.copy(bytes, 0);
  bytes.writeUInt32LE(formatVersion, 8);
  bytes.writeUInt32LE(header.salt, 12);
  bytes.writeBigUInt64LE(BigInt(header.firstLsn), 16);
  bytes.writeBigUInt64LE(BigInt(header.previousLsn), 24);
  Buffer.from(header.logId.replaceAll('-', ''), 'hex').copy(bytes, 32);
  if (header.recordsBefore !== undefined) bytes.writeBigUInt64LE(BigInt(header.recordsBefore + 1), 48);
  bytes.writeUInt32LE(crc32c(bytes.subarray(0, 60)), 60);
  return bytes;
}

/** Returns `undefined` if the header is damaged. Throws FORMAT if it is valid but has an unknown version. */
export function decodeSegmentHeader(bytes: Buffer, path: string): SegmentHeader | undefined {
  if (bytes.length < segmentHeaderBytes || !bytes.subarray(0, 8).equals(magic)) return undefined;
  const version = bytes.readUInt32LE(8);
  if (crc32c(bytes.subarray(0, 60)) !== bytes.readUInt32LE(60)) return undefined;
  if (version !== formatVersion) {
    throw new WalError('FORMAT', `${path} is of log format ${version}; this program reads format ${formatVersion}`);
  }
  const id = bytes.toString('hex', 32, 48);
  const recordsBefore = Number(bytes.readBigUInt64LE(48)) - 1;
  return {
    logId: id.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5'),
    salt: bytes.readUInt32LE(12),
    firstLsn: Number(bytes.readBigUInt64LE(16)),
    previousLsn: Number(bytes.readBigUInt64LE(24)),
    recordsBefore: recordsBefore >= 0 ? recordsBefore : undefined,
  };
}

/** The file name of a segment, such as `0000000000000001.wal`. Names sort in the order of their LSNs. */
export function segmentName(firstLsn: number): string {
  return String(firstLsn).padStart(16, '0') + suffix;
}

/** The first LSN in a segment's file name, or `undefined` if it isn't one. */
export function lsnOfName(name: string): number | undefined {
  const digits = /^(\d{16})\.wal$/.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
