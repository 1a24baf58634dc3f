import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createEncoder, type EncodedFile } from '@signaldb/parquet';
import { batchOf } from '@signaldb/parquet/testing/batches';
import { type DuckDbReader, openDuckDbReader } from '@signaldb/parquet/testing/duckdb-reader';
import { Binary, Int32, Int64, Utf8 } from 'apache-arrow';
import { buildSideFiles } from './build.ts';
import { mergeSideFiles, openTraceFilter } from './index.ts';
import { traceFingerprint, writeTraceFilter } from './trace-filter.ts';

let reader: DuckDbReader;
beforeAll(async () => {
  reader = await openDuckDbReader();
});
afterAll(() => reader.close());

type Span = readonly [
  trace: string | null,
  parent: string | null,
  start: bigint,
  duration: bigint,
  status: number,
  service: string,
  name: string,
  id?: string,
];
const spans = (rows: readonly Span[]) =>
  batchOf({
    trace_id: [new Utf8(), rows.map((r) => r[0])],
    parent_span_id: [new Utf8(), rows.map((r) => r[1])],
    start_time: [new Int64(), rows.map((r) => r[2])],
    duration_ns: [new Int64(), rows.map((r) => r[3])],
    status_code: [new Int32(), rows.map((r) => r[4])],
    service_name: [new Utf8(), rows.map((r) => r[5])],
    name: [new Utf8(), rows.map((r) => r[6])],
    span_id: [new Utf8(), rows.map((r) => r[7] ?? '')],
  });

const t0 = 1_763_700_000_000_000_000n;
const encoder = createEncoder({ workers: 0, sideFiles: { build: buildSideFiles } });
const order = { groupBy: 'trace_id', time: 'start_time' };

async function encodeSpans(rows: readonly Span[], rowGroupRowsMax = 1000) {
  const [file] = await encoder.encode([spans(rows)], { order, sideFiles: true, rowGroupRowsMax });
  return file!.sideFiles!;
}

describe('the trace index', () => {
  it('has a row a trace: times, root, counts', async () => {
    const { traceIndex } = await encodeSpans([
      ['bb', 'x', t0 + 5n, 100n, 2, 'cart', 'child'],
      ['bb', null, t0, 50n, 0, 'shop', 'GET /'],
      ['aa', 'y', t0 + 3n, -9n, 2, 'mail', 'orphan'],
      ['aa', 'y', t0 + 7n, 0n, 2, 'mail', 'orphan'],
      [null, null, t0, 0n, 0, 'x', 'no trace'],
    ]);
    expect(await reader.query(traceIndex!)).toEqual([
      ['aa', String(t0 + 3n), String(t0 + 7n), null, null, 2, 2, null],
      ['bb', String(t0), String(t0 + 105n), 'shop', 'GET /', 2, 1, null],
    ]);
    expect((await reader.query(traceIndex!, 'describe from FILE')).map(([name]) => name)).toEqual([
      'trace_id',
      'first_time',
      'last_time',
      'root_service_name',
      'root_name',
      'span_count',
      'error_count',
      'root_time',
    ]);
  });
});

it('loses a column that only older builds wrote when files are joined', async () => {
  const older = batchOf({
    trace_id: [new Utf8(), ['aa']],
    span_count: [new Int32(), [7]],
    parent_distances: [new Binary(), [new Uint8Array([0, 1])]],
  });
  const [{ bytes }] = (await encoder.encode([older])) as [EncodedFile];
  const newer = await encodeSpans([['bb', null, t0, 1n, 0, 'shop', 'root']]);
  const { traceIndex } = await mergeSideFiles([
    { sideFiles: { ...newer, traceIndex: bytes }, firstRowGroup: 0 },
    { sideFiles: newer, firstRowGroup: 1 },
  ]);
  expect(await reader.query(traceIndex!)).toEqual([
    ['aa', null, null, null, null, 7, null, null],
    ['bb', String(t0), String(t0 + 1n), 'shop', 'root', 1, 0, null],
  ]);
});

