import type { NestedField } from '@signaldb/iceberg';
import { icebergToArrowSchema } from '@signaldb/iceberg/arrow';
import type { ColumnNode } from '../format/column-tree.ts';
import { columnsOfArrow } from './arrow-columns.ts';

/**
 * The columns of a file in an Iceberg table, with field ids (https://iceberg.apache.org/spec/#parquet). Throws
 * SchemaError for unknown types, and ParquetError for those that can't be stored.
 */
export const columnsOfIceberg = (fields: readonly NestedField[]): ColumnNode[] =>
  columnsOfArrow(icebergToArrowSchema({ type: 'struct', 'schema-id': 0, fields }));

/**
 * The columns with the names that Iceberg's own writers give them in files: `span.name` becomes `span_x2Ename`. PyIceberg
 * can't filter by a column that has a dot in the file. Fields keep their names if they would get the same one.
 */
export function withFileNames(columns: readonly ColumnNode[]): ColumnNode[] {
  const alike = Map.groupBy(columns, ({ name }) => fileNameOf(name).toLowerCase());
  return columns.map((column) => {
    const name = fileNameOf(column.name);
    const isUnique = alike.get(name.toLowerCase())!.length === 1;
    return { ...column, name: isUnique ? name : column.name, children: withFileNames(column.children) };
  });
}

/** A name that is valid in Avro. Other characters become `_x` and their hexadecimal code, and a first digit gets a `_`. */
export const fileNameOf = (name: string): string =>
  name
    .replace(/[^\p{L}\p{Nd}_]/gu, (character) => `_x${character.codePointAt(0)!.toString(16).toUpperCase()}`)
    .replace(/^\p{Nd}/u, '_$&');
