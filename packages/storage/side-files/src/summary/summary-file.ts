// The file with the summary of a data file, for any signal. packages/storage/side-files/docs/summaries-format.md describes it. It has blocks, each
// for some row groups, and a block has named parts. Parts with the same name lie together, so one request fetches what a
// query needs of all blocks.

import { appendFileSync, createReadStream } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { crc32, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import type { ByteReader } from '@signaldb/parquet';
import { ParquetError } from '@signaldb/parquet/thread';
import { Cache } from '@signaldb/runtime/cache';
import { versionOf, withHeader, withoutHeader } from '../header.ts';
import type { SideFilePart } from '../kind.ts';
import { encodePart, Part, type PartInput } from './part.ts';

/** The versions differ only in the parts of logs. */
type Version = 1 | 2;
const formatOf = (version: Version) => ({ title: 'summary', magic: 'SDBC', version });
const isOfVersion2 = (bytes: Uint8Array): boolean => versionOf(bytes) === 2;
/** The length of the header and the directory follows the 12 bytes of the header. */
const lengthAt = 12;
const directoryAt = 16;
/** The first request fetches this much, which usually has the whole directory. */
const firstBytes = 32 << 10;

interface BlockHead<Info> {
  /** The block summarizes `rowGroups` row groups of the data file, from this one on. */
  readonly firstRowGroup: number;
  readonly rowGroups: number;
  /** What the engine needs to know before it reads a part. It is stored as JSON. */
  readonly info: Info;
}

export interface BlockInput<Info> extends BlockHead<Info> {
  /** Bytes are the result of `encodePart`. */
  readonly parts: Readonly<Record<string, PartInput | Uint8Array>>;
}

export interface Block<Info> extends BlockHead<Info> {
  /** For each part: its position after the directory, its length, and its CRC-32. */
  readonly parts: Readonly<Record<string, readonly [at: number, length: number, checksum: number]>>;
}

export interface Summary<Info> {
  /** In the order of their row groups. Some row groups may have none. */
  readonly blocks: readonly Block<Info>[];
  /** The memory of the directory. */
  readonly bytes: number;
  /**
   * Fetches a part of some blocks that have it, in one request. Undefined if the file is damaged or gone: the caller then
   * reads the data file.
   */
  read(name: string, blocks: readonly Block<Info>[]): Promise<Part[] | undefined>;
}

/** Returns the file. It owns its buffer. */
export function writeSummary<Info>(blocks: readonly BlockInput<Info>[], version: Version = 1): Uint8Array {
  const directory = blocks.map((block) => ({ ...block, parts: {} as Record<string, readonly number[]> }));
  const contents: Uint8Array[] = [];
  let at = 0;
  for (const name of new Set(blocks.flatMap(({ parts }) => Object.keys(parts)))) {
    for (const [i, { parts }] of blocks.entries()) {
      const part = parts[name];
      if (part === undefined) continue;
      const bytes = part instanceof Uint8Array ? part : encodePart(part);
      directory[i]!.parts[name] = [at, bytes.length, crc32(bytes)];
      contents.push(bytes);
      at += bytes.length;
    }
  }
  return new Uint8Array(Buffer.concat([headOf(directory, version), ...contents]));
}

/**
 * Writes a file with one block, whose parts needn't fit into memory together.
 * @param fill adds the results of `encodePart`, and returns the block's `info`
 */
export async function writeLargeSummary<Info>(
  path: string,
  fill: (addPart: (name: string, bytes: Uint8Array) => void) => Promise<Info>,
): Promise<void> {
  const contents = `${path}.parts`;
  const parts: Record<string, readonly number[]> = {};
  let at = 0;
  try {
    await writeFile(contents, '');
    const info = await fill((name, bytes) => {
      appendFileSync(contents, bytes);
      parts[name] = [at, bytes.length, crc32(bytes)];
      at += bytes.length;
    });
    await writeFile(path, headOf([{ firstRowGroup: 0, rowGroups: 0, info, parts }], 1));
    await writeFile(path, createReadStream(contents, { highWaterMark: 1 << 20 }), { flag: 'a' });
  } finally {
    await rm(contents, { force: true });
  }
}

function headOf(directory: readonly object[], version: Version): Uint8Array {
  const head = Buffer.concat([Buffer.alloc(4), zstdCompressSync(JSON.stringify(directory))]);
  head.writeUInt32LE(lengthAt + head.length);
  return withHeader(formatOf(version), head);
}

const headLengthOf = (bytes: Uint8Array): number =>
  bytes.length < directoryAt ? 0 : new DataView(bytes.buffer, bytes.byteOffset).getUint32(lengthAt, true);

function directoryOf(bytes: Uint8Array): Buffer {
  const head = withoutHeader(formatOf(isOfVersion2(bytes) ? 2 : 1), bytes.subarray(0, headLengthOf(bytes)));
  return zstdDecompressSync(head.subarray(directoryAt - lengthAt));
}

/**
 * Reads the directory. Throws ParquetError if it is missing, damaged or of another version.
 * @param read returns fewer bytes at the end of the file
 * @param key names the file in the cache, which keeps the parts
 */
export async function openSummary<Info>(
  read: (start: number, end: number) => Promise<Uint8Array>,
  { cache, key }: { readonly cache: Cache; readonly key: string },
  onDamaged?: (error: Error) => void,
): Promise<Summary<Info>> {
  const first = await read(0, firstBytes);
  const partsAt = headLengthOf(first);
  const json = directoryOf(partsAt > first.length && first.length > 0 ? await read(0, partsAt) : first);
  return {
    blocks: JSON.parse(json.toString()),
    bytes: 3 * json.length,
    async read(name, blocks) {
      const keys = blocks.map(({ firstRowGroup }) => `${key}\0summary ${firstRowGroup} ${name}`);
      const parts = keys.map((own) => cache.get<Part>(own));
      const missing = blocks.filter((_, i) => parts[i] === undefined).map((block) => block.parts[name]!);
      if (missing.length === 0) return parts as Part[];
      const start = Math.min(...missing.map(([at]) => at));
      const bytes = await read(partsAt + start, partsAt + Math.max(...missing.map(([at, length]) => at + length)));
      for (const [i, block] of blocks.entries()) {
        // Another query may have fetched it meanwhile, and decoded its arrays.
        parts[i] ??= cache.get<Part>(keys[i]!);
        if (parts[i] !== undefined) continue;
        const [at, length, checksum] = block.parts[name]!;
        const own = bytes.subarray(at - start, at - start + length);
        if (own.length !== length || crc32(own) !== checksum)
          return void onDamaged?.(new ParquetError(`the checksum of the part ${name} is wrong`));
        // Copied, so that a part in the cache doesn't keep the others in memory.
        parts[i] = cache.add(keys[i]!, (charge) => new Part(new Uint8Array(own), charge));
      }
      return parts as Part[];
    },
  };
}

/** The same for a builder's file on the disk or in memory. By default, no part is kept. */
export function openLocalSummary<Info>(
  file: ByteReader | Uint8Array,
  place = { cache: new Cache({ bytesMax: 0 }), key: '' },
): Promise<Summary<Info>> {
  if (file instanceof Uint8Array) return openSummary(async (start, end) => file.subarray(start, end), place);
  return openSummary((start, end) => file.read(Math.min(start, file.size), Math.min(end, file.size)), place);
}

/** Fetches a part for a builder, which has no data file to fall back on. Throws ParquetError. */
export async function requiredPart<Info>(summary: Summary<Info>, block: Block<Info>, name: string): Promise<Part> {
  const [part] = (await summary.read(name, [block])) ?? [];
  if (part === undefined) throw new ParquetError(`a roll-up is damaged: the checksum of its part ${name} is wrong`);
  return part;
}

/** The summary for files whose row groups were joined. Throws ParquetError. */
export function mergeSummaries(files: readonly SideFilePart[]): Uint8Array {
  return writeSummary(
    files.flatMap(({ bytes, firstRowGroup }) => {
      const contents = bytes.subarray(headLengthOf(bytes));
      return (JSON.parse(directoryOf(bytes).toString()) as Block<unknown>[]).map((block) => {
        const parts = Object.entries(block.parts).map(([name, [at, length, checksum]]) => {
          const part = contents.subarray(at, at + length);
          if (crc32(part) !== checksum) throw new ParquetError('a summary is damaged: the checksum of a part is wrong');
          return [name, part] as const;
        });
        return { ...block, firstRowGroup: firstRowGroup + block.firstRowGroup, parts: Object.fromEntries(parts) };
      });
    }),
    files.some(({ bytes }) => isOfVersion2(bytes)) ? 2 : 1,
  );
}
