import { expect, it } from '@jest/globals';
import { parseSearch } from '@signaldb/traceql';
import { seededRandom } from '@signaldb/traceql/reference';
import { searchTraces } from '../search/search-traces.ts';
import { plainSpan } from '../testing/plain-span.ts';
import { storeTraces } from '../testing/store-traces.ts';

it('divides many traces by many values', async () => {
  const count = 2100;
  const traces = Array.from({ length: count }, (_, i) => ({
    traceId: (i + 1).toString(16).padStart(32, '0'),
    // Two of the three spans have the same value.
    spans: [i, i, (i + 1) % count].map((a, k) => plainSpan(3 * i + k + 1, { attributes: { a: BigInt(a) } })),
  }));
  const groups = storeTraces(traces, { groups: 1, random: seededRandom(1) });
  const query = parseSearch('{} | by(.a) | count() = 2');
  const { traces: found } = await searchTraces({ query, groups, times: {}, limit: count, spansMax: 3 });
  expect(found).toHaveLength(count);
  expect(new Set(found.map(({ spansets }) => spansets.map(({ matched }) => matched).join()))).toEqual(new Set(['2']));
});
