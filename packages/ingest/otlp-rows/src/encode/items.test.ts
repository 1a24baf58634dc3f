import { expect, it, jest } from '@jest/globals';
import { WireWriter } from '@signaldb/otlp';
import { Table, Utf8, vectorFromArray } from 'apache-arrow';
import { createSignalAppender } from '../appender.ts';
import { Cells } from './cells.ts';
import { encodeTraces } from './items.ts';

it('makes no view of a text, and visits no column that has only nulls', () => {
  const rows = 100;
  const column = (valueAt: (row: number) => string | null) =>
    vectorFromArray(
      Array.from({ length: rows }, (_, row) => valueAt(row)),
      new Utf8(),
    );
  const { batches } = new Table({
    span_id: column((row) => row.toString(16).padStart(16, '0')),
    name: column(() => 'kü'),
    'span.user': column((row) => (row % 2 === 0 ? null : '')),
    ...Object.fromEntries(['span.a', 'resource.b', 'trace_state'].map((name) => [name, column(() => null)])),
  });
  using viewed = jest.spyOn(Cells.prototype, 'text');
  using visited = jest.spyOn(Cells.prototype, 'isNull');
  const spans = Array.from({ length: rows }, (_, row) => ({
    ...{ spanId: row.toString(16).padStart(16, '0'), name: 'kü', status: {} },
    ...(row % 2 === 1 && { attributes: [{ key: 'user', value: { stringValue: '' } }] }),
  }));
  expect(encodeTraces(batches, 'json-otlp')).toEqual({
    resourceSpans: [{ resource: {}, scopeSpans: [{ scope: {}, spans }] }],
  });
  expect([viewed.mock.calls.length, visited.mock.calls.length]).toEqual([0, 3 * rows]);
});

it('encodes each resource once, and tells apart resources that differ in one value of any type', () => {
  const array = (...items: string[]) => ({ arrayValue: { values: items.map((stringValue) => ({ stringValue })) } });
  const variants: [string, object][] = [
    ...['', 'a', 'b', 'ab'].map((stringValue): [string, object] => ['text', { stringValue }]),
    ...['0', '1', String(2 ** 32 + 1)].map((intValue): [string, object] => ['integer', { intValue }]),
    ...[0.25, 0.5].map((doubleValue): [string, object] => ['double', { doubleValue }]),
    ...[true, false].map((boolValue): [string, object] => ['boolean', { boolValue }]),
    ...[array('a'), array('b'), array('a', 'b')].map((value): [string, object] => ['array', value]),
    ...['a', 'b'].map((key): [string, object] => ['map', { kvlistValue: { values: [{ key, value: array('a') }] } }]),
  ];
  const spanOf = (i: number) => ({ traceId: 'a'.repeat(32), spanId: `${i + 1}`.padStart(16, '0'), status: {} });
  const resourceOf = ([key, value]: [string, object], spans: object[]) => ({
    resource: { attributes: [{ key, value }] },
    scopeSpans: [{ scope: {}, spans }],
  });
  const rounds = [0, 1, 2];
  const resourceSpans = rounds.flatMap((round) => variants.map((one, i) => resourceOf(one, [spanOf(100 * round + i)])));
  const appender = createSignalAppender({ signal: 'traces' });
  appender.append(Buffer.from(JSON.stringify({ resourceSpans })), 'json');
  appender.commit(1);
  const batches = appender.seal().map(({ batch }) => batch);
  using encoded = jest.spyOn(WireWriter.prototype, 'toLatin1');
  expect(encodeTraces(batches, 'json-otlp')).toMatchObject({
    resourceSpans: variants.map((one, i) =>
      resourceOf(
        one,
        rounds.map((round) => spanOf(100 * round + i)),
      ),
    ),
  });
  // Once for the resource, and once for its scope.
  expect(encoded).toHaveBeenCalledTimes(2 * variants.length);
});
