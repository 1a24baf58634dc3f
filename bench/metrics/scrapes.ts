// The metrics of a fleet of pods, as requests of OTLP or remote write. Each pod has 200 series: 24 counters of requests,
// 4 histograms of 15 buckets with their counts and sums, 48 other counters and 60 gauges. The same options give the same bytes.
import { WireWriter } from '@signaldb/otlp';
import { snappy } from '@signaldb/otlp-rows/testing/remote-write';
import { writeAttribute } from '../kit/wire.ts';
import { createRandom, type Random } from '../shop/random.ts';

export interface ScrapeOptions {
  readonly pods: number;
  /** How often each pod reports. */
  readonly steps: number;
  readonly startMs: number;
  readonly intervalMs: number;
  /** The share of the pods that is replaced in an hour. */
  readonly churn: number;
  /** Whether the requests are remote write 1.0, with the names and labels that the series of OTLP get. */
  readonly isRemoteWrite: boolean;
  /** Another seed gives other values. */
  readonly seed?: number;
}

export const seriesPerPod = 200;
/** A histogram is one point. */
export const pointsPerPod = 136;
const podsPerService = 10;
const podsPerRequest = 10;
const bounds = [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10];

const routes = ['/cart', '/checkout', '/products', '/search'];
const combinations = (key: string, values: readonly string[], others: readonly string[][] = [[]]): string[][] =>
  others.flatMap((other) => values.map((value) => [...other, key, value]));
const byRoute = combinations('http.route', routes);
const byState = combinations('state', ['active', 'idle', 'waiting', 'failed']);
const byRequest = combinations(
  'http.response.status_code',
  ['200', '404', '500'],
  combinations('http.request.method', ['GET', 'POST'], byRoute),
);

function attributesOf(field: number, texts: readonly string[]): Uint8Array {
  const writer = new WireWriter();
  for (let i = 0; i < texts.length; i += 2) writeAttribute(writer, field, texts[i]!, texts[i + 1]!);
  return writer.finish();
}

const byName = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]) => (a < b ? -1 : 1);

/** Attributes as sorted labels of remote write, each with its name and its encoded field. */
function labelsOf(texts: readonly string[]): [name: string, field: Uint8Array][] {
  return Array.from({ length: texts.length / 2 }, (_, i): [string, Uint8Array] => {
    const writer = new WireWriter(64);
    const name = texts[2 * i]!.replaceAll('.', '_');
    const label = writer.open(1);
    writer.bytes(1, Buffer.from(name));
    writer.bytes(2, Buffer.from(texts[2 * i + 1]!));
    writer.close(label);
    return [name, writer.finish()];
  }).sort(byName);
}

/** The series of one point, in the order of their values. */
function seriesOf(kind: Family['kind'], name: string, unit: string): string[][] {
  const base = name.replaceAll('.', '_') + ({ s: '_seconds', By: '_bytes' }[unit] ?? '');
  if (kind !== 'histogram') return [['__name__', kind === 'counter' ? `${base}_total` : base]];
  const buckets = [...bounds, '+Inf'].map((bound) => ['__name__', `${base}_bucket`, 'le', String(bound)]);
  return [...buckets, ['__name__', `${base}_count`], ['__name__', `${base}_sum`]];
}

interface Family {
  readonly kind: 'counter' | 'gauge' | 'histogram';
  readonly head: Uint8Array;
  readonly attributes: readonly Uint8Array[];
  /** The labels of each series, without those of the pod. */
  readonly labels: readonly ReturnType<typeof labelsOf>[];
}

function familyOf(kind: Family['kind'], name: string, unit: string, attributes: readonly string[][]): Family {
  const writer = new WireWriter();
  for (const [i, text] of [name, `Measures ${name}`, unit].entries()) writer.bytes(i + 1, Buffer.from(text));
  return {
    kind,
    head: writer.finish(),
    attributes: attributes.map((texts) => attributesOf(kind === 'histogram' ? 9 : 7, texts)),
    labels: attributes.flatMap((texts) => seriesOf(kind, name, unit).map((own) => labelsOf([...own, ...texts]))),
  };
}

