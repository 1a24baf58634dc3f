// The spans, log lines and series that the benchmarks of all three signals look at. All of them are in the same 50 minutes.
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ExportTraceServiceRequest } from '@signaldb/proto/opentelemetry/proto/collector/trace/v1/trace_service';
import { postUntilAccepted, protobufHeaders } from '../kit/sender.ts';
import { committed, type System, startSystem } from '../kit/system.ts';
import { logRequests } from '../logs/lines.ts';
import { pointsPerPod, scrapes, seriesPerPod } from '../metrics/scrapes.ts';
import { untilIdle } from '../process-usage.ts';
import { makeTraceRequests } from '../spans.ts';
import { waitFor } from '../subjects/wait-for.ts';

export interface Sizes {
  readonly spans: number;
  readonly lines: number;
  readonly series: number;
}

export interface StoredData extends Sizes {
  readonly fromMs: number;
  readonly toMs: number;
  readonly traceId: string;
  /** A trace of 10,000 spans. */
  readonly largeTraceId: string;
}

const seconds = 3000;
const spansPerRequest = 500;
const largeTraceSpans = 10_000;
/** The default of OpenTelemetry's SDKs. */
const metricIntervalMs = 60_000;

/** Starts the single process with the data in this folder, which stays when it stops. */
export const startIn = (folder: string, env: Readonly<Record<string, string>> = {}): Promise<System> =>
  startSystem({ env: { ...env, SIGNALDB_DATA_DIR: join(folder, 'data') } });

/**
 * Describes the data in the folder. If the folder is empty, the data is stored first. `whenStored` then gets the process
 * that has received it, and after that the files are brought into their long-term form.
 */
export async function storedIn(
  folder: string,
  sizes: Sizes,
  whenStored: (system: System, data: StoredData) => Promise<void>,
  env: Readonly<Record<string, string>> = {},
): Promise<StoredData> {
  const description = join(folder, 'stored.json');
  if (existsSync(description)) return JSON.parse(await readFile(description, 'utf8'));
  await mkdir(folder, { recursive: true });
  if ((await readdir(folder)).length > 0)
    throw new Error(`${folder} has other files than those of a complete run: name an empty directory`);
  let system = await startIn(folder, env);
  try {
    const data = await store(system, sizes);
    await whenStored(system, data);
    await system.stop();
    console.error('compacting …');
    const often = { SIGNALDB_WRITER_MAINTENANCE_INTERVAL_MS: '2000', SIGNALDB_WRITER_ALL_TABLES_INTERVAL_MS: '2000' };
    system = await startIn(folder, { ...env, ...often });
    await untilIdle(system, 5000);
    await writeFile(description, JSON.stringify(data));
    return data;
  } finally {
    await system.stop();
  }
}

type Addresses = Pick<System, 'otlpHttpUrl' | 'catalogUrl'>;

/** Sends the data, and waits until it is committed. */
export async function store(system: Addresses, sizes: Sizes): Promise<StoredData> {
  const { spans, lines, series } = sizes;
  const toMs = Date.now();
  const startMs = toMs - (seconds + 60) * 1000;
  const startNs = BigInt(startMs) * 1_000_000n;
  const requests = Math.ceil(spans / spansPerRequest);
  const traces = { requests, spansPerRequest, spansPerSecond: spans / seconds, startTimeNs: startNs };
  const [pods, steps] = [Math.ceil(series / seriesPerPod), (seconds * 1000) / metricIntervalMs];
  const largeTraceId = 'cd'.repeat(16);
  console.error('storing …');
  await send(system, 'traces', makeTraceRequests(traces));
  await send(system, 'traces', [largeTrace(largeTraceId, startNs + BigInt(seconds / 2) * 1_000_000_000n)].values());
  await send(system, 'logs', logRequests({ lines, linesPerSecond: lines / seconds, startNs }));
  for (const bodies of scrapes({ pods, steps, startMs, intervalMs: metricIntervalMs, churn: 0, isRemoteWrite: false }))
    await send(system, 'metrics', bodies.values());

  const tables = ['traces', 'logs', 'metrics_gauge', 'metrics_sum', 'metrics_histogram'];
  const rows = requests * spansPerRequest + largeTraceSpans + lines + pods * steps * pointsPerPod;
  const isCommitted = async () =>
    (await Promise.all(tables.map((table) => committed(system, table)))).reduce((sum, own) => sum + own.rows, 0) >=
    rows;
  await waitFor('the commits', isCommitted, 1000);
  const [first] = makeTraceRequests(traces);
  return { ...sizes, fromMs: toMs - 3_600_000, toMs, traceId: firstTraceId(first!), largeTraceId };
}

export function firstTraceId(request: Uint8Array): string {
  const { traceId } = ExportTraceServiceRequest.decode(request).resourceSpans[0]!.scopeSpans[0]!.spans[0]!;
  return Buffer.from(traceId).toString('hex');
}

/** Sends four requests at a time. */
async function send({ otlpHttpUrl }: Addresses, signal: string, queue: IterableIterator<Uint8Array>): Promise<void> {
  const sendEach = async () => {
    for (const body of queue) await postUntilAccepted(`${otlpHttpUrl}/v1/${signal}`, protobufHeaders, body);
  };
  await Promise.all(Array.from({ length: 4 }, sendEach));
}

/** Each span has ten children. */
function largeTrace(id: string, startNs: bigint): Uint8Array {
  const spanId = (n: number) => Buffer.from(n.toString(16).padStart(16, '0'), 'hex');
  const spans = Array.from({ length: largeTraceSpans }, (_, i) => ({
    traceId: Buffer.from(id, 'hex'),
    spanId: spanId(i + 1),
    parentSpanId: i === 0 ? Buffer.alloc(0) : spanId(Math.ceil(i / 10)),
    name: `step ${i % 50}`,
    startTimeUnixNano: startNs + BigInt(i) * 1_000_000n,
    endTimeUnixNano: startNs + BigInt(i === 0 ? largeTraceSpans + 500 : i + 500) * 1_000_000n,
  }));
  const attributes = [{ key: 'service.name', value: { value: { $case: 'stringValue' as const, value: 'batch' } } }];
  const resourceSpans = [{ resource: { attributes }, scopeSpans: [{ spans }] }];
  return ExportTraceServiceRequest.encode(ExportTraceServiceRequest.fromPartial({ resourceSpans })).finish();
}
