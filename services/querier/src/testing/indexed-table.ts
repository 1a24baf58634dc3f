// The listing of a table with a day index. Its data files don't exist. Hours count from `firstHour`.
import { randomUUID } from 'node:crypto';
import { newTableMetadata } from '@signaldb/iceberg';
import { policyOf } from '@signaldb/query-kit/policy';
import { allTime, type BoundedRange } from '@signaldb/query-kit/time';
import { Cache } from '@signaldb/runtime/cache';
import type { ReadRange } from '@signaldb/side-files';
import { type HourRange, hourMs, hourRangeOf, periodsOf, type RollUpSegment } from '@signaldb/side-files/day-index';
import { encodeRoot, indexIdOf, traceIndexProperty } from '@signaldb/side-files/trace-index';
import { fileId, type TableFile } from '../files/table-file.ts';
import type { ScanContext, TenantTables } from '../row-groups/scan-tables.ts';
import { filesIn, type LazyFiles } from '../tables/lazy-files.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';

export const firstHour = Date.UTC(2026, 0, 1) / hourMs;
export const nsAt = (hour: number): bigint => BigInt((firstHour + hour) * hourMs) * 1_000_000n;
/** It excludes the start of the hour `to`. */
export const hoursBetween = (from: number, to: number): BoundedRange => ({ min: nsAt(from), max: nsAt(to) - 1n });

export const storedFile = (uri: string, from: number, to = from + 1): TableFile => ({
  source: { kind: 'object', uri },
  times: hoursBetween(from, to),
  rows: 1,
  bytes: 1,
  hasTraceFilter: false,
});

export const recentBatch = (from: number, to?: number): TableFile => ({
  ...storedFile('', from, to),
  source: { kind: 'batch', name: 'new', location: '' },
});

/** The sorted ids of the files that a query would read. */
export const idsIn = async (table: LazyFiles, times = allTime): Promise<string> =>
  (await filesIn(table, times))
    .map(({ source }) => fileId(source))
    .sort()
    .join(' ');

const rangeOf = ({ source, times }: TableFile): HourRange =>
  hourRangeOf({
    id: indexIdOf(fileId(source)),
    minMs: Number(times.min! / 1_000_000n),
    maxMs: Number(times.max! / 1_000_000n),
    isOwn: true,
  });

export interface IndexedTable {
  /** The files from which the only segment was built. They leave no gap after hour 0. */
  readonly built: readonly TableFile[];
  /** The files and batches of the table now. Default: the same. */
  readonly files?: readonly TableFile[];
  readonly segment: Partial<RollUpSegment>;
  /** Without it, the segment's object is missing. */
  readonly content?: Uint8Array | undefined;
}

/** A lazy listing with one manifest, and a context that reads its index. */
export function indexedTable({ built, files = built, segment, content }: IndexedTable): {
  table: TableSnapshot;
  context: ScanContext;
} {
  const pathOf = (own: readonly TableFile[]) => own.map(({ source }) => fileId(source)).join();
  const [ranges, rootName] = [built.map(rangeOf), randomUUID()];
  const digests = periodsOf(ranges).flatMap(({ first, last, digest }) => new Array(last - first + 1).fill(digest));
  const rollUp = {
    name: randomUUID(),
    kind: '',
    bytes: content?.length ?? 1,
    baseHour: firstHour,
    digests,
    revision: '',
    builtMs: 0,
    ...segment,
  };
  const root = encodeRoot({
    segments: [],
    manifests: {},
    rollUps: [rollUp],
    hours: { [indexIdOf(pathOf(built))]: ranges },
  });
  async function readOfIndex(uri: string, open: (read: ReadRange) => unknown): Promise<unknown> {
    const bytes = uri.endsWith(rootName) ? root : content;
    return bytes && open(async (start, end) => bytes.subarray(start, end));
  }
  const sideFiles = {
    readOfIndex,
    getOfIndex: (uri: string, _: string, open: () => unknown) => readOfIndex(uri, open),
  };
  const metadata = newTableMetadata(
    {
      name: 'table',
      schema: { type: 'struct', 'schema-id': 0, fields: [{ id: 1, name: 'time', type: 'long', required: false }] },
      properties: { [traceIndexProperty]: rootName },
    },
    { uuid: randomUUID(), location: 'memory://table', nowMs: 0 },
  );
  const stored = files.filter(({ source }) => source.kind === 'object');
  const uncommitted = files.filter(({ source }) => source.kind !== 'object');
  const hasDeletes = stored.some(({ deletes }) => deletes);
  const manifest = {
    path: pathOf(stored),
    times: hoursBetween(0, digests.length),
    fileCount: 1,
    rows: 1,
    sequenceNumber: 1,
    hasDeletes,
    files: async () => stored,
  };
  return {
    table: {
      name: 'table',
      metadata,
      files: uncommitted,
      manifests: [manifest],
      hasDeletes,
      uncommitted,
      columns: [],
      keys: undefined,
      reasons: [],
      setAside: [],
    },
    context: { sideFiles, rowGroups: { cache: new Cache({ bytesMax: 1 << 20 }) } } as unknown as ScanContext,
  };
}

/** The tables of a tenant, as an account with these selectors gets them. Their files can't be opened. */
export const tenantWith = (tables: Record<string, TableSnapshot>, selectors?: readonly string[]): TenantTables => ({
  tenant: 'default',
  tables: new Map(Object.entries(tables)),
  policy: policyOf(selectors),
  open: () => Promise.reject(new Error('the files do not exist')),
});
