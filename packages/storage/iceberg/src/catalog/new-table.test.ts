import { describe, expect, it } from '@jest/globals';
import { Field, Int64, Schema, TimestampMicrosecond, Utf8 } from 'apache-arrow';
import { newTableRequest } from './new-table.ts';

describe('newTableRequest', () => {
  const schema = new Schema([
    new Field('hour', new TimestampMicrosecond('UTC'), true),
    new Field('start_time', new Int64(), false),
    new Field('trace_id', new Utf8(), false),
  ]);

  it('partitions and sorts by columns and transforms of them', () => {
    const request = newTableRequest({
      name: 'spans',
      schema,
      partitionBy: { time_hour: 'hour(hour)', trace: 'bucket[8](trace_id)' },
      sortBy: ['truncate[1000000000](start_time)', 'trace_id'],
      properties: { x: 'y' },
    });
    expect(request).toMatchObject({
      name: 'spans',
      'partition-spec': {
        fields: [
          { 'field-id': 1000, 'source-id': 1, name: 'time_hour', transform: 'hour' },
          { 'field-id': 1001, 'source-id': 3, name: 'trace', transform: 'bucket[8]' },
        ],
      },
      'write-order': {
        fields: [
          { 'source-id': 2, transform: 'truncate[1000000000]' },
          { 'source-id': 3, transform: 'identity' },
        ],
      },
      properties: { x: 'y' },
    });
    expect(JSON.parse(request.properties!['schema.name-mapping.default']!)).toHaveLength(3);
  });

  it('tells other engines what the table and its columns are', () => {
    const columnComments = { trace_id: 'The trace', missing: 'Not a column' };
    const request = newTableRequest({ name: 'spans', schema, comment: 'Spans', columnComments });
    expect(request.properties).toMatchObject({ comment: 'Spans' });
    expect(request.schema.fields.map(({ name, doc }) => [name, doc])).toEqual([
      ['hour', undefined],
      ['start_time', undefined],
      ['trace_id', 'The trace'],
    ]);
  });

  it('neither partitions nor sorts unless it is told to', () => {
    const request = newTableRequest({ name: 't', schema });
    expect(request).toMatchObject({ 'partition-spec': { fields: [] }, 'write-order': { 'order-id': 0, fields: [] } });
  });

  it.each([{ sortBy: ['nothing'] }, { partitionBy: { p: 'day(nothing)' } }])(
    'rejects a column that is not there: %j',
    (by) => {
      expect(() => newTableRequest({ name: 't', schema, ...by })).toThrow('no column "nothing"');
    },
  );
});
