import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { createCatalog } from '@signaldb/iceberg-catalog';
import { createMemoryPointers } from '@signaldb/iceberg-catalog/testing/memory-pointers';
import { createLocalStore } from '@signaldb/object-store';
import { Field, List, Schema, Struct, Utf8 } from 'apache-arrow';
import { evolveTable, newTableRequest } from '../index.ts';
import type { IcebergSchema, IcebergType } from '../schema/schema.ts';
import { currentSchema } from './table-metadata.ts';
import { asTableMetadata } from './table-metadata-json.ts';
import { formerNames, nameClash } from './unique-names.ts';

const list: IcebergType = { type: 'list', 'element-id': 101, element: 'string', 'element-required': false };
const map: IcebergType = {
  type: 'map',
  'key-id': 102,
  key: 'string',
  'value-id': 103,
  value: 'string',
  'value-required': false,
};
const structOf = (...names: string[]): IcebergType => ({
  type: 'struct',
  fields: names.map((name, i) => ({ id: 110 + i, name, required: false, type: 'string' })),
});
const schemaOf = (columns: Readonly<Record<string, IcebergType>>): IcebergSchema => ({
  type: 'struct',
  'schema-id': 0,
  fields: Object.entries(columns).map(([name, type], i) => ({ id: i + 1, name, required: false, type })),
});

describe('full names', () => {
  it.each<[columns: Record<string, IcebergType>, name: string | undefined]>([
    [{ a: 'string', b: list, 'b.item': 'string', 'b.elements': 'string', element: 'string' }, undefined],
    [{ tags: list, 'tags.element': 'string' }, 'tags.element'],
    [{ 'tags.element': 'string', tags: list }, 'tags.element'],
    [{ tags: list, 'Tags.Element': 'string' }, 'Tags.Element'],
    [{ m: map, 'm.key': 'string' }, 'm.key'],
    [{ m: map, 'm.value': list }, 'm.value'],
    [{ s: structOf('x'), 's.x': 'string' }, 's.x'],
    [{ s: structOf('x', 'X') }, 's.X'],
    [{ É: 'string', é: 'string' }, 'é'],
  ])('of %j clash: %s', (columns, name) => {
    expect(nameClash(schemaOf(columns))?.name).toBe(name);
  });

  it('that differ in case may stay where they are already', () => {
    const known = schemaOf({ a: 'string', A: 'string' });
    expect(nameClash(schemaOf({ a: 'string', A: 'string', b: list }), [known])).toBeUndefined();
    expect(nameClash(schemaOf({ a: 'string', A: 'string', b: list, B: 'string' }), [known])?.name).toBe('B');
    expect(
      nameClash(schemaOf({ b: list, 'b.element': 'string' }), [schemaOf({ b: list, 'b.element': 'string' })]),
    ).toBeDefined();
  });

  it('are kept unique by the catalog, whoever changes a schema', async () => {
    const { mkdtemp, rm } = await import('node:fs/promises');
    const dir = await mkdtemp(join(tmpdir(), 'names-'));
    const catalog = createCatalog({ store: createLocalStore({ dir, fsync: false }), pointers: createMemoryPointers() });
    await catalog.createNamespace('a');
    const tags = new Field('tags', new List(new Field('element', new Utf8(), true)), true);
    const text = (name: string) => new Field(name, new Utf8(), true);
    const create = (...fields: Field[]) =>
      catalog.createTable('a', newTableRequest({ name: 't', schema: new Schema(fields) }));
    await expect(create(tags, text('tags.element'))).rejects.toThrow('multiple fields for name tags.element');
    await expect(create(text('a'), text('A'))).rejects.toThrow('the names a and A differ only in case');
    await create(tags, new Field('s', new Struct([text('x')]), true));
    await expect(evolveTable(catalog, 'a', 't', new Schema([text('tags.element')]))).rejects.toMatchObject({
      name: 'SchemaError',
      code: 'DUPLICATE_NAME',
    });
    const { metadata } = await catalog.loadTable('a', 't');
    const schema = currentSchema(metadata);
    const added = { id: 50, name: 'S.X', required: false, type: 'string' };
    const updates = [{ action: 'add-schema' as const, schema: { ...schema, fields: [...schema.fields, added] } }];
    await expect(catalog.commitTable('a', 't', { requirements: [], updates })).rejects.toThrow('s.x and S.X differ');
    await rm(dir, { recursive: true });
  });
});

describe('a table whose names clash already', () => {
  const table = (columns: Readonly<Record<string, IcebergType>>) =>
    asTableMetadata({
      'format-version': 2,
      'current-schema-id': 0,
      schemas: [schemaOf(columns), { ...schemaOf({ b: 'string' }), 'schema-id': 1 }],
      'partition-specs': [],
      properties: { owner: 'x' },
    });

  it('is read with unique names, and tells the former ones', () => {
    const mended = table({ 'tags.element': 'string', tags: list });
    expect(currentSchema(mended).fields.map(({ name }) => name)).toEqual(['tags.element_1', 'tags']);
    expect(nameClash(currentSchema(mended))).toBeUndefined();
    expect(formerNames(mended)).toEqual({ 1: 'tags.element' });
    expect(mended.properties.owner).toBe('x');
    expect(asTableMetadata(mended)).toEqual(mended);
  });

  it('is the only one to be changed', () => {
    expect(table({ tags: list, 'tags.elements': 'string' }).properties).toEqual({ owner: 'x' });
  });
});
