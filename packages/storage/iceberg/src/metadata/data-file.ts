import type { Long } from '../json.ts';
import type { Value } from '../schema/single-value.ts';

export type FileContent = 'data' | 'position-deletes' | 'equality-deletes';

/** A number for each column, by field id. */
export type Counts = ReadonlyMap<number, number>;

/** A bound for each column, by field id, in single-value serialization. */
export type Bounds = ReadonlyMap<number, Uint8Array>;

/** Metrics of a file's columns. Absent fields are unknown. */
export interface FileMetrics {
  readonly 'record-count': number;
  readonly 'column-sizes'?: Counts;
  readonly 'value-counts'?: Counts;
  readonly 'null-value-counts'?: Counts;
  readonly 'nan-value-counts'?: Counts;
  readonly 'lower-bounds'?: Bounds;
  readonly 'upper-bounds'?: Bounds;
  /** The positions of the row groups. */
  readonly 'split-offsets'?: readonly number[];
}

/** A data file that isn't part of a table yet, for {@link appendFiles}. */
export interface NewDataFile extends FileMetrics {
  /** The full URI. */
  readonly 'file-path': string;
  readonly 'file-size-in-bytes': number;
  /** Default PARQUET. */
  readonly 'file-format'?: FileFormat;
  /** Default: the table's default spec. */
  readonly 'spec-id'?: number;
  /**
   * The partition tuple, in the order of the spec's fields. For `hour`, the value is the number of hours since 1970.
   */
  readonly partition: readonly (Value | null)[];
  readonly 'sort-order-id'?: number;
}

/** A file of position deletes that isn't part of a table yet. It belongs to the partition of the data files that it names. */
export interface NewDeleteFile extends NewDataFile {
  readonly 'referenced-data-file'?: string;
}

export type FileFormat = 'AVRO' | 'ORC' | 'PARQUET' | 'PUFFIN';

/** A data or delete file of a snapshot. Names are those of the REST specification; counts and bounds are maps. */
export interface DataFile extends NewDataFile {
  readonly content: FileContent;
  readonly 'file-format': FileFormat;
  readonly 'spec-id': number;
  readonly 'key-metadata'?: Uint8Array;
  /** For an equality delete: the columns to compare. */
  readonly 'equality-ids'?: readonly number[];
  /** For a position delete that applies to one file: that file. */
  readonly 'referenced-data-file'?: string;
  /** For a deletion vector: where it is in its file. */
  readonly 'content-offset'?: number;
  readonly 'content-size-in-bytes'?: number;
  /** The number of the first row of a data file, in format version 3. https://iceberg.apache.org/spec/#row-lineage */
  readonly 'first-row-id'?: Long;
}

export type EntryStatus = 'existing' | 'added' | 'deleted';

/** A row of a manifest. https://iceberg.apache.org/spec/#manifest-entry-fields */
export interface ManifestEntry {
  readonly status: EntryStatus;
  /** The snapshot that added or deleted the file. If null, it is inherited from the manifest. */
  readonly 'snapshot-id': Long | null;
  /** The sequence number of the commit that added the rows to the table. If null, it is inherited from the manifest. */
  readonly 'sequence-number': number | null;
  readonly 'file-sequence-number': number | null;
  readonly file: DataFile;
}
