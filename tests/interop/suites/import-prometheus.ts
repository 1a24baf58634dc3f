import { deepStrictEqual, match, strictEqual } from 'node:assert/strict';
import type { SentSeries } from '@signaldb/otlp-rows/testing/remote-write';
import { startImport } from '../../system/import-command.ts';
import { connectPrometheus, prometheusClientOf } from '../../system/prometheus-client.ts';
import { until } from '../../system/until.ts';
import { prometheus3 } from '../peers.ts';
import { allSamples, countRows, createBlocks } from '../prometheus/history.ts';
import { withPrometheus, withSignaldb } from '../prometheus/servers.ts';
import type { SuiteContext } from '../suite.ts';

/** Two days of a real Prometheus are imported while the importer and SignalDB are killed. Each sample has to arrive once. */
export const name = 'import-prometheus';

const tables = ['metrics_gauge', 'metrics_sum', 'metrics_histogram', 'metrics_exponential_histogram'];

/** What OpenMetrics can't express, and more series than one read takes. */
function recentSeries(): SentSeries[] {
  const at = (minute: number) => Math.floor(Date.now() / 60_000 - 40 + minute) * 60_000;
  const histogram = {
    schema: 2,
    count: 7,
    sum: -1.5,
    zeroCount: 1,
    zeroThreshold: 0.001,
    positive: { indexes: [-2, 5], counts: [1, 3] },
    negative: { indexes: [1], counts: [2] },
  };
  const custom = { schema: -53, bounds: [1, 2.5], count: 3, sum: 4, positive: { indexes: [0, 2], counts: [1, 2] } };
  const times = Array.from({ length: 7 }, (_, i) => at(5 * i));
  return [
    {
      labels: { __name__: 'native' },
      samples: [
        [at(0), histogram],
        [at(1), { ...histogram, asFloats: true }],
        [at(2), 'stale'],
      ],
    },
    { labels: { __name__: 'custom' }, samples: [[at(0), custom]] },
    {
      labels: { __name__: 'ended.here', 'pod.name': 'a' },
      samples: [
        [at(0), Number.NaN],
        [at(1), 5e-324],
        [at(34), 'stale'],
      ],
    },
    ...Array.from({ length: 3000 }, (_, i) => ({
      labels: { __name__: i < 2500 ? 'many' : `some_${i % 5}`, id: String(i) },
      samples: times.map((time) => [time, i] as const),
    })),
  ];
}

export async function run(context: SuiteContext): Promise<void> {
  const { log } = context;
  const program = await prometheus3(context);
  let expected = 0;
  const fill = async (dataDir: string) => (expected = await createBlocks(program, dataDir));
  await withSignaldb([], (cluster) =>
    withPrometheus(
      program,
      {},
      async (origin) => {
        const [ours, theirs] = [prometheusClientOf(cluster.ports), connectPrometheus(origin, origin)];
        const recent = recentSeries();
        // Within one request, Prometheus may reorder the floats and histograms of a series, and drop the older ones.
        for (const sample of recent[0]!.samples!) await theirs.write([{ ...recent[0]!, samples: [sample] }], 2);
        await theirs.write(recent.slice(1), 2);
        expected += recent.flatMap(({ samples = [] }) => samples).length;
        const start = () =>
          startImport(cluster.dir, ['prometheus', origin, '--url', `http://127.0.0.1:${cluster.ports.routerHttp}`]);
        const reached = (share: number) =>
          until(
            () => countRows(cluster, tables),
            (rows) => rows > share * expected,
            300_000,
          );
        const killSignaldb = async () => {
          await Promise.all([...cluster.processes.values()].map((each) => each.kill()));
          for (const each of cluster.processes.values()) each.start();
          await cluster.ready();
        };
        let running = start();
        for (const [share, victims] of [
          [0.1, 'importer'],
          [0.3, 'both'],
          [0.5, 'SignalDB'],
        ] as const) {
          await Promise.race([reached(share), running.ended.then(({ output }) => Promise.reject(new Error(output)))]);
          if (victims !== 'SignalDB') running.kill();
          if (victims !== 'importer') await killSignaldb();
          if (victims !== 'SignalDB') running = start();
        }
        const { code, output } = await running.ended;
        log(output);
        strictEqual(code, 0);
        deepStrictEqual(await allSamples(ours), await allSamples(theirs));
        match(output, new RegExp(`In the source: +${expected.toLocaleString('en-US')} samples`));
        strictEqual(await countRows(cluster, tables), expected);
        // The stale marker ends the series in both.
        const ended = { query: '{"ended.here"}', time: recent[2]!.samples![2]![0] / 1000 };
        deepStrictEqual((await ours.ask('query', ended)).data.result, []);
      },
      fill,
    ),
  );
}
