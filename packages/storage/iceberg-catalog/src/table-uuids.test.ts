import { expect, it } from '@jest/globals';
import { currentSchema, type TableMetadata } from '@signaldb/iceberg';
import { createTestTable } from '@signaldb/iceberg/testing/fixtures';

const creation = (like: TableMetadata, uuid: string) =>
  ({
    requirements: [{ type: 'assert-create' }],
    updates: [
      { action: 'assign-uuid', uuid },
      { action: 'add-schema', schema: currentSchema(like) },
      { action: 'set-current-schema', 'schema-id': -1 },
      { action: 'add-spec', spec: { 'spec-id': 0, fields: [] } },
      { action: 'set-default-spec', 'spec-id': -1 },
      { action: 'add-sort-order', 'sort-order': { 'order-id': 0, fields: [] } },
      { action: 'set-default-sort-order', 'sort-order-id': -1 },
    ],
  }) as const;

it('gives a new table a UUID of its client’s choice, unless a table has or had it', async () => {
  const { catalog } = await createTestTable();
  const { metadata } = await catalog.loadTable('default', 'traces');
  const create = (uuid: string) => catalog.commitTable('default', 'next', creation(metadata, uuid));
  await expect(create(metadata['table-uuid'])).rejects.toThrow('belongs to the table default.traces');
  await catalog.dropTable('default', 'traces', { purge: true });
  await expect(create(metadata['table-uuid'])).rejects.toThrow('belongs to a dropped table');
  const staged = await catalog.createTable('default', {
    name: 'next',
    schema: currentSchema(metadata),
    'stage-create': true,
  });
  const uuid = staged.metadata['table-uuid'];
  expect((await create(uuid)).metadata['table-uuid']).toBe(uuid);
  await catalog.dropTable('default', 'next');
  await expect(create(uuid)).rejects.toThrow('belongs to a dropped table');
  expect((await create('chosen')).metadata['table-uuid']).toBe('chosen');
});

it('does not change the UUID of a table', async () => {
  const { catalog } = await createTestTable();
  const change = catalog.commitTable('default', 'traces', {
    requirements: [],
    updates: [{ action: 'assign-uuid', uuid: 'other' }],
  });
  await expect(change).rejects.toThrow("The UUID of default.traces can't be changed");
});
