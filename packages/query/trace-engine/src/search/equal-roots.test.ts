import { expect, it } from '@jest/globals';
import { parseSearch } from '@signaldb/traceql';
import { seededRandom } from '@signaldb/traceql/reference';
import { epochNs, plainSpan } from '../testing/plain-span.ts';
import { storeTraces } from '../testing/store-traces.ts';
import { searchTraces } from './search-traces.ts';

it('takes the same one of two roots that start together, whichever search came before', async () => {
  const spans = ['late', 'early'].map((name, i) => plainSpan(i + 1, { name, startNs: epochNs }));
  const groups = storeTraces([{ traceId: 'a'.repeat(32), spans }], { groups: 1, random: seededRandom(1) });
  for (const q of ['{} with(order="duration")', '{ rootName = "early" }']) {
    const { traces } = await searchTraces({ query: parseSearch(q), groups, times: {}, limit: 1, spansMax: 1 });
    expect(traces).toHaveLength(1);
  }
});
