import { expect, it } from '@jest/globals';
import { type AlterTableRequest, alterTable, createTable } from './table-actions.ts';

it('changes of a table travel as they are, in snake case', () => {
  const request: AlterTableRequest = {
    name: 't',
    dropColumns: ['a'],
    renameColumns: { camelCase: 'b_c' },
    moveColumns: [{ name: 'b', after: null }],
    partitionSpec: { fields: [{ sourceId: 1, transform: 'day' }] },
    dropPartitionFields: ['x', { column: 'c', transform: 'hour' }],
    properties: { comment: null },
  };
  const bytes = alterTable.request.encode(request);
  expect(JSON.parse(Buffer.from(bytes).toString())).toMatchObject({
    rename_columns: { camelCase: 'b_c' },
    partition_spec: { fields: [{ source_id: 1 }] },
  });
  expect(alterTable.request.parse(bytes)).toEqual(request);
});

it('a transform may be an enum of Rust', () => {
  const request = { name: 't', partition_spec: { fields: [{ source_id: 1, transform: { Bucket: 16 } }] } };
  expect(createTable.request.parse(Buffer.from(JSON.stringify(request)))).toMatchObject({
    partitionSpec: { fields: [{ transform: 'Bucket(16)' }] },
  });
});
