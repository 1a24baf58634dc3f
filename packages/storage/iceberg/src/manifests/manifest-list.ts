import { AvroError } from '../avro/avro-error.ts';
import { type AvroLimits, readAvroFile, writeAvroFile } from '../avro/avro-file.ts';
import type { Long } from '../json.ts';
import type { ManifestEntry } from '../metadata/data-file.ts';
import type { PartitionColumn } from '../metadata/partition-spec.ts';
import { compareValues, serializeValue, type Value } from '../schema/single-value.ts';
import { manifestFileRecord, manifestFileSchema, summaryRecord } from './manifest-schema.ts';

/** A summary of one partition field over all files of a manifest. */
export interface PartitionSummary {
  readonly 'contains-null': boolean;
  readonly 'contains-nan'?: boolean;
  readonly 'lower-bound'?: Uint8Array;
  readonly 'upper-bound'?: Uint8Array;
}

/** A row of a manifest list. https://iceberg.apache.org/spec/#manifest-lists */
export interface ManifestFile {
  readonly 'manifest-path': string;
  readonly 'manifest-length': number;
  readonly 'partition-spec-id': number;
  readonly content: 'data' | 'deletes';
  readonly 'sequence-number': number;
  readonly 'min-sequence-number': number;
  readonly 'added-snapshot-id': Long;
  readonly 'added-files-count': number;
  readonly 'existing-files-count': number;
  readonly 'deleted-files-count': number;
  readonly 'added-rows-count': number;
  readonly 'existing-rows-count': number;
  readonly 'deleted-rows-count': number;
  readonly partitions?: readonly PartitionSummary[];
  readonly 'key-metadata'?: Uint8Array;
  /** In format version 3, the number of the first row that gets one from this manifest. */
  readonly 'first-row-id'?: Long;
}

/** Whether a manifest lists files that the table has. Its other entries only say which files a snapshot removed. */
export const hasLiveFiles = (manifest: ManifestFile): boolean =>
  manifest['added-files-count'] !== 0 || manifest['existing-files-count'] !== 0;

/** Groups neighbours, so that manifests stay ordered by time. Only a group of one can be larger than `sizeMax`. */
export function packManifests<T>(manifests: readonly T[], sizeOf: (manifest: T) => number, sizeMax: number): T[][] {
  const groups: T[][] = [];
  let room = 0;
  for (const manifest of manifests) {
    room -= sizeOf(manifest);
    if (groups.length === 0 || room < 0) {
      groups.push([]);
      room = sizeMax - sizeOf(manifest);
    }
    groups.at(-1)!.push(manifest);
  }
  return groups;
}

/** Used in a manifest list that isn't committed yet: the manifest gets the sequence number of the commit. */
const unassignedSequenceNumber = -1;

/** Encodes a snapshot's manifest list. Manifests without a sequence number get that of the snapshot. */
export async function writeManifestList(options: {
  readonly snapshotId: Long;
  readonly parentSnapshotId?: Long | undefined;
  readonly sequenceNumber: number;
  readonly manifests: readonly ManifestFile[];
  /** The table's format version. Default 2. */
  readonly version?: number;
  /** Additional entries for the file's header. */
  readonly metadata?: Readonly<Record<string, string>> | undefined;
}): Promise<Uint8Array> {
  const { version = 2 } = options;
  return writeAvroFile({
    schema: manifestFileSchema(version),
    metadata: {
      ...options.metadata,
      'snapshot-id': String(options.snapshotId),
      'parent-snapshot-id': String(options.parentSnapshotId ?? 'null'),
      'sequence-number': String(options.sequenceNumber),
      'format-version': String(version),
    },
    records: options.manifests.map((manifest) => toAvro(manifest, options.sequenceNumber)),
  });
}

/** Reads the manifests of a snapshot. Throws AvroError. */
export async function readManifestList(bytes: Uint8Array, limits?: AvroLimits): Promise<ManifestFile[]> {
  const { records } = await readAvroFile(bytes, limits);
  return records.map(fromAvro);
}

