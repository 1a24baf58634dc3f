// A bundle has the bytes that open some consecutive data files and their side files, so that one request replaces dozens.
// docs/formats/bundles.md describes it.

import { promisify } from 'node:util';
import { zstdCompress } from 'node:zlib';
import { decompressZstdFrame, ParquetError } from '@signaldb/parquet/scan';
import { type SideFileFormat, withHeader, withoutHeader } from './header.ts';

/** A copy of a range of an object. */
export interface Excerpt {
  /** The URI of the data file, also if the object is one of its side files. */
  readonly uri: string;
  readonly start: number;
  /** Whether the object ends with these bytes. */
  readonly isEnd: boolean;
  readonly bytes: Uint8Array;
}

/** The excerpts that one request fetches. */
export interface BundlePart {
  /** `dataKind`, or the name of a side file. */
  readonly kind: string;
  /** The `sortKeyOf` its last file. */
  readonly last: string;
  readonly files: number;
  readonly offset: number;
  readonly length: number;
}

/** A bundle, as the root lists it. */
export interface Bundle {
  /** A UUID. */
  readonly name: string;
  /** The `sortKeyOf` its first and last file. */
  readonly first: string;
  readonly last: string;
  /** Changes if a file between these enters or leaves the table. */
  readonly digest: string;
  /** The number of their side files that queries had asked for. */
  readonly wanted: number;
  readonly parts: readonly BundlePart[];
}

/** The kind of the parts that have the ends of data files. */
export const dataKind = 'data';
/** No excerpt is longer. */
export const excerptBytesMax = 128 << 10;
/** The excerpts of a part have at most this size together. */
export const partBytesMax = 2 << 20;
/** The table property with the name of the root, and the last sort key of its bundles. */
export const bundlesProperty = 'signaldb.bundles';

const rootFormat = { title: 'list of bundles', magic: 'SDUR', version: 1 };
const partFormat = { title: 'bundle', magic: 'SDUP', version: 1 };
const contentBytesMax = 64 << 20;
const isName = (name: string): boolean => /^[0-9a-f-]{36}$/.test(name);

/** Orders a table's files by the Unix time of their first rows, and then by name. */
export const sortKeyOf = (uri: string, minMs: number): string =>
  String(Math.max(0, minMs)).padStart(13, '0') + uri.slice(uri.lastIndexOf('/'));

/** The key or URI of a root or bundle, from that of its table's directory. */
export const bundleObjectOf = (table: string, name: string): string => `${table}/bundles/${name}`;

/** Undefined if a table has no bundles, or if a client has set the property to something else. */
export function bundleRootOf(properties: Readonly<Record<string, string>>): Pick<Bundle, 'name' | 'last'> | undefined {
  const [name = '', last = ''] = properties[bundlesProperty]?.split(' ') ?? [];
  return isName(name) ? { name, last } : undefined;
}

const encode = async (format: SideFileFormat, content: Buffer): Promise<Uint8Array> =>
  withHeader(format, await promisify(zstdCompress)(content, { pledgedSrcSize: content.length }));

function decode<T>(format: SideFileFormat, bytes: Uint8Array, parse: (content: Buffer) => T): T {
  const { buffer, byteOffset, length } = withoutHeader(format, bytes);
  try {
    return parse(decompressZstdFrame(Buffer.from(buffer, byteOffset, length), contentBytesMax));
  } catch (cause) {
    throw new ParquetError(`a ${format.title} is damaged: ${(cause as Error).message}`, { cause });
  }
}

/** The bytes of a root. The bundles have to be sorted. */
export const encodeBundleRoot = (bundles: readonly Bundle[]): Promise<Uint8Array> =>
  encode(rootFormat, Buffer.from(JSON.stringify(bundles)));

/** Throws ParquetError if the root is damaged or has another version. */
export const parseBundleRoot = (bytes: Uint8Array): readonly Bundle[] =>
  decode(rootFormat, bytes, (content) => {
    const bundles: Bundle[] = JSON.parse(content.toString());
    const isValid = ({ offset, length }: BundlePart): boolean => offset >= 0 && length > 0;
    if (bundles.every(({ name, parts }) => isName(name) && parts.every(isValid))) return bundles;
    throw new Error('it has an invalid entry');
  });

type DirectoryEntry = readonly [uri: string, start: number, length: number, isEnd: boolean];

/** The bytes of a part. */
export function encodeBundlePart(excerpts: readonly Excerpt[]): Promise<Uint8Array> {
  const entries = excerpts.map(({ uri, start, bytes, isEnd }): DirectoryEntry => [uri, start, bytes.length, isEnd]);
  const directory = Buffer.from(`${JSON.stringify(entries)}\n`);
  return encode(partFormat, Buffer.concat([directory, ...excerpts.map(({ bytes }) => bytes)]));
}

/** A part's excerpts by their URIs. They are views of one buffer. Throws ParquetError. */
export const parseBundlePart = (bytes: Uint8Array): ReadonlyMap<string, Excerpt> =>
  decode(partFormat, bytes, (content) => {
    let at = content.indexOf('\n') + 1;
    const excerpts = new Map<string, Excerpt>();
    for (const [uri, start, length, isEnd] of JSON.parse(content.toString('utf8', 0, at)) as DirectoryEntry[]) {
      excerpts.set(uri, { uri, start, isEnd, bytes: content.subarray(at, at + length) });
      at += length;
    }
    if (at !== content.length) throw new Error('its directory states another size');
    return excerpts;
  });
