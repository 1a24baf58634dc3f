// Which field of its table each column of a data file is, and what the file's rows have in the other fields. A field is
// found by its id. If the file has no such id, the first of these applies: the file's value of an identity partition, a
// column without id that the name mapping assigns to the field, the field's default value, null.
// https://iceberg.apache.org/spec/#column-projection
import { createHash } from 'node:crypto';
import type { Long } from '../json.ts';
import type { StoredField } from '../schema/column-projection.ts';
import { childFields, fieldById, isStruct, type NestedField } from '../schema/schema.ts';
import { valueToJson } from '../schema/single-value-json.ts';
import { columnChanges } from './column-history.ts';
import type { NewDataFile } from './data-file.ts';
import {
  entriesByName,
  type MappedField,
  nameMapping,
  nameMappingProperty,
  storedNameMapping,
  tableNameMapping,
} from './name-mapping.ts';
import { currentSchema, type TableMetadata } from './table-metadata.ts';

/** Stands for the id of a column without id that the name mapping doesn't have. */
const unmappedId = -1;
/** The same for one whose values don't belong to the table, according to the name mapping or the partition. */
const ignoredId = -2;
/** Greater ids are those of metadata columns. https://iceberg.apache.org/spec/#reserved-field-ids */
const fieldIdMax = 2_147_483_447;

const mappings = new WeakMap<TableMetadata, readonly MappedField[]>();
const revisions = new WeakMap<TableMetadata, string>();

/** The `revision` of all files of a table. */
export function columnRevisionOf(metadata: TableMetadata): string {
  const revision = revisions.get(metadata) ?? revisionOf(metadata, tableNameMapping(metadata));
  revisions.set(metadata, revision);
  return revision;
}

/** How one data file is read in one version of its table. Nothing is computed before it is needed. */
export class FileProjection {
  readonly #metadata: TableMetadata;
  readonly #file: NewDataFile;
  #values: ReadonlyMap<number, unknown> | undefined;

  constructor(metadata: TableMetadata, file: NewDataFile) {
    this.#metadata = metadata;
    this.#file = file;
  }

  get metadata(): TableMetadata {
    return this.#metadata;
  }

  /** The file without the metrics that reading it doesn't need. They are large, and another thread would copy them. */
  get essentials(): NewDataFile {
    const file = this.#file;
    const nulls = isOwnDataFile(file) ? undefined : file['null-value-counts'];
    return {
      'file-path': file['file-path'],
      'file-size-in-bytes': file['file-size-in-bytes'],
      'record-count': file['record-count'],
      'spec-id': file['spec-id'] ?? this.#metadata['default-spec-id'],
      partition: file.partition,
      ...(nulls && { 'null-value-counts': new Map(nulls) }),
    };
  }

  /** The URI of the file. */
  get uri(): string {
    return this.#file['file-path'];
  }

