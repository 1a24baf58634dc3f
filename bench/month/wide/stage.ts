// Runs the single process on the copies, and measures what one query or page costs it.
import { cp, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { createRestCatalogClient, writeManifestList } from '@signaldb/iceberg';
import { sendRemoteWrite } from '@signaldb/otlp-rows/testing/remote-write';
import { bytesReader } from '@signaldb/parquet';
import { postUntilAccepted } from '../../kit/sender.ts';
import { emptyDiskCache, type System, startSystem } from '../../kit/system.ts';
import { cpuOf, peakMemoryOf, untilIdle } from '../../process-usage.ts';
import { figure } from '../../report.ts';
import { storeEnvOf } from '../../slow-proxy.ts';
import { type Read, startBucket } from '../copies/bucket.ts';
import type { Original } from '../copies/original.ts';
import type { CopiedTable } from '../copies/table.ts';
import type { Signal } from '../hour/ingest.ts';
import { madeFiles } from '../hour/kept.ts';
import { arriving } from './queries.ts';

export interface StageOptions {
  /** An empty directory. */
  readonly dir: string;
  readonly tables: readonly CopiedTable[];
  readonly latencyMs: number;
  /** A directory for the CPU profiles of the server's threads. */
  readonly profile: string | undefined;
  readonly printsReads: boolean;
  readonly mayRepeat: boolean;
}

/** Returns its milliseconds, and a check of its result, which runs after the measurement. */
type Work = (system: System) => Promise<{ readonly ms: number; check(): void }>;

export interface Case {
  readonly name: string;
  /** Those whose tables it needs. */
  readonly signals: readonly Signal[];
  /** @param original that of its first signal */
  workOn(original: Original): Work;
}

export const figureTitles = ['ms', 'CPU ms', 'requests', 'MB', 'peak MiB', 'requests of the start'];

let sentRounds = 0;

/**
 * Imitates ingest during a measurement. Sends a span, a log line and a sample with the current time, and a late span
 * that started about one, two or three hours ago, in turn. So queries also meet uncommitted rows in earlier hours.
 */
async function sendRows({ otlpHttpUrl }: System): Promise<void> {
  const time = `${Date.now()}000000`;
  const resource = {
    attributes: ['service.name', 'k8s.namespace.name'].map((key) => ({ key, value: { stringValue: arriving } })),
  };
  const ids = { traceId: time.padStart(32, 'a'), spanId: time.slice(0, 16) };
  const span = { ...ids, name: arriving, startTimeUnixNano: time, endTimeUnixNano: time };
  const lateTime = `${Date.now() - (1 + (++sentRounds % 3)) * 3_500_000}000000`;
  const late = { ...span, traceId: time.padStart(32, 'b'), startTimeUnixNano: lateTime };
  const post = (signal: string, body: object) =>
    postUntilAccepted(
      `${otlpHttpUrl}/v1/${signal}`,
      { 'content-type': 'application/json' },
      Buffer.from(JSON.stringify(body)),
    );
  await post('traces', { resourceSpans: [{ resource, scopeSpans: [{ spans: [span, late] }] }] });
  await post('logs', {
    resourceLogs: [
      { resource, scopeLogs: [{ logRecords: [{ timeUnixNano: time, body: { stringValue: arriving } }] }] },
    ],
  });
  await sendRemoteWrite(otlpHttpUrl, [{ labels: { __name__: 'up', job: arriving }, samples: [[Date.now(), 1]] }]);
}

function printReads(reads: readonly Read[], tables: readonly CopiedTable[]): void {
  for (const { key, start, bytes, beganMs } of reads) {
    const title = tables.map((table) => table.titleOf(key)).find(Boolean) ?? basename(key);
    console.log(`at ${Math.round(beganMs - reads[0]!.beganMs)} ms: ${bytes} bytes from ${start} of ${title}`);
  }
}

/** Starts the bucket, and a process with 2 GiB. */
async function start({ tables, latencyMs, profile }: StageOptions, dir: string, cleanUp: AsyncDisposableStack) {
  const copyOf = async (key: string) => tables.map((table) => table.open(key)).find(Boolean);
  const bucket = cleanUp.use(await startBucket({ dir: join(dir, 'bucket'), latencyMs, copyOf }));
  const env = {
    ...storeEnvOf(bucket.port),
    SIGNALDB_MEMORY_BYTES_MAX: '2GiB',
    // Otherwise the writer would fetch 5 GB meanwhile: its copies of the last two hours, which a running one already has.
    SIGNALDB_WRITER_HOT_BYTES_MAX: '1MiB',
    SIGNALDB_WRITER_MAINTENANCE_INTERVAL_MS: '0',
  };
  // With more frequent samples, the process would never be idle.
  const nodeFlags = profile ? ['--cpu-prof', '--cpu-prof-interval=5000', `--cpu-prof-dir=${profile}`] : [];
  const system = await startSystem({ dir: join(dir, 'data'), env, nodeFlags });
  const kill = () => void system.end('SIGKILL');
  process.once('exit', kill);
  cleanUp.defer(() => system.end(profile ? 'SIGTERM' : 'SIGKILL').finally(() => process.off('exit', kill)));
  return { bucket, system };
}

/** Prepares the state from which each measurement starts. */
export async function registerTables(options: StageOptions): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  const dir = join(options.dir, 'registered');
  // The catalog would check the path of each file, which takes long. So it gets an empty list of manifests.
  const empty = Promise.resolve(
    bytesReader(await writeManifestList({ snapshotId: 1, sequenceNumber: 1, manifests: [] })),
  );
  const tables = options.tables.map((table) => ({
    ...table,
    open: (key: string) => (key.endsWith('.avro') ? empty : table.open(key)),
  }));
  const { system } = await start({ ...options, tables, latencyMs: 0, profile: undefined }, dir, cleanUp);
  const catalog = createRestCatalogClient({ uri: system.catalogUrl });
  if (!(await catalog.namespaceExists('default'))) await catalog.createNamespace('default');
  for (const { original, metadataLocation } of options.tables)
    await catalog.registerTable('default', original.table, metadataLocation);
  await system.end();
  await emptyDiskCache(system.dir);
}

