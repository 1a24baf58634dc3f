import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { stringify } from 'yaml';
import { type Cluster, ServiceProcess, startCluster } from '../../system/cluster.ts';
import { patientQueries } from '../../system/until.ts';

/** Runs SignalDB in one process, or in five with `PROCESSES=five`, with these flags of the writer. */
export async function withSignaldb(
  writerFlags: readonly string[],
  use: (cluster: Cluster) => Promise<void>,
): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-prometheus-'));
  const processes = process.env.PROCESSES === 'five' ? 'five' : 'one';
  const flags = { signaldb: [patientQueries, ...writerFlags], querier: [patientQueries], writer: writerFlags };
  const cluster = await startCluster({ dir, processes, ports: 'free', store: 'local', flags });
  try {
    await cluster.ready();
    await use(cluster);
  } finally {
    await cluster.stop('SIGKILL');
    await rm(dir, { recursive: true, force: true });
  }
}

/** Runs the program `prometheus` at this path. It accepts remote write, and has its experimental functions. `use` gets its origin. */
export async function withPrometheus(
  path: string,
  config: object,
  use: (origin: string, server: ServiceProcess) => Promise<void>,
  fillStorage?: (dataDir: string) => Promise<unknown>,
): Promise<void> {
  const cwd = await mkdtemp(join(tmpdir(), 'prometheus-'));
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  await writeFile(join(cwd, 'prometheus.yml'), stringify(config));
  await fillStorage?.(join(cwd, 'data'));
  const server = new ServiceProcess({
    name: 'prometheus',
    command: path,
    program: '--config.file=prometheus.yml',
    args: [
      '--storage.tsdb.path=data',
      `--web.listen-address=${address}`,
      '--web.enable-remote-write-receiver',
      '--enable-feature=promql-experimental-functions',
    ],
    cwd,
    readyUrl: `http://${address}/-/ready`,
  });
  server.start();
  try {
    await server.ready();
    await use(`http://${address}`, server);
  } finally {
    await server.kill();
    await rm(cwd, { recursive: true, force: true });
  }
}
