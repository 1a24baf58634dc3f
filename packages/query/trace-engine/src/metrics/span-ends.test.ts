import { expect, it } from '@jest/globals';
import { PartialResults } from '@signaldb/query-kit/partial-results';
import { Cache } from '@signaldb/runtime/cache';
import { parseMetricsQuery } from '@signaldb/traceql';
import { evaluateMetrics as referenceMetrics, seededRandom } from '@signaldb/traceql/reference';
import type { SpanGroup } from '../run/span-group.ts';
import { evaluateDense } from '../testing/dense-metrics.ts';
import { epochNs, plainSpan } from '../testing/plain-span.ts';
import { storeFiles } from '../testing/store-traces.ts';
import { fileOf } from '../testing/summarize.ts';

const minuteNs = 60_000_000_000n;
const hourNs = 60n * minuteNs;
const endNs = (epochNs / hourNs + 10n) * hourNs;
const range = { startNs: endNs - 2n * minuteNs, endNs, stepNs: minuteNs };

/** A summarized file with enough equal spans for its result to be cached. They start half a minute into their minute. */
async function stored(name: string, minutesAgo: bigint, minutes: bigint) {
  const span = { name, startNs: endNs - minutesAgo * minuteNs + minuteNs / 2n, durationNs: minutes * minuteNs };
  const trace = {
    traceId: Buffer.from(name).toString('hex').padEnd(32, 'a'),
    spans: Array.from({ length: 1000 }, (_, i) => plainSpan(i + 1, span)),
  };
  const groups = await storeFiles([trace], { groups: 1, random: seededRandom(1), withSideFiles: true });
  return { trace, groups: groups.map((group) => ({ ...group, key: name })) };
}

const all = await Promise.all([
  stored('quick', 1n, 0n),
  stored('slow', 4n, 2n),
  stored('running', 2n, 5n),
  stored('ended', 20n, 10n),
  stored('hour', 63n, 60n),
  stored('longer', 62n, 90n),
]);
const newCache = () => ({ results: new PartialResults(new Cache({ bytesMax: 1 << 26 })), scope: '' });

async function evaluate(q: string, files: readonly { groups: SpanGroup[] }[], cache = newCache()) {
  const tenants = [{ groups: [], files: files.map(({ groups }) => fileOf(groups)) }];
  const query = parseMetricsQuery(q);
  return (await evaluateDense({ query, tenants, range, seriesMax: 10, exemplarsMax: 3, cache })).series;
}

const byName = '{} | count_over_time() by(name)';
const atEnd = `${byName} with(time="end")`;
const shown = (series: Awaited<ReturnType<typeof evaluate>>) =>
  series.map(({ labels, samples }) => `${labels[0]?.[1]} ${samples}`).sort();

it('counts spans at their end only if the query says so, also from one cache', async () => {
  const cache = newCache();
  const atStart = ['quick 0,0,1000', 'running 0,1000,0'];
  expect(shown(await evaluate(byName, all, cache))).toEqual(atStart);
  const series = await evaluate(atEnd, all, cache);
  expect(shown(series)).toEqual(['hour 1000,0,0', 'longer 0,1000,0', 'quick 0,0,1000', 'slow 0,1000,0']);
  expect(series.flatMap(({ exemplars }) => exemplars.map(({ value }) => value))).toEqual([1000, 1000, 1000, 1000]);
  const secondsAgo = series.map(({ exemplars }) => Number(endNs - exemplars[0]!.startNs) / 1e9);
  expect(secondsAgo).toEqual([150, 90, 30, 90]);
  expect(shown(await evaluate(`${byName} with(time="start")`, all, cache))).toEqual(atStart);
});

it('adds a long span that arrives after its step was cached', async () => {
  const cache = newCache();
  await evaluate(atEnd, all.slice(0, 4), cache);
  expect(shown(await evaluate(atEnd, all, cache))).toContain('hour 1000,0,0');
});

it.each(['{} | max_over_time(duration) by(name)', '{} | count() > 1 | rate() by(rootName)'])(
  'agrees with the reference interpreter on %s',
  async (text) => {
    const q = `${text} with(time="end")`;
    const expected = referenceMetrics(
      parseMetricsQuery(q),
      all.map(({ trace }) => trace),
      range,
    );
    expect(expected).toHaveLength(4);
    expect(shown(await evaluate(q, all))).toEqual(shown(expected));
  },
);

it('reads no row group whose spans ended before the range', async () => {
  const read = new Set<string>();
  await evaluate(
    atEnd,
    all.map(({ groups }) => ({
      groups: groups.map((group) => ({ ...group, onRead: () => void read.add(group.key) })),
    })),
  );
  expect([...read].sort()).toEqual(['hour', 'longer', 'quick', 'running', 'slow']);
});

it.each([
  ['{} | rate() with(time="middle")', 'time is "start" or "end"'],
  ['{} | rate() with(time=1)', 'time is "start" or "end"'],
  ['{} | compare({ status = error }) with(time="end")', 'at their start'],
])('rejects %s', (q, problem) => expect(() => parseMetricsQuery(q)).toThrow(problem));

it('reads a row group only once to learn that its long span has ended', async () => {
  const times = [
    { startNs: endNs - 40n * minuteNs, durationNs: 30n * minuteNs },
    { startNs: endNs - 10n * minuteNs, durationNs: 1n },
  ];
  const trace = { traceId: 'a'.repeat(32), spans: times.map((own, i) => plainSpan(i + 1, own)) };
  const [group] = await storeFiles([trace], { groups: 1, random: seededRandom(1) });
  let reads = 0;
  const files = [{ groups: [{ ...group!, onRead: () => void reads++ }] }];
  for (let i = 0; i < 3; i++) await evaluate(atEnd, files);
  expect(reads).toBe(1);
});
