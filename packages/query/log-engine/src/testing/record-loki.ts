// `node record-loki.ts PATH_OF_LOKI` starts that Loki, runs the scripts in ../recorded/, and writes its responses into them.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { jsonPush } from '@signaldb/loki-streams/testing/push-request';
import {
  type Request,
  readScript,
  requestOf,
  type Script,
  scriptDirectory,
  scriptNames,
  showEntries,
  showError,
  showSeries,
} from './loki-script.ts';

type LabelObject = Record<string, string>;
type Sample = [seconds: number, value: string];
type Line = [ns: string, line: string, labels?: { structuredMetadata?: LabelObject; parsed?: LabelObject }];
type Result =
  | { resultType: 'streams'; result: { stream: LabelObject; values: Line[] }[] }
  | { resultType: 'vector' | 'matrix'; result: { metric: LabelObject; value?: Sample; values?: Sample[] }[] }
  | { resultType: 'scalar'; result: Sample };

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/** Loki's defaults, except that it stays on this machine and takes the scripts' old times. */
const configOf = (directory: string, httpPort: number, grpcPort: number) => ({
  analytics: { reporting_enabled: false },
  server: {
    http_listen_address: '127.0.0.1',
    http_listen_port: httpPort,
    grpc_listen_address: '127.0.0.1',
    grpc_listen_port: grpcPort,
    log_level: 'error',
  },
  memberlist: { bind_addr: ['127.0.0.1'] },
  common: {
    instance_addr: '127.0.0.1',
    path_prefix: directory,
    replication_factor: 1,
    ring: { kvstore: { store: 'inmemory' } },
  },
  storage_config: { filesystem: { directory: join(directory, 'chunks') } },
  schema_config: {
    configs: [
      {
        from: '2025-01-01',
        store: 'tsdb',
        object_store: 'filesystem',
        schema: 'v13',
        index: { prefix: 'index_', period: '24h' },
      },
    ],
  },
  ingester: {
    lifecycler: { min_ready_duration: '0s' },
    wal: { enabled: false },
    query_store_max_look_back_period: '-1ns',
  },
  querier: { query_ingesters_within: '0s' },
  limits_config: { reject_old_samples: false },
});

async function respond(origin: string, tenant: string, script: Script, request: Request): Promise<string[]> {
  const { query, startNs, endNs, stepNs, direction, limit } = request;
  const range = {
    start: `${startNs}`,
    end: `${endNs}`,
    direction,
    limit: `${limit}`,
    ...(stepNs && { step: `${Number(stepNs) / 1e9}` }),
  };
  const [path, parameters] = stepNs === 0n ? ['query', { time: `${endNs}` }] : ['query_range', range];
  const headers = { 'x-scope-orgid': tenant, 'x-loki-response-encoding-flags': 'categorize-labels' };
  const response = await fetch(`${origin}/loki/api/v1/${path}?${new URLSearchParams({ query, ...parameters })}`, {
    headers,
  });
  if (!response.ok) return showError(await response.text());
  const { data } = (await response.json()) as { data: Result };
  if (data.resultType === 'streams') {
    const entries = data.result.flatMap(({ stream, values }) =>
      values.map(([ns, line, { structuredMetadata: metadata = {}, parsed = {} } = {}]) => ({
        timeNs: BigInt(ns),
        line,
        stream,
        metadata,
        parsed,
      })),
    );
    return showEntries(entries, script, request);
  }
  const all = data.resultType === 'scalar' ? [{ metric: {}, values: [data.result], value: undefined }] : data.result;
  const sampleOf = ([seconds, value]: Sample) =>
    [
      stepNs ? Math.round(seconds * 1000) : Number(endNs / 1_000_000n),
      Number(value.replace('Inf', 'Infinity')),
    ] as const;
  return showSeries(
    all.map(({ metric, value, values = [value!] }) => ({ labels: metric, samples: new Map(values.map(sampleOf)) })),
    request,
  );
}

async function record(origin: string, name: string): Promise<void> {
  const script = readScript(name);
  const tenant = name.replace('.txt', '');
  for (const streams of script.pushes) {
    const headers = { 'x-scope-orgid': tenant, 'content-type': 'application/json' };
    const response = await fetch(`${origin}/loki/api/v1/push`, {
      method: 'POST',
      headers,
      body: String(jsonPush(streams)),
    });
    if (!response.ok) throw new Error(`Loki rejected the lines of ${name}: ${await response.text()}`);
  }
  const path = new URL(name, scriptDirectory);
  const lines: string[] = [];
  for (const line of (await readFile(path, 'utf8')).split('\n').filter((line) => !line.startsWith('  '))) {
    const request = requestOf(line);
    lines.push(line, ...(request ? await respond(origin, tenant, script, request) : []).map((text) => `  ${text}`));
  }
  await writeFile(path, lines.join('\n'));
  console.log(`${name}: ${script.cases.length} queries`);
}

const program = process.argv[2];
if (program === undefined) throw new Error('give the path of a Loki 3 program');
const directory = await mkdtemp(join(tmpdir(), 'loki-'));
const [httpPort, grpcPort] = [await freePort(), await freePort()];
const origin = `http://127.0.0.1:${httpPort}`;
await writeFile(join(directory, 'config.yaml'), JSON.stringify(configOf(directory, httpPort, grpcPort)));
const loki = spawn(program, [`-config.file=${join(directory, 'config.yaml')}`], {
  stdio: ['ignore', 'ignore', 'inherit'],
});
const exited = once(loki, 'exit');
try {
  while (!(await fetch(`${origin}/ready`).catch(() => undefined))?.ok) {
    if (loki.exitCode !== null) throw new Error('Loki has ended; its messages are above');
    await setTimeout(200);
  }
  for (const name of scriptNames) await record(origin, name);
} finally {
  loki.kill('SIGKILL');
  await exited;
  await rm(directory, { recursive: true });
}
