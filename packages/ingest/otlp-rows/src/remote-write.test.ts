import { describe, expect, it } from '@jest/globals';
import { decompressSnappy, OtlpDecodeError } from '@signaldb/otlp';
import { parseExactCounts } from '@signaldb/tables';
import { createSignalAppender } from './appender.ts';
import { remoteWritePayload } from './remote-write/payload.ts';
import { remoteWriteProtobuf, type SentHistogram, type SentSeries, snappy } from './testing/remote-write.ts';

const arrivalMs = 1_767_225_600_123;
const appender = createSignalAppender({ signal: 'metrics', columns: { attributeColumnsMax: 3 } });

const plain = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value, (_, each) => (typeof each === 'bigint' ? String(each) : (each ?? undefined))));

function decodeBytes(protobuf: Uint8Array, version: 1 | 2) {
  const payload = remoteWritePayload(snappy.compress(protobuf), { arrivalMs, isSnappy: true });
  const result = appender.append(payload, `remote-write-${version}`);
  appender.commit(1);
  return { ...result, batches: appender.seal() };
}

function decode(series: readonly SentSeries[], version: 1 | 2) {
  const { batches, ...result } = decodeBytes(remoteWriteProtobuf(series, version), version);
  const rows = batches.flatMap(({ table, batch }) => batch.toArray().map((row) => plain({ table, ...row.toJSON() })));
  return { ...result, batches, rows: rows as Record<string, unknown>[] };
}

const entry = (key: string, text: string) => ({ key, value: JSON.stringify({ stringValue: text }) });
const up = { __name__: 'up' };
const histogram: SentHistogram = {
  schema: 1,
  count: 7,
  sum: 2.5,
  zeroThreshold: 0.01,
  zeroCount: 1,
  positive: { indexes: [-1, 0, 3], counts: [3, 1, 1] },
  negative: { indexes: [2], counts: [1] },
};
const withHistogram = (changes: Partial<SentHistogram>): SentSeries => ({
  labels: up,
  samples: [[5, { ...histogram, ...changes }]],
});
const custom = { bounds: [1, 2], zeroThreshold: 0, zeroCount: 0, negative: { indexes: [], counts: [] } };

