// Random rows of several teams. Each source states whether the selectors permit it, so no code of the server decides that.
import { RandomOtlp } from '@signaldb/otlp-rows/testing/random-otlp';
import type { SentSeries } from '@signaldb/otlp-rows/testing/remote-write';
import { lokiClient } from '../loki-client.ts';
import type { ClusterPorts } from '../ports.ts';
import { connectPrometheus } from '../prometheus-client.ts';

export const selectors = [
  '{namespace=~"shop|shop-.*"}',
  '{__name__=~"node_.*_total"}',
  '{team=~"blue|7", tier!="vault"}',
];

/** Unix time in seconds. The rows are in the two hours from here. Midnight is between them, so they aren't merged. */
export const start = Math.floor((Date.now() - 3 * 3_600_000) / 86_400_000) * 86_400 - 3600;

type Labels = Readonly<Record<string, string | number>>;

interface Source {
  readonly name: string;
  readonly resource: Labels;
  readonly isPermitted: boolean;
}

const permitted = (name: string, resource: Labels): Source => ({ name, resource, isPermitted: true });
const hidden = (name: string, resource: Labels): Source => ({ name: `secret${name}`, resource, isPermitted: false });

const usual = [
  permitted('cart', { 'k8s.namespace.name': 'shop' }),
  permitted('mail', { 'k8s.namespace.name': 'shop-dev' }),
  hidden('bank', { 'k8s.namespace.name': 'bank' }),
  hidden('prefix', { 'k8s.namespace.name': 'shopping' }),
  hidden('none', {}),
];
/** Summaries can't decide on these. Since `team` has two types, one of them is in the overflow column. */
const unusual = [
  permitted('plain', { namespace: 'shop' }),
  permitted('both', { 'k8s.namespace.name': 'shop', namespace: 'other' }),
  permitted('empty', { 'k8s.namespace.name': '', k8s_namespace_name: 'shop' }),
  permitted('blue', { team: 'blue', tier: 'web' }),
  permitted('seven', { team: 7, tier: 'web' }),
  hidden('both', { 'k8s.namespace.name': 'bank', namespace: 'shop' }),
  hidden('vault', { team: 'blue', tier: 'vault' }),
  hidden('tierless', { team: 7 }),
  hidden('eight', { team: 8, tier: 'web' }),
];

/** OTLP's JSON of attributes. */
export const attributesOf = (labels: Labels): object[] =>
  Object.entries(labels).map(([key, value]) => ({
    key,
    value: typeof value === 'string' ? { stringValue: value } : { intValue: value },
  }));

const resourceOf = ({ name, resource }: Source) => ({
  attributes: attributesOf({ 'service.name': name, 'k8s.pod.name': `${name}-0`, ...resource }),
});
const nsOf = (ms: number): string => `${ms}000000`;

/** The id of the nth trace of a load. */
export const traceIdOf = (load: number, n: number): string => `a${load}${String(n).padStart(30, '0')}`;

/** The items of a load in an hour. Two loads are enough for a summary. */
const count = 4200;

/** Each item is a span and a log record. A trace is a chain of four spans from any sources. Hidden ids begin with f. */
function itemsOf(random: RandomOtlp, load: number, sources: readonly Source[], fromMs: number) {
  let parentSpanId = '';
  return Array.from({ length: count }, (_, i) => {
    // The first trace passes through permitted and hidden sources, and the second only through a hidden one.
    const source = i < 8 ? usual[[2, 0, 3, 1][i] ?? 2]! : random.pick(sources);
    const ms = fromMs + Math.floor(i / 4) * Math.floor(12_000_000 / count) + 10 * (i % 4) + load;
    const ids = {
      traceId: traceIdOf(load, i >> 2),
      spanId: String(i + 1).padStart(16, source.isPermitted ? '0' : 'f'),
    };
    // A record's own attribute must not decide.
    const attributes = attributesOf({
      [source.name]: 'x',
      namespace: source.isPermitted ? 'bank' : 'shop',
      size: i % 7,
    });
    const isError = random.next() < 0.2;
    const events = [
      { name: 'exception', attributes: attributesOf({ 'exception.type': source.name, [source.name]: 1 }) },
    ];
    const span = {
      ...{ ...ids, attributes, name: `GET /${source.name}`, kind: 2 + (i % 2) },
      ...{ startTimeUnixNano: nsOf(ms), endTimeUnixNano: nsOf(ms + 1 + Math.floor(90 * random.next())) },
      ...(i % 4 > 0 && { parentSpanId }),
      ...(isError && { status: { code: 2 }, events }),
    };
    parentSpanId = ids.spanId;
    const line = `request by=${source.name} took=${i % 13} of_${source.name}=1`;
    const record = {
      ...ids,
      attributes,
      timeUnixNano: nsOf(ms),
      severityText: isError ? 'error' : 'info',
      body: { stringValue: line },
    };
    return { source, span, record };
  });
}

