import { expect, it } from '@jest/globals';
import { checkNewTable } from './catalog/create-table.ts';
import { applyUpdates } from './metadata/metadata-updates.ts';
import type { IcebergSchema, IcebergType } from './schema/schema.ts';

const listOfTexts = (id: number): IcebergType => ({
  type: 'list',
  'element-id': id,
  element: 'string',
  'element-required': false,
});

/** Each column is a list and so counts as two fields. */
const lists = (count: number): IcebergSchema => ({
  type: 'struct',
  'schema-id': 0,
  fields: Array.from({ length: count }, (_, i) => ({
    id: 2 * i + 1,
    name: `c${i}`,
    required: false,
    type: listOfTexts(2 * i + 2),
  })),
});

const tooMany = 'it has 16386 columns and nested fields, and a table can have 16384';

it('are rejected in a new table', () => {
  expect(() => checkNewTable({ name: 't', schema: lists(8193) })).toThrow(tooMany);
});

it('are rejected in a change, unless the table has them already', () => {
  const table = checkNewTable({ name: 't', schema: lists(8192) });
  const change = (base: typeof table, count: number) =>
    applyUpdates(base, [{ action: 'add-schema', schema: lists(count) }], 1);
  expect(() => change(table, 8193)).toThrow(tooMany);
  const former = { ...table, schemas: [lists(8194)] };
  expect(change(former, 8193).schemas).toHaveLength(2);
  expect(() => change(former, 8195)).toThrow('16390 columns');
});
