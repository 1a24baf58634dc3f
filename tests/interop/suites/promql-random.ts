import { deepStrictEqual, match, ok } from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { createRestCatalogClient } from '@signaldb/iceberg';
import { RandomOtlp } from '@signaldb/otlp-rows/testing/random-otlp';
import type { SentSeries } from '@signaldb/otlp-rows/testing/remote-write';
import { connectPrometheus, type PrometheusClient, prometheusClientOf } from '../../system/prometheus-client.ts';
import { until } from '../../system/until.ts';
import { prometheus3 } from '../peers.ts';
import { differenceOf } from '../prometheus/compare-answers.ts';
import { faultBehind, proveFaults } from '../prometheus/faults-of-prometheus.ts';
import { RandomQueries } from '../prometheus/random-queries.ts';
import { type Random, randomSeries } from '../prometheus/random-series.ts';
import { askQuery, type QueryTimes } from '../prometheus/results.ts';
import { withPrometheus, withSignaldb } from '../prometheus/servers.ts';
import type { SuiteContext } from '../suite.ts';

/**
 * Sends random series to SignalDB and to Prometheus, in rounds, and compares the answers to random queries. SignalDB gets
 * the samples in another order and some of them twice, and commits and compacts them meanwhile. `SEED` repeats a run, and
 * `QUERIES` sets the number of queries in a round.
 */
export const name = 'promql-random';

const rounds = 10;
const roundMs = 15 * 60_000;
const writerFlags = [
  '--writer-commit-interval-ms',
  '1000',
  '--writer-maintenance-interval-ms',
  '2000',
  '--writer-compact-files-min',
  '3',
];

const between = (series: readonly SentSeries[], startMs: number, endMs: number): SentSeries[] =>
  series
    .map(({ labels, samples }) => ({ labels, samples: samples!.filter(([ms]) => ms >= startMs && ms < endMs) }))
    .filter(({ samples }) => samples.length > 0);

/** If a request has floats and histograms of one series, Prometheus reorders them and drops some, also stale markers. */
async function writeAsScrapes(client: PrometheusClient, series: readonly SentSeries[]): Promise<void> {
  for (let i = 0, left = series; left.length > 0; left = left.filter(({ samples }) => samples!.length > i)) {
    await client.write(left.map(({ labels, samples }) => ({ labels, samples: [samples![i]!] })));
    i++;
  }
}

function randomTimes(random: Random, startMs: number, endMs: number): QueryTimes {
  const unitMs = random.pick([1, 15_000]);
  const timeMs = Math.floor((startMs + random.next() * (endMs - startMs + 300_000)) / unitMs) * unitMs;
  const stepMs = random.pick([15_000, 61_500, 420_000]);
  return random.maybe(() => ({ startMs: timeMs - stepMs * random.pick([0, 3, 20]), endMs: timeMs, stepMs })) ?? timeMs;
}

/** Lists cover whole chunks in Prometheus, so they are compared without a time range. */
async function compareLists(ours: PrometheusClient, theirs: PrometheusClient, queries: RandomQueries): Promise<void> {
  const selectors = { 'match[]': [queries.selector(), queries.selector()] };
  const query = queries.query();
  for (const [path, parameters] of [
    ['series', selectors],
    ['labels', selectors],
    ['labels', {}],
    ['label/__name__/values', {}],
    ['label/U__k8s_2e_zone/values', selectors],
    ['format_query', { query }],
    // The tree has computed durations.
    ['parse_query', { query: query.replaceAll('1m+30s', '90s') }],
  ] as const) {
    const [a, b] = await Promise.all([ours.ask(path, parameters, 'GET'), theirs.ask(path, parameters, 'GET')]);
    deepStrictEqual({ path, parameters, ...a }, { path, parameters, ...b });
  }
}

export async function run(context: SuiteContext): Promise<void> {
  const { log } = context;
  const program = await prometheus3(context);
  const seed = Number(process.env.SEED ?? randomInt(2 ** 31));
  const queriesPerRound = Number(process.env.QUERIES ?? 200);
  log(`SEED=${seed}`);
  const random = new RandomOtlp(seed);
  const startMs = Date.UTC(2025, 0, 31, 23, 10);
  const series = randomSeries(random, startMs, startMs + rounds * roundMs);
  await withSignaldb(writerFlags, async ({ ports }) => {
    await withPrometheus(program, {}, (origin) =>
      proveFaults(prometheusClientOf(ports, 'faults'), connectPrometheus(origin, origin)),
    );
    await withPrometheus(program, {}, async (origin) => {
      const [ours, theirs] = [prometheusClientOf(ports), connectPrometheus(origin, origin)];
      match((await theirs.ask('status/buildinfo', {}, 'GET')).data.version, /^3\.|^$/);
      const catalog = createRestCatalogClient({ uri: `http://127.0.0.1:${ports.flowctlHttp}` });
      const operations = async () =>
        (await catalog.loadTable('default', 'metrics_gauge')).metadata.snapshots.map(
          ({ summary }) => summary.operation,
        );
      let [withSeries, differences, explained] = [0, 0, 0];
      for (let round = 0; round < rounds; round++) {
        const [fromMs, endMs] = [startMs + round * roundMs, startMs + (round + 1) * roundMs];
        if (round === rounds - 2) await until(operations, (all) => all.includes('replace'), 120_000);
        const middleMs = fromMs + random.next() * roundMs;
        await writeAsScrapes(theirs, between(series, fromMs, endMs));
        await ours.write(between(series, middleMs, endMs), 2);
        await ours.write(between(series, fromMs - random.next() * roundMs, middleMs), 1);
        const queries = new RandomQueries(random, middleMs);
        for (let left = queriesPerRound; left > 0; left--) {
          const [query, when] = [queries.query(), randomTimes(random, random.pick([startMs, fromMs]), endMs)];
          const [a, b] = await Promise.all([askQuery(ours, query, when), askQuery(theirs, query, when)]);
          const difference = differenceOf(a, b);
          const fault = difference && (await faultBehind({ query, when, ours: a, theirs: b }, theirs));
          if (fault) log(`${++explained}. fault of Prometheus (${fault}): ${query}`);
          else if (difference && differences++ < 50)
            log(`${query} at ${JSON.stringify(when)}: ${difference.slice(0, 700)}`);
          if (b.data?.result.length > 0) withSeries++;
        }
        await compareLists(ours, theirs, queries);
      }
      log(`${rounds * queriesPerRound} queries, of which ${withSeries} have results`);
      log(`${explained} differ by a fault of Prometheus, and ${differences} otherwise`);
      ok(withSeries > (rounds * queriesPerRound) / 3, 'most queries have no result');
      ok(explained <= 5 + (rounds * queriesPerRound) / 100, 'too many differences are put down to Prometheus');
      ok(differences === 0, `${differences} answers differ`);
    });
  });
}