it('tells when a root starts that is not the first span', async () => {
  const { traceIndex } = await encodeSpans([
    ['aa', 'y', t0, 1n, 0, 'shop', 'early child'],
    ['aa', null, t0 + 5n, 1n, 0, 'shop', 'root'],
  ]);
  expect(await reader.query(traceIndex!, 'select root_name, root_time from FILE')).toEqual([['root', String(t0 + 5n)]]);
});

/** A filter as version 0.1.0 wrote it: one entry, for the trace `aa` in row group 3. */
const version1Filter = new Uint8Array(42);
const view = new DataView(version1Filter.buffer);
view.setUint32(0, 0x46544453, true);
view.setUint32(4, 1, true);
view.setUint32(8, 1, true);
view.setBigInt64(16, t0, true);
view.setBigUint64(24, 1n, true);
view.setUint32(32, traceFingerprint(Buffer.from('aa'), 0, 2), true);
view.setUint16(36, 3, true);

describe('the trace-id filter', () => {
  const id = (i: number) => (i * 0x9e3779b1).toString(16).padStart(32, '0');
  const rows = Array.from(
    { length: 4000 },
    (_, i): Span => [id(Math.floor(i / 4)), null, t0 + BigInt(i) * 1_000_000n, 1n, 0, 's', 'n'],
  );

  it('finds every trace in its row groups and time, and hardly any other', async () => {
    const { traceFilter } = await encodeSpans(rows, 700);
    const filter = openTraceFilter(traceFilter!);
    for (let i = 0; i < 1000; i++) {
      const found = filter.lookup(id(i));
      expect(found.length).toBeGreaterThan(0);
      const first = t0 + BigInt(4 * i) * 1_000_000n;
      expect(found.some((m) => m.minTime <= first && first - m.minTime < 70_000_000n)).toBe(true);
      expect(found.some((m) => m.maxTime >= first + 3_000_000n && m.maxTime - first < 70_000_000n)).toBe(true);
    }
    let wrong = 0;
    for (let i = 1000; i < 21_000; i++) wrong += filter.lookup(id(i)).length;
    expect(wrong).toBeLessThan(3);
    expect(filter.lookup(id(3).toUpperCase())).toEqual(filter.lookup(id(3)));
  });

  it.each<[string, bigint]>([
    ['1 ns', 1n],
    ['the last time there is', 2n ** 63n - 1n],
    ['the first time there is', -(2n ** 63n)],
  ])('finds all spans of the others when one starts at %s', async (_, odd) => {
    const normal = Array.from(
      { length: 500 },
      (_, i): Span => [id(i % 50), null, t0 + BigInt(i * 77), 5n, 0, 's', 'n'],
    );
    const { traceFilter, traceIndex } = await encodeSpans([[id(999), null, odd, 1n, 0, 's', 'odd'], ...normal]);
    const filter = openTraceFilter(traceFilter!);
    const index = new Map((await reader.query(traceIndex!)).map(([trace, first, last]) => [trace, [first, last]]));
    for (let trace = 0; trace < 50; trace++) {
      const starts = normal.filter(([own]) => own === id(trace)).map(([, , start]) => start);
      for (const start of starts)
        expect(filter.lookup(id(trace)).some((m) => m.minTime <= start && start <= m.maxTime)).toBe(true);
      expect(index.get(id(trace))).toEqual([String(starts[0]), String(starts.at(-1)! + 5n)]);
    }
    expect(filter.lookup(id(999)).some((m) => m.minTime <= odd && odd <= m.maxTime)).toBe(true);
  });

  it('tells the rows of a trace, which a filter of version 1 does not', async () => {
    const { traceFilter } = await encodeSpans(rows.slice(0, 800), 400);
    const matches = Array.from({ length: 200 }, (_, i) => openTraceFilter(traceFilter!).lookup(id(i))[0]!);
    for (const match of matches) expect(match.rows!.to - match.rows!.from).toBe(4);
    expect(new Set(matches.map((match) => match.rowGroups[0]! * 400 + match.rows!.from)).size).toBe(200);
    const merged = await mergeSideFiles([
      { sideFiles: { traceFilter: version1Filter, traceIndex: new Uint8Array(0) }, firstRowGroup: 0 },
      { sideFiles: { traceFilter: traceFilter!, traceIndex: new Uint8Array(0) }, firstRowGroup: 1 },
    ]);
    expect(openTraceFilter(version1Filter).lookup('aa')).toEqual([
      { rowGroups: [3], minTime: t0 - 2048n, maxTime: t0 + 2048n },
    ]);
    const filter = openTraceFilter(merged.traceFilter!);
    expect(filter.lookup('aa').map(({ rows: own }) => own)).toEqual([undefined]);
    expect(filter.lookup(id(7)).map(({ rows: own }) => own)).toEqual([matches[7]!.rows]);
  });

  it('made by version 0.1.0, whose times were rounded, finds them as well', () => {
    // Two traces of one time each, which is 1,024 ns too late: as doubles had it.
    const [first, last] = [t0 + 1024n, t0 + 1024n];
    const entry = {
      fingerprint: traceFingerprint(Buffer.from('aa'), 0, 2),
      rowGroup: 0,
      minTime: first,
      maxTime: last,
      firstRow: 0,
      rowCount: 1,
    };
    const [match] = openTraceFilter(writeTraceFilter([entry])).lookup('aa');
    expect(match!.minTime <= t0 && t0 <= match!.maxTime).toBe(true);
  });

  it('names all row groups that a trace lies in', async () => {
    const big = Array.from({ length: 10 }, (_, i): Span => ['aa', null, t0 + BigInt(i), 1n, 0, 's', 'n']);
    const filter = openTraceFilter((await encodeSpans(big, 4)).traceFilter!);
    expect(filter.lookup('aa').map((m) => m.rowGroups)).toEqual([[0], [1], [2]]);
    expect(filter.lookup('ab')).toEqual([]);
  });

  it('lists the traces of each row group', () => {
    const entry = { minTime: t0, maxTime: t0, firstRow: 0, rowCount: 1 };
    const places = [
      [5, 2],
      [9, 0],
      [7, 2],
    ] as const;
    const entries = places.map(([fingerprint, rowGroup]) => ({ ...entry, fingerprint, rowGroup }));
    const fingerprintsIn = openTraceFilter(writeTraceFilter(entries)).fingerprints();
    expect([0, 1, 2, 3].map((rowGroup) => [...fingerprintsIn(rowGroup)])).toEqual([[9], [], [5, 7], []]);
  });

  it('of several files becomes that of the file put together from them', async () => {
    const one = await encodeSpans(rows.slice(0, 2000), 1000);
    const two = await encodeSpans(rows.slice(2000), 1000);
    const { traceFilter, traceIndex } = await mergeSideFiles([
      { sideFiles: one, firstRowGroup: 0 },
      { sideFiles: two, firstRowGroup: 2 },
    ]);
    const merged = openTraceFilter(traceFilter!);
    expect(await reader.query(traceIndex!, 'select count(*), sum(span_count) from FILE')).toEqual([['1000', '4000']]);
    for (let i = 0; i < 1000; i++) {
      const groups = (i < 500 ? openTraceFilter(one.traceFilter!) : openTraceFilter(two.traceFilter!))
        .lookup(id(i))
        .flatMap((m) => m.rowGroups);
      expect(merged.lookup(id(i)).flatMap((m) => m.rowGroups)).toEqual(groups.map((g) => g + (i < 500 ? 0 : 2)));
    }
  });

  it('works where it lies, at any offset', async () => {
    const { traceFilter } = await encodeSpans(rows.slice(0, 8));
    const moved = new Uint8Array(traceFilter!.length + 1);
    moved.set(traceFilter!, 1);
    expect(openTraceFilter(moved.subarray(1)).lookup(id(1))).toHaveLength(1);
  });

  it.each<[string, (bytes: Uint8Array) => Uint8Array, string]>([
    ['nothing', () => new Uint8Array(0), 'too short'],
    ['other bytes', (b) => b.map(() => 1), 'wrong magic'],
    ['another version', (b) => b.with(4, 9), 'has version 9'],
    ['a cut one', (b) => b.slice(0, -1), 'wrong length'],
    ['too many entries', (b) => b.with(10, 9), 'wrong length'],
  ])('is not %s', async (_name, change, message) => {
    const { traceFilter } = await encodeSpans(rows.slice(0, 8));
    expect(() => openTraceFilter(change(traceFilter!))).toThrow(message);
  });
});
