import { expect, it } from '@jest/globals';
import { parseSelector } from '@signaldb/promql';
import { listLabelValues } from '../lists.ts';
import { otlpMetric, otlpRequest } from '../testing/otlp-points.ts';
import { inBatches, inFiles, storeOf } from '../testing/test-store.ts';
import type { MetricStore } from './point-groups.ts';

const t0 = Date.UTC(2026, 0, 1);
const names = Array.from({ length: 10 }, (_, i) => `m${i}`);
/** Only pod `a` has `up=1` in its first metric, and only `b` in its last one. Pod `c` comes a minute later. */
const requests = ['a', 'b', 'c'].map((pod) => {
  const metrics = names.map((name) => {
    const up = (name === 'm0' && pod === 'a') || (name === 'm9' && pod === 'b') ? '1' : '0';
    return otlpMetric('gauge', name, [{ timeMs: pod === 'c' ? t0 + 60_000 : t0, asInt: 1, attributes: { up } }]);
  });
  return otlpRequest({ pod }, ...metrics);
});

/** A list over a file with a row group for each metric, and the number of row groups that it has opened. */
async function listOf(label: string, selectors: string[], endMs: number) {
  const groups = await inFiles(requests, { order: ['name', 'time'], rowGroupRowsMax: 3, sideFile: (bytes) => bytes });
  let opened = 0;
  const chosen: MetricStore['groups'] = async (times, choose) => {
    const some = await storeOf(groups).groups(times, choose);
    opened += some.length;
    return some;
  };
  const listing = { selectors: selectors.map((one) => parseSelector(one)), startMs: 0, endMs, seriesMax: 100 };
  const values = await listLabelValues(storeOf([], { groups: chosen }), listing, label);
  expect(values).toEqual(await listLabelValues(storeOf(inBatches(...requests)), listing, label));
  return { values, opened };
}

it.each([
  ['pod', [], ['a', 'b', 'c'], 1],
  ['unknown', [], [], 0],
  ['__name__', [], names, 0],
])('finds the values of %s in few row groups', async (label, selectors, values, opened) => {
  expect(await listOf(label, selectors, Infinity)).toEqual({ values, opened });
});

it.each([
  ['pod', ['{up="1"}'], Infinity, ['a', 'b']],
  ['pod', ['m0{up="1"}', 'm3{pod="c"}'], Infinity, ['a', 'c']],
  ['pod', [], t0, ['a', 'b']],
  ['__name__', ['{up="1"}'], Infinity, ['m0', 'm9']],
])('looks further if the first row group of a value has no listed series (%#)', async (label, match, endMs, values) => {
  expect((await listOf(label, match, endMs)).values).toEqual(values);
});
