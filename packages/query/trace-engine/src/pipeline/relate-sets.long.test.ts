import { expect, it } from '@jest/globals';
import { QueryError } from '@signaldb/query-kit/errors';
import { parseSearch } from '@signaldb/traceql';
import { evaluateSearch, type PlainTrace, seededRandom } from '@signaldb/traceql/reference';
import { searchTraces } from '../search/search-traces.ts';
import { plainSpan, spanIdOf } from '../testing/plain-span.ts';
import { storeTraces } from '../testing/store-traces.ts';

const traceId = 'a'.repeat(32);

/** Each span is the parent of the next one. Span i has the attribute n = i mod `values`. */
const chain = (length: number, values: number): PlainTrace => ({
  traceId,
  spans: Array.from({ length }, (_, i) =>
    plainSpan(i + 1, { attributes: { n: BigInt(i % values) }, ...(i > 0 && { parentSpanId: spanIdOf(i) }) }),
  ),
});

/** Stores a trace, and gives a function that tells how many of its spans a query finds. */
function store(trace: PlainTrace): (q: string) => Promise<number> {
  const groups = storeTraces([trace], { groups: 1, random: seededRandom(1) });
  return async (q) => {
    const { traces } = await searchTraces({ query: parseSearch(q), groups, times: {}, limit: 1, spansMax: 1 });
    return traces.flatMap(({ spansets }) => spansets).reduce((sum, spanset) => sum + spanset.matched, 0);
  };
}

const operators = ['>', '<', '>>', '<<', '~'].flatMap((relation) => [relation, `!${relation}`, `&${relation}`]);

it.each(operators)('{} %s {} relates the spans of each spanset by themselves', async (operator) => {
  const query = `{} | by(.n) | {} ${operator} { .n != 1 }`;
  const tree: PlainTrace = {
    traceId,
    spans: Array.from({ length: 40 }, (_, i) =>
      plainSpan(i + 1, { attributes: { n: BigInt(i % 3) }, ...(i > 0 && { parentSpanId: spanIdOf((i + 3) >> 2) }) }),
    ),
  };
  for (const trace of [tree, chain(20, 1), chain(20, 4)]) {
    const [found] = evaluateSearch(parseSearch(query), [trace]);
    const expected = found?.spansets.reduce((sum, { spans }) => sum + spans.length, 0) ?? 0;
    expect(await store(trace)(query)).toBe(expected);
  }
});

it('relates spans within thousands of spansets of a trace', async () => {
  const matched = store(chain(12_000, 4000));
  expect(await matched('{} | by(.n) | {} >> {}')).toBe(8000);
  expect(await matched('{} | by(.n) | {} << {}')).toBe(8000);
  expect(await matched('{} | by(.n) | {} &>> {}')).toBe(12_000);
});

it('refuses to relate so many where the trace is no tree', async () => {
  const { spans } = chain(12_000, 12_000);
  const cycle: PlainTrace = { traceId, spans: [{ ...spans[0]!, parentSpanId: spanIdOf(12_000) }, ...spans.slice(1)] };
  const matched = store(cycle);
  await expect(matched('{} | by(.n) | {} >> {}')).rejects.toThrow(QueryError);
  expect(await matched('{} | by(name) | {} >> {}')).toBe(12_000);
});
