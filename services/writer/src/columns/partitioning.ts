import {
  applyTransform,
  currentSchema,
  type DataFile,
  defaultSpec,
  fieldById,
  type IcebergSchema,
  type PartitionSpec,
  type TableMetadata,
  type Value,
} from '@signaldb/iceberg';
import { hourColumn } from '@signaldb/tables';
import type { RecordBatch } from 'apache-arrow';
import { valuesOf } from './partition-values.ts';

/** How the rows of a table are divided into files. */
export type Partitioning =
  | { readonly kind: 'none' }
  /** By the hour column of the signals' tables, which the encoder supports directly. */
  | { readonly kind: 'hour' }
  | { readonly kind: 'spec'; readonly fields: readonly SpecField[] };

interface SpecField {
  /** The column's name, or the path to a field of nested structs. */
  readonly path: readonly string[];
  readonly type: string;
  readonly transform: string;
}

export function partitioningOf(metadata: TableMetadata): Partitioning {
  const spec = defaultSpec(metadata);
  const fields = specFields(spec, currentSchema(metadata));
  if (fields.length === 0) return { kind: 'none' };
  const [only] = fields;
  if (
    fields.length === 1 &&
    only!.transform === 'hour' &&
    only!.path.join('.') === hourColumn &&
    only!.type === 'timestamptz'
  )
    return { kind: 'hour' };
  return { kind: 'spec', fields };
}

function specFields(spec: PartitionSpec, schema: IcebergSchema): SpecField[] {
  return spec.fields.map((field) => {
    const source = fieldById(schema, field['source-id']);
    // The column was dropped. The field stays in the spec and is null from now on.
    if (typeof source?.type !== 'string') return { path: [], type: 'int', transform: 'void' };
    return { path: source.path, type: source.type, transform: field.transform };
  });
}

/** Whether a file has another partition spec than its table's default. */
export const isOfFormerSpec = (file: DataFile, metadata: TableMetadata): boolean =>
  file['spec-id'] !== metadata['default-spec-id'];

/** The partition spec for merged hours, if a table that is partitioned by the hour column has it. */
export function daySpecOf(metadata: TableMetadata): PartitionSpec | undefined {
  const [hour, ...others] = defaultSpec(metadata).fields;
  if (hour?.transform !== 'hour' || others.length > 0) return undefined;
  return metadata['partition-specs'].find(
    ({ fields }) =>
      fields.length === 1 && fields[0]!.transform === 'day' && fields[0]!['source-id'] === hour['source-id'],
  );
}

/** Whether a file of a signal's table has the rows of several hours of a day. */
export const isOfMergedHours = (file: DataFile, metadata: TableMetadata): boolean =>
  isOfFormerSpec(file, metadata) && file['spec-id'] === daySpecOf(metadata)?.['spec-id'];

export type PartitionTuple = readonly (Value | null)[];

/** Rows of several batches, and the number of each row's partition. */
export interface PartitionedRows {
  readonly partitions: Int32Array;
  readonly tuples: readonly PartitionTuple[];
}

/** Computes the partition of each row with the transforms of Iceberg's specification. */
export function partitionRows(batches: readonly RecordBatch[], fields: readonly SpecField[]): PartitionedRows {
  const partitions = new Int32Array(batches.reduce((sum, batch) => sum + batch.numRows, 0));
  const known = new Map<string, number>();
  const tuples: PartitionTuple[] = [];
  let at = 0;
  for (const batch of batches) {
    const columns = fields.map(({ path, type, transform }) =>
      transform === 'void' ? () => null : valuesOf(batch, path, type),
    );
    for (let row = 0; row < batch.numRows; row++) {
      const tuple = fields.map((field, i) => applyTransform(field.transform, field.type, columns[i]!(row)));
      const key = tupleKey(tuple);
      let partition = known.get(key);
      if (partition === undefined) {
        partition = tuples.push(tuple) - 1;
        known.set(key, partition);
      }
      partitions[at++] = partition;
    }
  }
  return { partitions, tuples };
}

/**
 * Converts the values of a partition to text. Different values have different texts. NaN is one value; -0 and 0 are
 * two, as in Iceberg's order.
 */
export const tupleKey = (tuple: PartitionTuple): string => tuple.map(valueKey).join();

/** A text that is the same for files of the same partition. */
export const partitionKey = (file: Pick<DataFile, 'spec-id' | 'partition'>): string =>
  `${file['spec-id']} ${tupleKey(file.partition)}`;

function valueKey(value: Value | null): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (value instanceof Uint8Array) return `x${Buffer.from(value).toString('hex')}`;
  return Object.is(value, -0) ? '-0' : String(value);
}