  /**
   * Differs between two versions of the table in which the file may have other columns or values. It is empty as long as
   * columns were only added.
   */
  get revision(): string {
    return columnRevisionOf(this.#metadata);
  }

  /** Whether the file is read correctly by the ids of its columns or, if they have none, by their names alone. */
  get isPlain(): boolean {
    return isOwnDataFile(this.#file) || (this.revision === '' && this.#partitionValues.size === 0);
  }

  /** Whether the counts in the manifest prove that the file has no value of a primitive field, at any level. */
  hasOnlyNulls(fieldId: number): boolean {
    const values = this.#file['value-counts']?.get(fieldId);
    return values !== undefined && values === this.#file['null-value-counts']?.get(fieldId);
  }

  /** The file's columns with ids at all levels. Those that are no field of the table get a negative one. */
  withFieldIds<T extends StoredField>(columns: readonly T[]): readonly T[] {
    return columns.every(hasIds) ? columns : this.#identify(columns, this.#mapping);
  }

  /** A field whose default values are those of the file's partition. The same object if the partition has none for it. */
  withPartitionValues<T extends Pick<NestedField, 'id' | 'type' | 'initial-default'>>(field: T): T {
    const values = this.#partitionValues;
    if (values.has(field.id)) return { ...field, 'initial-default': values.get(field.id) };
    const { type } = field;
    if (values.size === 0 || !isStruct(type)) return field;
    const fields = type.fields.map((child) => this.withPartitionValues(child));
    const changed = fields.filter((child, i) => child !== type.fields[i]);
    if (changed.length === 0) return field;
    const hasValue = changed.some((child) => child['initial-default'] != null);
    return { ...field, type: { ...type, fields }, ...(hasValue && { 'initial-default': {} }) };
  }

  /**
   * Why values of the file might be lost if it were replaced by the rows that are read from it, and what to do about it.
   * Undefined if each of its columns is a field of the table, was dropped, or is excluded by the name mapping.
   */
  whyNotRewritable(columns: readonly StoredField[]): string | undefined {
    const metadata = this.#metadata;
    const fields = [...withPaths(this.withFieldIds(columns))];
    for (const { id = 0, path } of fields) {
      if (id === unmappedId)
        return `its column "${path}" has no field id, and the table's property ${nameMappingProperty} doesn't assign one to it. Add the name there: with a field id to keep the values, or without one to discard them`;
      if (id > metadata['last-column-id'] && id <= fieldIdMax)
        return `its column "${path}" has the field id ${id}, which the table never had. Rewrite the file with the engine that wrote it`;
    }
    if (columns.every(hasIds)) return undefined;
    if (nameMappingProperty in metadata.properties && storedNameMapping(metadata) === undefined)
      return `it has no field ids, and the table's property ${nameMappingProperty} is no valid name mapping. Correct the property`;
    // The manifest still says which fields the file had when it was added, even if their names were given to others since.
    const found = new Set(fields.map(({ id }) => id));
    for (const [id, count] of this.#file['value-counts'] ?? []) {
      const field = fieldById(currentSchema(metadata), id);
      if (!field || field.isRepeated || found.has(id) || this.#partitionValues.has(id)) continue;
      if (count > (this.#file['null-value-counts']?.get(id) ?? 0))
        return `it was added with values for "${field.path.join('.')}", but the table's property ${nameMappingProperty} assigns none of its columns to this field (id ${id}). Correct the property`;
    }
    return undefined;
  }

  get #mapping(): readonly MappedField[] {
    const mapping = mappings.get(this.#metadata) ?? tableNameMapping(this.#metadata);
    mappings.set(this.#metadata, mapping);
    return mapping;
  }

  /** The values of identity partitions as JSON, by the ids of their source fields. */
  get #partitionValues(): ReadonlyMap<number, unknown> {
    if (this.#values) return this.#values;
    const { 'spec-id': specId = this.#metadata['default-spec-id'], partition } = this.#file;
    const spec = this.#metadata['partition-specs'].find((one) => one['spec-id'] === specId);
    const values = (spec?.fields ?? []).flatMap(({ 'source-id': id, transform }, i) => {
      const type = transform === 'identity' ? fieldById(currentSchema(this.#metadata), id)?.type : undefined;
      return typeof type === 'string' ? [[id, valueToJson(type, partition[i] ?? null)] as const] : [];
    });
    this.#values = new Map(values);
    return this.#values;
  }

  #identify<T extends StoredField>(fields: readonly T[], mapping: readonly MappedField[]): T[] {
    const entries = entriesByName(mapping);
    const taken = new Set(fields.map(({ id }) => id));
    return fields.map((field) => {
      if (hasIds(field)) return field;
      if (field.id !== undefined)
        return this.#withId(
          field,
          field.id,
          mapping.find((one) => one['field-id'] === field.id),
        );
      const entry = entries.get(field.name);
      if (entry === undefined) return this.#withId(field, unmappedId, undefined);
      const id = entry['field-id'];
      if (id === undefined || this.#isFromPartition(id)) return { ...field, id: ignoredId, children: [] };
      if (taken.has(id)) return this.#withId(field, unmappedId, undefined);
      taken.add(id);
      return this.#withId(field, id, entry);
    });
  }

  /** Elements, keys and values are known by their places, because writers of Parquet name them differently. */
  #withId<T extends StoredField>(field: T, id: number, entry: MappedField | undefined): T {
    const mapping = entry?.fields ?? [];
    if (field.kind === undefined) return { ...field, id, children: this.#identify(field.children, mapping) };
    const entries = entriesByName(mapping);
    const names = field.kind === 'list' ? ['element'] : ['key', 'value'];
    const children = field.children.map((part, i) => {
      const own = entries.get(names[i] ?? '') ?? entries.get(part.name);
      return this.#withId(part, part.id ?? own?.['field-id'] ?? ignoredId, own);
    });
    return { ...field, id, children };
  }

  /** PyIceberg takes a file's partition from the bounds of the column, so the column may have nulls beside that value. */
  #isFromPartition(id: number): boolean {
    return this.#partitionValues.get(id) != null && !this.#file['null-value-counts']?.get(id);
  }
}

/** Whether a manifest describes a file as SignalDB does its own, which have field ids: named by a UUID, without counts of NaNs. */
export const isOwnDataFile = (file: NewDataFile): boolean =>
  /\/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}(\.sorted-\d+)?\.parquet$/.test(file['file-path']) &&
  file['split-offsets'] !== undefined &&
  file['nan-value-counts'] === undefined;

/**
 * Tells apart the contents that a path has had: other engines may remove a file, overwrite it and add it again. Undefined
 * for SignalDB's own files, whose names are never used again.
 */
export const fileStampOf = (entry: { readonly file: NewDataFile; readonly snapshotId?: Long }): string | undefined =>
  isOwnDataFile(entry.file) ? undefined : `${entry.snapshotId} ${entry.file['file-size-in-bytes']}`;

const hasIds = ({ id, children }: StoredField): boolean => id !== undefined && children.every(hasIds);

function* withPaths(
  fields: readonly StoredField[],
  parent = '',
): Generator<{ readonly id: number | undefined; readonly path: string }> {
  for (const { id, name, children } of fields) {
    yield { id, path: parent + name };
    yield* withPaths(children, `${parent}${name}.`);
  }
}

/**
 * A hash of the default values, the dropped and renamed fields, and what distinguishes the mapping from that of a new
 * table with the same schema.
 */
function revisionOf(metadata: TableMetadata, mapping: readonly MappedField[]): string {
  const schema = currentSchema(metadata);
  const textsOf = (entries: readonly MappedField[]) => new Set(entries.map((entry) => JSON.stringify(entry)));
  const [actual, plain] = [textsOf(mapping), textsOf(nameMapping(schema))];
  const differing = [...actual, ...plain].filter((text) => actual.has(text) !== plain.has(text));
  const defaults = schema.fields.filter(hasDefault).map(({ id }) => id);
  const parts = [differing, defaults, columnChanges(metadata)];
  if (parts.every(({ length }) => length === 0)) return '';
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 16);
}

/** Whether a field or one within it has a value other than null in files that lack it. */
export const hasDefault = (field: NestedField): boolean =>
  field['initial-default'] != null || childFields(field.type).some(hasDefault);

/**
 * The columns that a table had in earlier schemas, with names that are theirs alone. Equality deletes still compare them.
 * https://iceberg.apache.org/spec/#equality-delete-files
 */
export function droppedColumns(metadata: TableMetadata): NestedField[] {
  const columns = new Map(metadata.schemas.flatMap(({ fields }) => fields.map((field) => [field.id, field] as const)));
  for (const { id } of currentSchema(metadata).fields) columns.delete(id);
  return [...columns.values()].map((field) => ({ ...field, name: `signaldb dropped ${field.id}` }));
}
