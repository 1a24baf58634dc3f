import type { Long } from '../json.ts';

/** The kind of change that a snapshot made. */
export type Operation = 'append' | 'replace' | 'overwrite' | 'delete';

/** Information about a commit. All values are text. */
export interface SnapshotSummary {
  readonly operation: Operation;
  readonly [key: string]: string;
}

/** https://iceberg.apache.org/spec/#snapshots */
export interface Snapshot {
  readonly 'snapshot-id': Long;
  readonly 'parent-snapshot-id'?: Long;
  readonly 'sequence-number': number;
  readonly 'timestamp-ms': number;
  readonly 'manifest-list': string;
  readonly summary: SnapshotSummary;
  readonly 'schema-id'?: number;
  /** In format version 3, the number of the first row that gets one. https://iceberg.apache.org/spec/#snapshot-row-ids */
  readonly 'first-row-id'?: Long;
  /** In format version 3, how many numbers of rows the snapshot uses up. */
  readonly 'added-rows'?: Long;
}

/** A branch or a tag. https://iceberg.apache.org/spec/#snapshot-references */
export interface SnapshotRef {
  readonly 'snapshot-id': Long;
  readonly type: 'branch' | 'tag';
  readonly 'min-snapshots-to-keep'?: number;
  readonly 'max-snapshot-age-ms'?: number;
  readonly 'max-ref-age-ms'?: number;
}

/** The branch that readers use by default. */
export const mainBranch = 'main';
