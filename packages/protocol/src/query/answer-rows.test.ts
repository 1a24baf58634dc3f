import { expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import { Table, Utf8, vectorFromArray } from 'apache-arrow';
import { answerRows, integerColumn, jsonColumn, numbersColumn, optionalTextColumn, textColumn } from './answer-rows.ts';

const message = answerRows({
  traceId: textColumn,
  rootName: optionalTextColumn,
  startTime: integerColumn,
  samples: numbersColumn,
  spanSets: jsonColumn<readonly object[] | undefined>(),
});

it('rows arrive as they were sent, in columns with names in snake case', () => {
  const rows = [
    { traceId: 'a', rootName: '\ufeffü', startTime: -1n, samples: [1.5, undefined, 0], spanSets: [{ matched: 1 }] },
    { traceId: '', rootName: undefined, startTime: 2n ** 63n - 1n, samples: [], spanSets: undefined },
  ];
  const batch = message.encode(rows);
  const names = ['trace_id', 'root_name', 'start_time', 'samples', 'span_sets_json'];
  expect(batch.schema.fields.map(({ name }) => name)).toEqual(names);
  expect(message.parse(batch)).toEqual(rows);
  expect(message.parse(message.encode([]))).toEqual([]);
});

it('a batch without one of the columns is rejected', () => {
  const [batch] = new Table({ trace_id: vectorFromArray(['a'], new Utf8()) }).batches;
  const refusal = { code: Status.INTERNAL, details: 'invalid rows of a response: root_name is missing' };
  expect(() => message.parse(batch!)).toThrow(expect.objectContaining(refusal));
});
