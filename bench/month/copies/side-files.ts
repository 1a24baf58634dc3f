// The side files of a copy. docs/formats has their bytes.
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { constants, crc32, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { openRowGroups } from '@signaldb/columns';
import type { ByteReader } from '@signaldb/parquet';
import { traceFingerprint } from '@signaldb/side-files/trace-index';
import { keptFile } from '../hour/kept.ts';
import { type Copy, changeId, dayOf, movedNsOf, renamePods } from './changes.ts';
import { fileContent, joinContents, readRange } from './content.ts';
import type { Layout } from './data-file.ts';
import { withRenamedParts } from './parts.ts';

interface SideFile {
  readonly path: string;
  readonly layout: Layout;
  /** Keeps what has been made of this file. */
  readonly dir: string;
}

const parse = (frame: Uint8Array) => JSON.parse(zstdDecompressSync(frame).toString());
const pack = (content: Uint8Array | string): Buffer =>
  zstdCompressSync(content, { params: { [constants.ZSTD_c_checksumFlag]: 1 } });

async function summary({ path, dir }: SideFile, copy: Copy): Promise<ByteReader> {
  const header = readRange(path, 0, 16);
  const end = header.readUInt32LE(12);
  const head = await keptFile(`${dir}/${copy.hour}`, async () => {
    const blocks = parse(readRange(path, 16, end));
    const moved = (ns: string): string => String(BigInt(ns) + movedNsOf(copy));
    for (const { info } of blocks) {
      if (info.baseNs) info.baseNs = moved(info.baseNs);
      else Object.assign(info, { base: info.base + 3600 * copy.movedHours, times: info.times.map(moved) });
    }
    const bytes = Buffer.concat([header, pack(JSON.stringify(blocks))]);
    bytes.writeUInt32LE(bytes.length, 12);
    bytes.writeUInt32LE(crc32(bytes.subarray(12)), 8);
    return bytes;
  });
  return joinContents([fileContent(head), await withRenamedParts(path, dayOf(copy.hour), dir, end)]);
}

interface SeriesDirectory {
  readonly postings: [name: string, bytes: number][];
  readonly groups: { length: number; minTimeMs: number; maxTimeMs: number }[];
}

function openSeriesIndex(path: string) {
  const header = readRange(path, 0, 12);
  const end = 12 + header.readUInt32LE(8);
  const directory: SeriesDirectory = parse(readRange(path, 12, end));
  const encodeHead = (): Buffer => {
    const head = Buffer.concat([header, pack(JSON.stringify(directory))]);
    head.writeUInt32LE(head.length - 12, 8);
    return head;
  };
  return { directory, end, encodeHead };
}

function seriesIndexOfDay({ path, layout }: SideFile, day: number): Buffer {
  const { directory, end, encodeHead } = openSeriesIndex(path);
  const frames: Buffer[] = [];
  let at = end;
  const renameNext = (length: number): number => {
    if (length === 0) return 0;
    const frame = readRange(path, at, at + length);
    at += length;
    const raw = zstdDecompressSync(frame);
    frames.push(renamePods(raw.subarray(4, 4 + raw.readUInt32LE()), day) ? pack(raw) : frame);
    return frames.at(-1)!.length;
  };
  for (const posting of directory.postings) posting[1] = renameNext(posting[1]);
  for (const group of directory.groups) group.length = renameNext(group.length);
  Object.assign(directory, { footer: layout.places });
  return Buffer.concat([encodeHead(), ...frames]);
}

async function seriesIndex(file: SideFile, { hour, movedHours }: Copy): Promise<ByteReader> {
  const ofDay = await keptFile(`${file.dir}/day-${dayOf(hour)}`, async () => seriesIndexOfDay(file, dayOf(hour)));
  const head = await keptFile(`${file.dir}/${hour}`, async () => {
    const { directory, encodeHead } = openSeriesIndex(ofDay);
    for (const group of directory.groups) {
      group.minTimeMs += movedHours * 3_600_000;
      group.maxTimeMs += movedHours * 3_600_000;
    }
    return encodeHead();
  });
  return joinContents([fileContent(head), fileContent(ofDay, 12 + readRange(ofDay, 8, 12).readUInt32LE())]);
}

/** Fingerprints, first rows, numbers of rows, row groups, first times and last times. */
function columnsOfFilter({ buffer }: Uint8Array): (Uint32Array | Uint16Array)[] {
  const n = new DataView(buffer).getUint32(8, true);
  return [0, 4, 8, 12, 14, 16].map((at) =>
    at < 12 ? new Uint32Array(buffer, 32 + at * n, n) : new Uint16Array(buffer, 32 + at * n, n),
  );
}

/** The 32 digits of each entry's id. */
async function idsOfFilter(filter: Uint8Array, dataPath: string): Promise<Uint8Array> {
  const [, firstRows, , rowGroups] = columnsOfFilter(filter);
  const groups = await openRowGroups(fileContent(dataPath));
  const columns = await Promise.all(groups.map(async (group) => (await group.read(['trace_id'])).get('trace_id')!));
  const ids = new Uint8Array(32 * firstRows!.length);
  firstRows!.forEach((row, i) => {
    const { codes, values } = columns[rowGroups![i]!]!;
    if (values.kind !== 'text') throw new TypeError(`the trace ids of ${dataPath} are no strings`);
    ids.set(values.bytes.subarray(values.starts[codes[row]!], values.ends[codes[row]!]), 32 * i);
  });
  return ids;
}

async function traceFilter({ path, layout, dir }: SideFile, copy: Copy): Promise<Uint8Array> {
  const real = new Uint8Array(await readFile(path));
  const ids = await readFile(await keptFile(`${dir}/ids`, () => idsOfFilter(real, layout.path)));
  const from = columnsOfFilter(real);
  // Sorts pairs of an entry's position and its new fingerprint.
  const pairs = new Uint32Array(ids.length / 16);
  for (let i = 0; i < pairs.length / 2; i++) {
    changeId(ids, 32 * i + 32, copy);
    from[0]![i] = traceFingerprint(ids, 32 * i, 32 * i + 32);
    pairs[2 * i] = i;
    pairs[2 * i + 1] = from[0]![i]!;
  }
  new BigUint64Array(pairs.buffer).sort();
  const filter = real.slice();
  new BigInt64Array(filter.buffer, 16, 1)[0]! += movedNsOf(copy);
  for (const [number, column] of columnsOfFilter(filter).entries())
    for (let i = 0; i < column.length; i++) column[i] = from[number]![pairs[2 * i]!]!;
  return filter;
}

/** Undefined if the real file has no side file with this suffix. */
export async function copyOfSideFile(
  layout: Layout,
  suffix: string,
  copy: Copy,
  dir: string,
): Promise<ByteReader | undefined> {
  const file = { path: layout.path + suffix, layout, dir };
  if (!existsSync(file.path)) return undefined;
  if (suffix === '.summaries') return summary(file, copy);
  if (suffix === '.series') return seriesIndex(file, copy);
  if (suffix === '.trace-filter')
    return fileContent(await keptFile(`${dir}/${copy.hour}`, () => traceFilter(file, copy)));
  return fileContent(file.path);
}
