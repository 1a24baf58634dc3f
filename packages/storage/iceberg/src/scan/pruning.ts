import { partitionsOf, timeFieldOf } from '../manifests/manifest-hours.ts';
import type { ManifestFile } from '../manifests/manifest-list.ts';
import type { DataFile } from '../metadata/data-file.ts';
import { currentSchema, partitionColumnsOf, specById, type TableMetadata } from '../metadata/table-metadata.ts';
import { columnByName } from '../schema/schema.ts';
import { compareValues, deserializeValue, type Value } from '../schema/single-value.ts';
import { applyTransform, preservesOrder } from '../schema/transforms.ts';

/**
 * Rows whose column isn't null and is between `min` and `max`, inclusive. For int and long, both numbers and bigints
 * are accepted.
 */
export interface ColumnRange {
  readonly column: string;
  readonly min?: Value;
  readonly max?: Value;
}

/** A range with its field in the table. */
export interface BoundRange {
  readonly id: number;
  readonly type: string;
  readonly min: Value | undefined;
  readonly max: Value | undefined;
}

/** Finds the fields of ranges. Ranges over columns that don't exist or aren't primitive are ignored. */
export function bindRanges(metadata: TableMetadata, ranges: readonly ColumnRange[]): BoundRange[] {
  const schema = currentSchema(metadata);
  return ranges.flatMap(({ column, min, max }) => {
    const field = columnByName(schema, column);
    return field && typeof field.type === 'string' ? [{ id: field.id, type: field.type, min, max }] : [];
  });
}

/** Whether a manifest may list files with such rows. */
export function mayMatchManifest(
  manifest: ManifestFile,
  metadata: TableMetadata,
  ranges: readonly BoundRange[],
): boolean {
  const { partitions } = manifest;
  if (!partitions || ranges.length === 0) return true;
  return partitionRanges(metadata, manifest['partition-spec-id'], ranges).every(({ index, type, min, max }) => {
    const summary = partitions[index];
    if (!summary) return true;
    const [lower, upper] = [summary['lower-bound'], summary['upper-bound']];
    // Without bounds, all values are null or NaN.
    if (!lower || !upper) return summary['contains-nan'] ?? true;
    const mayHoldNaN = (type === 'double' || type === 'float') && summary['contains-nan'] !== false;
    return overlaps(deserializeValue(type, lower), mayHoldNaN ? undefined : deserializeValue(type, upper), min, max);
  });
}

/** Whether a manifest may list a file, according to the file's partition. */
export function mayListFile(manifest: ManifestFile, file: DataFile, metadata: TableMetadata): boolean {
  if (manifest['partition-spec-id'] !== file['spec-id']) return false;
  const columns = partitionColumnsOf(metadata, file['spec-id']);
  return columns.every(({ type }, i) => {
    const summary = manifest.partitions?.[i];
    const value = file.partition[i];
    if (!summary || value === undefined) return true;
    if (value === null) return summary['contains-null'];
    if (Number.isNaN(value)) return true;
    const [lower, upper] = [summary['lower-bound'], summary['upper-bound']];
    return !!lower && !!upper && overlaps(deserializeValue(type, lower), deserializeValue(type, upper), value, value);
  });
}

/** Whether the files of a manifest of deletes may apply to those of a manifest of data, according to their partitions. */
export function mayDeleteFrom(deletes: ManifestFile, data: ManifestFile, metadata: TableMetadata): boolean {
  const field = timeFieldOf(specById(metadata, deletes['partition-spec-id']));
  if (!field) return true;
  if (deletes['partition-spec-id'] !== data['partition-spec-id']) return false;
  const [a, b] = [partitionsOf(deletes, field), partitionsOf(data, field)];
  return !a || !b || deletes.partitions![field.index]!['contains-null'] || overlaps(...a, ...b);
}

/** Whether a data file may have such rows, according to its partition and the bounds of its columns. */
export function mayMatchEntry(file: DataFile, metadata: TableMetadata, ranges: readonly BoundRange[]): boolean {
  if (ranges.length === 0) return true;
  const byPartition = partitionRanges(metadata, file['spec-id'], ranges).every(({ index, min, max }) => {
    const value = file.partition[index];
    return value !== null && (value === undefined || overlaps(value, value, min, max));
  });
  return byPartition && ranges.every((range) => mayMatchBounds(file, range));
}

/** Whether a file's column may have values in a range, according to its counts and bounds. */
export function mayMatchBounds(file: DataFile, { id, type, min, max }: BoundRange): boolean {
  const values = file['value-counts']?.get(id);
  if (values !== undefined && values === file['null-value-counts']?.get(id)) return file['record-count'] !== values;
  const lower = file['lower-bounds']?.get(id);
  const upper = file['upper-bounds']?.get(id);
  const mayHoldNaN = (type === 'double' || type === 'float') && file['nan-value-counts']?.get(id) !== 0;
  // DuckDB and Spark order NaN above all numbers, but bounds don't include it.
  const high = upper && !mayHoldNaN ? deserializeValue(type, upper) : undefined;
  return overlaps(lower && deserializeValue(type, lower), high, min, max);
}

type PartitionRange = Omit<BoundRange, 'id'> & { readonly index: number };

/** A plan asks for the same with each file. Ranges are bound to one version of a table. */
const converted = new WeakMap<readonly BoundRange[], Map<number, PartitionRange[]>>();

function partitionRanges(metadata: TableMetadata, specId: number, ranges: readonly BoundRange[]): PartitionRange[] {
  const bySpec = converted.get(ranges) ?? converted.set(ranges, new Map()).get(ranges)!;
  return bySpec.get(specId) ?? bySpec.set(specId, convertRanges(metadata, specId, ranges)).get(specId)!;
}

/** Converts the ranges to ranges over a spec's partition fields. */
function convertRanges(metadata: TableMetadata, specId: number, ranges: readonly BoundRange[]): PartitionRange[] {
  const spec = specById(metadata, specId);
  const columns = partitionColumnsOf(metadata, specId);
  return spec.fields.flatMap((field, index) => {
    if (!preservesOrder(field.transform)) return [];
    const transform = (type: string, value: Value | undefined) =>
      value === undefined ? undefined : (applyTransform(field.transform, type, value) ?? undefined);
    return ranges
      .filter((range) => range.id === field['source-id'])
      .map(({ type, min, max }) => ({
        index,
        type: columns[index]!.type,
        min: transform(type, min),
        max: transform(type, max),
      }));
  });
}

function overlaps(
  lower: Value | undefined,
  upper: Value | undefined,
  min: Value | undefined,
  max: Value | undefined,
): boolean {
  if (upper !== undefined && min !== undefined && compareValues(upper, min) < 0) return false;
  // Some writers have stored NaN as a lower bound. The file can have smaller values all the same.
  if (lower === undefined || Number.isNaN(lower)) return true;
  return max === undefined || compareValues(lower, max) <= 0;
}
