// Compares scans through many small windows with the reference interpreter. `SEED=7 ROUNDS=20` runs other data.

import { expect, it } from '@jest/globals';
import { nsPerSecond } from '@signaldb/query-kit/time';
import { Cache } from '@signaldb/runtime/cache';
import { parseMetricsQuery, parseSearch } from '@signaldb/traceql';
import {
  evaluateMetrics,
  evaluateSearch,
  type PlainTrace,
  pickOne,
  type Random,
  seededRandom,
} from '@signaldb/traceql/reference';
import { searchTraces } from '../search/search-traces.ts';
import { attributeNames, fieldValues } from '../tags.ts';
import { evaluateDense } from '../testing/dense-metrics.ts';
import { epochNs, plainSpan, spanIdOf } from '../testing/plain-span.ts';
import { shownReference, shownResult } from '../testing/random-searches.ts';
import { storeFiles } from '../testing/store-traces.ts';
import { fileOf } from '../testing/summarize.ts';
import type { SpanFile } from './span-file.ts';
import type { SpansOfTenant } from './tenant-spans.ts';

const firstSeed = Number(process.env.SEED ?? 1);
const seeds = Array.from({ length: Number(process.env.ROUNDS ?? 1) }, (_, i) => firstSeed + i);
const [seconds, fileSeconds, traceSeconds] = [1200, 40, 30];
const at = (second: number): bigint => epochNs + BigInt(second) * nsPerSecond;

/** Most traces cross the border of a row group, and many that of a file. The first one is a job of 400 seconds. */
function randomTraces(random: Random): PlainTrace[] {
  return Array.from({ length: 150 }, (_, trace) => {
    const length = trace === 0 ? 400 : pickOne(random, [1, traceSeconds]);
    const begin = random(seconds - length);
    const spans = Array.from({ length: trace === 0 ? 9 : 1 + random(5) }, (_, i) =>
      plainSpan(i + 1, {
        ...(i > 0 && { parentSpanId: spanIdOf(1 + random(i)) }),
        name: pickOne(random, ['a', 'b', 'c']),
        status: random(20) === 0 ? 2 : 0,
        startNs: at(begin + (i === 0 ? 0 : random(length))) + BigInt(10 * trace + i),
        durationNs: i === 0 ? BigInt(length) * nsPerSecond : 1000n,
        attributes: { trace: `t${trace}`, ...(random(30) === 0 && { [`rare${trace}`]: 1n }) },
      }),
    );
    return { traceId: (trace + 1).toString(16).padStart(32, '0'), spans };
  });
}

async function storeByTime(traces: readonly PlainTrace[], random: Random): Promise<SpanFile[]> {
  const files: SpanFile[] = [];
  for (let second = 0; second < seconds; second += fileSeconds) {
    const isIn = ({ startNs }: { startNs: bigint }) => startNs >= at(second) && startNs < at(second + fileSeconds);
    const parts = traces.map((trace) => ({ ...trace, spans: trace.spans.filter(isIn) }));
    const stored = await storeFiles(parts, { groups: 1, random, rowGroupRowsMax: 6 });
    const longestNs = BigInt(Math.max(0, ...stored.map(({ rows }) => Number(rows.range('duration_ns')!.max))));
    const groups = stored.map((group) => ({ ...group, key: `${second} ${group.key}` }));
    if (groups.length > 0) files.push({ ...fileOf(groups), longestNs });
  }
  return files;
}

const searches = [
  '{}',
  '{ status = error }',
  '{ name = "a" } >> { status = error }',
  '{ name = "a" } && { name = "b" } with(ascending=true)',
  '{} | count() > 4',
  '{} | count() > 0',
  '{ name = "c" } with(order="duration")',
];
const metrics = [
  '{ status = error } | count_over_time()',
  '{ name = "a" } >> {} | count_over_time() by(name)',
  '{} | count_over_time() by(rootName)',
];

it.each(seeds)('results do not depend on the windows of a scan (seed %i)', async (seed) => {
  const random = seededRandom(seed);
  const traces = randomTraces(random);
  const all = await storeByTime(traces, random);
  const [uncommitted] = all.splice(random(all.length), 1);
  const base = { groups: await uncommitted!.groups(), files: all, placesCache: new Cache({ bytesMax: 1 << 20 }) };
  for (const isIndexed of [false, true]) {
    const tenant: SpansOfTenant = {
      ...base,
      lookAroundNs: BigInt(traceSeconds + 1) * nsPerSecond,
      windowSizes: { filesMax: 2 + random(6), rowsMax: 5 + random(30) },
      withTraces: isIndexed ? async (files) => files : undefined,
    };
    for (const text of searches) {
      const query = parseSearch(text);
      const [from, to] = [at(random(400)), at(seconds - random(400))];
      for (const limit of [1, 2, 3 + random(20), traces.length]) {
        const wantsTotal = limit === traces.length;
        const expected = evaluateSearch(query, traces, { limit, within: { from, to } });
        const options = { query: { ...query, wantsTotal }, times: { min: from, max: to }, limit, spansMax: 99 };
        const found = await searchTraces({ ...tenant, ...options });
        expect([text, found.traces.map(shownResult)]).toEqual([text, expected.map(shownReference)]);
        expect([text, found.total]).toEqual([text, wantsTotal ? expected.length : undefined]);
      }
    }
    for (const text of metrics) {
      const query = parseMetricsQuery(text);
      const range = { startNs: at(random(300)), endNs: at(seconds - random(300)), stepNs: 60n * nsPerSecond };
      const { series } = await evaluateDense({ query, tenants: [tenant], range, seriesMax: 99, exemplarsMax: 3 });
      const expected = evaluateMetrics(query, traces, range).map(({ labels, samples }) => ({ labels, samples }));
      expect([text, series]).toMatchObject([text, expected]);
    }
    const times = { min: traces[0]!.spans[0]!.startNs + 399n * nsPerSecond };
    const running = traces.flatMap(({ spans }) => spans).filter((span) => span.startNs + span.durationNs >= times.min);
    const [field] = parseSearch('{ span.trace != "" }').selected;
    const { values } = await fieldValues(field!, { ...tenant, condition: undefined, times, limit: 999 });
    expect(values.map(({ text }) => text)).toEqual(
      [...new Set(running.map(({ attributes }) => attributes.trace))].sort(),
    );
    const { names } = await attributeNames(['span'], {
      ...tenant,
      condition: parseSearch('{ name != "" }').plan.found,
      times,
    });
    expect(names.get('span')).toEqual(new Set(running.flatMap(({ attributes }) => Object.keys(attributes))));
  }
});

