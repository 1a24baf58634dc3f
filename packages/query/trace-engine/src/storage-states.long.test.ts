// No result may depend on whether spans are in memory, committed, compacted or summarized.
import { expect, it } from '@jest/globals';
import { parseMetricsQuery, parseSearch } from '@signaldb/traceql';
import { type PlainTrace, pickOne, RandomQueries, randomTrace, seededRandom } from '@signaldb/traceql/reference';
import type { SpanGroup } from './run/span-group.ts';
import { searchTraces } from './search/search-traces.ts';
import { evaluateDense } from './testing/dense-metrics.ts';
import { storeFiles, storeTraces } from './testing/store-traces.ts';
import { fileOf } from './testing/summarize.ts';

const seed = Number(process.env.SEED ?? 1);
const rounds = Number(process.env.ROUNDS ?? 1);
const second = 1_000_000_000n;
const startNs = 1_700_000_040n * second;
const random = seededRandom(seed);
const pick = <T>(...values: T[]): T => pickOne(random, values);

/** Side files need many spans that are alike. The attribute `d` has fractions, whose sum depends on rounding. */
function similarTrace(): PlainTrace {
  const { traceId, spans } = randomTrace(random, { startNs, spreadNs: 115n * second });
  return {
    traceId,
    spans: spans.map((span) => ({
      ...span,
      kind: pick(2, 3),
      name: pick('GET /', 'query'),
      status: pick(0, 0, 2),
      durationNs: BigInt(300_000_000 + random(700_000_000)),
      attributes: { ...span.attributes, ratio: random(10) / 10 },
    })),
  };
}

/** A query that side files can serve, or one whose result is sensitive to the order of spans. */
function sensitiveQuery(): string {
  const filter = pick('', 'nestedSetParent < 0', 'status = error', 'name = "query"', 'resource.service.name != "db"');
  const by = pick('', ' by(name)', ' by(resource.service.name, status)', ' by(kind)');
  const values = pick('duration', 'span.ratio');
  const counts = pick('rate()', 'count_over_time()', `histogram_over_time(${values})`);
  const others = pick(`quantile_over_time(${values}, .5, .99)`, `sum_over_time(${values})`, `avg_over_time(${values})`);
  return `{ ${filter} } | ${pick(counts + by, others + by, 'compare({ status = error }, 3)')}`;
}

it('gives the same results for spans in memory, committed, compacted and summarized', async () => {
  const queries = new RandomQueries(random);
  for (let round = 0; round < rounds; round++) {
    const traces = Array.from({ length: 1500 }, similarTrace);
    const summarized = await storeFiles(traces, { groups: 2, random, withSideFiles: true });
    for (const { summary } of summarized) expect((await summary!())!.blocks).toHaveLength(1);
    const states = Object.entries({
      memory: storeTraces(traces, { groups: 3, random }),
      committed: await storeFiles(traces, { groups: 5, random }),
      compacted: await storeFiles(traces.toReversed(), { groups: 1, random, rowGroupRowsMax: 4000 }),
      summarized,
    }).map(([state, groups]) => ({ state, groups }));
    const expectSame = async (text: string, evaluate: (groups: SpanGroup[]) => Promise<unknown>) => {
      // The first state is evaluated again at the end, from its cached selections.
      const expected = await evaluate(states[0]!.groups);
      for (const { state, groups } of states.toReversed())
        expect([seed, text, state, await evaluate(groups)]).toEqual([seed, text, state, expected]);
    };
    for (let i = 0; i < 60; i++) {
      const metrics = i % 2 === 0 ? queries.metrics() : sensitiveQuery();
      const stepNs = pick(undefined, 7n * second, 15n * second, 120n * second, 60n * second);
      const range = { startNs, endNs: startNs + pick(45n, 120n) * second, ...(stepNs && { stepNs }) };
      const options = { query: parseMetricsQuery(metrics), range, seriesMax: pick(3, 1000), exemplarsMax: 0 };
      await expectSame(metrics, (groups) => {
        const spans =
          groups === summarized ? { groups: [], files: groups.map((group) => fileOf([group])) } : { groups };
        return evaluateDense({ ...options, tenants: [{ ...spans }] });
      });
      const search = i % 10 === 0 ? `{} | ${pick('sum', 'avg')}(span.ratio) > 0.3` : queries.search();
      const query = { ...parseSearch(search), wantsTotal: pick(true, false) };
      const times = pick({}, { min: startNs + 30n * second, max: startNs + 50n * second });
      await expectSame(search, async (groups) => {
        const { traces: found, total } = await searchTraces({ query, groups, times, limit: 10, spansMax: 3 });
        return { found, total };
      });
    }
  }
}, 600_000);
