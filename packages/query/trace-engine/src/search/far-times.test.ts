import { expect, it } from '@jest/globals';
import { parseSearch } from '@signaldb/traceql';
import { evaluateSearch, type PlainTrace, seededRandom } from '@signaldb/traceql/reference';
import { epochNs, plainSpan } from '../testing/plain-span.ts';
import { storeTraces } from '../testing/store-traces.ts';
import { searchTraces } from './search-traces.ts';

/** Spans that start a nanosecond apart, each with an event 7 ns after its start and a trace of its own. */
const traces = (startNs: bigint, from: number): PlainTrace[] =>
  Array.from({ length: 50 }, (_, i) => ({
    // Of traces that were thought to start at the same time, those with lower ids would come first.
    traceId: (from - i).toString(16).padStart(32, '0'),
    spans: [
      plainSpan(i + 1, {
        startNs: startNs + BigInt(i),
        durationNs: 1000n + BigInt(i % 7),
        events: [{ name: 'e', timeNs: startNs + BigInt(i) + 7n, attributes: {} }],
      }),
    ],
  }));

const years = 365n * 86_400_000_000_000n;
const all = [
  ...traces(epochNs, 1000),
  ...traces(epochNs + 1000n, 2000),
  ...traces(epochNs - 20n * years, 3000).slice(0, 20),
  ...traces(epochNs + 90n * years, 4000).slice(0, 20),
];

it.each([
  '{}',
  '{} with(ascending=true)',
  '{} with(order="duration")',
  '{ event:timeSinceStart = 7ns }',
  '{ event:timeSinceStart != 7ns }',
])('times are exact beside those of spans from other decades: %s', async (q) => {
  const query = parseSearch(q);
  const groups = storeTraces(all, { groups: 3, random: seededRandom(1) });
  for (const limit of [5, 30, 75, 200]) {
    const found = await searchTraces({ query, groups, times: {}, limit, spansMax: 1 });
    const expected = evaluateSearch(query, all, { limit });
    expect(found.traces.map(({ traceId }) => traceId)).toEqual(expected.map(({ traceId }) => traceId));
  }
});
