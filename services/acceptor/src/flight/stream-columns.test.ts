import { describe, expect, it } from '@jest/globals';
import { recordBatchOf } from '@signaldb/flight';
import { type NestedField, userColumns } from '@signaldb/iceberg';
import { Field, Schema, Utf8, vectorFromArray } from 'apache-arrow';
import type { UserTable } from '../user-tables/user-tables.ts';
import { StreamColumns } from './stream-columns.ts';

const tableOf = (uuid: string, names: Readonly<Record<number, string>>): UserTable => {
  const fields = Object.entries(names).map(
    ([id, name]): NestedField => ({ id: Number(id), name, required: false, type: 'string' }),
  );
  const schema = { type: 'struct' as const, 'schema-id': 0, fields };
  return { name: 't', uuid, keys: undefined, schemas: [schema], columns: userColumns(schema, {}) };
};
const batchOf = (...names: string[]) => {
  const schema = new Schema(names.map((name) => new Field(name, new Utf8(), true)));
  return recordBatchOf(
    schema,
    names.map((name) => vectorFromArray([name], new Utf8()).data[0]!),
    1,
  );
};
const before = tableOf('u', { 1: 'a', 2: 'b', 3: 'c' });

describe('batches of a stream that stays open', () => {
  it('follow the columns that their names meant at first', () => {
    const columns = new StreamColumns();
    const batch = batchOf('B', 'a', '_op');
    const namesIn = (table: UserTable) => columns.withCurrentNames(batch, table).schema.fields.map(({ name }) => name);
    expect(namesIn(before)).toEqual(['B', 'a', '_op']);
    expect(namesIn(tableOf('u', { 1: 'b', 2: 'a' }))).toEqual(['a', 'b', '_op']);
    expect(namesIn(tableOf('u', { 1: 'x', 2: 'b', 4: 'a' }))).toEqual(['b', 'x', '_op']);
    expect(namesIn(tableOf('another', { 7: 'a', 8: 'b' }))).toEqual(['B', 'a', '_op']);
  });

  it('follow the fields within their columns, also in lists', () => {
    const pair = (x: string, y: string) => {
      const fields = [x, y].map((name, i): NestedField => ({ id: 11 + i, name, required: false, type: 'string' }));
      return { type: 'struct' as const, fields };
    };
    const list = (x: string, y: string) => {
      const element = pair(x, y);
      const fields = element.fields.map((field) => ({ ...field, id: field.id + 10 }));
      return { type: 'list' as const, 'element-id': 20, element: { ...element, fields }, 'element-required': false };
    };
    const nested = (x: string, y: string): UserTable => {
      const fields = [pair(x, y), list(x, y)].map((type, i) => ({ id: i + 1, name: `c${i}`, required: false, type }));
      const schema = { type: 'struct' as const, 'schema-id': 0, fields };
      return { ...before, schemas: [schema], columns: userColumns(schema, {}) };
    };
    const columns = new StreamColumns();
    const { shown } = nested('x', 'y').columns;
    const data = shown.fields.map(({ type }) => vectorFromArray([null], type).data[0]!);
    const batch = recordBatchOf(shown, data, 1);
    const typesIn = (table: UserTable) =>
      columns.withCurrentNames(batch, table).schema.fields.map((f) => String(f.type));
    expect(typesIn(nested('x', 'y'))).toEqual(['Struct<{x:Utf8, y:Utf8}>', 'List<Struct<{x:Utf8, y:Utf8}>>']);
    expect(typesIn(nested('y', 'x'))).toEqual(['Struct<{y:Utf8, x:Utf8}>', 'List<Struct<{y:Utf8, x:Utf8}>>']);
    expect(() => typesIn(tableOf('u', { 1: 'c0', 2: 'c1' }))).toThrow('column "c0.x" was dropped since');
  });

  it('are rejected when a column of theirs was dropped, also if another one has its name', () => {
    const columns = new StreamColumns();
    const batch = batchOf('a', 'b');
    columns.withCurrentNames(batch, before);
    expect(() => columns.withCurrentNames(batch, tableOf('u', { 1: 'a', 4: 'b' }))).toThrow(
      'column "b" was dropped since this write began: begin another one without it',
    );
  });

  it('mean the columns of the schema that the client names', () => {
    const { schemas } = before;
    const now = { ...tableOf('u', { 1: 'b', 2: 'a' }), schemas };
    const batch = batchOf('a');
    const [field] = new StreamColumns().withCurrentNames(batch, now, 0).schema.fields;
    expect(field!.name).toBe('b');
    expect(new StreamColumns().withCurrentNames(batch, now, 7)).toBe(batch); // of another table that had this name
  });

  it('are rejected if the table has no longer the schema that the client names', () => {
    const schemas = [{ ...before.schemas[0]!, 'schema-id': 3 }];
    const columns = new StreamColumns();
    expect(() => columns.withCurrentNames(batchOf('a'), { ...before, schemas }, 2)).toThrow(
      'it has no schema 2 any more',
    );
  });

  it('can name a limited number of schemas that the table does not have', () => {
    const columns = new StreamColumns();
    const batch = batchOf('a');
    for (let schemaId = 1; schemaId <= 1000; schemaId++) columns.withCurrentNames(batch, before, schemaId);
    expect(() => columns.withCurrentNames(batch, before, 1001)).toThrow('continue in another call');
    expect(columns.withCurrentNames(batch, before, 1000)).toBe(batch);
  });

  it('mean the columns of today when the client announces its schema anew', () => {
    const columns = new StreamColumns();
    columns.withCurrentNames(batchOf('a'), before);
    const later = batchOf('a');
    expect(columns.withCurrentNames(later, tableOf('u', { 2: 'a' }))).toBe(later);
  });
});
