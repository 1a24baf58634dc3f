import { crc32 } from 'node:zlib';
import { type FileChecksums, fileChecksumBytes, parseFileChecksums } from './file-checksums.ts';
import { type FileMetaData, fileMetaDataType } from './format.ts';
import { readThrift, ThriftError, type ThriftStruct, writeThrift } from './thrift.ts';

/** A source of a file's bytes. `read(start, end)` returns exactly this range or throws. */
export interface ByteReader {
  readonly size: number;
  read(start: number, end: number): Promise<Uint8Array>;
}

/** The file isn't a Parquet file, is damaged, or uses an unsupported feature such as encryption. */
export class ParquetError extends Error {
  override readonly name = 'ParquetError';
}

/** A stored file doesn't have the bytes that were written. */
export class DamagedFileError extends ParquetError {
  readonly uri: string;
  readonly reason: string;

  constructor(uri: string, reason: string) {
    super(`the file ${uri} is damaged: ${reason}`);
    this.uri = uri;
    this.reason = reason;
  }
}

/** Turns a ParquetError into a DamagedFileError, if the file's URI is known. Returns other errors unchanged. */
export const errorInFile = (uri: string | undefined, error: unknown): unknown =>
  uri !== undefined && error instanceof ParquetError && !(error instanceof DamagedFileError)
    ? new DamagedFileError(uri, error.message)
    : error;

const magic = Uint8Array.of(0x50, 0x41, 0x52, 0x31); // PAR1
/** The footer's length and the magic number. */
export const tailBytes = 8;
/** One read of this size usually includes the whole footer. A row group with 70 columns takes about 10 KB of it. */
const footerGuessBytes = 64 * 1024;

/** Creates a reader for bytes in memory. */
export function bytesReader(bytes: Uint8Array): ByteReader {
  return { size: bytes.length, read: async (start, end) => bytes.subarray(start, end) };
}

/**
 * Reads a file's metadata (https://parquet.apache.org/docs/file-format/). Throws ParquetError if it isn't a Parquet
 * file.
 * @param type `scannedFooterType` leaves out most fields
 */
export async function readFooter<T extends Record<'schema' | 'row_groups', unknown> = FileMetaData>(
  source: Uint8Array | ByteReader,
  type = fileMetaDataType as ThriftStruct as ThriftStruct<T>,
): Promise<NoInfer<T>> {
  const reader = source instanceof Uint8Array ? bytesReader(source) : source;
  const { bytes } = await readFooterBytes(reader);
  const footer = orBrokenFooter(() => readThrift(type, bytes).value);
  if (!Array.isArray(footer.schema) || !Array.isArray(footer.row_groups) || footer.schema.length === 0)
    throw new ParquetError('the footer lacks its schema or row groups');
  return footer;
}

/** The encoded metadata of a file, and their position. Verifies their checksum. Throws ParquetError. */
export async function readFooterBytes(
  reader: ByteReader,
  guessBytes = footerGuessBytes,
): Promise<{ bytes: Uint8Array; start: number; checksums: FileChecksums | undefined }> {
  if (reader.size < tailBytes + 4) throw new ParquetError(`not a Parquet file: ${reader.size} bytes`);
  const start = Math.max(0, reader.size - guessBytes);
  let tail = await reader.read(start, reader.size);
  if (tail.length < reader.size - start) throw new ParquetError(`it has fewer than ${reader.size} bytes`);
  const length = footerLength(tail);
  if (length > reader.size - tailBytes - 4) throw new ParquetError('the footer is longer than the file');
  const checksumsStart = Math.max(0, reader.size - tailBytes - length - fileChecksumBytes);
  if (checksumsStart < start) tail = Buffer.concat([await reader.read(checksumsStart, start), tail]);
  // Copied, because statistics refer to these bytes, and would keep all that was read in memory.
  const bytes = new Uint8Array(tail.subarray(tail.length - tailBytes - length, tail.length - tailBytes));
  const checksums = parseFileChecksums(tail.subarray(0, -tailBytes - length));
  if (checksums && checksums.footer !== crc32(bytes)) throw new ParquetError('the footer has a wrong checksum');
  return { bytes, start: reader.size - tailBytes - length, checksums };
}

function footerLength(tail: Uint8Array): number {
  const view = new DataView(tail.buffer, tail.byteOffset + tail.length - tailBytes, tailBytes);
  for (let i = 0; i < 4; i++)
    if (view.getUint8(4 + i) !== magic[i]) throw new ParquetError('not a Parquet file: it does not end in PAR1');
  return view.getUint32(0, true);
}

/** Runs a parser of a footer's bytes. Throws ParquetError instead of ThriftError. */
export function orBrokenFooter<T>(parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw error instanceof ThriftError ? new ParquetError(`broken footer: ${error.message}`) : error;
  }
}

/** The end of a file: the metadata, their length, and the magic number. */
export function writeFooter(footer: FileMetaData): Uint8Array {
  const metadata = writeThrift(fileMetaDataType, footer, 16 * 1024);
  const bytes = new Uint8Array(metadata.length + tailBytes);
  bytes.set(metadata);
  new DataView(bytes.buffer).setUint32(metadata.length, metadata.length, true);
  bytes.set(magic, metadata.length + 4);
  return bytes;
}

/** The first four bytes of a file. */
export const fileHeader = magic;
