// The databases of logs that the benchmark measures. Both take OTLP over HTTP.

import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { planFiles, type TableMetadata } from '@signaldb/iceberg';
import { openStore } from '@signaldb/object-store';
import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { sideFileOf } from '@signaldb/tables';
import { uncompressed } from '../kit/sender.ts';
import { committed, type System, startSystem } from '../kit/system.ts';
import { untilIdle } from '../process-usage.ts';
import { launchPeer, type PeerProcess } from '../program.ts';
import { waitFor } from '../subjects/wait-for.ts';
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

/** Both systems flush and merge at intervals of up to five seconds. */
const idleMs = 5000;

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
      await untilIdle(system, idleMs);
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
  const args = [
    ...[`-storageDataPath=${dir}`, `-httpListenAddr=${address}`, '-retentionPeriod=10y'],
    ...['-search.maxQueryDuration=5m', '-loggerLevel=FATAL'],
  ];
  const peer = await launchPeer('VictoriaLogs', program, args, `${url}/health`);
  return {
    ...peer,
    otlpUrl: `${url}/insert/opentelemetry/v1/logs`,
    async flush(lines) {
      await get(`${url}/internal/force_flush`);
      // It writes its parts from memory every five seconds.
      if (lines > 0) await untilIdle(peer, idleMs);
    },
    async compact() {
      await get(`${url}/internal/force_merge`);
      await untilIdle(peer, idleMs);
      return sum(
        [...(await get(`${url}/metrics`)).matchAll(/^vl_data_size_bytes\S* (\S+)$/gm)].map(([, bytes]) => bytes!),
      );
    },
    apiUrl: url,
    restart: () => peer.end().then(() => startVictoriaLogs(program, dir)),
    stop: () => peer.end('SIGKILL').then(() => rm(dir, { recursive: true, force: true })),
  };
}
