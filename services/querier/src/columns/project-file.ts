// Column projection for the readers that decode files without DuckDB.
import { type Constant, pathOf } from '@signaldb/columns';
import { childFields, type FileProjection, type IcebergType, valueFromJson } from '@signaldb/iceberg';
import { type FileField, fileFields, fileNameOf, type SchemaElement } from '@signaldb/parquet';
import type { TableColumn } from './table-columns.ts';

/** A file as its table has it. */
export interface ProjectedFile {
  /** The file's schema with the table's names. */
  readonly schema: readonly SchemaElement[];
  /** The values of primitive columns that the file lacks, by path, unless they are null. */
  readonly constants: ReadonlyMap<string, Constant>;
  /** Whether a column has been renamed or dropped since the file was written. */
  readonly isAltered: boolean;
}

/** The projections of plain files, by the table's columns and the file's schema. Thousands of files share both. */
const plainFiles = new WeakMap<readonly TableColumn[], WeakMap<readonly SchemaElement[], ProjectedFile>>();

/** @param projection absent for files that aren't committed yet, whose columns without ids keep their names */
export function projectFile(
  schema: readonly SchemaElement[],
  columns: readonly TableColumn[],
  projection: FileProjection | undefined,
): ProjectedFile {
  if (!projection?.isPlain) return project(schema, columns, projection);
  const known = plainFiles.get(columns) ?? new WeakMap();
  const projected: ProjectedFile = known.get(schema) ?? project(schema, columns, projection);
  // A constant may come from the file's partition.
  if (projected.constants.size === 0) plainFiles.set(columns, known.set(schema, projected));
  return projected;
}

function project(
  schema: readonly SchemaElement[],
  columns: readonly TableColumn[],
  projection: FileProjection | undefined,
): ProjectedFile {
  const names = new Map<SchemaElement, string>();
  const rename = (fields: readonly FileField[], wanted: readonly Wanted[]): void => {
    const byId = new Map(wanted.map((one) => [one.id, one]));
    for (const field of fields) {
      if (field.id === undefined) continue;
      const found = byId.get(field.id);
      // A column that the table doesn't have may have the name of a present one, or that of an attribute.
      names.set(field.element, found?.name ?? `(not in the table) ${field.name}`);
      if (found?.type) renameWithin(field, found.type);
    }
  };
  const renameWithin = ({ kind, children }: FileField, type: IcebergType): void => {
    const parts = childFields(type);
    if (kind === undefined) rename(children, parts);
    else
      for (const [i, { type: inner }] of parts.slice(0, children.length).entries()) renameWithin(children[i]!, inner);
  };
  const stored = projection?.withFieldIds(fileFields(schema)) ?? fileFields(schema);
  rename(
    stored,
    columns.map(({ fieldId: id, name, field }) => ({ id, name, type: field?.type })),
  );
  const renamed = schema.map((element) => (names.has(element) ? { ...element, name: names.get(element)! } : element));
  const present = new Set(stored.map(({ element }) => names.get(element) ?? element.name));
  const constants = columns.flatMap((column) => {
    const value = present.has(column.name) ? undefined : constantOf(column, projection);
    return value === undefined ? [] : [[pathOf(column.name), value] as const];
  });
  // A retired column has no values, and leaves the table without a revision.
  const isRetired = ({ id }: FileField): boolean =>
    projection?.revision === '' && !columns.some(({ fieldId }) => fieldId === id);
  const isAltered = stored.some((field) => {
    const { element } = field;
    const name = names.get(element) ?? element.name;
    return name !== element.name && fileNameOf(name) !== element.name && !isRetired(field);
  });
  return { schema: renamed, constants: new Map(constants), isAltered };
}

interface Wanted {
  readonly id: number | undefined;
  readonly name: string;
  readonly type: IcebergType | undefined;
}

function constantOf({ field }: TableColumn, projection: FileProjection | undefined): Constant | undefined {
  if (field === undefined) return undefined;
  const { type, 'initial-default': json } = projection?.withPartitionValues(field) ?? field;
  if (json == null || typeof type !== 'string') return undefined;
  if (type.startsWith('decimal')) return Number(json);
  const value = valueFromJson(type, json);
  return typeof value === 'number' && type !== 'float' && type !== 'double' ? BigInt(value) : value;
}
