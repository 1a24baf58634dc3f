import { badRequest } from '../catalog-error.ts';
import { fieldById, type PrimitiveType, type StructType } from '../schema/schema.ts';
import { type Transform, transformResultType } from '../schema/transforms.ts';

/** https://iceberg.apache.org/spec/#partition-specs */
export interface PartitionField {
  readonly 'field-id': number;
  readonly 'source-id': number;
  readonly name: string;
  readonly transform: Transform;
}

/** Throws BadRequestException for a partition or sort field of several columns, which format version 3 allows. */
export function checkSingleSource(field: {
  readonly name?: unknown;
  readonly transform?: unknown;
  readonly 'source-id'?: unknown;
  readonly 'source-ids'?: unknown;
}): void {
  if (field['source-id'] !== undefined || field['source-ids'] === undefined) return;
  const name = field.name === undefined ? 'A sort field' : `The partition field "${field.name}"`;
  throw badRequest(
    `${name} has the transform ${field.transform} of several columns ("source-ids"), which isn't supported: use a field for each column`,
  );
}

export interface PartitionSpec {
  readonly 'spec-id': number;
  readonly fields: readonly PartitionField[];
}

/** The ids of partition fields are greater than this. */
export const lastUnassignedPartitionId = 999;

export const unpartitioned: PartitionSpec = { 'spec-id': 0, fields: [] };

/** One value of a partition tuple, with its id, name and type in manifests. */
export interface PartitionColumn {
  readonly id: number;
  readonly name: string;
  readonly type: PrimitiveType;
}

/**
 * The columns of a spec's partition tuple. If the schema no longer has a source column, its type is assumed to be int.
 */
export function partitionColumns(spec: PartitionSpec, schema: StructType): PartitionColumn[] {
  return spec.fields.map((field) => {
    const source = fieldById(schema, field['source-id']);
    const sourceType = typeof source?.type === 'string' ? source.type : 'int';
    return { id: field['field-id'], name: field.name, type: transformResultType(field.transform, sourceType) };
  });
}

export function highestPartitionId(specs: readonly PartitionSpec[]): number {
  return Math.max(lastUnassignedPartitionId, ...specs.flatMap((spec) => spec.fields.map((field) => field['field-id'])));
}
