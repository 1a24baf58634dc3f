import { expect, it } from '@jest/globals';
import { type ByteReader, bytesReader } from '@signaldb/parquet';
import { rangeQuery } from '@signaldb/promql';
import { hourMs } from '@signaldb/side-files/day-index';
import { encodePart, Part } from '@signaldb/side-files/summary';
import { seriesSourceOf } from '../series-source.ts';
import { otlpMetric, otlpRequest } from '../testing/otlp-points.ts';
import { rolledUpStore, segmentsOf, written } from '../testing/rolled-up-store.ts';
import { ask, inBatches } from '../testing/test-store.ts';
import { buildSegment } from './build-segment.ts';
import { chunkValuesMax, encodeFloats, FloatDecoder } from './floats.ts';
import { mergeSegments } from './merge-segments.ts';
import { pagesOf } from './samples/pages.ts';
import { DamagedSegment, openSegment } from './segment.ts';

const hour = Date.UTC(2026, 0, 1, 3) / hourMs;

/** Each pod has its number as its value. */
function groupsOf(at: number, pods: readonly number[]) {
  const points = pods.map((pod) => ({ timeMs: (at + 0.5) * hourMs, asInt: pod, attributes: { instance: `p${pod}` } }));
  return inBatches(otlpRequest({}, otlpMetric('counter', 'c', points)));
}

it.each([
  [[0, -0, 0, NaN, 1, Infinity, -Infinity, 5e-324, 1e308, -1e308, 2 ** 53, 2 ** 53 + 2]],
  [[0.01, 0.07, -3.5, 1 / 3, 0.1 + 0.2, 123456789.12, 0.01]],
  [[1, 2 ** 23, 2 ** 24, 2 ** 45, 0, 2 ** 46 - 1, 0, 2 ** 46, 2 ** 47]],
  [[0, 0]],
  [Array.from({ length: 4100 }, (_, i) => i / 100)],
  [Array.from({ length: 9001 }, (_, i) => Math.floor(i / 1000) / 3 + Number(i % 4096 < 2))],
])('stores column %# without loss', (numbers) => {
  const values = new Float64Array(numbers);
  for (const bases of [undefined, values, values.toReversed()]) {
    const decoder = new FloatDecoder(new Part(encodePart(encodeFloats('v', values, bases))), 'v');
    const decoded = new Float64Array(chunkValuesMax).fill(7);
    for (let from = 0, chunk = 0; from < values.length; chunk++) {
      const to = Math.min(values.length, from + chunkValuesMax - chunk);
      if (chunk === 1) decoder.skip(to - from, bases && decoded, decoded);
      else {
        decoder.read(to - from, bases?.subarray(from, to), decoded);
        expect([...decoded.subarray(0, to - from)]).toEqual(numbers.slice(from, to));
      }
      from = to;
    }
  }
});

it('sorts more series than a block, a run and a merge hold', async () => {
  const byHour = new Map([
    [
      hour,
      groupsOf(
        hour,
        Array.from({ length: 4200 }, (_, pod) => pod),
      ),
    ],
    [hour + 1, groupsOf(hour + 1, [1, 999])],
  ]);
  const segments = await segmentsOf(byHour, 125);
  const store = rolledUpStore(byHour, segments);
  const total = (selector: string) => ask(store, `sum(sum_over_time(${selector}[4h]))`, (hour + 3) * hourMs);
  expect((await openSegment(segments[0]!.file)).directory.blocks).toHaveLength(2);
  expect(await total('c_total')).toEqual({ '{}': [2100 * 4199 + 1000] });
  expect(await total('c_total{instance="p999"}')).toEqual({ '{}': [1998] });
  // The cells between these pods are skipped.
  expect(await total('c_total{instance=~"p1|p3999|p8"}')).toEqual({ '{}': [4009] });
  expect(store.listedHours.size).toBe(0);
});

