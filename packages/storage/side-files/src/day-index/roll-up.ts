// What maintenance, the engines and the querier share about roll-ups. packages/storage/side-files/docs/day-index.md has the reasons.
// An hour is a number: Unix time in milliseconds, divided by `hourMs` and rounded down.

import type { ByteReader } from '@signaldb/parquet';

export const hourMs = 3_600_000;

/** A kind of roll-up, such as that of logs. */
export interface RollUpKind {
  /** It includes the format's version, as in `logs-1`. Maintenance deletes segments with other names. */
  readonly name: string;
  /** Whether an hour's roll-up also depends on the rows of the hours before and after it. */
  readonly readsNeighbours?: boolean;
  /** Set if rows never repeat or replace others. Rows that were added later are then read beside the roll-up. */
  readonly isAdditive?: boolean;
  /** For a kind that isn't additive: queries correct its roll-ups for up to this many rows that were added later. */
  readonly lateRowsMax?: number;
  /** Limits the size of a merge's inputs, for a kind that merges in memory. */
  readonly mergedBytesMax?: number;
}

/** An object with the roll-ups of some hours of one day, as the index's root lists it. */
export interface RollUpSegment {
  /** A UUID. */
  readonly name: string;
  readonly kind: string;
  readonly bytes: number;
  /** The times within the object are relative to this hour. */
  readonly baseHour: number;
  /** For each hour from `baseHour` on, the digest of the files that were rolled up. Null if it lacks the hour. */
  readonly digests: readonly (number | null)[];
  /** See `FileProjection.revision`. */
  readonly revision: string;
  readonly builtMs: number;
}

/** The hours that a segment has, in ascending order. */
export const hoursOfSegment = ({ baseHour, digests }: RollUpSegment): number[] =>
  digests.flatMap((digest, i) => (digest === null ? [] : baseHour + i));

/** A data file that is rolled up. */
export interface RollUpFile {
  readonly uri: string;
  readonly rows: number;
  /** Bounds of its rows' times. */
  readonly minMs: number;
  readonly maxMs: number;
  /** The Parquet file, whose columns have the table's present names. */
  readonly data: ByteReader;
  /** Absent if it is missing, if the file is another engine's, or if a column of the table was renamed or dropped. */
  readonly sideFile: ByteReader | undefined;
}

/** The input for a segment with all rows of some files. No other file has rows of these hours. */
export interface RollUpBuild<File = RollUpFile> {
  readonly table: string;
  /** The first of `hours`. */
  readonly baseHour: number;
  /** Consecutive hours of one day. */
  readonly hours: readonly number[];
  /** In the order of their first times. */
  readonly files: readonly File[];
  /** For a kind that `readsNeighbours`: the files that it has chosen among those of the adjacent hours. */
  readonly neighbours: readonly File[];
  /** The local file to write. */
  readonly path: string;
}

/** Declined hours are always read raw. */
export type BuildOutcome = 'built' | 'declined';

/** The input for a segment that replaces one or more of the same day. */
export interface RollUpMerge<File = ByteReader> {
  readonly table: string;
  /** No hour is in two of them. Nothing of their other hours may remain. */
  readonly inputs: readonly { readonly file: File; readonly baseHour: number; readonly hours: readonly number[] }[];
  /** The first hour of all inputs. */
  readonly baseHour: number;
  readonly path: string;
}

/** Writes the segments of one kind. Both methods throw ParquetError if an input is damaged. */
export interface RollUpBuilder {
  build(input: RollUpBuild): Promise<BuildOutcome>;
  merge(input: RollUpMerge): Promise<void>;
}