it('a search that ends early still evaluates the divided traces that it has passed', async () => {
  const partOf = (trace: string, span: number) => ({ traceId: trace.repeat(32), spans: [plainSpan(span)] });
  const options = { groups: 1, random: seededRandom(1) };
  const [older] = await storeFiles([partOf('a', 1)], options);
  const [newer] = await storeFiles([partOf('b', 2), partOf('a', 3)], options);
  const groups = [{ ...older!, key: 'older' }, newer!];
  const query = parseSearch('{} | count() > 0');
  const { traces } = await searchTraces({ query, groups, times: {}, limit: 1, spansMax: 1 });
  expect(traces.map(({ traceId }) => traceId)).toEqual(['a'.repeat(32)]);
});

it('a search joins the parts of traces that pause for longer than it looks around', async () => {
  const random = seededRandom(firstSeed);
  const spanAt = (id: number, name: string, second: number) =>
    plainSpan(id, { name, startNs: at(second), ...(id > 1 && { parentSpanId: spanIdOf(id - 1) }) });
  const paused = [0, 45, 90].map((begin) => [
    spanAt(1, 'send', begin),
    spanAt(2, 'wait', begin + 300),
    spanAt(3, 'work', begin + 600),
  ]);
  // More newer traces have candidates than are looked up.
  const others = Array.from({ length: 100 }, (_, i) => [spanAt(1, 'work', 800 + i)]);
  const traces = [...paused, ...others].map((spans, i) => ({ traceId: `${i + 1}`.padStart(32, '0'), spans }));
  const tenant = {
    groups: [],
    files: await storeByTime(traces, random),
    lookAroundNs: 10n * nsPerSecond,
    windowSizes: { filesMax: 1, rowsMax: 1 },
  };
  for (const [text, total] of [
    ['{ name = "send" } >> { name = "work" }', 3],
    ['{ name = "work" } << { name = "send" }', 3],
    ['{ name = "send" } && { name = "work" }', 3],
    ['{ name = "send" } !> { name = "wait" }', 0],
    ['{} | count() > 2', 3],
    ['{ trace:duration > 9m }', 3],
  ] as const) {
    const query = { ...parseSearch(text), wantsTotal: true };
    const found = await searchTraces({ ...tenant, query, times: {}, limit: 20, spansMax: 9 });
    const expected = evaluateSearch(query, traces, { limit: 20 }).map(shownReference);
    expect([text, found.total, found.traces.map(shownResult)]).toEqual([text, total, expected]);
  }
  // The first hits match only in parts, and others take their places.
  const query = parseSearch('{} | count() = 1 with(ascending=true)');
  const options = { ...tenant, times: {}, limit: 2, spansMax: 9 };
  const expected = evaluateSearch(query, traces, { limit: 2 }).map(shownReference);
  expect((await searchTraces({ ...options, query })).traces.map(shownResult)).toEqual(expected);
  const all = { ...parseSearch('{} | count() > 0'), wantsTotal: true };
  expect((await searchTraces({ ...options, query: all })).total).toBe(traces.length);
});

it('evaluates the whole traces of a few candidates in large row groups', async () => {
  const random = seededRandom(firstSeed);
  const traces = Array.from({ length: 3000 }, (_, trace) => ({
    traceId: `${trace + 1}`.padStart(32, '0'),
    spans: [1, 2, 3].map((id) =>
      plainSpan(id, {
        ...(id > 1 && { parentSpanId: spanIdOf(id - 1) }),
        name: pickOne(random, ['a', 'b']),
        status: random(100) === 0 ? 2 : 0,
        startNs: at(trace) + BigInt(id),
      }),
    ),
  }));
  const groups = await storeFiles(traces, { groups: 2, random, rowGroupRowsMax: 9000 });
  expect(Math.max(...groups.map(({ rows }) => rows.rows))).toBeGreaterThan(4096);
  for (const operator of ['>', '<<', '!>']) {
    const query = parseSearch(`{ name = "a" } ${operator} { status = error }`);
    const found = await searchTraces({ query, groups, times: {}, limit: 999, spansMax: 9 });
    expect(found.traces.length).toBeGreaterThan(10);
    expect(found.traces.map(shownResult)).toEqual(evaluateSearch(query, traces, { limit: 999 }).map(shownReference));
  }
});