it('merges several pages, fetches only those of the selected series, and reports a damaged one', async () => {
  const sampled = (at: number) =>
    Array.from({ length: 6000 }, (_, i) => ({
      timeMs: at * hourMs + 1 + 500 * i,
      asDouble: Math.sqrt(i + at),
      attributes: { instance: `p${i % 10}` },
    }));
  const groups = inBatches(otlpRequest({}, otlpMetric('gauge', 'g', sampled(hour))));
  const repeated = (file: ByteReader, length: number, count: number) => {
    const inputs = Array.from({ length: count }, (_, i) => hour + i * length).map((baseHour) => ({
      file,
      baseHour,
      hours: Array.from({ length }, (_, i) => baseHour + i),
    }));
    return written((path) => mergeSegments({ inputs, baseHour: hour, path }));
  };
  const [first] = await segmentsOf(new Map([[hour, groups]]));
  const file = await repeated(await repeated(first!.file, 1, 4), 4, 2);
  const block = (await openSegment(file)).block(0);
  await block.fetch(() => true);
  expect(pagesOf(block)).toHaveLength(3);

  const hours = Array.from({ length: 8 }, (_, i) => hour + i);
  const range = { startMs: (hour + 0.9) * hourMs, endMs: (hour + 8) * hourMs, stepMs: hourMs };
  const valuesOf = async (query: string, own: ByteReader) => {
    const source = seriesSourceOf(rolledUpStore(new Map(), [{ ...first!, hours, file: own }]));
    const result = await rangeQuery(query, range, { source });
    return 'series' in result && result.series.map(({ values }) => [...values]);
  };
  const expected = Array.from({ length: 10 }, (_, pod) => hours.map(() => Math.sqrt(5990 + pod + hour)));
  expect(await valuesOf('g', file)).toEqual(expected);
  // Each row is also read alone: at the start of a page, within one, and at its end.
  for (const [pod, values] of expected.entries())
    expect(await valuesOf(`g{instance="p${pod}"}`, file)).toEqual([values]);
  const bytes = await file.read(0, file.size);
  const damaged = bytesReader(bytes.with(2000, ~bytes[2000]!));
  expect(await valuesOf('g{instance=~"p5|p9"}', damaged)).toEqual([expected[5], expected[9]]);
  await expect(valuesOf('g', damaged)).rejects.toThrow(DamagedSegment);
});

it('keeps nothing of the hours that a merge leaves out', async () => {
  const [early, late] = [groupsOf(hour, [1, 2]), groupsOf(hour + 1, [2, 3])];
  const file = await written((path) =>
    buildSegment([...early, ...late], { baseHour: hour, hours: [hour, hour + 1], path }),
  );
  const kept = { baseHour: hour + 1, hours: [hour + 1] };
  const merged = await written((path) => mergeSegments({ ...kept, inputs: [{ ...kept, file, baseHour: hour }], path }));
  const built = await written((path) => buildSegment(late, { ...kept, path }));
  expect(merged.size).toBeLessThan(file.size);
  const contentOf = async (own: typeof file) => {
    const segment = await openSegment(own);
    const block = segment.block(0);
    await block.fetch(() => true);
    return [
      block.column('point.instance').strings,
      (await segment.postings('point.instance'))!.strings('values'),
      block.column('keys').strings,
      block.part('series').numbers('hours'),
    ];
  };
  expect(await contentOf(merged)).toEqual(await contentOf(built));
});

it('reports damage, and never gives another result', async () => {
  const byHour = new Map([[hour, groupsOf(hour, [5])]]);
  const [segment] = await segmentsOf(byHour);
  const bytes = await segment!.file.read(0, segment!.file.size);
  const outcomes = new Set<string>();
  for (let at = bytes.length - 1; at >= 0; at -= 53) {
    const store = rolledUpStore(byHour, [{ ...segment!, file: bytesReader(bytes.with(at, ~bytes[at]!)) }]);
    const asked = ask(store, 'sum_over_time(c_total[4h])', (hour + 3) * hourMs);
    outcomes.add(
      await asked.then(JSON.stringify, (error) => (error instanceof DamagedSegment ? 'damaged' : String(error))),
    );
  }
  expect([...outcomes]).toEqual(['damaged', '{"{instance=p5}":[5]}']);
});