describe.each([1, 2] as const)('remote write %d.0', (version) => {
  it('keeps names and labels, also without a column', () => {
    const labels = { job: 'shop', __name__: 'a.b', 'ü x': '✓', empty: '', Job: '"2"', c: '3', d: '4' };
    expect(decode([{ labels, samples: [[arrivalMs, 1.5]] }], version).rows).toEqual([
      {
        table: 'metrics_gauge',
        hour: 1_767_225_600_000,
        time: '1767225600123000000',
        name: 'a.b',
        value: 1.5,
        flags: '0',
        service_name: 'shop',
        scope_name: 'prometheus.remote_write',
        'metric.job': 'shop',
        'metric.ü x': '✓',
        'metric.c': '3',
        metric_overflow: [entry('Job', '"2"'), entry('d', '4')],
      },
    ]);
  });

  it('tells a stale marker from NaN, and keeps old times', () => {
    const samples = [
      [0, Number.NaN],
      [-9_223_372_036_854, -0],
      [-1, 'stale'],
    ] as const;
    const { batch } = decode([{ labels: up, samples }], version).batches[0]!;
    expect([...batch.getChild('value')!]).toEqual([Number.NaN, -0, null]);
    expect([...batch.getChild('flags')!]).toEqual([0n, 0n, 1n]);
    expect([...batch.getChild('time')!]).toEqual(samples.map(([ms]) => BigInt(ms) * 1_000_000n));
    expect([...batch.getChild('hour')!]).toEqual([0, 0, 0]);
  });

  it.each<[string, Partial<SentHistogram>, object]>([
    [
      'exponential buckets',
      { hint: 'gauge' },
      {
        table: 'metrics_exponential_histogram',
        count: '7',
        sum: 2.5,
        scale: 1,
        zero_count: '1',
        zero_threshold: 0.01,
        positive_offset: -2,
        positive_bucket_counts: ['3', '1', '0', '0', '1'],
        negative_offset: 1,
        negative_bucket_counts: ['1'],
        aggregation_temporality: 2,
        metadata: [entry('prometheus.reset_hint', 'gauge')],
      },
    ],
    [
      'custom bounds',
      { ...custom, positive: { indexes: [1], counts: [7] } },
      { table: 'metrics_histogram', explicit_bounds: [1, 2], bucket_counts: ['0', '7', '0'] },
    ],
    [
      'fractions',
      { count: 7.5, zeroCount: 1.5 },
      { count: '8', metadata: [entry('prometheus.counts', '7.5;1.5;-1:3,0:1,3:1;2:1')] },
    ],
    [
      'wide gaps',
      { positive: { indexes: [0, 1_000_000], counts: [1, 4] } },
      { negative_bucket_counts: ['1'], metadata: [entry('prometheus.counts', '7;1;0:1,1000000:4;2:1')] },
    ],
    ['a stale marker', { sum: 'stale' }, { flags: '1', count: '0' }],
  ])('stores a histogram with %s', (_, changes, row) => {
    const { rows, written } = decode([withHistogram(changes)], version);
    expect(rows).toMatchObject([row]);
    expect(written).toEqual({ samples: 0, histograms: 1, exemplars: 0 });
  });

  it('stores exemplars without a sample', () => {
    const labels = { trace_id: 'ab'.repeat(16), span_id: 'short' };
    const exemplar = {
      time: '7000000',
      value: 0.5,
      trace_id: labels.trace_id,
      attributes: [entry('span_id', 'short')],
    };
    expect(decode([{ labels: up, exemplars: [{ labels, value: 0.5, timeMs: 7 }] }], version).rows).toMatchObject([
      { name: 'up', scope_name: 'prometheus.exemplars', flags: '1', time: '7000000', exemplars: [exemplar] },
    ]);
  });

  it.each<[SentSeries, RegExp]>([
    [{ labels: { a: 'b' }, samples: [[1, 1]] }, /the series \{a="b"\} is invalid: it lacks the label __name__/],
    [{ labels: ['a', '1', '__name__', 'up', 'a', '2'], samples: [[1, 1]] }, /"a" occurs twice/],
    [{ labels: { ...up, '': 'x' }, samples: [[1, 1]] }, /empty name/],
    [{ labels: { ...up, a: 'x'.repeat(1 << 20) }, samples: [[1, 1]] }, /more than 1048576 bytes/],
    [{ labels: up, samples: [[arrivalMs + 600_001, 1]] }, /more than 10 minutes ahead/],
    [{ labels: up, samples: [[-1e13, 1]] }, /before the year 1678/],
    [withHistogram({ count: 8 }), /count is 8, but its buckets have 7/],
    [withHistogram({ schema: -5 }), /schema is -5/],
    [withHistogram({ positive: { indexes: [1], counts: [2, 3] } }), /spans have 1 buckets, but there are 2/],
    [withHistogram({ positive: { indexes: [1, 2], counts: [6, -1] } }), /negative count/],
    [withHistogram({ positive: { indexes: [5, 1], counts: [4, 1] } }), /negative offset/],
    [withHistogram({ bounds: [1] }), /no zero bucket/],
    [withHistogram({ ...custom, bounds: [2, 1] }), /must ascend/],
    [withHistogram({ ...custom, positive: { indexes: [3], counts: [7] } }), /outside of its 2 bounds/],
  ])('rejects invalid item %# and stores the rest', (series, reason) => {
    const { rows, rejected } = decode([series, { labels: up, samples: [[1, 1]] }], version);
    expect(rejected).toEqual({ count: 1, reason: expect.stringMatching(reason) });
    expect(rows).toMatchObject([{ name: 'up', value: 1 }]);
  });

  it('rejects a label that is not UTF-8', () => {
    const bytes = remoteWriteProtobuf([{ labels: { ...up, a: 'zzz' }, samples: [[1, 1]] }], version);
    bytes[Buffer.from(bytes).indexOf('zzz')] = 0xff;
    expect(decodeBytes(bytes, version)).toMatchObject({
      rows: 0,
      rejected: { reason: expect.stringMatching(/UTF-8/) },
    });
  });

  it('rejects the other version', () => {
    const bytes = remoteWriteProtobuf([{ labels: up, samples: [[1, 1]] }], version === 1 ? 2 : 1);
    expect(() => decodeBytes(bytes, version)).toThrow(/seems to be remote write .*Content-Type/);
  });

  it('decodes or rejects a request that is cut or changed at any byte', () => {
    const series = { ...withHistogram({}), exemplars: [{ labels: { a: 'b' }, value: 1, timeMs: 1 }] };
    const bytes = remoteWriteProtobuf([{ ...series, metadata: { type: 'gauge', help: 'h' } }], version);
    for (let at = 0; at < bytes.length; at++) {
      for (const body of [bytes.subarray(0, at), bytes.with(at, 0xff), bytes.with(at, bytes[at]! ^ 2)]) {
        try {
          appender.append(remoteWritePayload(body, { arrivalMs, isSnappy: false }), `remote-write-${version}`);
          appender.rollback();
        } catch (error) {
          if (!(error instanceof OtlpDecodeError)) throw error;
        }
        expect(appender.rows).toBe(0);
      }
    }
  });
});

