import { describe, expect, it } from '@jest/globals';
import { readRequest } from '@signaldb/otlp';
import { type SignalName, signals } from '@signaldb/tables';
import { createSignalAppender } from '../appender.ts';
import { remoteWritePayload } from '../remote-write/payload.ts';
import { encodeRemoteWrite, type SentSeries } from '../testing/remote-write.ts';
import { dropRows, type RowFilter } from './drop-rows.ts';

type Request = Parameters<typeof dropRows>[0];

const range = (length: number): number[] => Array.from({ length }, (_, i) => i + 1);
const share = (percent: number): RowFilter => ({ percent, matches: () => true });
const attributesOf = (values: object) =>
  Object.entries(values).map(([key, value]) => ({ key, value: { stringValue: `${value}` } }));

const otlp = (signal: SignalName, json: object): Request => ({
  signal,
  encoding: 'protobuf',
  payload: readRequest(signals[signal].service.request, Buffer.from(JSON.stringify(json)), 'json').protobuf,
});
const logs = (logRecords: object[]) => otlp('logs', { resourceLogs: [{ scopeLogs: [{ logRecords }] }] });
const metrics = (list: object[]) => otlp('metrics', { resourceMetrics: [{ scopeMetrics: [{ metrics: list }] }] });

/** The values of a column in the rows that the filters keep. The other rows have to be counted. */
function kept(request: Request, filters: RowFilter[], column: string): unknown[] {
  const { payload, counts } = dropRows(request, filters)!;
  const appender = createSignalAppender({ signal: request.signal });
  const sent = appender.append(request.payload, request.encoding).rows;
  appender.rollback();
  expect(appender.append(payload, request.encoding).rows + counts.reduce((a, b) => a + b)).toBe(sent);
  appender.commit(1, 1);
  return appender.seal().flatMap(({ batch }) => [...(batch.getChild(column) ?? [])]);
}

describe('dropRows', () => {
  it('keeps the same traces in all requests, with their lines', () => {
    const ids = range(400).map((i) => `${i}`.padStart(32, '0'));
    const keptSpans = (traceIds: string[], name: string) => {
      const spans = traceIds.map((traceId) => ({ traceId, spanId: name.repeat(16), name }));
      return kept(otlp('traces', { resourceSpans: [{ scopeSpans: [{ spans }] }] }), [share(75)], 'trace_id');
    };
    const first = keptSpans(ids, 'a');
    expect(first.length / 400).toBeCloseTo(0.25, 1);
    expect(keptSpans(ids.toReversed(), 'b')).toEqual(first.toReversed());
    expect(kept(logs(ids.map((traceId) => ({ traceId }))), [share(75)], 'trace_id')).toEqual(first);
  });

  it.each(['', '0'.repeat(32)])('samples identical lines with the trace id "%s" one by one', (traceId) => {
    const request = logs(range(400).map(() => ({ traceId, body: { stringValue: 'again' } })));
    expect(kept(request, [share(90)], 'body').length / 400).toBeCloseTo(0.1, 1);
  });

  it('keeps the same series of OTLP, whatever their time and the order of their attributes', () => {
    const keptUsers = (timeUnixNano: string, labelsOf: (user: number) => object) => {
      const dataPoints = range(400).map((user) => ({
        timeUnixNano,
        asInt: 1,
        attributes: attributesOf(labelsOf(user)),
      }));
      return kept(metrics([{ name: 'x', gauge: { dataPoints } }]), [share(75)], 'metric.user');
    };
    const first = keptUsers('1', (user) => ({ user, pod: 'a' }));
    expect(first.length / 400).toBeCloseTo(0.25, 1);
    expect(keptUsers('2', (user) => ({ pod: 'a', user }))).toEqual(first);
  });

  it.each([
    ['a_b_seconds', { unit: 's' }, 'histogram', {}],
    ['a_b', {}, 'exponentialHistogram', {}],
    ['a_b', {}, 'summary', {}],
    ['a_b_ratio', { unit: '1' }, 'gauge', {}],
    ['a_b', {}, 'sum', { isMonotonic: false }],
    ['a_b_bytes_total', { unit: 'By' }, 'sum', { isMonotonic: true }],
  ])('knows the metric %s by its name in PromQL', (promqlName, fields, type, data) => {
    const list = ['a.b', 'other'].map((name) => ({
      name,
      ...fields,
      [type]: { ...data, dataPoints: [{ timeUnixNano: '1' }] },
    }));
    const filter: RowFilter = { percent: 100, matches: (labels) => labels.ofPoint('__name__') === promqlName };
    expect(kept(metrics(list), [filter], 'name')).toEqual(['other']);
  });

  it.each([1, 2] as const)('keeps classic histograms of remote write %i whole', (version) => {
    const keptUsers = (labels: object, rest: Partial<SentSeries> = {}) => {
      const series = range(400).map(
        (user): SentSeries => ({ labels: { ...labels, user: `${user}` }, samples: [[1, 1]], ...rest }),
      );
      const payload = remoteWritePayload(encodeRemoteWrite(series, version), { arrivalMs: 5, isSnappy: true });
      const request = { signal: 'metrics', payload, encoding: `remote-write-${version}` } as const;
      return new Set(kept(request, [share(75)], 'metric.user').filter(Boolean));
    };
    const first = keptUsers({ __name__: 'x_count' });
    expect(first.size / 400).toBeCloseTo(0.25, 1);
    const rest = { exemplars: [{ labels: { a: 'b' }, value: 1, timeMs: 1 }], metadata: { type: 'histogram' } } as const;
    expect(keptUsers({ __name__: 'x_bucket', le: '1' }, rest)).toEqual(first);
  });

  it('leaves nothing of a dropped resource, and leaves malformed requests to the decoder', () => {
    const request = logs([{ body: { stringValue: 'a' } }]);
    expect(dropRows(request, [share(100)])).toMatchObject({ keptShare: 0, counts: [1] });
    for (let length = 0; length < request.payload.length; length++)
      expect(dropRows({ ...request, payload: request.payload.subarray(0, length) }, [share(100)])).toBeUndefined();
  });
});
