// Ingests and compacts one hour of a signal at the full rate, and keeps it in a data directory of its own.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { cluster, linesBySecond, requestsOf } from '../../fleet/logs/lines.ts';
import { sendStream } from '../../fleet/send.ts';
import { postUntilAccepted, protobufHeaders } from '../../kit/sender.ts';
import { committed, type System, startSystem } from '../../kit/system.ts';
import { cpuOf, peakMemoryOf, untilIdle } from '../../process-usage.ts';
import { waitFor } from '../../subjects/wait-for.ts';
import { keptJson } from './kept.ts';
import { encodeSpans, type Shape, spansOf } from './spans.ts';

export const signals = ['traces', 'logs', 'metrics'] as const;
export type Signal = (typeof signals)[number];

/** Remote write stores all samples in one table. */
export const tableOf = (signal: Signal): string => (signal === 'metrics' ? 'metrics_gauge' : signal);

/** The rows of each minute, by a group's labels with tabs between them. */
export type Counts = Record<string, number[]>;

export interface RealHour {
  /** A Unix time in seconds, at midnight. */
  readonly start: number;
  readonly rows: number;
  /** Spans by service, name, whether they are a server's, and whether they failed. Lines by namespace, job and error. */
  readonly counts: Counts;
  readonly ingestCpuSeconds: number;
  readonly maintenanceCpuSeconds: number;
  readonly maintenancePeakBytes: number;
}

function count<K>(counts: Map<K, number[]>, key: K, minute: number, rows = 1): void {
  const minutes = counts.get(key) ?? counts.set(key, Array(60).fill(0)).get(key)!;
  minutes[minute]! += rows;
}

/** Sends the requests in order, and makes the next one meanwhile. */
async function sendAll(url: string, bodies: Iterable<Uint8Array>): Promise<void> {
  let last: Promise<void> | undefined;
  for (const body of bodies) {
    await last;
    last = postUntilAccepted(url, protobufHeaders, body);
    await nextTurn();
  }
  await last;
}

function* spanRequests(start: number, counts: Map<string, number[]>): Generator<Uint8Array> {
  const byShape = new Map<Shape, number[]>();
  for (let second = 0; second < 3600; second++) {
    const spans = spansOf(second);
    for (const { shape } of spans) count(byShape, shape, Math.floor(second / 60));
    if (second % 300 === 0) console.error(`spans: minute ${second / 60} …`);
    yield encodeSpans(spans, start + second);
  }
  for (const [{ service, name, isServer, isFailed }, minutes] of byShape)
    for (const [minute, rows] of minutes.entries())
      count(counts, [service, name, isServer, isFailed].join('\t'), minute, rows);
}

function* lineRequests(start: number, counts: Map<string, number[]>): Generator<Uint8Array> {
  let second = 0;
  for (const lines of linesBySecond(start, 3600)) {
    for (const [{ namespace, job }, own] of Map.groupBy(lines, ({ container }) => container))
      for (const [isError, { length }] of Map.groupBy(own, (line) => line.isError))
        count(counts, `${namespace}\t${job}\t${isError}`, Math.floor(second / 60), length);
    if (second % 300 === 0) console.error(`logs: minute ${second / 60} …`);
    second++;
    yield Buffer.concat([...requestsOf(lines)].map(({ body }) => body));
  }
}

async function send(system: System, signal: Signal, start: number): Promise<Pick<RealHour, 'rows' | 'counts'>> {
  if (signal === 'metrics') {
    const { samples } = await sendStream(
      { pods: cluster.pods, rounds: 120, endMs: (start + 3600) * 1000 },
      { urls: [`${system.tempoUrl}/api/v1/write`], senders: 10, connections: 32, isRealTime: false },
    );
    return { rows: samples, counts: {} };
  }
  const counts = new Map<string, number[]>();
  const requests = signal === 'traces' ? spanRequests : lineRequests;
  await sendAll(`${system.otlpHttpUrl}/v1/${signal}`, requests(start, counts));
  return { rows: [...counts.values()].flat().reduce((a, b) => a + b), counts: Object.fromEntries(counts) };
}

const memory = { SIGNALDB_MEMORY_BYTES_MAX: '4GiB' };

async function ingest(dir: string, signal: Signal) {
  const start = (Math.floor(Date.now() / 86_400_000) - 1) * 86_400;
  await rm(dir, { recursive: true, force: true });
  const env = {
    ...memory,
    SIGNALDB_WRITER_MAINTENANCE_INTERVAL_MS: '0',
    SIGNALDB_ACCEPTOR_LOG_FSYNC: 'false',
    SIGNALDB_ACCEPTOR_LOG_BYTES_MAX: '3GiB',
    SIGNALDB_ACCEPTOR_SERIES_MAX: '2000000',
    // The hour arrives several times as fast as it was recorded.
    ...(signal !== 'metrics' && { SIGNALDB_WRITER_COMMIT_INTERVAL_MS: '1s' }),
  };
  const system = await startSystem({ dir, env });
  try {
    const sent = await send(system, signal, start);
    await waitFor(
      'the commits',
      async () => (await committed(system, tableOf(signal))).rows >= sent.rows,
      1000,
      900_000,
    );
    return { start, ingestCpuSeconds: cpuOf(system.pid).total, ...sent };
  } finally {
    await system.end();
  }
}

async function compact(dir: string, signal: Signal) {
  const env = {
    ...memory,
    SIGNALDB_WRITER_MAINTENANCE_INTERVAL_MS: '3s',
    SIGNALDB_WRITER_ALL_TABLES_INTERVAL_MS: '3s',
    SIGNALDB_WRITER_SNAPSHOTS_MIN: '1',
    SIGNALDB_WRITER_SNAPSHOT_AGE_MS_MAX: '1s',
    SIGNALDB_WRITER_DELETE_GRACE_MS: '0',
  };
  const system = await startSystem({ dir, env });
  try {
    // A stalled process looks idle too.
    for (let before = -1, files = 0; files !== before; { files } = await committed(system, tableOf(signal))) {
      before = files;
      await untilIdle(system, 10_000);
    }
    return { maintenanceCpuSeconds: cpuOf(system.pid).total, maintenancePeakBytes: peakMemoryOf(system.pid) };
  } finally {
    await system.end();
  }
}

/** Describes the hour in `dir/<signal>`, after storing it if it isn't there. */
export const realHour = (dir: string, signal: Signal): Promise<RealHour> =>
  keptJson(join(dir, `${signal}.json`), async () => {
    const ingested = await keptJson(join(dir, `${signal}.ingested.json`), () => ingest(join(dir, signal), signal));
    console.error(`${signal}: compacting …`);
    return { ...(await compact(join(dir, signal), signal)), ...ingested };
  });
