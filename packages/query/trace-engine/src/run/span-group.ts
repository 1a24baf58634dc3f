import type { Column, RowGroup, RowRange } from '@signaldb/columns';
import { type BoundedRange, earliest, latest, type TimeRange } from '@signaldb/query-kit/time';
import { groupTraces } from '../spans/group-traces.ts';
import { Spans, sized } from '../spans/spans.ts';
import { topLevel } from './paths.ts';
import type { SpanSummary } from './summary-format.ts';

/** A row group of a file of spans, or a batch of recent ones. */
export interface SpanGroup {
  /** A unique and permanent name for the group. */
  readonly key: string;
  readonly rows: RowGroup;
  /** Its approximate size in storage or memory. */
  readonly bytes: number;
  /** Bounds of the spans' start times; they may be wider. */
  readonly times: BoundedRange;
  /** Sorted fingerprints of the ids of all traces with spans in the group. There may be additional ones. */
  readonly fingerprints: () => Promise<Uint32Array>;
  /** If the group was opened for one trace: the rows that may belong to it. `to` is exclusive. */
  readonly traceRows?: RowRange | undefined;
  /** Called whenever columns of the group are read. */
  readonly onRead?: (() => void) | undefined;
  /** Its number in its file, from 0. */
  readonly ordinal?: number | undefined;
  /** The summary of its file, if there is one. */
  readonly summary?: (() => Promise<SpanSummary | undefined>) | undefined;
  /** Ranges that have all rows of the traces with these fingerprints. Undefined if they aren't known. */
  readonly rowsOfTraces?: ((fingerprints: readonly number[]) => Promise<readonly RowRange[] | undefined>) | undefined;
}

/** The size of a group or file that a query has inspected. */
export interface Inspected {
  readonly rows: { readonly rows: number };
  readonly bytes: number;
}

/** The result doesn't keep the group's footer in memory. */
export const inspectedOf = ({ rows, bytes }: SpanGroup): Inspected => ({ rows: { rows: rows.rows }, bytes });

export interface SpanGroupOptions extends Omit<SpanGroup, 'key' | 'rows' | 'bytes' | 'times' | 'fingerprints'> {
  readonly bytes?: number;
  /** Bounds to use if the rows themselves have none. */
  readonly times?: TimeRange;
  /** Default: they are calculated from the trace ids. */
  readonly fingerprints?: () => Promise<Uint32Array | undefined>;
}

/** Creates a group of rows. `key` is its unique and permanent name. */
export function spanGroup(key: string, rows: RowGroup, options: SpanGroupOptions = {}): SpanGroup {
  const { times = {}, bytes = 0, fingerprints } = options;
  return {
    ...options,
    key,
    rows,
    bytes,
    times: rows.range('start_time') ?? { min: times.min ?? earliest, max: times.max ?? latest },
    async fingerprints() {
      const known = (await fingerprints?.()) ?? rows.known<Uint32Array>('fingerprints')?.value;
      if (known !== undefined) return known;
      const ids = (await rows.read(['trace_id'])).get('trace_id');
      if (ids === undefined) return new Uint32Array(0);
      return rows.derived('fingerprints', () => sized(groupTraces(ids, rows.rows).fingerprints.toSorted()));
    },
  };
}

/** Each column's share of a group's size. Finding them takes longer than a scan of cached columns. */
const sharesOfColumns = ({ rows }: SpanGroup): ReadonlyMap<string, number> | undefined =>
  rows.derived('shares of columns', () => {
    const stored = [...(rows.storedBytes?.() ?? [])];
    const total = stored.reduce((sum, [, bytes]) => sum + bytes, 0);
    const large = stored.filter(([, bytes]) => bytes > smallShare * total);
    const value = total > 0 ? new Map(large.map(([name, bytes]) => [name, bytes / total])) : undefined;
    return { value, bytes: 512 + 64 * large.length };
  });

/** Smaller columns count as this share. */
const smallShare = 0.005;
/** Such a group counts whole, because finding its shares would take as long as scanning it. */
const smallGroupBytesMax = 64 << 10;

/** The approximate stored size of some columns of a group. */
export function bytesOfColumns(group: SpanGroup, paths: readonly string[]): number {
  const shares = group.bytes > smallGroupBytesMax ? sharesOfColumns(group) : undefined;
  if (shares === undefined) return group.bytes;
  return group.bytes * topLevel(paths).reduce((sum, name) => sum + (shares.get(name) ?? smallShare), 0);
}

/** Reads columns of a group's spans. */
export async function readSpans(
  { rows, times, onRead }: SpanGroup,
  paths: readonly string[],
  signal?: AbortSignal,
): Promise<Spans> {
  onRead?.();
  const columns = await rows.read(paths, signal);
  return new Spans({
    rows: rows.rows,
    times,
    epoch: times.max - times.min <= exactNsMax ? times.min : usualStart(columns.get('start_time'), times.min),
    columns: (path) => {
      const column = columns.get(path);
      return column === undefined ? [] : [column];
    },
    derived: (key, make) => rows.derived(key, make),
  });
}

/** Differences of times up to this one are exact as doubles. */
const exactNsMax = BigInt(Number.MAX_SAFE_INTEGER);
const samplesMax = 100;

/** A time near most of the spans, where some have clocks that are years off. */
function usualStart(column: Column | undefined, otherwise: bigint): bigint {
  if (column?.values.kind !== 'long' || column.length === 0) return otherwise;
  const { codes, length, values } = column;
  const count = Math.min(length, samplesMax);
  const starts = BigInt64Array.from(
    { length: count },
    (_, i) => values.longs[codes[Math.floor((i * length) / count)]!]!,
  );
  return starts.sort()[count >> 1]!;
}
