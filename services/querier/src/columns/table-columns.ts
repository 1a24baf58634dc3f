import {
  arrowToIcebergSchema,
  currentSchema,
  formerNames,
  type IcebergSchema,
  type IcebergType,
  initialValue,
  type SqlTypes,
  sqlTypesOf,
  type TableMetadata,
} from '@signaldb/iceberg';
import type { SignalTable } from '@signaldb/tables';
import { duckTypeOfIceberg, isUnreadable, sqlWords } from './iceberg-type.ts';
import { type ShownType, shownType } from './shown-type.ts';

/** A column according to the catalog, or to the signal's definition. */
export interface TableColumn {
  readonly name: string;
  /** Iceberg's field id. Undefined if the catalog doesn't have the table yet. */
  readonly fieldId: number | undefined;
  /** DuckDB's name for its type. */
  readonly type: string;
  /** Its Iceberg type, if it has nested fields. Files identify those by their ids. */
  readonly nested?: IcebergType;
  /** Whether it has no nulls. */
  readonly isRequired?: boolean;
  /** Whether it is part of the primary key. */
  readonly isKey?: boolean;
  /** Its meaning and unit. */
  readonly comment?: string;
  /** SQL for its value in files that were written before the column was added to the table. Absent if that is null. */
  readonly initial?: string;
  /** Why its values can't be read. */
  readonly unreadable?: string;
  /** How SQL shows it, if that differs from how it is stored. */
  readonly shown?: Required<ShownType>;
}

const known = new WeakMap<TableMetadata, { readonly signal: unknown; readonly columns: readonly TableColumn[] }>();

/**
 * The columns of a table that the catalog has. They are computed once for each version of the table, because every
 * query needs them.
 */
export function columnsOf(metadata: TableMetadata, signal: SignalTable | undefined): readonly TableColumn[] {
  let found = known.get(metadata);
  if (found === undefined || found.signal !== signal) {
    const columns = findColumns(metadata, signal);
    // Format version 2 has no default values, although PyIceberg adds them. A column that a file lacks is null there.
    const hasDefaults = metadata['format-version'] > 2;
    found = { signal, columns: hasDefaults ? columns : columns.map(({ initial: _, ...column }) => column) };
    known.set(metadata, found);
  }
  return found.columns;
}

function findColumns(metadata: TableMetadata, signal: SignalTable | undefined): TableColumn[] {
  const schema = currentSchema(metadata);
  const sqlTypes = sqlTypesOf(metadata.properties);
  if (signal === undefined) return columnsOfSchema(schema, signal, sqlTypes);
  // Attributes are found by their keys, even if the catalog had to give a column another name.
  const former = formerNames(metadata);
  const fields = schema.fields.map((field) => ({ ...field, name: former[field.id] ?? field.name }));
  return columnsOfSchema({ ...schema, fields }, signal, sqlTypes);
}

/** The columns that a signal's table will have when it is created. */
export function baseColumns(signal: SignalTable): TableColumn[] {
  const columns = columnsOfSchema(arrowToIcebergSchema(signal.baseSchema), signal, {});
  return columns.map(({ nested: _, ...column }) => ({ ...column, fieldId: undefined }));
}

function columnsOfSchema(
  { fields, 'identifier-field-ids': keys = [] }: IcebergSchema,
  signal: SignalTable | undefined,
  sqlTypes: SqlTypes,
): TableColumn[] {
  return fields.map((field) => {
    const { id, name, type, required, doc, 'initial-default': initial } = field;
    const comment = doc ?? (signal && commentOf(signal, name));
    const { type: shown, expression } = shownType(id, type, sqlTypes);
    return {
      name,
      fieldId: id,
      type: duckTypeOfIceberg(type),
      ...(typeof type !== 'string' && { nested: type }),
      ...(initial != null && { initial: initialValue(field, sqlWords) }),
      ...(isUnreadable(type) && {
        unreadable: `column "${name}" has the type ${type}, which can't be read here: leave it out of the query`,
      }),
      isRequired: required,
      ...((signal ? signal.primaryKey.includes(name) : keys.includes(id)) && { isKey: true }),
      ...(comment !== undefined && { comment }),
      ...(expression !== undefined && { shown: { type: shown, expression } }),
    };
  });
}

/**
 * The comment of a column in a signal's table. This also covers tables that were created before columns had comments.
 */
function commentOf({ columnComments, attributes }: SignalTable, name: string): string | undefined {
  if (Object.hasOwn(columnComments, name)) return columnComments[name];
  const dot = name.indexOf('.');
  const prefix = name.slice(0, dot);
  return Object.hasOwn(attributes, prefix)
    ? `Attribute ${name.slice(dot + 1)} of the ${attributes[prefix]}`
    : undefined;
}
