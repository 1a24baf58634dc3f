// The series index as a side file: a directory with a summary of each row group, and a section with the rest of its index.
// docs/formats/series-index.md describes the format.
import { constants, crc32, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { ColumnCache, openRowGroups, type RowGroup } from '@signaldb/columns';
import type { Metric } from '../rows/metric.ts';
import { buildIndex, indexedPaths, sourcePaths } from './build-index.ts';
import { arrayNames, bytesOfSummary, GroupIndex, type GroupSummary, type IndexData } from './group-index.ts';
import { buildLabelFilter } from './label-filter.ts';

/** Reads the bytes from `start` to `end`, or fewer at the end of the file. */
export type ReadRange = (start: number, end: number) => Promise<Uint8Array>;

/** The index of one row group, encoded. */
interface SeriesSection {
  readonly summary: GroupSummary;
  /** See `signatureOf`. */
  readonly signature: number;
  readonly bytes: Uint8Array;
}

interface Directory {
  readonly metrics: readonly Metric[];
  /** Files of earlier releases lack it. */
  readonly labels?: readonly (readonly [name: string, values: readonly string[] | null])[];
  readonly groups: readonly {
    readonly metrics: readonly number[];
    readonly minTimeMs: number;
    readonly maxTimeMs: number;
    /** In base64. */
    readonly labelFilter?: string | undefined;
    readonly signature: number;
    readonly length: number;
  }[];
}

const magic = Buffer.from('SDBSER\x00', 'latin1');
const version = 2;
/** This version translates OTLP differently, and is equal for remote write. */
const verbatimVersion = 1;
const headerBytes = magic.length + 1 + 4;
/** The first read gets this much, which is the directory of most files. A smaller file stays in memory as a whole. */
const firstReadBytes = 64 << 10;
/** The directory lists the values of labels up to this many characters together. Labels with few values come first. */
const listedCharsMax = 32 << 10;
const frameBytesMax = 256 << 20;

const compress = (bytes: Uint8Array) => zstdCompressSync(bytes, { params: { [constants.ZSTD_c_checksumFlag]: 1 } });
const decompress = (bytes: Uint8Array) => zstdDecompressSync(bytes, { maxOutputLength: frameBytesMax });

/** Differs if rows of the group were deleted, or indexed columns were renamed, dropped or added with a default. */
const signatureOf = (table: string, group: RowGroup): number =>
  crc32([group.rows, ...indexedPaths(table, group).sort()].join('\n'));

function withLength(json: Buffer): Buffer[] {
  const length = Buffer.alloc(4);
  length.writeUInt32LE(json.length);
  return [length, json];
}

function encodeSection(data: IndexData): Uint8Array {
  const { names, values, targetTimesMs, isAscending } = data;
  const arrays = arrayNames.map((name) => data[name]);
  const shapes = arrays.map((array) => [array.BYTES_PER_ELEMENT, array.length]);
  const head = withLength(Buffer.from(JSON.stringify({ names, values, targetTimesMs, isAscending, shapes })));
  return compress(Buffer.concat([...head, ...arrays.map((a) => new Uint8Array(a.buffer, a.byteOffset, a.byteLength))]));
}

function decodeSection(compressed: Uint8Array): IndexData {
  const bytes = decompress(compressed);
  let at = 4 + bytes.readUInt32LE(0);
  const { shapes, ...data } = JSON.parse(bytes.toString('utf8', 4, at));
  for (const [i, name] of arrayNames.entries()) {
    // Version 1 lacks the last array.
    const [width, length] = (shapes[i] ?? [1, 0]) as [number, number];
    if (!(at + width * length <= bytes.length)) throw new RangeError('a section of a series index is too short');
    const array = new (width === 4 ? Uint32Array : width === 2 ? Uint16Array : Uint8Array)(length);
    at += bytes.copy(new Uint8Array(array.buffer), 0, at, at + array.byteLength);
    data[name] = array;
  }
  return data;
}

/** Builds the side file of a Parquet file of a table of metrics. @throws ParquetError if the file is damaged */
export async function buildSeriesIndex(file: Parameters<typeof openRowGroups>[0], table: string): Promise<Uint8Array> {
  const sections: SeriesSection[] = [];
  const labels = new Map<string, ListedValues>();
  for (const group of await openRowGroups(file, { cache: new ColumnCache({ bytesMax: 0 }), key: table })) {
    const signature = signatureOf(table, group);
    if (group.rows === 0) {
      sections.push({ summary: { metrics: [], minTimeMs: 0, maxTimeMs: 0 }, signature, bytes: new Uint8Array(0) });
      continue;
    }
    const { summary, data } = buildIndex(table, await group.read(sourcePaths(table, group)), group.rows);
    addValues(labels, data);
    sections.push({
      summary: { ...summary, labelFilter: buildLabelFilter(data) },
      signature,
      bytes: encodeSection(data),
    });
  }
  return joinSections(sections, listedValues(labels));
}

/** The values of a label. It stops growing when it is too long to be listed. */
interface ListedValues {
  readonly values: Set<string>;
  chars: number;
}

function addValues(labels: Map<string, ListedValues>, { names, labelNames, values }: IndexData): void {
  for (const [label, value] of values.entries()) {
    const name = names[labelNames[label]!]!;
    const own = labels.get(name) ?? labels.set(name, { values: new Set(), chars: 0 }).get(name)!;
    if (own.chars > listedCharsMax || own.values.has(value)) continue;
    own.values.add(value);
    own.chars += value.length + 3;
  }
}

function listedValues(labels: ReadonlyMap<string, ListedValues>): NonNullable<Directory['labels']> {
  let total = 0;
  return [...labels]
    .sort(([, a], [, b]) => a.chars - b.chars)
    .map(([name, { values, chars }]) => {
      total += chars;
      return [name, total > listedCharsMax ? null : [...values]];
    });
}

function joinSections(sections: readonly SeriesSection[], labels: NonNullable<Directory['labels']>): Uint8Array {
  const numbers = new Map<string, number>();
  const metrics: Metric[] = [];
  const numberOf = (metric: Metric): number => {
    const key = JSON.stringify(metric);
    if (!numbers.has(key)) numbers.set(key, metrics.push(metric) - 1);
    return numbers.get(key)!;
  };
  const groups = sections.map(({ summary, signature, bytes }) => ({
    ...summary,
    metrics: summary.metrics.map(numberOf),
    labelFilter: summary.labelFilter && Buffer.from(summary.labelFilter).toString('base64'),
    signature,
    length: bytes.length,
  }));
  const directory = compress(Buffer.from(JSON.stringify({ metrics, labels, groups } satisfies Directory)));
  // Not a part of Node's pool, so that it can be transferred to another thread.
  return new Uint8Array(
    Buffer.concat([magic, Uint8Array.of(version), ...withLength(directory), ...sections.map(({ bytes }) => bytes)]),
  );
}

/** The stored index of one row group. */
export interface StoredIndex {
  readonly summary: GroupSummary;
  /** Returns nothing if the section is damaged. */
  load(): Promise<GroupIndex | undefined>;
}

/** The directory of a side file. */
export interface SeriesIndexFile {
  /** By row group. Undefined if the index doesn't describe the group as it is now. */
  readonly groups: readonly (StoredIndex | undefined)[];
  /** The memory that the directory takes. */
  readonly bytes: number;
}

/** The index repeats what the data file has, so a damaged one is ignored. */
function unlessDamaged<T>(decode: () => T): T | undefined {
  try {
    return decode();
  } catch {
    return undefined;
  }
}

/**
 * Reads the directory of a side file. Returns nothing if the file is damaged or has another version.
 * @param rowGroups needed only if rows were deleted or columns were changed since the file was written
 */
export async function openSeriesIndex(
  read: ReadRange,
  table: string,
  rowGroups?: readonly RowGroup[],
): Promise<SeriesIndexFile | undefined> {
  const first = Buffer.from(await read(0, firstReadBytes));
  if (first.length < headerBytes || !magic.equals(first.subarray(0, magic.length))) return undefined;
  const storedVersion = first[magic.length];
  if (storedVersion !== version && storedVersion !== verbatimVersion) return undefined;
  const end = headerBytes + first.readUInt32LE(magic.length + 1);
  if (end > frameBytesMax) return undefined;
  const compressed = (end <= first.length ? first : await read(0, end)).subarray(headerBytes, end);
  return unlessDamaged(() => {
    const directory = JSON.parse(decompress(compressed).toString()) as Directory;
    if (rowGroups && directory.groups.length !== rowGroups.length) return undefined;
    let bytes = bytesOfSummary({ metrics: directory.metrics, minTimeMs: 0, maxTimeMs: 0 });
    const fileLabels = directory.labels && new Map(directory.labels);
    for (const text of directory.labels?.flat(2) ?? []) bytes += 32 + (text?.length ?? 0);
    const isWhole = first.length < firstReadBytes;
    if (isWhole) bytes += first.length;
    const readSection = isWhole ? readerOf(new Uint8Array(first)) : read;
    let next = end;
    const groups = directory.groups.map((group, i) => {
      const { metrics, minTimeMs, maxTimeMs, signature, length } = group;
      // A copy, because a small buffer would keep Node's whole pool in memory.
      const labelFilter = group.labelFilter ? new Uint8Array(Buffer.from(group.labelFilter, 'base64')) : undefined;
      const start = next;
      next += length;
      bytes += 600 + 8 * metrics.length + (labelFilter?.length ?? 0);
      if (rowGroups && signature !== signatureOf(table, rowGroups[i]!)) return undefined;
      const summary = {
        metrics: metrics.map((number) => directory.metrics[number]!),
        minTimeMs,
        maxTimeMs,
        labelFilter,
        fileLabels,
      };
      if (storedVersion === verbatimVersion && !summary.metrics.every(({ isVerbatim }) => isVerbatim)) return undefined;
      return storedIndex(summary, readSection, start, length);
    });
    return { groups, bytes };
  });
}

const readerOf =
  (bytes: Uint8Array): ReadRange =>
  async (start, end) =>
    bytes.subarray(start, end);

const storedIndex = (summary: GroupSummary, read: ReadRange, start: number, length: number): StoredIndex => ({
  summary,
  async load() {
    const section = await read(start, start + length);
    return unlessDamaged(() => new GroupIndex(summary, decodeSection(section)));
  },
});