function metricsOf({ name }: Source, timesMs: readonly number[]): object[] {
  const points = (more: (ms: number) => object) => timesMs.map((ms) => ({ timeUnixNano: nsOf(ms), ...more(ms) }));
  const exemplars = (ms: number) => [{ timeUnixNano: nsOf(ms), asDouble: 1, traceId: traceIdOf(0, 0) }];
  const buckets = points((ms) => ({
    count: 3,
    sum: 4,
    explicitBounds: [1],
    bucketCounts: [1, 2],
    exemplars: exemplars(ms),
  }));
  return [
    { name: `of.${name}`, description: name, gauge: { dataPoints: points(() => ({ asInt: 1 })) } },
    { name: 'took', unit: 's', histogram: { aggregationTemporality: 2, dataPoints: buckets } },
  ];
}

/** Points of a scraper: their own label counts, and their names count as PromQL shows them. */
function scrapedOf(timesMs: readonly number[], hasHidden: boolean): object[] {
  const sum = (resource: string, name: string, labels: Labels, isMonotonic = true) => {
    const dataPoints = timesMs.map((ms) => ({ timeUnixNano: nsOf(ms), asInt: 1, attributes: attributesOf(labels) }));
    return {
      resource: { attributes: attributesOf({ 'k8s.namespace.name': resource }) },
      scopeMetrics: [
        { metrics: [{ name, unit: 'By/s', sum: { aggregationTemporality: 2, isMonotonic, dataPoints } }] },
      ],
    };
  };
  const others = [sum('shop', 'pods', { namespace: 'secret' }), sum('monitoring', 'node.secret', {}, false)];
  return [
    sum('monitoring', 'pods', { namespace: 'shop' }),
    sum('monitoring', 'node.io', {}),
    ...(hasHidden ? others : []),
  ];
}

/** Sends the rows of a load, 0 or 1, with or without the hidden ones. */
export async function sendRows(
  ports: ClusterPorts,
  headers: Readonly<Record<string, string>>,
  { seed, load, hasHidden }: { readonly seed: number; readonly load: number; readonly hasHidden: boolean },
): Promise<void> {
  const random = new RandomOtlp(seed + load);
  const isSent = ({ isPermitted }: Source): boolean => hasHidden || isPermitted;
  const items = [
    ...itemsOf(random, load, usual, 1000 * start),
    ...itemsOf(random, load + 2, [...usual, ...unusual], 1000 * (start + 3600)),
  ];
  const bySource = [...Map.groupBy(items, ({ source }) => source)].filter(([source]) => isSent(source));
  const timesMs = Array.from({ length: 29 }, (_, i) => 1000 * (start + 240 * i + 120 * load + 1));
  const ofSources = (more: (source: Source, own: typeof items) => object) =>
    bySource.map(([source, own]) => ({ resource: resourceOf(source), ...more(source, own) }));
  await sendOtlp(ports, headers, {
    traces: { resourceSpans: ofSources((_, own) => ({ scopeSpans: [{ spans: own.map(({ span }) => span) }] })) },
    logs: { resourceLogs: ofSources((_, own) => ({ scopeLogs: [{ logRecords: own.map(({ record }) => record) }] })) },
    metrics: {
      resourceMetrics: [
        ...ofSources((source) => ({ scopeMetrics: [{ metrics: metricsOf(source, timesMs) }] })),
        ...scrapedOf(timesMs, hasHidden),
      ],
    },
  });
  const labelsOf = ({ name, resource }: Source) => ({
    job: name,
    [name]: 'x',
    namespace: String(resource['k8s.namespace.name'] ?? ''),
  });
  const entries = timesMs.slice(15).map((ms) => [BigInt(nsOf(ms)), 'pushed'] as const);
  await lokiClient(ports, headers).push(usual.filter(isSent).map((source) => ({ labels: labelsOf(source), entries })));
  const samples = timesMs.map((ms) => [ms, ms / 1000 - start] as const);
  const series = usual.filter(isSent).flatMap((source): SentSeries[] => [
    {
      labels: { __name__: 'up', ...labelsOf(source) },
      samples: [
        [1000 * start + load, 1],
        [1000 * (start + 7000) + load, 1],
      ],
    },
    {
      labels: { __name__: 'orders_total', ...labelsOf(source) },
      samples,
      exemplars: [{ labels: { by: source.name }, value: 1, timeMs: timesMs[3]! }],
      metadata: { type: 'counter', help: source.name },
    },
  ]);
  const node = { labels: { __name__: 'node_cpu_seconds_total' }, samples };
  await connectPrometheus(`http://127.0.0.1:${ports.otlpHttp}`, '', headers).write([...series, node], 2);
}

/** Sends a request in OTLP's JSON for each signal. */
export async function sendOtlp(
  { otlpHttp }: ClusterPorts,
  headers: Readonly<Record<string, string>>,
  requests: Readonly<Record<string, object>>,
): Promise<void> {
  for (const [signal, request] of Object.entries(requests)) {
    const options = {
      method: 'POST',
      headers: { ...headers, 'content-type': 'application/json' },
      body: JSON.stringify(request),
    };
    const response = await fetch(`http://127.0.0.1:${otlpHttp}/v1/${signal}`, options);
    const text = await response.text();
    if (!response.ok) throw new Error(`${signal}: ${response.status} ${text}`);
  }
}
