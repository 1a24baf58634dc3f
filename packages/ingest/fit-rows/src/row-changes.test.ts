import { describe, expect, it } from '@jest/globals';
import { storeColumns, userColumns } from '@signaldb/iceberg';
import { Field, Float64, Int64, type RecordBatch, Schema, Table, Utf8, vectorFromArray } from 'apache-arrow';
import { fitRows } from './fit-batch.ts';

const table = new Schema([
  new Field('id', new Int64(), false),
  new Field('name', new Utf8(), false),
  new Field('price', new Float64(), true),
]);
const stored = storeColumns(table);
const columns = userColumns(stored.schema, stored.sqlTypes);

function batch(values: Record<string, readonly unknown[]>): RecordBatch {
  const types = { id: new Int64(), name: new Utf8(), price: new Float64(), _op: new Utf8(), other: new Utf8() };
  const vectors = Object.entries(values).map(([name, column]) => [
    name,
    vectorFromArray(column as string[], types[name as keyof typeof types] as Utf8),
  ]);
  return new Table(Object.fromEntries(vectors)).batches[0]!;
}

const rowsOf = (fitted: RecordBatch) => [...fitted].map((row) => row.toJSON());

describe('rows for a primary-key table', () => {
  it('say which of them are deleted', () => {
    const fitted = fitRows(
      batch({ _op: ['u', 'D', null, '+I', 'delete'], id: [1n, 2n, 3n, 4n, 5n], name: ['a', 'b', 'c', 'd', 'e'] }),
      { columns, keys: ['id'] },
    );
    expect(fitted.schema.fields.map(({ name }) => name)).toEqual(['id', 'name', 'price', '_signaldb_deleted']);
    expect(rowsOf(fitted).map((row) => row._signaldb_deleted)).toEqual([false, true, false, false, true]);
  });

  it('need only their key to be deleted', () => {
    const fitted = fitRows(batch({ id: [1n, 2n], _op: ['d', 'd'] }), { columns, keys: ['id'] });
    expect(rowsOf(fitted)).toEqual([
      { id: 1n, name: null, price: null, _signaldb_deleted: true },
      { id: 2n, name: null, price: null, _signaldb_deleted: true },
    ]);
  });

  it.each<[string, Record<string, readonly unknown[]>, readonly string[] | undefined, string]>([
    [
      'a null key',
      { id: [1n, null], name: ['a', 'b'] },
      ['id'],
      'column "id" is part of the primary key and may not be null, and 1 of its values are',
    ],
    [
      'a null key of a deleted row',
      { id: [null], name: ['a'], _op: ['d'] },
      ['id'],
      'column "id" is part of the primary key and may not be null, and 1 of its values are',
    ],
    [
      'no key',
      { name: ['a'] },
      ['id'],
      'column "id" is part of the primary key and may not be null, and the batch lacks it',
    ],
    [
      'a null',
      { id: [1n, 2n], name: ['a', null], _op: ['d', 'u'] },
      ['id'],
      'column "name" may not be null, and 1 of its values are',
    ],
    [
      'an unknown change',
      { id: [1n, 2n], name: ['a', 'b'], _op: ['u', 'x'] },
      ['id'],
      'column "_op" has "x" in row 2; write "u" to insert or replace the row, "d" to delete it',
    ],
    [
      'changes for another table',
      { id: [1n], name: ['a'], _op: ['u'] },
      undefined,
      'the table has no column "_op": only primary-key tables take changes (create it with "table_type": "primary_key")',
    ],
  ])('are rejected: %s', (_, values, keys, message) => {
    expect(() => fitRows(batch(values), { columns, keys })).toThrow(message);
  });
});
