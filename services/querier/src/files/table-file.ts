import type { FileProjection } from '@signaldb/iceberg';
import type { Policy } from '@signaldb/query-kit/policy';
import type { TimeRange } from '@signaldb/query-kit/time';
import { sideFileOf } from '@signaldb/tables';
import type { TableColumn } from '../columns/table-columns.ts';

/** The position of a deletion vector in its file, and the number of rows that it deletes. */
export interface VectorPlace {
  readonly offset: number;
  readonly length: number;
  readonly rows: number;
}

/**
 * A file in the object store or on a writer's disk. A deletion vector is converted to a file with the positions of the
 * deleted rows.
 */
export type StoredSource =
  | {
      readonly kind: 'object';
      readonly uri: string;
      readonly vector?: VectorPlace;
      /** Present if the URI may have had another content before. See `fileStampOf`. */
      readonly stamp?: string | undefined;
    }
  | { readonly kind: 'hot'; readonly name: string; readonly path: string; readonly location: string };

/** A batch in a writer's memory. Its name is never used again for other rows. */
export interface BatchSource {
  readonly kind: 'batch';
  readonly name: string;
  readonly location: string;
}

/** The place where rows are stored. */
export type FileSource = StoredSource | BatchSource;

/** A file in the object store that names deleted rows of other files. */
export interface DeletedRows {
  readonly uri: string;
  readonly bytes: number;
  /**
   * If present, rows are deleted that have the same values in these columns as a row of this file. Otherwise, the file
   * has the positions of the deleted rows.
   */
  readonly equalColumns?: readonly TableColumn[];
  /** For a deletion vector: its position, and the URI of the data file whose rows it deletes. */
  readonly vector?: VectorPlace & { readonly of: string };
}

/** Rows of a table that never change: a Parquet file, or a batch in memory if the query asks for batches. */
export interface TableFile {
  readonly source: FileSource;
  readonly rows: number;
  readonly bytes: number;
  /** The time range of the rows. An end that isn't known is undefined. */
  readonly times: TimeRange;
  /** For rows in memory whose times are far apart: their partitions, in hours of Unix time. */
  readonly hours?: readonly number[];
  /** The duration of the longest span in nanoseconds, if this is a committed file of spans that says it. */
  readonly longestNs?: bigint | undefined;
  readonly hasTraceFilter: boolean;
  /** How a committed file is read. The columns of other files are found by their ids or, without ids, by their names. */
  readonly projection?: FileProjection;
  /** If present, PromQL reads the rows from this generation in a writer's memory. */
  readonly generation?: { readonly name: string; readonly location: string } | undefined;
  /** The sequence number of the commit that added it. */
  readonly sequenceNumber?: number;
  /** Whether a commit that only added rows has written it. False if its snapshot has expired. */
  readonly isAppended?: boolean;
  /** The delete files that apply to this file. */
  readonly deletes?: readonly DeletedRows[];
  /** Set if the query may see only some rows. Side files, counts and times describe the hidden rows too. */
  readonly policy?: Policy | undefined;
  /** Whether the file belongs to a primary-key table, so that its rows may be replaced at any time. */
  readonly hasKeys?: boolean | undefined;
  /** Whether its rows have to come after those of the files before it. */
  readonly keepsPlace?: boolean;
}

/** Whether it is a file of the table's snapshot, and not in a writer. */
export const isCommitted = ({ source }: TableFile): boolean => source.kind === 'object';

/** The file with all its rows, for code that applies the policy itself. */
export const unrestricted = (file: TableFile): TableFile => (file.policy ? { ...file, policy: undefined } : file);

/** The source of a file, for queries that don't ask for batches. */
export function storedSource({ source }: Pick<TableFile, 'source'>): StoredSource {
  if (source.kind !== 'batch') return source;
  throw new Error(`batch ${source.name} has no file: it is read by readBatches`);
}

/** An id of a file or batch that is the same in all processes and never used again. */
export function fileId(source: FileSource): string {
  if (source.kind !== 'object') return `${source.kind}:${source.name}`;
  if (source.stamp !== undefined) return `${source.uri} (${source.stamp})`;
  return source.vector ? `${source.uri}#${source.vector.offset}` : source.uri;
}

/** The source of a side file. */
export function sideFileSource(source: StoredSource, sideFile: string): StoredSource {
  if (source.kind === 'object') return { kind: 'object', uri: sideFileOf(source.uri, sideFile), stamp: source.stamp };
  return { ...source, name: sideFileOf(source.name, sideFile), path: sideFileOf(source.path, sideFile) };
}
