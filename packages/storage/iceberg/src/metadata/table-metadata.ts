import { badRequest, type CatalogError } from '../catalog-error.ts';
import type { Long } from '../json.ts';
import type { IcebergSchema } from '../schema/schema.ts';
import { fieldById } from '../schema/schema.ts';
import type { PartitionSpec } from './partition-spec.ts';
import { type PartitionColumn, partitionColumns } from './partition-spec.ts';
import type { Snapshot, SnapshotRef } from './snapshot.ts';
import type { SortOrder } from './sort-order.ts';

export type Properties = Readonly<Record<string, string>>;

export interface SnapshotLogEntry {
  readonly 'timestamp-ms': number;
  readonly 'snapshot-id': Long;
}

export interface MetadataLogEntry {
  readonly 'timestamp-ms': number;
  readonly 'metadata-file': string;
}

/** Statistics about one snapshot, stored in a Puffin file or, for partitions, in a data file. */
export interface StatisticsFile {
  readonly 'snapshot-id': Long;
  readonly 'statistics-path': string;
  readonly [key: string]: unknown;
}

/**
 * Table metadata of format version 2 or 3. Objects are never changed. Fields that SignalDB doesn't know are kept.
 * https://iceberg.apache.org/spec/#table-metadata-fields
 */
export interface TableMetadata {
  readonly 'format-version': 2 | 3;
  readonly 'table-uuid': string;
  readonly location: string;
  readonly 'last-sequence-number': number;
  readonly 'last-updated-ms': number;
  readonly 'last-column-id': number;
  readonly schemas: readonly IcebergSchema[];
  readonly 'current-schema-id': number;
  readonly 'partition-specs': readonly PartitionSpec[];
  readonly 'default-spec-id': number;
  readonly 'last-partition-id': number;
  readonly properties: Properties;
  /** -1 if the table has no snapshot yet. */
  readonly 'current-snapshot-id': Long;
  readonly snapshots: readonly Snapshot[];
  readonly 'snapshot-log': readonly SnapshotLogEntry[];
  readonly 'metadata-log': readonly MetadataLogEntry[];
  readonly 'sort-orders': readonly SortOrder[];
  readonly 'default-sort-order-id': number;
  readonly refs: Readonly<Record<string, SnapshotRef>>;
  readonly statistics: readonly StatisticsFile[];
  readonly 'partition-statistics': readonly StatisticsFile[];
  /** In format version 3, the number of the next row that is added. https://iceberg.apache.org/spec/#row-lineage */
  readonly 'next-row-id'?: Long;
}

export const noSnapshot = -1;

export const unsupportedVersion = (version: unknown): CatalogError =>
  badRequest(`Format version ${version} isn't supported, only 2 and 3`);

export function snapshotById(metadata: TableMetadata, id: Long): Snapshot | undefined {
  return metadata.snapshots.findLast((snapshot) => snapshot['snapshot-id'] === id);
}

/** The snapshot that readers use; undefined if nothing has been committed. */
export function currentSnapshot(metadata: TableMetadata): Snapshot | undefined {
  return snapshotById(metadata, metadata['current-snapshot-id']);
}

/** A snapshot and those before it, as far as the table still has them, the newest first. */
export function* ancestors(metadata: TableMetadata, from: Long): Generator<Snapshot> {
  const byId = new Map(metadata.snapshots.map((snapshot) => [snapshot['snapshot-id'], snapshot]));
  for (let snapshot = byId.get(from); snapshot; snapshot = byId.get(snapshot['parent-snapshot-id'] ?? -1)) {
    byId.delete(snapshot['snapshot-id']);
    yield snapshot;
  }
}

export const schemaById = ({ schemas }: TableMetadata, id: number): IcebergSchema =>
  schemas.find((schema) => schema['schema-id'] === id) ?? missing(`schema ${id}`);

export const currentSchema = (metadata: TableMetadata): IcebergSchema =>
  schemaById(metadata, metadata['current-schema-id']);

export const specById = (metadata: TableMetadata, id: number): PartitionSpec =>
  metadata['partition-specs'].find((spec) => spec['spec-id'] === id) ?? missing(`partition spec ${id}`);

export const defaultSpec = (metadata: TableMetadata): PartitionSpec => specById(metadata, metadata['default-spec-id']);

function missing(what: string): never {
  throw badRequest(`The table has no ${what}`);
}

/**
 * Whether SignalDB writes rows to a table. In format version 3, rows keep their numbers when they are written anew, and a column that a file lacks has
 * its default value. SignalDB's files do neither, so only other engines write to such tables.
 */
export const takesRows = (metadata: Pick<TableMetadata, 'format-version'>): boolean => metadata['format-version'] === 2;

/**
 * Whether files that the table doesn't need any more may be deleted. Other engines set `gc.enabled` to false if another
 * table uses the same files. https://iceberg.apache.org/docs/latest/configuration/#write-properties
 */
export const mayDeleteFiles = ({ properties }: Pick<TableMetadata, 'properties'>): boolean =>
  (properties['gc.enabled'] ?? 'true').toLowerCase() === 'true';

/** A schema that contains the spec's source columns. This is the current one, unless a column was dropped. */
export function schemaFor(metadata: TableMetadata, spec: PartitionSpec): IcebergSchema {
  const current = currentSchema(metadata);
  const hasAll = (schema: IcebergSchema) =>
    spec.fields.every((field) => fieldById(schema, field['source-id']) !== undefined);
  return hasAll(current) ? current : (metadata.schemas.findLast(hasAll) ?? current);
}

/** The columns of the partition tuples of a spec. */
export function partitionColumnsOf(metadata: TableMetadata, specId: number): PartitionColumn[] {
  const spec = specById(metadata, specId);
  return partitionColumns(spec, schemaFor(metadata, spec));
}