const families = [
  familyOf('counter', 'http.server.requests', '', byRequest),
  familyOf('histogram', 'http.server.request.duration', 's', byRoute),
  ...Array.from({ length: 12 }, (_, i) => familyOf('counter', `worker${i}.tasks`, '', byState)),
  ...Array.from({ length: 15 }, (_, i) => familyOf('gauge', `pool${i}.usage`, i % 3 === 0 ? 'By' : '', byState)),
];

export const podName = (pod: number, generation = 0): string =>
  `service-${Math.floor(pod / podsPerService)}-${(pod * 7919 + 104_729 * (generation + 1)).toString(36)}-${generation}`;

/** One pod with the current values of its series. */
class Pod {
  readonly generation: number;
  readonly #resource: Uint8Array;
  readonly #labels: ReturnType<typeof labelsOf>;
  readonly #startMs: number;
  readonly #values = new Float64Array(seriesPerPod);

  constructor(pod: number, generation: number, startMs: number) {
    const name = podName(pod, generation);
    this.generation = generation;
    this.#startMs = startMs;
    const service = `service-${Math.floor(pod / podsPerService)}`;
    const attributes = [
      ...['service.name', service, 'service.instance.id', name],
      ...['k8s.pod.name', name, 'k8s.namespace.name', 'shop', 'k8s.node.name', `node-${pod % 31}`],
    ];
    this.#resource = attributesOf(1, attributes);
    this.#labels = labelsOf([...attributes, 'job', service, 'instance', name]);
  }

  /** Gives all series their next values. */
  advance(random: Random): void {
    let at = 0;
    for (const { kind, attributes } of families)
      for (let left = attributes.length; left > 0; left--) {
        if (kind === 'histogram') this.#observe(at, random);
        else this.#change(kind, at, random);
        at += kind === 'histogram' ? bounds.length + 3 : 1;
      }
  }

  /** Writes a `TimeSeries` of remote write for each series. */
  writeSeries(writer: WireWriter, timeMs: number): void {
    let at = 0;
    let below = 0;
    for (const { kind, labels } of families)
      for (const [i, own] of labels.entries()) {
        const series = writer.open(1);
        let next = 0;
        for (const [name, field] of this.#labels) {
          while (next < own.length && own[next]![0] < name) writer.raw(own[next++]![1]);
          writer.raw(field);
        }
        while (next < own.length) writer.raw(own[next++]![1]);
        const bucket = kind === 'histogram' ? i % (bounds.length + 3) : 0;
        // Buckets are cumulative.
        below = this.#values[at++]! + (bucket > 0 && bucket <= bounds.length ? below : 0);
        const sample = writer.open(2);
        writeDouble(writer, 1, below);
        writer.tag(2, 0);
        writer.varint64(timeMs | 0, Math.floor(timeMs / 2 ** 32));
        writer.close(sample);
        writer.close(series);
      }
  }

