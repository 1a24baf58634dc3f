import { randomUUID } from 'node:crypto';
import { bytesReader, fileChecksumBytes, readFooterBytes } from '@signaldb/parquet';
import {
  type Bundle,
  type BundlePart,
  dataKind,
  type Excerpt,
  encodeBundlePart,
  excerptBytesMax,
  partBytesMax,
} from '@signaldb/side-files/bundle';
import { sideFileOf } from '@signaldb/tables';
import type { MaintenanceContext } from '../../writer-context.ts';
import { unlessUnreadable } from '../trace-index/stored-index.ts';
import { type BundledFile, countWanted, digestOf } from './choose-bundles.ts';

type BuildContext = Pick<MaintenanceContext, 'store' | 'stopping'>;

/** What a query reads first of each kind of object: the end of a data file, or the beginning of a side file. */
export const openingBytes: Readonly<Record<string, number>> = {
  [dataKind]: 64 << 10,
  seriesIndex: 64 << 10,
  spanSummary: 32 << 10,
  logSummary: 32 << 10,
  wordIndex: 16 << 10,
};

/** A Parquet file ends with the length of its footer, and four letters. */
const trailerBytes = 8;

/** Reads the excerpts of some files. Missing objects are left out. Throws ObjectStoreError. */
export async function buildBundle(
  context: BuildContext,
  files: readonly BundledFile[],
): Promise<{ readonly bundle: Bundle; readonly bytes: Uint8Array }> {
  const keys = new Map(files.map(({ uri, key }) => [uri, key]));
  const parts: BundlePart[] = [];
  const encoded: Uint8Array[] = [];
  let offset = 0;
  for (const kind of new Set([dataKind, ...files.flatMap(({ sideFiles }) => sideFiles)])) {
    const reads = files.map((file) => (kind === dataKind ? endOf(context, file) : beginningOf(context, file, kind)));
    const found = await Promise.all(reads.map(unlessUnreadable));
    for (const excerpts of inParts(found.filter((excerpt) => excerpt !== undefined))) {
      const bytes = await encodeBundlePart(excerpts);
      parts.push({ kind, last: keys.get(excerpts.at(-1)!.uri)!, files: excerpts.length, offset, length: bytes.length });
      encoded.push(bytes);
      offset += bytes.length;
    }
  }
  const bundle = {
    name: randomUUID(),
    first: files[0]!.key,
    last: files.at(-1)!.key,
    digest: digestOf(files),
    wanted: countWanted(files),
    parts,
  };
  return { bundle, bytes: Buffer.concat(encoded) };
}

function* inParts(excerpts: readonly Excerpt[]): Generator<readonly Excerpt[]> {
  for (let from = 0, to = 0; from < excerpts.length; from = to) {
    for (let bytes = 0; to < excerpts.length && bytes + excerpts[to]!.bytes.length <= partBytesMax; to++)
      bytes += excerpts[to]!.bytes.length;
    yield excerpts.slice(from, to);
  }
}

const read = ({ store, stopping: signal }: BuildContext, uri: string, offset: number, length: number) =>
  store.get(store.keyOf(uri), { range: { offset, length }, signal });

/** Undefined if the footer is too long, or the file is shorter than its manifest says. */
async function endOf(context: BuildContext, { uri, bytes: size }: BundledFile): Promise<Excerpt | undefined> {
  const length = Math.min(size, excerptBytesMax);
  const end = await read(context, uri, size - length, length);
  if (end.length < Math.max(length, trailerBytes)) return undefined;
  const footerBytes = fileChecksumBytes + trailerBytes + Buffer.from(end.subarray(-trailerBytes)).readUInt32LE();
  if (footerBytes > length) return undefined;
  await readFooterBytes(bytesReader(end)); // A damaged footer in a bundle would outlast the repair of its file.
  const bytes = end.subarray(-Math.max(footerBytes, openingBytes[dataKind]!));
  return { uri, start: size - bytes.length, isEnd: true, bytes };
}

async function beginningOf(
  context: BuildContext,
  { uri, sideFiles }: BundledFile,
  kind: string,
): Promise<Excerpt | undefined> {
  if (!sideFiles.includes(kind)) return undefined;
  const bytes = await read(context, sideFileOf(uri, kind), 0, openingBytes[kind]!);
  return { uri, start: 0, isEnd: bytes.length < openingBytes[kind]!, bytes };
}