function toAvro(manifest: ManifestFile, assigned: number): object {
  const sequence = (value: number) => (value === unassignedSequenceNumber ? assigned : value);
  return {
    ...manifestFileRecord.toAvro(manifest),
    content: manifest.content === 'deletes' ? 1 : 0,
    sequence_number: sequence(manifest['sequence-number']),
    min_sequence_number: sequence(manifest['min-sequence-number']),
    partitions: manifest.partitions?.map(summaryRecord.toAvro),
  };
}

function fromAvro(record: unknown): ManifestFile {
  const manifest = manifestFileRecord.fromAvro(record ?? {});
  if (typeof manifest['manifest-path'] !== 'string') throw new AvroError('an Avro file, but not a manifest list');
  manifest.content = manifest.content === 1 ? 'deletes' : 'data';
  // Older versions of Iceberg's Java library give these fields other names.
  for (const status of ['added', 'existing', 'deleted'])
    manifest[`${status}-files-count`] ??= (record as Record<string, unknown>)[`${status}_data_files_count`];
  manifest['sequence-number'] ??= 0;
  manifest['min-sequence-number'] ??= 0;
  manifest.partitions &&= (manifest.partitions as object[]).map(summaryRecord.fromAvro);
  return manifest as unknown as ManifestFile;
}

/** The entry of a manifest list for a manifest with these rows. */
export function describeManifest(options: {
  readonly path: string;
  readonly length: number;
  readonly specId: number;
  readonly content?: 'data' | 'deletes';
  readonly snapshotId: Long;
  readonly partition: readonly PartitionColumn[];
  readonly entries: readonly ManifestEntry[];
}): ManifestFile {
  const { entries } = options;
  const of = (status: ManifestEntry['status']) => entries.filter((entry) => entry.status === status);
  const rows = (list: readonly ManifestEntry[]) => list.reduce((sum, entry) => sum + entry.file['record-count'], 0);
  const [added, existing, deleted] = [of('added'), of('existing'), of('deleted')];
  const known = entries.flatMap((entry) => (entry['sequence-number'] === null ? [] : [entry['sequence-number']]));
  return {
    'manifest-path': options.path,
    'manifest-length': options.length,
    'partition-spec-id': options.specId,
    content: options.content ?? 'data',
    'sequence-number': unassignedSequenceNumber,
    'min-sequence-number': known.length === 0 ? unassignedSequenceNumber : Math.min(...known),
    'added-snapshot-id': options.snapshotId,
    'added-files-count': added.length,
    'existing-files-count': existing.length,
    'deleted-files-count': deleted.length,
    'added-rows-count': rows(added),
    'existing-rows-count': rows(existing),
    'deleted-rows-count': rows(deleted),
    partitions: options.partition.map((column, i) =>
      summarize(
        column,
        entries.map((entry) => entry.file.partition[i] ?? null),
      ),
    ),
  };
}

function summarize(column: PartitionColumn, values: readonly (Value | null)[]): PartitionSummary {
  const isNotANumber = (value: Value) => typeof value === 'number' && Number.isNaN(value);
  const present = values.filter((value): value is Value => value !== null);
  const ordered = present.filter((value) => !isNotANumber(value)).sort(compareValues);
  // Readers may order -0 before 0, as the specification does. So a bound that is zero must include both.
  const bound = (value: Value, zero: number) => serializeValue(column.type, value === 0 ? zero : value);
  // DuckDB orders NaN above all numbers and only looks at the bounds. An upper bound of NaN keeps every reader from
  // skipping the manifest.
  const notANumber = present.find(isNotANumber);
  return {
    'contains-null': present.length < values.length,
    'contains-nan': notANumber !== undefined,
    ...(ordered.length > 0
      ? {
          'lower-bound': bound(ordered[0]!, -0),
          'upper-bound': bound(notANumber ?? ordered.at(-1)!, 0),
        }
      : {}),
  };
}
