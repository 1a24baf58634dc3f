import type { PartitionSpec } from '../metadata/partition-spec.ts';
import { specById, type TableMetadata } from '../metadata/table-metadata.ts';
import { deserializeValue } from '../schema/single-value.ts';
import type { ManifestFile } from './manifest-list.ts';

/** The partition field that divides a table by hour or by day. */
export interface TimeField {
  /** Its position in the spec. */
  readonly index: number;
  readonly sourceId: number;
  /** The length of a partition. */
  readonly hours: number;
}

/** Undefined if the spec has none. */
export function timeFieldOf({ fields }: PartitionSpec): TimeField | undefined {
  const index = fields.findIndex(({ transform }) => transform === 'hour' || transform === 'day');
  const field = fields[index];
  return field && { index, sourceId: field['source-id'], hours: field.transform === 'day' ? 24 : 1 };
}

/** The least and the greatest value of the field among a manifest's files. Undefined if the list doesn't state them. */
export function partitionsOf(manifest: ManifestFile, { index }: TimeField): [number, number] | undefined {
  const { 'lower-bound': lower, 'upper-bound': upper } = manifest.partitions?.[index] ?? {};
  return lower && upper && [Number(deserializeValue('int', lower)), Number(deserializeValue('int', upper))];
}

/**
 * The first and last hour since 1970 that a column may have in a manifest's files. Undefined unless they are partitioned
 * by its hour or day, and it has no nulls.
 */
export function hoursOfManifest(
  manifest: ManifestFile,
  metadata: TableMetadata,
  fieldId: number,
): [first: number, last: number] | undefined {
  const field = timeFieldOf(specById(metadata, manifest['partition-spec-id']));
  if (field?.sourceId !== fieldId || manifest.partitions?.[field.index]?.['contains-null']) return undefined;
  const values = partitionsOf(manifest, field);
  return values && [values[0] * field.hours, (values[1] + 1) * field.hours - 1];
}
