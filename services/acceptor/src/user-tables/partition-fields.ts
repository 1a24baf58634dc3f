// Partition specs in the form in which clients write them.
import {
  columnNamed,
  defaultSpec,
  type IcebergSchema,
  type NestedField,
  type PartitionField,
  type PartitionSpec,
  SchemaError,
  type SqlTypes,
  type TableMetadata,
  takesType,
} from '@signaldb/iceberg';
import type { PartitionFieldRequest, TableChanges } from '@signaldb/protocol';
import { invalid } from './table-errors.ts';

type Term = Pick<PartitionField, 'source-id' | 'transform'>;

/** A table's columns, and the SQL types of those that are stored as another type. */
interface StoredColumns {
  readonly schema: IcebergSchema;
  readonly sqlTypes: SqlTypes;
}

const isSameTerm = (a: Term, b: Term): boolean => a['source-id'] === b['source-id'] && a.transform === b.transform;

/** The spec of a new table. @throws GrpcError INVALID_ARGUMENT */
export function newPartitionSpec(columns: StoredColumns, fields: readonly PartitionFieldRequest[]): PartitionSpec {
  try {
    return {
      'spec-id': 0,
      fields: fields.map((field, i) => ({
        'field-id': 1000 + i,
        ...namedTerm(columns, countedAsFits(columns.schema, field), `partition_spec.fields[${i}]`),
      })),
    };
  } catch (error) {
    // An unknown column would become NOT_FOUND, which clients of CreateTable take for a missing table.
    if (error instanceof SchemaError) throw invalid(`partition_spec: ${error.message}`);
    throw error;
  }
}

/** A client can't know the ids of a new table. They count from 1, but a number that fits only from 0 is read that way. */
function countedAsFits({ fields }: IcebergSchema, field: PartitionFieldRequest): PartitionFieldRequest {
  const { column, sourceId } = field;
  const transform = transformOf(field.transform);
  if (column !== undefined || sourceId === undefined || transform === undefined) return field;
  const fits = (source?: NestedField) => typeof source?.type === 'string' && takesType(transform, source.type);
  const fromZero = fields[sourceId];
  if (fits(fields.find(({ id }) => id === sourceId)) || !fits(fromZero)) return field;
  return { ...field, sourceId: fromZero!.id };
}

/** The spec after a change. Undefined if it is the same as before. @throws GrpcError INVALID_ARGUMENT */
export function changedPartitionSpec(
  base: TableMetadata,
  columns: StoredColumns,
  changes: Pick<TableChanges, 'partitionSpec' | 'dropPartitionFields' | 'addPartitionFields'>,
): PartitionSpec | undefined {
  const { partitionSpec, dropPartitionFields = [], addPartitionFields = [] } = changes;
  const current = defaultSpec(base);
  let last = base['last-partition-id'];
  // If the table has or had the same field, it keeps its id, and its name unless the request has another one.
  const known = base['partition-specs'].toReversed().flatMap((spec) => spec.fields);
  const fieldOf = (request: PartitionFieldRequest, where: string): PartitionField => {
    const field = namedTerm(columns, request, where);
    const before = known.find((other) => isSameTerm(other, field));
    if (before) return { ...before, name: request.name || before.name };
    if (known.some(({ name }) => name === field.name))
      throw invalid(`${where}: another partition field has had the name "${field.name}": give it another one`);
    return { 'field-id': ++last, ...field };
  };
  const fields = (
    partitionSpec?.fields.map((field, i) => fieldOf(field, `partition_spec.fields[${i}]`)) ?? current.fields
  ).slice();
  for (const dropped of dropPartitionFields) {
    const place = fields.findIndex((field) => isMeant(columns, field, dropped));
    if (place < 0) {
      const names = fields.map(({ name }) => `"${name}"`).join(', ') || 'none';
      throw invalid(
        `drop_partition_fields: the table has no partition field ${JSON.stringify(dropped)}; its fields are ${names}`,
      );
    }
    fields.splice(place, 1);
  }
  for (const [i, added] of addPartitionFields.entries()) {
    const field = fieldOf(added, `add_partition_fields[${i}]`);
    if (fields.some((other) => isSameTerm(other, field)))
      throw invalid(`add_partition_fields[${i}]: the table is partitioned like that already, by "${field.name}"`);
    fields.push(field);
  }
  const isSame =
    fields.length === current.fields.length && fields.every((field, i) => isSameField(field, current.fields[i]!));
  return isSame ? undefined : { 'spec-id': 0, fields };
}

const isSameField = (a: PartitionField, b: PartitionField): boolean =>
  a['field-id'] === b['field-id'] && a.name === b.name;

function isMeant(columns: StoredColumns, field: PartitionField, dropped: string | PartitionFieldRequest): boolean {
  if (typeof dropped === 'string') return field.name.toLowerCase() === dropped.toLowerCase();
  return isSameTerm(field, namedTerm(columns, dropped, 'drop_partition_fields'));
}

function namedTerm(
  { schema, sqlTypes }: StoredColumns,
  field: PartitionFieldRequest,
  where: string,
): Omit<PartitionField, 'field-id'> {
  const source = sourceOf(schema, field, where);
  const transform = transformOf(field.transform);
  if (transform === undefined) throw invalid(`${where}.transform ${JSON.stringify(field.transform)} is not known`);
  const { name, type } = source;
  const stored = typeof type === 'string' ? type : type.type;
  const sqlType = sqlTypes[source.id];
  // Without this, the catalog's error would name the stored type, which users don't know.
  if (sqlType !== undefined && !(typeof type === 'string' && takesType(transform, type)))
    throw invalid(
      `${where}: the table can't be partitioned by ${transform} of column "${name}", because its type ${sqlType} is stored as ${stored}${sqlType === 'TIMESTAMP_NS' ? '; use a column of type TIMESTAMP, in microseconds' : ''}`,
    );
  return {
    'source-id': source.id,
    name: field.name || `${name}_${transform.replace('[', '_').replace(']', '')}`,
    transform,
  };
}

function sourceOf(schema: IcebergSchema, { column, sourceId }: PartitionFieldRequest, where: string): NestedField {
  if (column !== undefined) return columnNamed(schema, column);
  const source = schema.fields.find(({ id }) => id === sourceId);
  if (source) return source;
  throw invalid(
    `${where}.source_id ${sourceId} is not the id of a column (DescribeTable returns the ids; in a new table they start at 1)`,
  );
}

const transformLengthMax = 100;

/** Transforms are spelled as in Iceberg's specification, in any case: `Bucket(16)` as well as `bucket[16]`. */
function transformOf(transform: string): string | undefined {
  if (transform.length > transformLengthMax) return undefined;
  const [, name, width] = /^(\w+)(?:[([](\d+)[)\]])?$/.exec(transform.toLowerCase().replace(/\s/g, '')) ?? [];
  if (name === 'bucket' || name === 'truncate') return Number(width) > 0 ? `${name}[${width}]` : undefined;
  const plain = ['identity', 'year', 'month', 'day', 'hour'];
  return width === undefined && name !== undefined && plain.includes(name) ? name : undefined;
}
