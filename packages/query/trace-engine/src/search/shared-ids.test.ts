import { expect, it } from '@jest/globals';
import { kindCodes, parseSearch } from '@signaldb/traceql';
import { evaluateSearch, seededRandom } from '@signaldb/traceql/reference';
import { epochNs, plainSpan, spanIdOf } from '../testing/plain-span.ts';
import { storeTraces } from '../testing/store-traces.ts';
import { searchTraces } from './search-traces.ts';

// Senders give the server span the client span's parent, or their common id as its parent.
const traces = [1, 2].map((parent) => ({
  traceId: String(parent).repeat(32),
  spans: [
    plainSpan(1, { name: 'root' }),
    plainSpan(2, { name: 'client', kind: kindCodes.client, parentSpanId: spanIdOf(1) }),
    plainSpan(2, { name: 'server', kind: kindCodes.server, parentSpanId: spanIdOf(parent), startNs: epochNs + 3n }),
    plainSpan(4, { name: 'child', parentSpanId: spanIdOf(2) }),
  ],
}));

it.each([
  ['{ name = "client" } > {}', 'server'],
  ['{ name = "server" } > {}', 'child'],
  ['{ name = "root" } >> {}', 'client server child'],
  ['{ name = "child" } << {}', 'root client server'],
  ['{ parent.name = "client" }', 'server'],
  ['{ span:childCount = 1 }', 'root client server'],
  ['{ nestedSetLeft = 3 && nestedSetRight = 6 }', 'server'],
])('%s takes a server span with the id of its client span for its child', async (q, names) => {
  const query = parseSearch(`${q} | select(name)`);
  const groups = storeTraces(traces, { groups: 2, random: seededRandom(1) });
  const found = await searchTraces({ query, groups, times: {}, limit: 9, spansMax: 9 });
  const answers = [...found.traces, ...evaluateSearch(query, traces)];
  const shown = answers.map(({ spansets }) => spansets[0]!.spans.map(({ name }) => name).join(' '));
  expect(shown).toEqual(Array(4).fill(names));
});
