// Random rows of a few services. Their times favour the borders of hours and minutes, where roll-ups divide them.
import { encodeRemoteWrite, remoteWriteHeaders, type SentSeries } from '@signaldb/otlp-rows/testing/remote-write';
import type { Random } from '../../../bench/shop/random.ts';
import type { Twins } from './twins.ts';

export const hourMs = 3_600_000;
export const services = ['cart', 'checkout', 'ledger'] as const;
/** One line in ten has this id. */
export const requestId = '7f3a9c0e51b2d846';

/** Whole hours, as Unix time in milliseconds. */
export interface Period {
  readonly startMs: number;
  readonly endMs: number;
}

export interface Rows {
  readonly resourceSpans: readonly object[];
  readonly resourceLogs: readonly object[];
  readonly series: readonly SentSeries[];
}

const listOf = <T>(length: number, make: (i: number) => T): T[] => Array.from({ length }, (_, i) => make(i));
const namespaceOf = (service: string): string => (service === 'ledger' ? 'bank' : 'shop');
const attributesOf = (values: Record<string, string | number>) =>
  Object.entries(values).map(([key, value]) => ({
    key,
    value: typeof value === 'number' ? { intValue: value } : { stringValue: value },
  }));

/** A pod is replaced after 100 minutes. */
const podOf = (service: string, timeMs: number): string => `${service}-${Math.floor(timeMs / 6_000_000) % 1000}`;

const resourceOf = (service: string, ns: bigint) => ({
  attributes: attributesOf({
    'service.name': service,
    'k8s.namespace.name': namespaceOf(service),
    'k8s.pod.name': podOf(service, Number(ns / 1_000_000n)),
  }),
});

function timeNsIn(random: Random, { startMs, endMs }: Period): bigint {
  const unitMs = random.pick([1, 1, 1, 60_000, 300_000, hourMs]);
  const ms = unitMs * Math.floor(random.between(startMs, endMs - 1) / unitMs);
  return BigInt(ms) * 1_000_000n + BigInt(random.pick([0, 0, 1, unitMs * 1e6 - 1]));
}

function traceIn(random: Random, period: Period): object[] {
  const traceId = random.hex(16);
  let ns = timeNsIn(random, period);
  let service: string = random.pick(services);
  let spanId = '';
  return listOf(random.between(1, 4), (depth) => {
    const [resource, parentSpanId, route] = [resourceOf(service, ns), spanId, `/${random.pick(['a', 'b', 'c'], 2)}`];
    const isServer = depth % 2 === 0;
    if (!isServer) service = random.pick(services);
    if (depth > 0 && ns < BigInt(period.endMs - 10) * 1_000_000n) ns += 1_000_000n;
    spanId = random.hex(8);
    const span = {
      traceId,
      spanId,
      parentSpanId,
      name: isServer ? `GET ${route}` : 'GET',
      kind: isServer ? 2 : 3,
      startTimeUnixNano: `${ns}`,
      endTimeUnixNano: `${ns + BigInt(Math.floor(1e10 ** random.next()) - 1)}`,
      status: { code: random.pick([0, 0, 1, 2]) },
      attributes: attributesOf({
        ...(isServer ? { 'http.route': route } : { 'server.address': service }),
        'http.response.status_code': random.pick([200, 200, 500]),
      }),
    };
    return { resource, scopeSpans: [{ spans: [span] }] };
  });
}

function lineIn(random: Random, period: Period): object {
  const ns = timeNsIn(random, period);
  const text = `level=${random.pick(['info', 'warn', 'error'], 2)} id=${random.chance(0.1) ? requestId : random.hex(8)}`;
  const line = { timeUnixNano: `${ns}`, severityNumber: random.pick([0, 9, 17]), body: { stringValue: text } };
  return { resource: resourceOf(random.pick(services), ns), scopeLogs: [{ logRecords: [line] }] };
}

