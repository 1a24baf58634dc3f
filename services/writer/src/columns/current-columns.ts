// Rows and files may be older than the last change of their table. Their field ids show which columns they have. These
// get their current names, and dropped columns are left out.
import {
  currentSchema,
  fieldIdNamed,
  fieldIdOf,
  formerNames,
  retiredColumns,
  SchemaError,
  type TableMetadata,
  walkFields,
} from '@signaldb/iceberg';
import { type ConcatPart, selectColumns } from '@signaldb/parquet';
import { isVersionColumn } from '@signaldb/tables';
import type { Schema } from 'apache-arrow';
import { type CurrentField, currentField, highestIdIn } from './current-fields.ts';

/**
 * A file with the current columns of its table. Columns without field ids are matched by name. Throws SchemaError if
 * such a column was retired meanwhile.
 */
export function withCurrentColumns(part: ConcatPart, metadata: TableMetadata): ConcatPart {
  const byId = new Map([...walkFields(currentSchema(metadata))].map(({ id, path }) => [id, path.at(-1)]));
  const renamed = renamedColumns(metadata);
  return selectColumns(part, ({ name, field_id: id }, isColumn) => {
    if (isColumn && isVersionColumn(name)) return name;
    if (id !== undefined && id >= 0) return byId.get(id);
    if (isColumn && retiredColumns(metadata).has(name))
      throw new SchemaError('INCOMPATIBLE_CHANGE', `the column "${name}" was retired meanwhile`);
    return (isColumn && renamed.get(name)) || name;
  });
}

/** Current names by former names, for columns that the catalog has renamed because their names clashed. */
function renamedColumns(metadata: TableMetadata): ReadonlyMap<string, string> {
  const former = formerNames(metadata);
  return new Map(
    currentSchema(metadata).fields.flatMap(({ id, name }) => (former[id] === undefined ? [] : [[former[id], name]])),
  );
}

export const hasRenamedColumns = (metadata: TableMetadata): boolean => renamedColumns(metadata).size > 0;

/** A column of rows for a user table, with its field id and its index. */
export interface CurrentColumn extends CurrentField {
  readonly place: number;
}

/**
 * Finds out which columns of a user table the rows have. Rows without field ids, which version 0.1.0 has written, are
 * matched by name. A column that the table never had stays as it is. Throws SchemaError for one that was added after
 * `metadata`.
 */
export function currentColumns({ fields }: Schema, metadata: TableMetadata): CurrentColumn[] {
  const columns = new Map(currentSchema(metadata).fields.map((column) => [column.id, column]));
  return fields.flatMap((field, place): CurrentColumn[] => {
    const id = isVersionColumn(field.name) ? undefined : (fieldIdOf(field) ?? fieldIdNamed(metadata, field.name));
    if (id === undefined) return [{ field, place }];
    if (Math.max(id, highestIdIn(field)) > metadata['last-column-id'])
      throw new SchemaError('INCOMPATIBLE_CHANGE', `the table has no column "${field.name}" (field ${id}) yet`);
    const column = columns.get(id);
    return column === undefined ? [] : [{ ...currentField(field, column), place }];
  });
}

/** Whether the rows have columns that were added to their table after `metadata`. */
export const areNewer = ({ fields }: Schema, metadata: TableMetadata): boolean =>
  fields.some((field) => !isVersionColumn(field.name) && highestIdIn(field) > metadata['last-column-id']);
