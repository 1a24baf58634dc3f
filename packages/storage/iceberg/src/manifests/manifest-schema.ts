import type { AvroSchema } from '../avro/avro-file.ts';
import type { PartitionColumn } from '../metadata/partition-spec.ts';
import { signedBytes } from '../schema/single-value.ts';

interface AvroField {
  readonly name: string;
  readonly type: AvroSchema;
  readonly 'field-id': number;
  readonly default?: null;
}

const required = (id: number, name: string, type: AvroSchema): AvroField => ({ name, type, 'field-id': id });
const optional = (id: number, name: string, type: AvroSchema): AvroField => ({
  name,
  type: ['null', type],
  default: null,
  'field-id': id,
});

const list = (elementId: number, items: AvroSchema): AvroSchema => ({ type: 'array', items, 'element-id': elementId });

/** A map with int keys, stored as a list of pairs with a logical type, because Avro's maps only have text keys. */
const intMap = (keyId: number, valueId: number, value: AvroSchema): AvroSchema => ({
  type: 'array',
  logicalType: 'map',
  items: {
    type: 'record',
    name: `k${keyId}_v${valueId}`,
    fields: [required(keyId, 'key', 'int'), required(valueId, 'value', value)],
  },
});

/** The Avro schema of manifests with these partition columns. https://iceberg.apache.org/spec/#manifests */
export function manifestEntrySchema(partition: readonly PartitionColumn[], version: number): AvroSchema {
  return {
    type: 'record',
    name: 'manifest_entry',
    fields: [
      required(0, 'status', 'int'),
      optional(1, 'snapshot_id', 'long'),
      optional(3, 'sequence_number', 'long'),
      optional(4, 'file_sequence_number', 'long'),
      required(2, 'data_file', { type: 'record', name: 'r2', fields: dataFileFields(partition, version) }),
    ],
  };
}

const dataFileFields = (partition: readonly PartitionColumn[], version: number): AvroField[] => [
  required(134, 'content', 'int'),
  required(100, 'file_path', 'string'),
  required(101, 'file_format', 'string'),
  required(102, 'partition', partitionSchema(partition)),
  required(103, 'record_count', 'long'),
  required(104, 'file_size_in_bytes', 'long'),
  optional(108, 'column_sizes', intMap(117, 118, 'long')),
  optional(109, 'value_counts', intMap(119, 120, 'long')),
  optional(110, 'null_value_counts', intMap(121, 122, 'long')),
  optional(137, 'nan_value_counts', intMap(138, 139, 'long')),
  optional(125, 'lower_bounds', intMap(126, 127, 'bytes')),
  optional(128, 'upper_bounds', intMap(129, 130, 'bytes')),
  optional(131, 'key_metadata', 'bytes'),
  optional(132, 'split_offsets', list(133, 'long')),
  optional(135, 'equality_ids', list(136, 'int')),
  optional(140, 'sort_order_id', 'int'),
  optional(143, 'referenced_data_file', 'string'),
  ...(version < 3
    ? []
    : [
        optional(142, 'first_row_id', 'long'),
        optional(144, 'content_offset', 'long'),
        optional(145, 'content_size_in_bytes', 'long'),
      ]),
];

function partitionSchema(partition: readonly PartitionColumn[]): AvroSchema {
  const fields = partition.map((column) => optional(column.id, avroName(column.name), avroPartitionType(column)));
  return { type: 'record', name: 'r102', fields };
}

/** Converts a name to one that Avro allows. Readers use the field ids. */
export function avroName(name: string): string {
  const safe = name.replace(
    /[^A-Za-z0-9_]/g,
    (character) => `_x${character.codePointAt(0)!.toString(16).toUpperCase()}`,
  );
  return /^[0-9]/.test(safe) ? `_${safe}` : safe;
}

