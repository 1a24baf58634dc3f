// The header that word indexes, span summaries and value counts share: four letters, a version, and a checksum.
import { crc32 } from 'node:zlib';
import { ParquetError } from '@signaldb/parquet/thread';

export interface SideFileFormat {
  /** For error messages. */
  readonly title: string;
  /** The four ASCII letters with which the file begins. */
  readonly magic: string;
  readonly version: number;
}

/** Offsets of the header's little-endian 32-bit numbers. The checksum is the CRC-32 of the content. */
const [versionAt, checksumAt, contentAt] = [4, 8, 12];

/** Returns the file for a content. It owns its buffer, so it can be transferred to another thread. */
export function withHeader({ magic, version }: SideFileFormat, content: Uint8Array): Uint8Array {
  const file = Buffer.alloc(contentAt + content.length);
  file.write(magic, 'latin1');
  file.writeUInt32LE(version, versionAt);
  file.writeUInt32LE(crc32(content), checksumAt);
  file.set(content, contentAt);
  return new Uint8Array(file.buffer);
}

/** The version that a file's header states, or 0 if it is too short. */
export const versionOf = (bytes: Uint8Array): number =>
  bytes.length < contentAt ? 0 : new DataView(bytes.buffer, bytes.byteOffset).getUint32(versionAt, true);

/** Returns a view of a file's content. Throws ParquetError if the file is damaged or has another version. */
export function withoutHeader({ title, magic, version }: SideFileFormat, bytes: Uint8Array): Uint8Array {
  const file = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  if (file.length < contentAt || file.toString('latin1', 0, versionAt) !== magic)
    throw new ParquetError(`a ${title} is damaged: it doesn't begin with its header`);
  const stored = versionOf(file);
  if (stored !== version) throw new ParquetError(`a ${title} is damaged, or has the unknown version ${stored}`);
  const content = bytes.subarray(contentAt);
  if (file.readUInt32LE(checksumAt) !== crc32(content))
    throw new ParquetError(`a ${title} is damaged: its checksum is wrong`);
  return content;
}
