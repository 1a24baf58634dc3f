// The databases of logs that the benchmark measures. Both take OTLP over HTTP.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { planFiles, type TableMetadata } from '@signaldb/iceberg';
import { openStore } from '@signaldb/object-store';
import { sideFileOf } from '@signaldb/tables';
import { uncompressed } from '../post.ts';
import { runTimeMsOf } from '../process-usage.ts';
import type { PeerProcess } from '../program.ts';
import { waitFor } from '../subjects/wait-for.ts';
import { committed, freePorts, pause, type System, startSystem } from '../system.ts';
import type { LogServer } from './ask.ts';

export interface Database extends LogServer {
  readonly otlpUrl: string;
  /** Waits until the acknowledged lines are in its files. */
  flush(lines: number): Promise<void>;
  /** Brings the files into their long-term form, and returns their bytes. */
  compact(): Promise<number>;
  /** Restarts it with the same data. Use the returned object from then on. */
  restart(options?: { readonly maintains?: boolean }): Promise<Database>;
  /** Stops it and keeps its data. */
  end(): Promise<void>;
  /** Stops it and deletes its data. */
  stop(): Promise<void>;
}

const sum = (numbers: readonly (number | string)[]): number =>
  numbers.reduce<number>((total, n) => total + Number(n), 0);

async function get(url: string): Promise<string> {
  const response = await fetch(url, { headers: uncompressed });
  const text = await response.text();
  if (!response.ok) throw new Error(`${url} answered ${response.status}: ${text.slice(0, 300)}`);
  return text;
}

/** Waits until a process has had almost nothing to do for five seconds. */
async function untilIdle(pid: number): Promise<void> {
  for (let before = -Infinity; Math.abs(runTimeMsOf(pid) - before) > 150; await pause(5000)) before = runTimeMsOf(pid);
}

async function storedBytes({ dir, catalogUrl }: System): Promise<number> {
  const store = openStore(join(dir, 'warehouse'));
  const { metadata } = JSON.parse(await get(`${catalogUrl}/v1/namespaces/default/tables/logs`)) as {
    metadata: TableMetadata;
  };
  const paths = (await planFiles({ metadata, store })).files.map(({ file }) =>
    join(dir, 'warehouse', store.keyOf(file['file-path'])),
  );
  const sizes = await Promise.all(paths.flatMap((path) => [stat(path), stat(sideFileOf(path, 'wordIndex'))]));
  return sum(sizes.map(({ size }) => size));
}

/** Starts the single process. It compacts only after a restart with `maintains`, so that ingest is measured alone. */
export async function startSignaldb(dir: string, memoryBytesMax: string | undefined): Promise<Database> {
  const env = {
    SIGNALDB_WRITER_MAINTENANCE_INTERVAL_MS: '0',
    SIGNALDB_WRITER_ALL_TABLES_INTERVAL_MS: '2000',
    SIGNALDB_QUERIER_QUERY_TIMEOUT_MS: '5m',
    ...(memoryBytesMax && { SIGNALDB_MEMORY_BYTES_MAX: memoryBytesMax }),
  };
  const databaseOf = (system: System): Database => ({
    name: 'SignalDB',
    pid: system.pid,
    otlpUrl: `${system.otlpHttpUrl}/v1/logs`,
    flush: (lines) => waitFor('the commits', async () => (await committed(system, 'logs')).rows >= lines, 1000),
    async compact() {
      await untilIdle(system.pid);
      return storedBytes(system);
    },
    apiUrl: system.tempoUrl,
    async restart({ maintains } = {}) {
      env.SIGNALDB_WRITER_MAINTENANCE_INTERVAL_MS = maintains ? '2000' : '0';
      return databaseOf(await system.restart());
    },
    end: () => system.end(),
    stop: system.stop,
  });
  return databaseOf(await startSystem({ dir, env }));
}

/** Starts VictoriaLogs with its defaults, so that only this machine can reach it. */
export async function startVictoriaLogs(program: string, folder?: string): Promise<Database & PeerProcess> {
  const dir = folder ?? (await mkdtemp(join(tmpdir(), 'signaldb-bench-victoria-logs-')));
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const url = `http://${address}`;
  const child = spawn(
    program,
    [
      ...[`-storageDataPath=${dir}`, `-httpListenAddr=${address}`, '-retentionPeriod=10y'],
      ...['-search.maxQueryDuration=5m', '-loggerLevel=FATAL'],
    ],
    { stdio: ['ignore', 'ignore', 'inherit'] },
  );
  const exit = once(child, 'exit');
  const stop = async () => {
    child.kill('SIGKILL');
    await exit;
    await rm(dir, { recursive: true, force: true });
  };
  const end = async () => {
    child.kill('SIGTERM');
    await exit;
  };
  const isReady = async () => {
    if (child.exitCode !== null) throw new Error(`VictoriaLogs has ended with the status ${child.exitCode}`);
    return (await fetch(`${url}/health`).catch(() => undefined))?.ok === true;
  };
  await waitFor('the start of VictoriaLogs', isReady).catch((error) => stop().then(() => Promise.reject(error)));
  return {
    name: 'VictoriaLogs',
    pid: child.pid!,
    otlpUrl: `${url}/insert/opentelemetry/v1/logs`,
    async flush(lines) {
      await get(`${url}/internal/force_flush`);
      // It writes its parts from memory every five seconds.
      if (lines > 0) await untilIdle(child.pid!);
    },
    async compact() {
      await get(`${url}/internal/force_merge`);
      await untilIdle(child.pid!);
      return sum(
        [...(await get(`${url}/metrics`)).matchAll(/^vl_data_size_bytes\S* (\S+)$/gm)].map(([, bytes]) => bytes!),
      );
    },
    apiUrl: url,
    end,
    restart: () => end().then(() => startVictoriaLogs(program, dir)),
    stop,
  };
}