describe('the type of a metric', () => {
  const metadata = { type: 'counter', help: 'Orders', unit: 'bytes' } as const;

  it('has a row of its own in version 1.0', () => {
    expect(decode([{ labels: up, metadata }], 1).rows).toMatchObject([
      {
        scope_name: 'prometheus.metadata',
        time: '1767225600123000000',
        name: 'up',
        description: 'Orders',
        unit: 'bytes',
        flags: '1',
        metadata: [entry('prometheus.type', 'counter')],
      },
    ]);
  });

  it('is with the samples in version 2.0', () => {
    const series = [metadata, { type: 'summary' } as const].map(
      (each): SentSeries => ({ labels: up, samples: [[9, 1, 3]], metadata: each }),
    );
    expect(decode(series, 2).rows).toMatchObject([
      { table: 'metrics_gauge', metadata: [entry('prometheus.type', 'summary')] },
      { table: 'metrics_sum', is_monotonic: true, description: 'Orders', unit: 'bytes', start_time: '3000000' },
    ]);
  });
});

it('reads exact counts', () => {
  expect(parseExactCounts('NaN;0.5;-1:Infinity,3:1e-7;')).toEqual({
    count: Number.NaN,
    zeroCount: 0.5,
    positive: { indexes: [-1, 3], counts: [Number.POSITIVE_INFINITY, 1e-7] },
    negative: { indexes: [], counts: [] },
  });
});

describe('snappy', () => {
  const text = Buffer.from(
    Array.from({ length: 400 }, (_, i) => `${(i * i).toString(36)}-`.slice(0, 1 + (i % 7)).repeat(i % 13)).join(''),
  );
  const noise = Buffer.from(Array.from({ length: 700 }, (_, i) => (i * i * 31 + (i >> 3) * i) % 251));

  it.each([Buffer.alloc(0), text, Buffer.concat([noise, text, noise])])(
    'reads block %# of another program',
    (bytes) => {
      expect(decompressSnappy(snappy.compress(bytes)).equals(bytes)).toBe(true);
    },
  );

  it('rejects a block that is cut at any byte', () => {
    const block = snappy.compress(text.subarray(0, 300));
    for (let end = 0; end < block.length; end++)
      expect(() => decompressSnappy(block.subarray(0, end))).toThrow(/snappy/);
  });
});