async function measureOnce(options: StageOptions, work: Work) {
  await using cleanUp = new AsyncDisposableStack();
  const dir = cleanUp.adopt(join(options.dir, 'running'), (path) => rm(path, { recursive: true, maxRetries: 3 }));
  await cp(join(options.dir, 'registered'), dir, {
    recursive: true,
    filter: (path) => !basename(path).includes('ballast'),
  });
  const { bucket, system } = await start(options, dir, cleanUp);
  await sendRows(system);
  // While it preloads, the process may be waiting for the bucket.
  let readsOfStart = 0;
  for (let count = 1; count > 0 || madeFiles.pending.size > 0; readsOfStart += count) {
    await untilIdle(system, 500);
    count = bucket.take().length;
  }
  cleanUp.adopt(
    setInterval(() => sendRows(system).catch(() => {}), 1000),
    clearInterval,
  );
  const before = { reads: readsOfStart, cpu: cpuOf(system.pid).total, made: madeFiles.count };
  const { ms, check } = await work(system);
  const reads = bucket.take();
  const megabytes = reads.reduce((sum, { bytes }) => sum + bytes, 0) / 1e6;
  const cpuMs = 1000 * (cpuOf(system.pid).total - before.cpu);
  const figures = [
    figure(ms),
    figure(cpuMs),
    `${reads.length}`,
    figure(megabytes),
    figure(peakMemoryOf(system.pid) / 2 ** 20),
    `${before.reads}`,
  ];
  return { figures, reads, check, hasMadeCopies: madeFiles.count > before.made };
}

/** Returns a row of figures. The work is repeated if it had to wait for bytes of copies to be made. */
export async function measure(options: StageOptions, name: string, work: Work): Promise<string[]> {
  let run = await measureOnce(options, work);
  if (run.hasMadeCopies && options.mayRepeat) {
    console.error(`${name}, while copies were made | ${run.figures.join(' | ')}`);
    run = await measureOnce(options, work);
  }
  if (run.hasMadeCopies) run.figures[0] += ', while copies were made';
  if (options.printsReads) printReads(run.reads, options.tables);
  try {
    run.check();
  } catch (error) {
    console.log(`${name}: ${(error as Error).message.slice(0, 1000)}`);
    process.exitCode = 1;
    run.figures[0] = `failed after ${run.figures[0]}`;
  }
  console.error([name, ...run.figures].join(' | '));
  return [name, ...run.figures];
}
