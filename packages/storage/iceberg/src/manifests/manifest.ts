import { AvroError } from '../avro/avro-error.ts';
import { type AvroOptions, readAvroFile, writeAvroFile } from '../avro/avro-file.ts';
import { type Long, stringifyJson } from '../json.ts';
import type { DataFile, EntryStatus, FileContent, ManifestEntry } from '../metadata/data-file.ts';
import { type PartitionColumn, type PartitionSpec, partitionColumns } from '../metadata/partition-spec.ts';
import type { IcebergSchema } from '../schema/schema.ts';
import {
  deserializeDecimal,
  deserializeValue,
  serializeDecimal,
  serializeValue,
  type Value,
} from '../schema/single-value.ts';
import { avroName, dataFileRecord, decimalBytes, manifestEntrySchema } from './manifest-schema.ts';

const statuses: readonly EntryStatus[] = ['existing', 'added', 'deleted'];
const contents: readonly FileContent[] = ['data', 'position-deletes', 'equality-deletes'];

/** Encodes a manifest with one row per file. All files must have the same spec and kind (data or deletes). */
export async function writeManifest(options: {
  readonly schema: IcebergSchema;
  readonly spec: PartitionSpec;
  readonly content?: 'data' | 'deletes';
  readonly entries: readonly ManifestEntry[];
  /** The table's format version. Default 2. */
  readonly version?: number;
}): Promise<Uint8Array> {
  const partition = partitionColumns(options.spec, options.schema);
  const { version = 2 } = options;
  return writeAvroFile({
    schema: manifestEntrySchema(partition, version),
    metadata: {
      schema: stringifyJson(options.schema),
      'schema-id': String(options.schema['schema-id']),
      'partition-spec': stringifyJson(options.spec.fields),
      'partition-spec-id': String(options.spec['spec-id']),
      'format-version': String(version),
      content: options.content ?? 'data',
    },
    records: options.entries.map((entry) => entryToAvro(entry, partition)),
  });
}

/**
 * Reads the rows of a manifest that any engine may have written. Inherited values aren't filled in. The spec's id comes
 * from the manifest list. Throws AvroError.
 */
export async function readManifest(
  bytes: Uint8Array,
  spec: PartitionSpec,
  schema: IcebergSchema,
  options?: AvroOptions,
): Promise<ManifestEntry[]> {
  const file = await readAvroFile(bytes, options);
  try {
    const order = partitionOrder(file.schema, partitionColumns(spec, schema));
    return file.records.map((record) => entryFromAvro(record as AvroEntry, spec['spec-id'], order));
  } catch (error) {
    if (error instanceof AvroError) throw error;
    throw new AvroError(`an Avro file, but not a manifest: ${error instanceof Error ? error.message : error}`);
  }
}

/** A row as it is read, with the fields of its file that need more than another name. */
interface AvroEntry {
  readonly status: number;
  readonly snapshot_id: Long | null;
  readonly sequence_number?: number | null;
  readonly file_sequence_number?: number | null;
  readonly data_file: {
    readonly content?: number;
    readonly file_format: string;
    readonly partition: Readonly<Record<string, unknown>>;
  };
}

function entryToAvro(entry: ManifestEntry, partition: readonly PartitionColumn[]): object {
  const { file } = entry;
  if (file.partition.length !== partition.length) {
    throw new RangeError(
      `${file['file-path']}: ${file.partition.length} partition values, but the spec has ${partition.length}`,
    );
  }
  return {
    status: statuses.indexOf(entry.status),
    snapshot_id: entry['snapshot-id'],
    sequence_number: entry['sequence-number'],
    file_sequence_number: entry['file-sequence-number'],
    data_file: {
      ...dataFileRecord.toAvro(file),
      content: contents.indexOf(file.content),
      partition: Object.fromEntries(
        partition.map((column, i) => [avroName(column.name), toAvro(column, file.partition[i]!)]),
      ),
    },
  };
}

function entryFromAvro(entry: AvroEntry, specId: number, order: readonly PartitionSource[]): ManifestEntry {
  const file = entry.data_file;
  const status = statuses[entry.status];
  const content = contents[file.content ?? 0];
  if (!status || !content) throw new AvroError(`a manifest entry of status ${entry.status}, content ${file.content}`);
  const data = {
    ...dataFileRecord.fromAvro(file),
    content,
    'file-format': file.file_format.toUpperCase(),
    'spec-id': specId,
    partition: order.map(({ name, column }) => (name === undefined ? null : fromAvro(column, file.partition[name]))),
  };
  return {
    status,
    'snapshot-id': entry.snapshot_id,
    'sequence-number': entry.sequence_number ?? null,
    'file-sequence-number': entry.file_sequence_number ?? null,
    file: data as unknown as DataFile,
  };
}

/** The field of a file's partition record that belongs to a column of the spec. */
interface PartitionSource {
  readonly column: PartitionColumn;
  readonly name: string | undefined;
}

interface AvroRecordSchema {
  readonly fields: readonly { readonly name: string; readonly type: AvroRecordSchema; readonly 'field-id'?: number }[];
}

/** Finds partition fields by id, because names may be written differently or have changed. */
function partitionOrder(schema: unknown, columns: readonly PartitionColumn[]): PartitionSource[] {
  const child = (record: AvroRecordSchema | undefined, name: string) =>
    record?.fields?.find((field) => field.name === name)?.type;
  const partition = child(child(schema as AvroRecordSchema, 'data_file'), 'partition');
  return columns.map((column) => {
    const field =
      partition?.fields.find((candidate) => candidate['field-id'] === column.id) ??
      partition?.fields.find((candidate) => candidate.name === avroName(column.name));
    return { column, name: field?.name };
  });
}

function toAvro({ type }: PartitionColumn, value: Value | null): unknown {
  if (value === null) return null;
  if (type === 'uuid') return serializeValue(type, value);
  if (type.startsWith('decimal')) return serializeDecimal(value as bigint, decimalBytes(Number(/\d+/.exec(type)![0])));
  return value;
}

function fromAvro({ type }: PartitionColumn, value: unknown): Value | null {
  if (value === null || value === undefined) return null;
  if (type === 'long' || type.startsWith('time')) return BigInt(value as number);
  if (type === 'uuid' && value instanceof Uint8Array) return deserializeValue('uuid', value);
  if (type.startsWith('decimal')) return deserializeDecimal(value as Uint8Array);
  return value as Value;
}