/** A target's series, with jitter, gaps, resets and stale markers. */
function scrapesIn(random: Random, { startMs, endMs }: Period, labels: Record<string, string>): SentSeries[] {
  const intervalMs = random.pick([30_000, 60_000]);
  const jitterMs = random.pick([0, 0, 40]);
  const samples: [number, number | 'stale'][] = [];
  let value = random.between(0, 1000);
  for (let ms = startMs + random.pick([0, 17_000]); ms < endMs; ms += intervalMs) {
    if (random.chance(0.02) || labels.__name__ === 'queue_length') value = 0;
    value += random.between(0, 40) / 4;
    samples.push([
      ms + random.between(0, jitterMs),
      random.chance((ms + intervalMs) % hourMs <= intervalMs ? 0.15 : 0.01) ? 'stale' : value,
    ]);
    if (random.chance(0.01)) ms += intervalMs * random.pick([1, 9, 70]);
  }
  return Array.from(
    Map.groupBy(samples, ([ms]) => podOf(labels.job!, ms)),
    ([pod, own]) => ({ labels: { ...labels, pod }, samples: own }),
  );
}

/** @param width the number of targets for each service. Each comes with 40 traces and 80 lines an hour */
export function rowsIn(random: Random, period: Period, width: number): Rows {
  const traces = (40 * width * (period.endMs - period.startMs)) / hourMs;
  const targets = services.flatMap((job) =>
    listOf(width, (i) => ({ job, namespace: namespaceOf(job), instance: `${i}` })),
  );
  const series = targets.flatMap((target) => [
    { __name__: 'requests_total', ...target, code: '200' },
    { __name__: 'requests_total', ...target, code: '500' },
    { __name__: 'queue_length', ...target },
  ]);
  return {
    resourceSpans: listOf(traces, () => traceIn(random, period)).flat(),
    resourceLogs: listOf(2 * traces, () => lineIn(random, period)),
    series: series.flatMap((labels) => scrapesIn(random, period, labels)),
  };
}

/** The samples of two Prometheus servers, for a counter that a single one also has. */
export const pairIn = (random: Random, period: Period): Rows => ({
  resourceSpans: [],
  resourceLogs: [],
  series: ['a', 'b'].flatMap((replica) =>
    scrapesIn(random, period, {
      __name__: 'requests_total',
      job: 'cart',
      namespace: 'shop',
      instance: '0',
      code: '200',
      prometheus_replica: replica,
    }),
  ),
});

/** A trace in each of 17 hours that maintenance leaves alone. A table with fewer files doesn't use its roll-ups of calls. */
export function futureRows(random: Random): Rows {
  const starts = listOf(17, (hour) => Date.UTC(2099, 0, 1, hour));
  const resourceSpans = starts.map((startMs) => traceIn(random, { startMs, endMs: startMs + hourMs })[0]!);
  return { resourceSpans, resourceLogs: [], series: [] };
}

/** Returns most of the rows, and some of the hour that begins at `startMs`. */
export function divide(random: Random, { resourceSpans, resourceLogs, series }: Rows, startMs: number): [Rows, Rows] {
  const all = [...resourceSpans, ...resourceLogs, ...series.flatMap(({ samples }) => samples!)];
  const timeMsOf = (row: object): number =>
    Array.isArray(row) ? row[0] : Number(/UnixNano":"(\d{13})/.exec(JSON.stringify(row))![1]);
  const few = new Set(
    all.filter((row) => random.chance(0.3) && Math.floor(timeMsOf(row) / hourMs) === startMs / hourMs),
  );
  const partOf = (has: (row: object) => boolean): Rows => ({
    resourceSpans: resourceSpans.filter(has),
    resourceLogs: resourceLogs.filter(has),
    series: series
      .map(({ labels, samples }) => ({ labels, samples: samples!.filter(has) }))
      .filter(({ samples }) => samples.length > 0),
  });
  return [partOf((row) => !few.has(row)), partOf((row) => few.has(row))];
}

export async function send(twins: Twins, { resourceSpans, resourceLogs, series }: Rows): Promise<void> {
  const json = { 'content-type': 'application/json' };
  await Promise.all([
    twins.write('/v1/traces', json, JSON.stringify({ resourceSpans })),
    twins.write('/v1/logs', json, JSON.stringify({ resourceLogs })),
    twins.write('/api/v1/write', remoteWriteHeaders[1], encodeRemoteWrite(series, 1)),
  ]);
}
