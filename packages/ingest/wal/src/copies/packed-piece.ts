import { promisify } from 'node:util';
import { constants, zstdCompress, zstdDecompress } from 'node:zlib';
import { crc32c } from '@node-rs/crc32';
import { WalError } from '../errors.ts';
import type { LogPiece, LogPosition } from './piece.ts';

/** A piece of a log's files, compressed with zstd. Copies are sent and kept in this form. */
export interface PackedPiece extends LogPosition {
  /** The number of bytes before the compression. */
  readonly length: number;
  readonly throughLsn: number;
  readonly packed: Uint8Array;
}

/** OTLP shrinks to a seventh. Higher levels take longer for little more. Small chunks would cost a callback each. */
const options = { params: { [constants.ZSTD_c_compressionLevel]: 1 }, chunkSize: 2 ** 18 };
const compress = promisify(zstdCompress);
const decompress = promisify(zstdDecompress);

/** Compresses a piece, in a thread. */
export async function packPiece({ bytes, ...piece }: LogPiece): Promise<PackedPiece> {
  return { ...piece, length: bytes.length, packed: await compress(bytes, options) };
}

/** @throws WalError INVALID_RECORD if the piece can't be decompressed to `length` bytes */
export async function unpackPiece({ packed, length }: PackedPiece): Promise<Uint8Array> {
  const bytes = await decompress(packed, { maxOutputLength: length }).catch((error: Error) => error);
  if (bytes instanceof Error || bytes.length !== length)
    throw new WalError('INVALID_RECORD', `a piece of a copied log doesn't have the ${length} bytes that it should`);
  return bytes;
}

/** Each piece in a file begins with it. */
export const pieceMagic = Buffer.from('SDBC', 'latin1');
const magic = pieceMagic.readUInt32LE(0);
/** The fixed fields before a piece in a file. packages/ingest/wal/docs/wal-format.md describes them. */
export const pieceHeaderBytes = 32;

/** The fixed fields before a piece in a file. */
export function encodePieceHeader({ offset, length, throughLsn, packed }: PackedPiece): Buffer {
  const head = Buffer.alloc(pieceHeaderBytes);
  head.writeUInt32LE(magic, 0);
  head.writeUInt32LE(packed.length, 8);
  head.writeUInt32LE(length, 12);
  head.writeBigUInt64LE(BigInt(offset), 16);
  head.writeBigUInt64LE(BigInt(throughLsn), 24);
  head.writeUInt32LE(crc32c(packed, crc32c(head.subarray(8))), 4);
  return head;
}

/** Pieces have at most 1 MiB, to which zstd adds a few kilobytes if they can't be compressed. */
const packedBytesMax = 2 ** 21;

/** How many bytes follow a header; undefined if it isn't one. */
export function packedBytesOf(head: Buffer): number | undefined {
  const bytes = head.readUInt32LE(8);
  return head.readUInt32LE(0) === magic && bytes <= packedBytesMax ? bytes : undefined;
}

/** Returns undefined if the checksum is wrong. */
export function decodePiece(segmentLsn: number, head: Buffer, packed: Buffer): PackedPiece | undefined {
  if (crc32c(packed, crc32c(head.subarray(8))) !== head.readUInt32LE(4)) return undefined;
  return {
    segmentLsn,
    offset: Number(head.readBigUInt64LE(16)),
    length: head.readUInt32LE(12),
    throughLsn: Number(head.readBigUInt64LE(24)),
    packed,
  };
}
