import { describe, expect, it } from '@jest/globals';
import { newTableMetadata } from '../catalog/create-table.ts';
import type { IcebergSchema } from '../schema/schema.ts';
import { commentColumns, dropColumns, makeNullable, moveColumns, renameColumns } from './change-columns.ts';
import { applyUpdates } from './metadata-updates.ts';
import { currentSchema, type TableMetadata } from './table-metadata.ts';

const schema: IcebergSchema = {
  type: 'struct',
  'schema-id': 0,
  'identifier-field-ids': [1],
  fields: [
    { id: 1, name: 'id', required: true, type: 'long' },
    { id: 2, name: 'a', required: true, type: 'int', doc: 'first' },
    { id: 3, name: 'b', required: false, type: 'string' },
    { id: 4, name: 'day', required: false, type: 'date' },
    {
      id: 5,
      name: 'tags',
      required: false,
      type: { type: 'list', 'element-id': 6, element: 'string', 'element-required': false },
    },
  ],
};
const partitionedBy = (sourceId: number, name: string) => ({
  'spec-id': 0,
  fields: [{ 'source-id': sourceId, 'field-id': 1000, name, transform: 'identity' }],
});
const created = newTableMetadata(
  { name: 't', schema, 'partition-spec': partitionedBy(4, 'day') },
  { uuid: 'u', location: 'file:///t', nowMs: 0 },
);
/** Partitioned by `b` now, and by `day` before. */
const base: TableMetadata = applyUpdates(
  created,
  [
    { action: 'add-spec', spec: partitionedBy(3, 'b') },
    { action: 'set-default-spec', 'spec-id': -1 },
  ],
  0,
);
const current = currentSchema(base);
const columns = ({ fields }: IcebergSchema) =>
  fields.map(({ id, name, required, doc }) => `${id} ${name}${required ? ' !' : ''}${doc ? ` (${doc})` : ''}`);

describe('columns', () => {
  it.each<[string, IcebergSchema, string[]]>([
    ['are dropped', dropColumns(base, current, ['A', 'tags']), ['1 id !', '3 b', '4 day']],
    [
      'exchange their names',
      renameColumns(current, { a: 'b', b: 'a' }),
      ['1 id !', '2 b ! (first)', '3 a', '4 day', '5 tags'],
    ],
    [
      'get a name in another case',
      renameColumns(current, { a: 'A' }),
      ['1 id !', '2 A ! (first)', '3 b', '4 day', '5 tags'],
    ],
    ['become nullable', makeNullable(current, ['a']), ['1 id !', '2 a (first)', '3 b', '4 day', '5 tags']],
    [
      'get and lose comments',
      commentColumns(current, { a: null, id: 'key' }),
      ['1 id ! (key)', '2 a !', '3 b', '4 day', '5 tags'],
    ],
    [
      'get other places, one after another',
      moveColumns(current, [
        { name: 'tags', after: null },
        { name: 'id', after: 'Day' },
        { name: 'b', after: 'tags' },
      ]),
      ['5 tags', '3 b', '2 a ! (first)', '4 day', '1 id !'],
    ],
  ])('%s', (_what, changed, expected) => {
    expect(columns(changed)).toEqual(expected);
  });

  it.each<[string, () => unknown, RegExp]>([
    ['a column that is not there', () => dropColumns(base, current, ['c']), /no column "c"; the table has "id", "a"/],
    ['a column of the key', () => dropColumns(base, current, ['id']), /"id" is part of the primary key/],
    [
      'a column by which the table is partitioned',
      () => dropColumns(base, current, ['b']),
      /partitioned by column "b": change/,
    ],
    [
      'a column by which older files are partitioned',
      () => dropColumns(base, current, ['day']),
      /older files are partitioned by column "day"/,
    ],
    ['nulls in the key', () => makeNullable(current, ['ID']), /"id" is part of the primary key/],
    [
      'a name that another column has',
      () => renameColumns(current, { a: 'B' }),
      /column "a" can't be renamed to "B": the table has a column "b" already/,
    ],
    ['a name that a part of a column has', () => renameColumns(current, { a: 'tags.element' }), /tags.element/],
    ['a column behind itself', () => moveColumns(current, [{ name: 'a', after: 'A' }]), /after itself/],
  ])('reject %s', (_what, change, message) => {
    expect(change).toThrow(message);
  });

  it('are never dropped all', () => {
    const plain = newTableMetadata(
      { name: 't', schema: { ...schema, 'identifier-field-ids': [], fields: schema.fields.slice(1, 3) } },
      { uuid: 'u', location: 'file:///t', nowMs: 0 },
    );
    expect(() => dropColumns(plain, currentSchema(plain), ['a', 'b'])).toThrow(/a table needs a column/);
  });
});
