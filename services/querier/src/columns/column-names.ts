import type { OpenOptions } from '@signaldb/columns';
import type { TableColumn } from './table-columns.ts';

/**
 * Names the columns of a file as the table does. Field ids say which column is which, because PyIceberg, for example,
 * replaces the dots in names. Files that aren't committed yet have no ids.
 */
export function columnNames(columns: readonly TableColumn[]): NonNullable<OpenOptions['nameOf']> {
  const names = new Map(columns.map(({ fieldId, name }) => [fieldId, name]));
  const taken = new Set(names.values());
  return ({ field_id: id, name }) => {
    if (id === undefined) return name;
    // A column that was dropped from the table may have the name of a present one.
    return names.get(id) ?? (taken.has(name) ? `${name} (dropped field ${id})` : name);
  };
}
