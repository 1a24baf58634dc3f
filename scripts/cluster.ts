// Starts the services as processes of this machine: npm run cluster -- --help
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { type Cluster, type ProcessName, type ServiceName, startCluster } from '../tests/system/cluster.ts';
import { compileServices } from '../tests/system/programs.ts';
import { readArguments } from './arguments.ts';

const usage = `npm run cluster -- [flags]

Starts flowctl, writer, acceptor, querier, router and runner as processes on this machine, and a MinIO server as their object store
where one is installed (on the PATH or in ~/.cache/signaldb/bin), else they share a directory. Ctrl-C stops them in order.
A process that ends by itself is not started again.

  --acceptors N    processes of this service; default 1. The second and later ones get free ports, which are printed
  --writers N      the same
  --queriers N     the same
  --routers N      the same
  --runners N      the same, for pipelines
  --control-planes N  nodes of the control plane, which replicate its state; default 1. Use 3 or 5
  --dir FOLDER     data; default ./data/cluster
  --store KIND     auto, minio or local; default auto
  --free-ports     any free ports instead of the known ones
  --quiet          their log from warnings on
  --help           this`;

const options = {
  acceptors: { type: 'string', default: '1' },
  writers: { type: 'string', default: '1' },
  queriers: { type: 'string', default: '1' },
  routers: { type: 'string', default: '1' },
  runners: { type: 'string', default: '1' },
  'control-planes': { type: 'string', default: '1' },
  dir: { type: 'string', default: join('data', 'cluster') },
  store: { type: 'string', default: 'auto' },
  'free-ports': { type: 'boolean', default: false },
  quiet: { type: 'boolean', default: false },
} as const;
const flags = readArguments(usage, (args) => parseArgs({ args, options }).values);
if (flags.store !== 'auto' && flags.store !== 'minio' && flags.store !== 'local') {
  console.error(`--store is auto, minio or local, not "${flags.store}".`);
  process.exit(1);
}

/** The requested number of processes of a service. */
function countOf(flag: 'acceptors' | 'writers' | 'queriers' | 'routers' | 'runners' | 'control-planes'): number {
  const count = Number(flags[flag]);
  if (Number.isSafeInteger(count) && count >= 1 && count <= countMax) return count;
  console.error(`--${flag} is a whole number from 1 to ${countMax}, not "${flags[flag]}".`);
  process.exit(1);
}
const countMax = 20;
const counts = {
  acceptors: countOf('acceptors'),
  writers: countOf('writers'),
  queriers: countOf('queriers'),
  routers: countOf('routers'),
  runners: countOf('runners'),
  controlPlanes: countOf('control-planes'),
};

const names: ProcessName[] = ['minio', 'flowctl', 'writer', 'acceptor', 'querier', 'router', 'runner'];
const print = (name: ProcessName, line: string) => console.log(`${name.padEnd(10)} | ${line}`);

let cluster: Cluster;
try {
  cluster = await startCluster({
    ...counts,
    programs: compileServices(),
    hasStopDelays: counts.acceptors > 1 || counts.routers > 1,
    dir: resolve(process.env.SIGNALDB_CALLER_DIR ?? process.cwd(), flags.dir),
    store: flags.store,
    ports: flags['free-ports'] ? 'free' : 'default',
    flags: Object.fromEntries(
      names.map((name) => [name, ['--log-format', 'text', ...(flags.quiet ? ['--log-level', 'warn'] : [])]]),
    ),
    onLine: print,
  });
} catch (error) {
  console.error((error as Error).message);
  process.exit(1);
}

/** The ports of the second and later processes of a service. */
function furtherProcesses({ processes, portsOf }: Cluster): string {
  const lines = [...processes.keys()].flatMap((name) => {
    const [, service, number] = /^(acceptor|querier|router|writer|flowctl)-(\d+)$/.exec(name) ?? [];
    if (!number) return [];
    const ports = portsOf(name);
    const listens = {
      acceptor: `OTLP gRPC ${ports.otlpGrpc}, HTTP ${ports.otlpHttp}; Flight ${ports.acceptorFlight}`,
      writer: `Flight ${ports.writerFlight}`,
      querier: `Flight ${ports.querierFlight}`,
      router: `Tempo API ${ports.routerHttp}; Flight ${ports.routerFlight}`,
      flowctl: `gRPC ${ports.flowctlGrpc}, Iceberg REST catalog ${ports.flowctlHttp}`,
    }[service as ServiceName];
    return [`  ${name.padEnd(21)} ${listens}; metrics and health ${ports.ops[service as ServiceName]}\n`];
  });
  return lines.join('');
}

let stopping: Promise<void> | undefined;
const stop = (exitCode: number) => {
  stopping ??= cluster.stop().then(() => process.exit(exitCode));
};
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => stop(0));
for (const [name, child] of cluster.processes) {
  child.exited.then((code) => {
    if (!stopping) print(name, `ended by itself (${code === null ? 'killed' : `exit code ${code}`})`);
    if ([...cluster.processes.values()].every((each) => !each.running)) stop(1);
  });
}

cluster.ready(60_000).then(
  () => {
    const { ports } = cluster;
    const pids = [...cluster.processes].map(([name, child]) => `${name} ${child.pid}`).join(', ');
    console.log(`
SignalDB runs as ${cluster.processes.size} processes (${pids}). Data: ${cluster.dir}, objects: ${cluster.store}
  Console               http://127.0.0.1:${ports.routerHttp}/
  OTLP                  gRPC 127.0.0.1:${ports.otlpGrpc}, HTTP http://127.0.0.1:${ports.otlpHttp}
  Tempo API             http://127.0.0.1:${ports.routerHttp}
  Flight and Flight SQL grpc://127.0.0.1:${ports.routerFlight}
  Iceberg REST catalog  http://127.0.0.1:${ports.flowctlHttp}
  Metrics and health    ${Object.entries(ports.ops)
    .map(([name, port]) => `${name} ${port}`)
    .join(', ')}
${furtherProcesses(cluster)}
Which writes wait to be committed, and which depend on one acceptor's disk:
  npm run signaldb -- logs list --control-plane-address grpc://127.0.0.1:${ports.flowctlGrpc}
Ctrl-C stops all of them; the data stays.
`);
  },
  (error: Error) => {
    if (!stopping) console.error(error.message);
  },
);
