import { currentSchema, type TableMetadata } from '@signaldb/iceberg';
import { bytesReader, ParquetError, selectColumns, writeFooter } from '@signaldb/parquet';
import { type FileToRead, storedColumns } from '../files/foreign-files.ts';
import type { NamedFile } from '../side-files/jobs.ts';

/** Gives a file's columns the table's names. Throws ParquetError if the file lacks values that queries see. */
export function withTableNames(file: FileToRead, metadata: TableMetadata): NamedFile {
  const { fields } = currentSchema(metadata);
  const stored = storedColumns(file, fields);
  const constant = fields.find(
    (field, i) => !stored[i] && (file.projection?.withPartitionValues(field) ?? field)['initial-default'] != null,
  );
  if (constant) throw new ParquetError(`the values of the column ${constant.name} aren't in the file`);
  const names = new Map(stored.map((column, i) => [column?.name, fields[i]!.name]));
  const { footer } = selectColumns(
    { footer: file.footer, reader: bytesReader(new Uint8Array()) },
    (element, isColumn) => (isColumn ? names.get(element.name) : element.name),
  );
  return { path: file.path, footer: writeFooter(footer) };
}
