// Metadata files are JSON, which other engines may compress (`write.metadata.compression-codec`).
// https://iceberg.apache.org/spec/#naming-for-gzip-compressed-metadata-json-files
import { gunzipSync, gzipSync } from 'node:zlib';

/** The text of a metadata file. Throws if a compressed one is damaged, or has more than `bytesMax` bytes of text. */
export function metadataText(file: Uint8Array, bytesMax = 256 << 20): string {
  const isCompressed = file[0] === 0x1f && file[1] === 0x8b;
  return (isCompressed ? gunzipSync(file, { maxOutputLength: bytesMax }) : Buffer.from(file)).toString('utf8');
}

/** The bytes for a metadata file with this name. Other engines see from the name whether it is compressed. */
export const metadataBytes = (name: string, text: string): Buffer =>
  /\.gz\.metadata\.json$|\.metadata\.json\.gz$/.test(name) ? gzipSync(text) : Buffer.from(text);
