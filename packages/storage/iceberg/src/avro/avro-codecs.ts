// The codecs with which Iceberg's writers compress manifests (`write.avro.compression-codec`).
// https://avro.apache.org/docs/1.12.0/specification/#required-codecs
import { promisify } from 'node:util';
import { crc32, deflateRaw, deflateRawSync, inflateRaw, inflateRawSync, zstdDecompress } from 'node:zlib';
import { decompressSnappy, snappySize } from '@signaldb/codecs';
import bzip from 'seek-bzip';
import { damagedAvro } from './avro-cursor.ts';
import { AvroError } from './avro-error.ts';

/** Smaller blocks are compressed synchronously, because another thread would cost more than it saves. */
const asyncBytesMin = 32 * 1024;
/** Each chunk takes an iteration of the event loop. */
const inflatedChunkBytes = 256 * 1024;
const checksumBytes = 4;

const deflateAsync = promisify(deflateRaw);
const inflateAsync = promisify(inflateRaw);
const zstdAsync = promisify(zstdDecompress);

/** Compresses a block with the codec `deflate`. */
export const deflate = async (plain: Uint8Array): Promise<Buffer> =>
  plain.length < asyncBytesMin ? deflateRawSync(plain) : deflateAsync(plain);

/** A function that decompresses blocks, and throws if one has more than `bytesMax` bytes then. Throws AvroError. */
export function decompressor(codec: string, bytesMax: number): (block: Buffer) => Buffer | Promise<Buffer> {
  const limits = { maxOutputLength: bytesMax };
  switch (codec) {
    case 'null':
      return (block) => block;
    case 'deflate':
      return (block) =>
        block.length < asyncBytesMin / 8
          ? inflateRawSync(block, limits)
          : inflateAsync(block, { ...limits, chunkSize: inflatedChunkBytes });
    case 'zstandard':
      return (block) => zstdAsync(block, limits);
    case 'snappy':
      return (block) => decompressSnappyBlock(block, bytesMax);
    case 'bzip2':
      return (block) => decompressBzip2(block, bytesMax);
    default:
      throw new AvroError(`Avro codec ${codec} isn't supported: use deflate (gzip), snappy, zstandard or bzip2`);
  }
}

function decompressSnappyBlock(block: Buffer, bytesMax: number): Buffer {
  const compressed = block.subarray(0, -checksumBytes);
  if (snappySize(compressed, damagedAvro) > bytesMax)
    throw new AvroError(`an Avro block has more than ${bytesMax} bytes`);
  const plain = decompressSnappy(compressed, damagedAvro);
  if (crc32(plain) === block.readUInt32BE(block.length - checksumBytes)) return plain;
  throw new AvroError('an Avro block has a wrong checksum');
}

function decompressBzip2(block: Buffer, bytesMax: number): Buffer {
  let plain = Buffer.alloc(0);
  let length = 0;
  bzip.decode(block, {
    writeByte(byte) {
      if (length === bytesMax) throw new AvroError(`an Avro block has more than ${bytesMax} bytes`);
      if (length === plain.length) plain = Buffer.concat([plain], Math.min(2 * length + 4096, bytesMax));
      plain[length++] = byte;
    },
  });
  return plain.subarray(0, length);
}
