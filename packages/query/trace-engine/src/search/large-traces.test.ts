import { expect, it } from '@jest/globals';
import { parseSearch } from '@signaldb/traceql';
import { seededRandom } from '@signaldb/traceql/reference';
import { TraceLimit } from '../run/trace-limit.ts';
import { plainSpan } from '../testing/plain-span.ts';
import { storeTraces } from '../testing/store-traces.ts';
import { searchTraces } from './search-traces.ts';

const spansMax = 20;
const [large, small] = ['a'.repeat(32), 'b'.repeat(32)];
const traces = [
  { traceId: large, spans: Array.from({ length: 60 }, (_, i) => plainSpan(i + 1)) },
  { traceId: small, spans: Array.from({ length: spansMax }, (_, i) => plainSpan(100 + i)) },
];
const groups = storeTraces(traces, { groups: 3, random: seededRandom(1) });

async function search(text: string) {
  const traceLimit = new TraceLimit({ spansMax });
  const options = { query: parseSearch(text), groups, times: {}, limit: 20, spansMax };
  const { traces: found } = await searchTraces({ ...options, traceLimit });
  const shown = found.map(({ traceId, isCut, services, spansets }) => ({
    ...{ traceId, isCut, spans: services['']!.spanCount },
    matched: spansets.map(({ matched }) => matched),
  }));
  return { found: shown, exceeded: [...traceLimit.exceeded.keys()] };
}

const ofSmall = { traceId: small, isCut: false, spans: spansMax, matched: [spansMax] };
const ofLarge = { traceId: large, isCut: true, spans: spansMax, matched: [spansMax] };

it.each([
  ['{}', [ofSmall, ofLarge], []],
  ['{ name = "work" }', [ofSmall, ofLarge], []],
  // Whether all spans of the trace would meet it can't be known.
  ['{} | count() > 19', [ofSmall, ofLarge], [large]],
  ['{} | count() > 20', [], [large]],
])('%s marks a trace that is too large to be read as a whole', async (text, found, exceeded) => {
  expect(await search(text)).toEqual({ found, exceeded });
});
