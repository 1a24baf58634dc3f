// Grafana Tempo 3 as a peer: one process with a local folder, which only this machine can reach.
import { execFile } from 'node:child_process';
import { glob, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { folderBytes } from '../kit/system.ts';
import { launchPeer } from '../program.ts';
import type { Subject } from './subject.ts';
import { waitFor } from './wait-for.ts';

const loopback = '127.0.0.1';

/** Starts Tempo and waits until it is ready. Spans count as stored when their blocks are in its backend. */
export async function startTempo(program: string): Promise<Subject> {
  const { stdout } = await promisify(execFile)(program, ['-version']);
  const name = `Tempo ${/version v?(\d[\w.-]*)/.exec(stdout)?.[1] ?? ''}`.trim();
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-bench-tempo-'));
  try {
    return await start(program, name, dir);
  } catch (error) {
    await rm(dir, { recursive: true, force: true });
    throw error;
  }
}

async function start(program: string, name: string, dir: string): Promise<Subject> {
  const [http, grpc, otlp, gossip] = (await freePorts(4)) as [number, number, number, number];
  const configFile = join(dir, 'tempo.yaml');
  await writeFile(configFile, JSON.stringify(configOf(dir, { http, grpc, otlp, gossip })));
  const tempoUrl = `http://${loopback}:${http}`;
  const { pid, end } = await launchPeer(name, program, [`-config.file=${configFile}`], `${tempoUrl}/ready`);
  return {
    name,
    pid,
    otlpGrpcUrl: `http://${loopback}:${otlp}`,
    tempoUrl,
    async stored() {
      // Metrics cost CPU time, so they are read seldom.
      await waitFor(`the blocks of ${name}`, () => hasFlushed(tempoUrl, join(dir, 'blocks')), 1000);
      return folderBytes(join(dir, 'blocks'));
    },
    async restart() {
      await end('SIGTERM');
      return start(program, name, dir);
    },
    async stop() {
      await end('SIGKILL');
      await rm(dir, { recursive: true, force: true });
    },
  };
}

/** Tempo's defaults, except for addresses, folders, usage reports, and limits that would drop or hide spans. */
function configOf(dir: string, ports: Readonly<Record<'http' | 'grpc' | 'otlp' | 'gossip', number>>): object {
  // Tempo leaves spans out of a block's time range if they are older than this when they arrive.
  const slack = { ingestion_time_range_slack: '1h' };
  return {
    usage_report: { reporting_enabled: false },
    server: {
      http_listen_address: loopback,
      http_listen_port: ports.http,
      http_server_write_timeout: '5m',
      grpc_listen_address: loopback,
      grpc_listen_port: ports.grpc,
      log_level: 'warn',
    },
    memberlist: { bind_addr: [loopback], bind_port: ports.gossip, advertise_addr: loopback },
    distributor: { receivers: { otlp: { protocols: { grpc: { endpoint: `${loopback}:${ports.otlp}` } } } } },
    live_store: { wal: { path: join(dir, 'live'), ...slack }, shutdown_marker_dir: join(dir, 'marker') },
    storage: {
      trace: { backend: 'local', local: { path: join(dir, 'blocks') }, wal: { path: join(dir, 'wal'), ...slack } },
    },
    backend_scheduler: { local_work_path: join(dir, 'scheduler') },
    querier: { search: { query_timeout: '2m' } },
    overrides: { defaults: { ingestion: { rate_limit_bytes: 2e9, burst_size_bytes: 2e9, max_traces_per_user: 0 } } },
  };
}

/** Whether the blocks in the backend have as many traces as Tempo has received. */
async function hasFlushed(tempoUrl: string, blocksDir: string): Promise<boolean> {
  const metrics = await (await fetch(`${tempoUrl}/metrics`)).text();
  const metric = (name: string) => Number(new RegExp(`^tempo_live_store_${name}\\S* (\\S+)$`, 'm').exec(metrics)?.[1]);
  let traces = 0;
  for await (const file of glob('*/*/meta.json', { cwd: blocksDir })) {
    // A file that is being written is counted the next time.
    traces += Number(/"totalObjects":\s*(\d+),/.exec(await readFile(join(blocksDir, file), 'utf8'))?.[1] ?? 0);
  }
  return traces > 0 && metric('live_traces') === 0 && traces >= metric('traces_created_total');
}
