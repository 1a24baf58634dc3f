import {
  arrowToIcebergSchema,
  currentSchema,
  droppedColumns,
  formerNames,
  type IcebergSchema,
  type NestedField,
  retiredColumns,
  type SqlTypes,
  sqlTypesOf,
  type TableMetadata,
} from '@signaldb/iceberg';
import type { SignalTable } from '@signaldb/tables';
import { duckTypeOfIceberg, isUnreadable } from './iceberg-type.ts';
import { type ShownType, shownType } from './shown-type.ts';

/** A column according to the catalog, or to the signal's definition. */
export interface TableColumn {
  readonly name: string;
  /** Iceberg's field id. Undefined if the catalog doesn't have the table yet. */
  readonly fieldId: number | undefined;
  /** DuckDB's name for its type. */
  readonly type: string;
  /** Its definition in the table's schema. Absent if the catalog doesn't have it. */
  readonly field?: NestedField;
  /** Whether it has no nulls. */
  readonly isRequired?: boolean;
  /** Whether it is part of the primary key. */
  readonly isKey?: boolean;
  /** Its meaning and unit. */
  readonly comment?: string;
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
    found = { signal, columns: findColumns(metadata, signal) };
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

/** The columns that were dropped from a table. */
export const formerColumns = (metadata: TableMetadata): TableColumn[] =>
  columnsOfSchema({ type: 'struct', 'schema-id': 0, fields: droppedColumns(metadata) }, undefined, {});

/** A column without values for a name that the table has retired, regardless of case. */
export function retiredColumn(metadata: TableMetadata | undefined, name: string): TableColumn | undefined {
  const found = metadata && [...retiredColumns(metadata)].findLast(([own]) => own.toLowerCase() === name.toLowerCase());
  return found && { name: found[0], type: duckTypeOfIceberg(found[1]), fieldId: undefined };
}

const knownBases = new Map<SignalTable, readonly TableColumn[]>();

/** The columns that a signal's table will have when it is created. */
export function baseColumns(signal: SignalTable): readonly TableColumn[] {
  if (!knownBases.has(signal)) {
    const columns = columnsOfSchema(arrowToIcebergSchema(signal.baseSchema), signal, {});
    knownBases.set(
      signal,
      columns.map(({ field: _, ...column }) => ({ ...column, fieldId: undefined })),
    );
  }
  return knownBases.get(signal)!;
}

function columnsOfSchema(
  { fields, 'identifier-field-ids': keys = [] }: IcebergSchema,
  signal: SignalTable | undefined,
  sqlTypes: SqlTypes,
): TableColumn[] {
  return fields.map((field) => {
    const { id, name, type, required, doc } = field;
    const comment = doc ?? (signal && commentOf(signal, name));
    const { type: shown, expression } = shownType(id, type, sqlTypes);
    return {
      name,
      fieldId: id,
      type: duckTypeOfIceberg(type),
      field,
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
