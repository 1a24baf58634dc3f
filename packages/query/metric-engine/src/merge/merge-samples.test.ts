import { describe, expect, it } from '@jest/globals';
import type { StoredSeries } from '@signaldb/promql';
import { mergeParts, orderOf } from './merge-samples.ts';

/** Parses samples such as `10:5`, the stale marker `10:stale`, and `10:+5@4`, a delta that started at 4. */
function seriesOf(samples: string): StoredSeries {
  const fields = samples.split(' ').map((sample) => sample.split(/[:@]/));
  return {
    labels: [],
    timesMs: Float64Array.from(fields, ([time]) => Number(time)),
    values: Float64Array.from(fields, ([, value]) => Number(value)),
    histograms: undefined,
    stale: samples.includes('stale') ? Uint8Array.from(fields, ([, value]) => Number(value === 'stale')) : undefined,
    deltaStartsMs: samples.includes('@') ? Float64Array.from(fields, ([, , start]) => Number(start)) : undefined,
  };
}

function format({ timesMs, values, stale, deltaStartsMs }: StoredSeries): string {
  return Array.from(timesMs, (time, i) => {
    if (stale?.[i]) return `${time}:stale`;
    return Number.isNaN(deltaStartsMs?.[i] ?? NaN)
      ? `${time}:${values[i]}`
      : `${time}:+${values[i]}@${deltaStartsMs![i]}`;
  }).join(' ');
}

describe('mergeParts', () => {
  it.each([
    ['interleaves times', '1:1 3:3', '2:2 4:4', '1:1 2:2 3:3 4:4'],
    ['keeps the greater value', '1:5 2:-1', '1:7 2:-2', '1:7 2:-1'],
    ['keeps one of equal infinities', '1:Infinity', '1:Infinity', '1:Infinity'],
    ['prefers any number to NaN', '1:NaN', '1:-Infinity', '1:-Infinity'],
    ['prefers NaN to a stale marker', '1:NaN', '1:stale 2:stale', '1:NaN 2:stale'],
    ['adds up deltas, from the earlier start', '9:+1@3', '9:+2@1', '9:+3@1'],
    ['prefers a delta to a stale marker', '9:+1@3', '9:stale', '9:+1@3'],
    ['prefers a cumulative value to a delta', '8:+1@7 9:+5@8', '9:2', '8:+1@7 9:2'],
  ])('%s, in either order', (_, a, b, expected) => {
    expect(format(mergeParts([seriesOf(a), seriesOf(b)]))).toBe(expected);
    expect(format(mergeParts([seriesOf(b), seriesOf(a)]))).toBe(expected);
  });
});

it.each([
  ['no times', []],
  ['a late sample', [1, 3, 4, 2]],
  ['a reversed series, which is too much for insertion sort', Array.from({ length: 100 }, (_, i) => -i)],
])('orderOf sorts %s', (_, times) => {
  expect(Array.from(orderOf(Float64Array.from(times)), (i) => times[i])).toEqual(times.toSorted((a, b) => a - b));
});
