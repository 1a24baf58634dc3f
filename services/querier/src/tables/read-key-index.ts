import { openRowGroups, pathOf, uncached } from '@signaldb/columns';
import { fileFields, ParquetError, type SchemaElement } from '@signaldb/parquet';
import { projectFile } from '../columns/project-file.ts';
import type { TableColumn } from '../columns/table-columns.ts';
import type { LocalFile, OpenFiles } from '../files/file-access.ts';
import { type KeyColumn, KeyIndex } from './key-index.ts';
import { numbersOf } from './value-numbers.ts';

/** The columns are read once, so none of them is kept. */

/** Indexes the rows of a file by their keys. Undefined if the keys can't be compared exactly, or if some are null. */
export async function readKeyIndex(
  open: Pick<OpenFiles, 'read'>,
  { file, info }: LocalFile,
  key: readonly TableColumn[],
): Promise<KeyIndex | undefined> {
  const types = new Map<string, string>();
  const rename = (stored: readonly SchemaElement[]) => {
    const { schema } = projectFile(stored, key, file.projection);
    for (const { name, element } of fileFields(schema)) types.set(name, typeOf(element));
    return schema;
  };
  try {
    return await open.read(file, async (copy) => {
      let index: KeyIndex | undefined;
      for (const group of await openRowGroups(copy, { ...uncached(), rename })) {
        const read = await group.read(key.map(({ name }) => pathOf(name)));
        const columns = key.flatMap(({ name }): KeyColumn | [] => {
          const column = read.get(pathOf(name));
          const numbers = column && numbersOf(column.values);
          return numbers && !column.codes.includes(0) ? { ...numbers, codes: column.codes } : [];
        });
        if (columns.length < key.length) return undefined;
        const width = columns.reduce((sum, column) => sum + column.width, 0);
        index ??= new KeyIndex(key.map(({ name }) => types.get(name)).join(), { rows: info.rows, width });
        index.add(columns);
      }
      return index;
    });
  } catch (error) {
    if (error instanceof ParquetError) return undefined; // DuckDB can perhaps read it, or reports it.
    throw error;
  }
}

/** How a file stores a column. */
const typeOf = ({
  type,
  type_length: length,
  converted_type: converted,
  logicalType: logical,
}: SchemaElement): string => JSON.stringify([type, length, converted, logical]);
