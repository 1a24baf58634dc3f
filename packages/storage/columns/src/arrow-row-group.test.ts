import { describe, expect, it } from '@jest/globals';
import { createSignalAppender, encodeTraces } from '@signaldb/otlp-rows';
import { batchOf } from '@signaldb/parquet/testing/batches';
import { ExportTraceServiceRequest } from '@signaldb/proto/opentelemetry/proto/collector/trace/v1/trace_service';
import { Dictionary, Int8, Int64, IntervalDayTime, Utf8 } from 'apache-arrow';
import { pathOf, rowGroupOfBatch } from './index.ts';
import { plainRows, toRecordBatch } from './testing/plain-rows.ts';

const text = (value: string) => ({ stringValue: value });

describe('a batch that OTLP decoding made', () => {
  it('becomes the same OTLP again', async () => {
    const attributes = [
      { key: 'a', value: text('ż') },
      { key: 'n', value: { intValue: '-5' } },
      { key: 'd', value: { doubleValue: 0.1 } },
      { key: 'b', value: { boolValue: false } },
      { key: 'tags', value: { arrayValue: { values: [text('x'), text('')] } } },
      { key: 'overflow', value: { bytesValue: 'AAE=' } },
    ];
    const span = {
      traceId: '0af7651916cd43dd8448eb211c80319c',
      spanId: 'b7ad6b7169203331',
      name: 'GET /',
      kind: 2,
      startTimeUnixNano: '1767225600000000001',
      endTimeUnixNano: '1767225600000000009',
      attributes,
      events: [{ timeUnixNano: '1767225600000000002', name: 'e', attributes }, { name: 'f' }],
      links: [{ traceId: '0af7651916cd43dd8448eb211c80319d', spanId: 'b7ad6b7169203332', attributes }],
      status: { code: 2, message: 'no' },
    };
    const bare = { traceId: span.traceId, spanId: 'b7ad6b7169203333', parentSpanId: span.spanId, name: 'x' };
    const resource = { attributes: [{ key: 'service.name', value: text('shop') }] };
    const request = { resourceSpans: [{ resource, scopeSpans: [{ scope: { name: 's' }, spans: [span, bare] }] }] };
    const appender = createSignalAppender({ signal: 'traces' });
    appender.append(new TextEncoder().encode(JSON.stringify(request)), 'json');
    appender.commit(1);
    const { batch } = appender.seal()[0]!;
    const group = rowGroupOfBatch(batch);
    expect(group.leaves.get(pathOf('events', 'attributes', 'key'))).toBe('text');
    expect(group.leaves.has('trace_state')).toBe(false);
    expect(group.range('start_time')).toEqual({ min: 0n, max: 1767225600000000001n });
    const columns = await group.read([...group.leaves.keys()]);
    const encoded = encodeTraces([toRecordBatch(columns, group.rows)], 'protobuf');
    expect(encoded).toEqual(encodeTraces([batch], 'protobuf'));
    expect(ExportTraceServiceRequest.decode(encoded).resourceSpans[0]!.scopeSpans[0]!.spans[0]!.events).toHaveLength(2);
    const second = toRecordBatch(await group.readRows([...group.leaves.keys()], 1, 2), 1);
    expect(encodeTraces([second], 'protobuf')).toEqual(encodeTraces([batch.slice(1, 2)], 'protobuf'));

    // A few rows of many are decoded by themselves.
    for (let lsn = 2; lsn < 12; lsn++) {
      appender.append(new TextEncoder().encode(JSON.stringify(request)), 'json');
      appender.commit(lsn);
    }
    const many = appender.seal()[0]!.batch;
    const large = rowGroupOfBatch(many);
    for (const [from, to] of [
      [0, 1],
      [7, 12],
      [19, 20],
      [5, 5],
    ] as const) {
      const some = toRecordBatch(await large.readRows([...large.leaves.keys()], from, to), to - from);
      expect(encodeTraces([some], 'protobuf')).toEqual(encodeTraces([many.slice(from, to)], 'protobuf'));
    }
  });
});

describe('other batches', () => {
  it('keep the codes of their dictionaries', async () => {
    const type = new Dictionary(new Utf8(), new Int8());
    const group = rowGroupOfBatch(batchOf({ s: [type, ['b', null, 'a', 'b', 'b']] }).slice(1, 5));
    const column = (await group.read(['s'])).get('s')!;
    expect([column.values.count, [...column.codes]]).toEqual([2, [0, 2, 1, 1]]);
    expect(await plainRows(group, ['s'])).toEqual([[null], ['a'], ['b'], ['b']]);
  });

  it('may have columns of other types, which are rejected by name', async () => {
    const group = rowGroupOfBatch(
      batchOf({ n: [new Int64(), [1n, null]], gap: [new IntervalDayTime(), [Int32Array.of(1, 2), null]] }),
    );
    expect([...group.leaves.keys()]).toEqual(['n']);
    expect(await plainRows(group, ['n'])).toEqual([['1'], [null]]);
    await expect(group.read(['n', 'gap'])).rejects.toThrow("column gap can't be read: its type");
  });
});
