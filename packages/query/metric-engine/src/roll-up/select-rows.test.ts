import { beforeAll, expect, it } from '@jest/globals';
import { policyOf } from '@signaldb/query-kit/policy';
import { selectorCases, selectorRows } from '@signaldb/query-kit/testing/selector-cases';
import { hourMs } from '@signaldb/side-files/day-index';
import { listLabelValues } from '../lists.ts';
import type { StoredSegment } from '../select/point-groups.ts';
import { otlpMetric, otlpRequest } from '../testing/otlp-points.ts';
import { rolledUpStore, segmentsOf } from '../testing/rolled-up-store.ts';
import { inBatches } from '../testing/test-store.ts';
import { appliesToSegments } from './select-rows.ts';

const startMs = Date.UTC(2026, 0, 1);
let segments: StoredSegment[];

beforeAll(async () => {
  const requests = selectorRows.map(({ id, resource, own, metric }) =>
    otlpRequest(
      Object.fromEntries(
        Object.entries(resource).map(([key, value]) => [key, typeof value === 'number' ? { intValue: value } : value]),
      ),
      otlpMetric('counter', metric, [{ timeMs: startMs + 1, asInt: 1, attributes: { ...own, id } }]),
    ),
  );
  segments = await segmentsOf(new Map([[startMs / hourMs, inBatches(...requests)]]));
});

it.each(selectorCases.map(([selectors, , ids]) => ({ selectors, ids })))(
  '$selectors permits the series $ids of a segment',
  async ({ selectors, ids }) => {
    const store = rolledUpStore(new Map(), segments, { policy: policyOf(selectors) });
    const listing = { startMs, endMs: startMs + hourMs - 1, seriesMax: 100, selectors: [] };
    expect((await listLabelValues(store, listing, 'id')).join('')).toBe(ids);
  },
);

it.each([
  [undefined, true],
  [['{namespace="a"}'], true],
  [['{namespace="a"}', '{namespace="b", le="1"}'], false],
])('segments can apply %j: %s', (selectors, expected) => {
  expect(appliesToSegments(policyOf(selectors))).toBe(expected);
});
