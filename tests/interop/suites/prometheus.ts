import { deepStrictEqual, doesNotMatch, match, ok } from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { connectPrometheus, prometheusClientOf } from '../../system/prometheus-client.ts';
import { until } from '../../system/until.ts';
import { debianProgram, prometheus3 } from '../peers.ts';
import { withPrometheus, withSignaldb } from '../prometheus/servers.ts';
import type { SuiteContext } from '../suite.ts';

/**
 * A real Prometheus scrapes SignalDB and writes to it, while SignalDB is killed. Then promtool has to read the same samples
 * from both. It is Debian's Prometheus 2, or with `REMOTE_WRITE=2` Prometheus 3 and version 2.0 of the protocol.
 * `PROMETHEUS` names another program.
 */
export const name = 'prometheus';

const kills = 3;

async function promtool(prometheus: string, ...args: string[]): Promise<string> {
  const program = join(dirname(prometheus), 'promtool');
  return (await promisify(execFile)(program, args, { maxBuffer: 1 << 30 })).stdout;
}

/** All samples up to a time, as a line for each series. */
async function samplesAt(program: string, url: string, seconds: number): Promise<string[]> {
  const text = await promtool(
    program,
    'query',
    'instant',
    '-o',
    'json',
    `--time=${seconds}`,
    url,
    '{job="signaldb"}[1h]',
  );
  return (JSON.parse(text) as object[]).map((series) => JSON.stringify(series)).sort();
}

export async function run(context: SuiteContext): Promise<void> {
  const { log } = context;
  const isVersion2 = process.env.REMOTE_WRITE === '2';
  const program =
    process.env.PROMETHEUS ??
    (await (isVersion2 ? prometheus3(context) : debianProgram(context, 'prometheus', 'prometheus')));
  await withSignaldb(['--writer-commit-interval-ms', '2000'], async (cluster) => {
    const { ports } = cluster;
    const url = `http://127.0.0.1:${ports.routerHttp}/prometheus`;
    const config = {
      global: { scrape_interval: '1s' },
      scrape_configs: [{ job_name: 'signaldb', static_configs: [{ targets: [`127.0.0.1:${ports.ops.acceptor}`] }] }],
      remote_write: [
        {
          url: `http://127.0.0.1:${ports.otlpHttp}/api/v1/write`,
          // With one shard, a sample's arrival proves that of all earlier ones. Large requests let it catch up.
          queue_config: { batch_send_deadline: '200ms', max_backoff: '1s', max_shards: 1, max_samples_per_send: 2500 },
          metadata_config: { send_interval: '2s' },
          ...(isVersion2 && { protobuf_message: 'io.prometheus.write.v2.Request' }),
        },
      ],
    };
    await withPrometheus(program, config, async (origin, prometheus) => {
      const [ours, theirs] = [prometheusClientOf(ports), connectPrometheus(origin, origin)];
      const numberOf = async (client: typeof ours, query: string) =>
        Number((await client.ask('query', { query })).data?.result[0]?.value[1] ?? 0);
      const moreScrapes = async (count: number) => {
        const scrapes = () => numberOf(ours, 'sum_over_time(up[1h])');
        const before = await scrapes();
        await until(scrapes, (now) => now >= before + count, 120_000);
      };
      for (let kill = 0; kill < kills; kill++) {
        await moreScrapes(3);
        await Promise.all([...cluster.processes.values()].map((each) => each.kill('SIGKILL')));
        // A scrape that fails ends all series with stale markers.
        await until(() => numberOf(theirs, '1 - up'), Boolean);
        for (const each of cluster.processes.values()) each.start();
        await cluster.ready();
      }
      await moreScrapes(2);
      const seconds = Date.now() / 1000;
      await until(
        () => numberOf(ours, 'timestamp(up)'),
        (last) => last > seconds + 3,
        120_000,
      );

      const expected = await samplesAt(program, origin, seconds);
      ok(expected.length > 50, 'Prometheus has scraped too few series');
      deepStrictEqual(await samplesAt(program, url, seconds), expected);
      const range = [`--start=${Math.floor(seconds) - 120}`, `--end=${Math.floor(seconds)}`, '--step=1s'];
      const counted = (server: string) =>
        promtool(program, 'query', 'range', ...range, server, 'count({job="signaldb"})');
      deepStrictEqual(await counted(url), await counted(origin));
      match(await promtool(program, 'query', 'series', '--match=up', url), /__name__="up"/);
      match(await promtool(program, 'query', 'labels', url, 'job'), /^signaldb$/m);
      const metric = { metric: 'process_cpu_seconds_total' };
      // In version 2.0, Prometheus sends empty metadata by default.
      if (!isVersion2) {
        const metadata = await until(
          () => ours.ask('metadata', metric, 'GET'),
          ({ data }) => metric.metric in data,
        );
        deepStrictEqual(metadata, await theirs.ask('metadata', metric, 'GET'));
      }
      doesNotMatch(prometheus.output, /non-recoverable/);
      const samples = await numberOf(ours, `sum(count_over_time(up[1h] @ ${seconds}))`);
      log(`${expected.length} series of ${samples} scrapes are equal after ${kills} kills`);
    });
  });
}
