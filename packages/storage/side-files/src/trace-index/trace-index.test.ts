import { describe, expect, it } from '@jest/globals';
import { createEncoder } from '@signaldb/parquet';
import { batchOf } from '@signaldb/parquet/testing/batches';
import { Int32, Int64, Utf8 } from 'apache-arrow';
import { buildSideFiles } from './build.ts';
import { mergeTraceFilters, openTraceFilter } from './index.ts';
import { traceFingerprint, writeTraceFilter } from './trace-filter.ts';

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
    const { traceFilter } = await encodeSpans([[id(999), null, odd, 1n, 0, 's', 'odd'], ...normal]);
    const filter = openTraceFilter(traceFilter!);
    for (let trace = 0; trace < 50; trace++) {
      const starts = normal.filter(([own]) => own === id(trace)).map(([, , start]) => start);
      for (const start of starts)
        expect(filter.lookup(id(trace)).some((m) => m.minTime <= start && start <= m.maxTime)).toBe(true);
    }
    expect(filter.lookup(id(999)).some((m) => m.minTime <= odd && odd <= m.maxTime)).toBe(true);
  });

  it('tells the rows of a trace, which a filter of version 1 does not', async () => {
    const { traceFilter } = await encodeSpans(rows.slice(0, 800), 400);
    const matches = Array.from({ length: 200 }, (_, i) => openTraceFilter(traceFilter!).lookup(id(i))[0]!);
    for (const match of matches) expect(match.rows!.to - match.rows!.from).toBe(4);
    expect(new Set(matches.map((match) => match.rowGroups[0]! * 400 + match.rows!.from)).size).toBe(200);
    const merged = mergeTraceFilters([
      { bytes: version1Filter, firstRowGroup: 0 },
      { bytes: traceFilter!, firstRowGroup: 1 },
    ]);
    expect(openTraceFilter(version1Filter).lookup('aa')).toEqual([
      { rowGroups: [3], minTime: t0 - 2048n, maxTime: t0 + 2048n },
    ]);
    const filter = openTraceFilter(merged);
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

  it('leaves out spans without a trace id', async () => {
    const { traceFilter } = await encodeSpans([[null, null, t0, 0n, 0, 'x', 'no trace'], rows[0]!]);
    expect(openTraceFilter(traceFilter!).entries).toBe(1);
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
    const byGroup = openTraceFilter(writeTraceFilter(entries)).fingerprints();
    expect(byGroup.map((fingerprints) => [...fingerprints])).toEqual([[9], [], [5, 7]]);
  });

  it('of several files becomes that of the file put together from them', async () => {
    const one = await encodeSpans(rows.slice(0, 2000), 1000);
    const two = await encodeSpans(rows.slice(2000), 1000);
    const merged = openTraceFilter(
      mergeTraceFilters([
        { bytes: one.traceFilter!, firstRowGroup: 0 },
        { bytes: two.traceFilter!, firstRowGroup: 2 },
      ]),
    );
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
