// What the summary of a file of spans has in its blocks. docs/formats/summaries.md describes it.
import type { Policy } from '@signaldb/query-kit/policy';
import type { Summary } from '@signaldb/side-files/summary';

/** Smaller files are scanned as fast as their summary is fetched, so they have none. */
export const summarizedRowsMin = 5000;

/** The grouping sets, those with fewer groups first. All group by service, kind, status and having a parent. */
export const setNames = ['services', 'resources', 'operations'] as const;
export type SetName = (typeof setNames)[number];

export interface GroupingSet {
  readonly groups: number;
  /** The columns by which it groups. */
  readonly columns: readonly string[];
  /** The lengths of the intervals by which it has cells, the shortest first. */
  readonly seconds: readonly number[];
}

export interface BlockInfo {
  readonly rows: number;
  /** The first and the last start of a span, as Unix time in nanoseconds. */
  readonly times: readonly [string, string];
  /** A whole hour before the first span, as Unix time in seconds. Interval i ends i lengths after it, inclusive. */
  readonly base: number;
  /** The field id of each column that has values, or null if the file has no ids. */
  readonly columns: Readonly<Record<string, number | null>>;
  /** For each overflow column with values, its keys, or null if they are too many. */
  readonly overflow: Readonly<Record<string, readonly string[] | null>>;
  readonly sets: Partial<Readonly<Record<SetName, GroupingSet>>>;
}

export interface SpanSummary extends Summary<BlockInfo> {
  /** Set if the query may see only some groups. `selectGroups` applies it. */
  readonly policy?: Policy | undefined;
  /** If the table was altered: whether a name still means the column that it meant for a block, or none in both. */
  readonly isUnchanged?: ((path: string, columns: BlockInfo['columns']) => boolean) | undefined;
}

export const overflowColumns = ['span_overflow', 'resource_overflow', 'scope_overflow'];

/** The names of a block's parts. Those of durations have elements for the cells with the shortest intervals. */
export const partNames = {
  groups: (set: SetName) => set,
  cells: (set: SetName, seconds: number) => `${set} ${seconds}`,
  totals: (set: SetName) => `${set} totals`,
  sketch: (set: SetName) => `${set} sketch`,
  exemplars: 'exemplars',
};
