import { describe, expect, it } from '@jest/globals';
import { encodePromqlResult, type PromqlResult, parsePromqlResult, type ResultHistogram } from './promql-result.ts';

const notes = { warnings: ['careful'], infos: [] };
const histogram: ResultHistogram = {
  schema: 0,
  bounds: undefined,
  count: 3.5,
  sum: Number.NaN,
  zeroThreshold: 0.001,
  zeroCount: 1,
  positive: { indexes: [-1, 4], counts: [0.5, 1] },
  negative: { indexes: [2], counts: [1] },
};
const mixed = {
  labels: ['a', 'b'],
  timesMs: Float64Array.of(-1, 0, 1),
  values: Float64Array.of(-0, 0, 0),
  histograms: [undefined, histogram, { ...histogram, bounds: [] }],
};

describe('the result of a PromQL query', () => {
  it.each<PromqlResult>([
    { ...notes, type: 'scalar', value: Number.NEGATIVE_INFINITY },
    { ...notes, type: 'string', value: 'text' },
    { ...notes, type: 'vector', series: [] },
    { ...notes, type: 'matrix', series: [mixed, { ...mixed, labels: [], histograms: undefined }] },
  ])('is read as it was written: $type', (result) => {
    expect(parsePromqlResult(encodePromqlResult(result))).toEqual(result);
  });

  it('divides a long series into several batches', () => {
    const timesMs = Float64Array.from({ length: 70_000 }, (_, i) => i);
    const histograms = Object.assign(new Array(timesMs.length), { 69000: histogram });
    const batches = encodePromqlResult({
      ...notes,
      type: 'matrix',
      series: [{ labels: [], timesMs, values: timesMs, histograms }, mixed],
    });
    expect(batches).toHaveLength(3);
    const result = parsePromqlResult(batches);
    const [long, short] = 'series' in result ? result.series : [];
    expect(long!.values.every((value, i) => value === i && long!.timesMs[i] === i)).toBe(true);
    expect([long!.values.length, long!.histograms![69_000], short]).toEqual([70_000, histogram, mixed]);
  });
});