function avroPartitionType({ id, type }: PartitionColumn): AvroSchema {
  const decimal = /^decimal\((\d+),\s*(\d+)\)$/.exec(type);
  if (decimal) {
    const [precision, scale] = [Number(decimal[1]), Number(decimal[2])];
    const size = decimalBytes(precision);
    return { type: 'fixed', name: `decimal_${id}`, size, logicalType: 'decimal', precision, scale };
  }
  const fixed = /^fixed\[(\d+)\]$/.exec(type);
  if (fixed) return { type: 'fixed', name: `fixed_${id}`, size: Number(fixed[1]) };
  switch (type) {
    case 'date':
      return { type: 'int', logicalType: 'date' };
    case 'time':
      return { type: 'long', logicalType: 'time-micros' };
    case 'timestamp':
    case 'timestamptz':
      return { type: 'long', logicalType: 'timestamp-micros', 'adjust-to-utc': type === 'timestamptz' };
    case 'timestamp_ns':
    case 'timestamptz_ns':
      return { type: 'long', logicalType: 'timestamp-nanos', 'adjust-to-utc': type === 'timestamptz_ns' };
    case 'unknown':
      return 'int';
    case 'uuid':
      return { type: 'fixed', name: `uuid_${id}`, size: 16, logicalType: 'uuid' };
    case 'binary':
      return 'bytes';
    default:
      return type as AvroSchema;
  }
}

/** The number of bytes that can hold every unscaled value of a precision. */
export const decimalBytes = (precision: number): number => signedBytes(10n ** BigInt(precision) - 1n);

const summaryFields = [
  required(509, 'contains_null', 'boolean'),
  optional(518, 'contains_nan', 'boolean'),
  optional(510, 'lower_bound', 'bytes'),
  optional(511, 'upper_bound', 'bytes'),
];

const manifestFileFields = (version: number): AvroField[] => [
  required(500, 'manifest_path', 'string'),
  required(501, 'manifest_length', 'long'),
  required(502, 'partition_spec_id', 'int'),
  required(517, 'content', 'int'),
  required(515, 'sequence_number', 'long'),
  required(516, 'min_sequence_number', 'long'),
  required(503, 'added_snapshot_id', 'long'),
  required(504, 'added_files_count', 'int'),
  required(505, 'existing_files_count', 'int'),
  required(506, 'deleted_files_count', 'int'),
  required(512, 'added_rows_count', 'long'),
  required(513, 'existing_rows_count', 'long'),
  required(514, 'deleted_rows_count', 'long'),
  optional(507, 'partitions', list(508, { type: 'record', name: 'r508', fields: summaryFields })),
  optional(519, 'key_metadata', 'bytes'),
  ...(version < 3 ? [] : [optional(520, 'first_row_id', 'long')]),
];

/** The Avro schema of manifest lists. https://iceberg.apache.org/spec/#manifest-lists */
export const manifestFileSchema = (version: number): AvroSchema => ({
  type: 'record',
  name: 'manifest_file',
  fields: manifestFileFields(version),
});

type Members = Record<string, unknown>;

/**
 * Converts between an Avro record and the object for it. That has the names of the REST specification, `record-count` for
 * `record_count`, and lacks the optional fields that are null or empty. Unknown fields are left out.
 */
function renamed(fields: readonly AvroField[]): Record<'toAvro' | 'fromAvro', (from: object) => Members> {
  const names = fields.map(({ name, ...field }) => ({
    name,
    own: name.replaceAll('_', '-'),
    isRequired: !('default' in field),
  }));
  return {
    toAvro(from) {
      const record: Members = {};
      for (const { name, own } of names) record[name] = (from as Members)[own];
      return record;
    },
    fromAvro(from) {
      const members: Members = {};
      for (const { name, own, isRequired } of names) {
        const value = (from as Members)[name];
        if (isRequired || (value != null && value !== '')) members[own] = value;
      }
      return members;
    },
  };
}

export const dataFileRecord = renamed(dataFileFields([], 3));
export const summaryRecord = renamed(summaryFields);
export const manifestFileRecord = renamed(manifestFileFields(3));
