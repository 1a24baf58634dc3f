import { openDatabase, readParquet } from '@signaldb/duckdb';
import { recordBatchOf } from '@signaldb/flight';
import { type IcebergSchema, icebergToArrowSchema } from '@signaldb/iceberg';
import { type Data, Field, type FixedSizeBinary, makeData, type RecordBatch, Schema, Type } from 'apache-arrow';
import type { Chunk } from './chunk.ts';

/**
 * Reads the rows of a chunk's hot files, in the rare case that they are needed again. Their columns have the types with
 * which they arrived.
 */
export async function readHotRows({ files, schemas }: Pick<Chunk, 'files' | 'schemas'>): Promise<RecordBatch[]> {
  if (files.length === 0) return [];
  const paths = files.map(({ path }) => path);
  const came = new Map(schemas.flatMap(({ fields }) => fields.map((field) => [field.name, field])));
  return queryRows([`from ${readParquet(paths, 'union_by_name = true')}`], came);
}

/** Runs queries in a database of their own, and returns their rows. See `withFixedWidths` for `fields`. */
export async function queryRows(
  queries: readonly string[],
  fields: ReadonlyMap<string, Field>,
): Promise<RecordBatch[]> {
  await using database = openDatabase({ memoryLimit: '256MB', threads: 1 });
  await using connection = database.connect();
  const batches: RecordBatch[] = [];
  for (const sql of queries) batches.push(...(await (await connection.query(sql)).batches()));
  return batches.map((batch) => withFixedWidths(batch, fields));
}

/** A table's columns in Arrow, by their names. */
export const arrowFieldsOf = (schema: IcebergSchema): ReadonlyMap<string, Field> =>
  new Map(icebergToArrowSchema(schema, { fieldIds: false }).fields.map((field) => [field.name, field]));

/**
 * DuckDB returns UUIDs as text and fixed-size binary as binary, and doesn't know which columns have no nulls. This
 * restores the types, the nullability and the field ids from columns of the same names.
 */
export function withFixedWidths(batch: RecordBatch, came: ReadonlyMap<string, Field>): RecordBatch {
  const fields: Field[] = [];
  const columns = batch.schema.fields.map((field, i): Data => {
    const data = batch.data.children[i]!;
    const wanted = came.get(field.name);
    const isFixed = wanted?.type.typeId === Type.FixedSizeBinary && data.typeId !== Type.FixedSizeBinary;
    const type = isFixed ? wanted.type : field.type;
    fields.push(new Field(field.name, type, wanted?.nullable ?? field.nullable, wanted?.metadata ?? field.metadata));
    return isFixed ? fixedWidth(data, wanted.type as FixedSizeBinary) : data;
  });
  return recordBatchOf(new Schema(fields), columns, batch.numRows);
}

function fixedWidth(data: Data, type: FixedSizeBinary): Data {
  const bytes = Buffer.alloc(type.byteWidth * data.length);
  const { values, valueOffsets } = data;
  for (let row = 0; row < data.length; row++) {
    if (!data.getValid(row)) continue;
    const value = Buffer.from((values as Uint8Array).subarray(valueOffsets[row], valueOffsets[row + 1]));
    const own = data.typeId === Type.Utf8 ? Buffer.from(value.toString().replaceAll('-', ''), 'hex') : value;
    own.copy(bytes, row * type.byteWidth);
  }
  const { length, nullCount, nullBitmap, offset } = data;
  return makeData({ type, length, nullCount, nullBitmap, offset, data: bytes } as never);
}
