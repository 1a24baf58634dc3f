// The formats that need a cluster with a bucket: the list of divided senders, and the local copies of recent objects.
import assert from 'node:assert/strict';
import { globSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { type Cluster, startCluster } from '../../system/cluster.ts';
import { compileServices } from '../../system/programs.ts';
import { prometheusClientOf } from '../../system/prometheus-client.ts';
import { until } from '../../system/until.ts';
import { compileRelease, selectPrograms } from './checkout.ts';
import { metricTotal } from './server.ts';

const acceptors = ['acceptor', 'acceptor-2'] as const;
/** A sender with a quarter of these is divided. */
const seriesMax = 400;

async function totalOfAcceptors(cluster: Cluster, metric: string): Promise<number> {
  const totals = acceptors.map((name) =>
    metricTotal(cluster.portsOf(name).ops.acceptor, `signaldb_acceptor_${metric}_total`),
  );
  return (await Promise.all(totals)).reduce((a, b) => a + b);
}

/** Lets a release store these formats below `dir`, and checks that this code starts from them, without the bucket. */
export async function upgradeCluster(checkout: string, dir: string): Promise<void> {
  const [programs, current] = [join(dir, 'programs'), compileServices()];
  mkdirSync(dir);
  selectPrograms(programs, await compileRelease(checkout));
  const flags = { acceptor: [`--acceptor-series-max=${seriesMax}`], writer: ['--writer-commit-interval-ms=300'] };
  const cluster = await startCluster({
    dir,
    programs,
    flags,
    ports: 'free',
    store: 's3',
    acceptors: 2,
    isPatient: true,
  });
  try {
    await cluster.ready();
    const { write, ask } = prometheusClientOf({ ...cluster.ports, otlpHttp: cluster.ports.routerHttp });
    const samples = [[Date.now(), 1] as const];
    const series = Array.from({ length: seriesMax / 2 }, (_, i) => ({
      labels: { __name__: 'up', pod: `p${i}` },
      samples,
    }));
    const count = async () =>
      Number((await ask('query', { query: 'sum(count_over_time(up[30m]))' })).data?.result[0]?.value[1]);
    const untilDivided = (requests: number) =>
      until(
        () => totalOfAcceptors(cluster, 'divided_requests'),
        (total) => total === requests,
      );
    await write(series.slice(1));
    await untilDivided(1);
    await until(() => globSync(join(cluster.dataDirOf('writer'), '**/store-copies/**/*.avro')).length, Boolean);
    await cluster.stop('SIGTERM');

    selectPrograms(programs, current);
    for (const [name, service] of cluster.processes) if (name !== 's3') service.start();
    // Services don't report that they are ready while the bucket is unavailable.
    await until(
      () => count().catch(String),
      (total) => total === series.length - 1,
      120_000,
    );

    cluster.process('s3').start();
    await cluster.ready();
    // Only the list tells that the sender of so small a request is divided.
    await write(series.slice(0, 1));
    await untilDivided(1);
    assert.equal(await count(), series.length);
  } finally {
    await cluster.stop('SIGKILL');
  }
}