  /** Writes `ResourceMetrics` of OTLP. */
  writeResource(writer: WireWriter, timeMs: number): void {
    const request = writer.open(1);
    writer.bytes(1, this.#resource);
    const scope = writer.open(2);
    let at = 0;
    for (const { kind, head, attributes } of families) {
      const metric = writer.open(2);
      writer.raw(head);
      const data = writer.open(kind === 'gauge' ? 5 : kind === 'counter' ? 7 : 9);
      for (const own of attributes) {
        const point = writer.open(1);
        writer.raw(own);
        if (kind !== 'gauge') writeTime(writer, 2, this.#startMs);
        writeTime(writer, 3, timeMs);
        if (kind === 'histogram') this.#writeHistogram(writer, at);
        else writeDouble(writer, 4, this.#values[at]!);
        at += kind === 'histogram' ? bounds.length + 3 : 1;
        writer.close(point);
      }
      // Cumulative, and monotonic.
      if (kind !== 'gauge') writer.raw(kind === 'counter' ? cumulativeCounter : cumulativeCounter.subarray(0, 2));
      writer.close(data);
      writer.close(metric);
    }
    writer.close(scope);
    writer.close(request);
  }

  /** A third of the series change in every interval, a third seldom, and a third almost never. */
  #change(kind: 'counter' | 'gauge', at: number, random: Random): void {
    const values = this.#values;
    if (random.chance([1, 0.2, 0.01][at % 3]!))
      values[at] = Math.abs(values[at]! + (kind === 'counter' ? random.between(0, 60) : random.between(-50, 50)));
  }

  #observe(at: number, random: Random): void {
    const values = this.#values;
    const [count, sum] = [at + bounds.length + 1, at + bounds.length + 2];
    for (let left = random.between(0, 20); left > 0; left--) {
      const seconds = 0.002 * 2 ** (12.5 * random.next() * random.next());
      const bucket = bounds.findIndex((bound) => seconds <= bound);
      values[at + (bucket < 0 ? bounds.length : bucket)]!++;
      values[count]!++;
      values[sum]! += seconds;
    }
  }

  #writeHistogram(writer: WireWriter, at: number): void {
    const values = this.#values;
    const [count, sum] = [at + bounds.length + 1, at + bounds.length + 2];
    writer.tag(4, 1);
    writer.fixed64(values[count]!, 0);
    writeDouble(writer, 5, values[sum]!);
    const counts = writer.open(6);
    for (let i = at; i < count; i++) writer.fixed64(values[i]!, 0);
    writer.close(counts);
    writer.bytes(7, boundBytes);
  }
}

const cumulativeCounter = Uint8Array.of(0x10, 2, 0x18, 1);
const boundBytes = new Uint8Array(Float64Array.from(bounds).buffer);

function writeTime(writer: WireWriter, field: number, timeMs: number): void {
  // A double can't hold the nanoseconds, so the milliseconds are multiplied in two parts.
  const upper = Math.floor(timeMs / 2 ** 26) * 15_625;
  const lower = (timeMs % 2 ** 26) * 1e6;
  writer.tag(field, 1);
  writer.fixed64((lower % 2 ** 32) | 0, upper + Math.floor(lower / 2 ** 32));
}

function writeDouble(writer: WireWriter, field: number, value: number): void {
  writer.tag(field, 1);
  writer.double(value);
}

/** Yields the requests of each step. They may be sent together. Each pod reports at its own offset within the interval. */
export function* scrapes(options: ScrapeOptions): Generator<Uint8Array[]> {
  const { pods, steps, startMs, intervalMs, churn, isRemoteWrite } = options;
  const random = createRandom(options.seed ?? 26);
  const fleet: Pod[] = [];
  const writer = new WireWriter();
  for (let step = 0; step < steps; step++) {
    const requests: Uint8Array[] = [];
    const replacedShare = (churn * step * intervalMs) / 3_600_000;
    for (let pod = 0; pod < pods; pod++) {
      const timeMs = startMs + step * intervalMs + ((pod * 7919) % intervalMs);
      const generation = Math.floor(replacedShare + ((pod * 0.618) % 1));
      if (fleet[pod]?.generation !== generation) fleet[pod] = new Pod(pod, generation, timeMs - intervalMs);
      fleet[pod]!.advance(random);
      if (isRemoteWrite) fleet[pod]!.writeSeries(writer, timeMs);
      else fleet[pod]!.writeResource(writer, timeMs);
      if ((pod + 1) % podsPerRequest > 0 && pod + 1 < pods) continue;
      requests.push(isRemoteWrite ? snappy.compress(writer.written) : writer.finish());
      writer.clear();
    }
    yield requests;
  }
}
