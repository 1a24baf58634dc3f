// What storms send. A request costs almost no CPU time, because most of its body is encoded and compressed beforehand.
import { constants, crc32, deflateRawSync, gzipSync } from 'node:zlib';
import { WireReader, WireWriter } from '@signaldb/otlp';
import { containerOf, encodeLines } from '../fleet/logs/lines.ts';
import { writeSample } from '../fleet/remote-write.ts';
import { compress, fill, Gap, TemplateWriter } from '../fleet/template.ts';
import { bodyOf } from '../logs/lines.ts';
import { createRandom } from '../shop/random.ts';
import type { Write } from './collector.ts';

/** The storm `all` has these. */
export const signalStormKinds = ['logs', 'label', 'panels'] as const;
/** Another tenant than the bystanders' causes these. */
const tenantStormKinds = ['load', 'upserts', 'sort', 'trace'] as const;
export const stormKinds = [...signalStormKinds, ...tenantStormKinds] as const;
export type TenantStormKind = (typeof tenantStormKinds)[number];
export type StormKind = (typeof stormKinds)[number];

/** Times are Unix times. Before `fullMs`, few connections are used, which shows the throughput without overload. */
export interface Storm {
  readonly kinds: readonly StormKind[];
  readonly namespace: string;
  readonly fromMs: number;
  readonly fullMs: number;
  readonly endMs: number;
}

/** The data of storm-thread.ts. */
export interface StormOptions {
  readonly storms: readonly Storm[];
  readonly writeUrl: string;
  readonly queryUrl: string;
  readonly flightUrl: string;
  /** A directory on the servers' disk. */
  readonly dir: string;
  readonly nodes: number;
  /** Of the storm of logs. They are divided among the Collectors. */
  readonly connections: number;
  readonly collectors: number;
  readonly viewers: number;
}

export interface StormResult {
  readonly writes: Write[];
  /** Each batch and each query, at its end. Those of one kind cost the same. */
  readonly work: { readonly kind: string; readonly atMs: number; readonly isDone: boolean }[];
  /** The rows that each table of the noisy tenant has to have. */
  readonly tableRows: Record<string, number>;
}

export const noisyTenant = 'noisy';
export const rowsPerBatch = 2000;
const floodingPods = 200;
export const floodingService = 'retrier';
export const floodingCollector = (number: number): string => `flooding-${number}`;
/** The series that gets the label `user_id`. */
export const explodingSeries = (namespace: string): Record<string, string> => ({
  __name__: 'http_requests_total',
  instance: '10.9.0.1:8080',
  job: floodingService,
  namespace,
  pod: `${floodingService}-0`,
});

/** Returns a function that encodes lines of a service with the present time. */
export function lineEncoder(namespace: string, job: string): (bodies: readonly string[]) => Uint8Array {
  const container = containerOf({ namespace, job, pod: `${job}-0`, node: floodingCollector(0) }, 'app');
  return (bodies) => {
    const nowNs = BigInt(Date.now()) * 1_000_000n;
    return encodeLines(bodies.map((body, i) => ({ timeNs: nowNs + BigInt(1000 * i), body, isError: true, container })));
  };
}

/**
 * Returns a maker of gzipped requests. For up to a second, they have the same lines from different pods, so none is a
 * duplicate. The pod's resource comes last, and continues the compressed stream.
 */
export function logFlood(namespace: string): () => Buffer {
  const random = createRandom(1);
  const service = { name: floodingService, format: 'json' } as const;
  const bodies = Array.from({ length: rowsPerBatch - 1 }, () => bodyOf(random, service, 'ERROR', Date.now()));
  const encode = lineEncoder(namespace, floodingService);
  const resources = Array.from({ length: floodingPods }, (_, i) => {
    const pod = `${floodingService}-${1000 + i}`;
    const wire = new WireWriter(512);
    wire.bytes(1, containerOf({ namespace, job: floodingService, pod, node: floodingCollector(0) }, 'app').resource);
    return wire.written;
  });
  let serial = 0;
  const encodeHead = () => {
    const request = encode([...bodies, 'an attempt has failed']);
    const reader = new WireReader(request);
    reader.tag(request.length);
    reader.length(request.length);
    reader.skip(reader.tag(request.length), request.length);
    const wire = new WireWriter(request.length + 64);
    wire.bytes(1, Buffer.concat([request.subarray(reader.pos), resources[0]!]));
    const plain = wire.written.subarray(0, -resources[0]!.length);
    const packed = gzipSync(plain, { level: 1, finishFlush: constants.Z_SYNC_FLUSH });
    return { packed, checksum: crc32(plain), bytes: plain.length, atMs: Date.now(), serial };
  };
  let head = encodeHead();
  return () => {
    if (Date.now() > head.atMs + 1000 || serial - head.serial === floodingPods) head = encodeHead();
    const last = resources[serial++ % floodingPods]!;
    const trailer = Buffer.alloc(8);
    trailer.writeUInt32LE(crc32(last, head.checksum));
    trailer.writeUInt32LE(head.bytes + last.length, 4);
    return Buffer.concat([head.packed, deflateRawSync(last), trailer]);
  };
}

/** Returns a maker of remote writes. Each has a group of users, and one sample of a bystander, as a Collector mixes them. */
export function labelFlood(namespace: string): (group: number, lane: number) => Buffer {
  const [valueGap, groupGap, laneGap] = [0, 1, 2];
  const writer = new TemplateWriter();
  /** The last label's value ends with a gap. */
  function writeSeries(labels: Record<string, string>, gap: number): void {
    const series = writer.open(1);
    const entries = Object.entries(labels);
    for (const [i, [name, text]] of entries.entries()) {
      const label = writer.open(1);
      writer.text(1, name);
      const value = writer.open(2);
      writer.raw(Buffer.from(text));
      if (i === entries.length - 1) writer.gap(Gap.double, gap);
      writer.close(value);
      writer.close(label);
    }
    writeSample(writer, valueGap, { offsetMs: 0 }, false);
    writer.close(series);
  }
  for (let user = 1; user < rowsPerBatch; user++)
    writeSeries({ ...explodingSeries(namespace), user_id: `${user}-` }, groupGap);
  writeSeries({ __name__: 'storm_neighbour', namespace: 'bystander', shard: '' }, laneGap);
  const template = compress(writer.template());
  /** The double whose bytes are these eight digits. */
  const digits = (number: number): number => Buffer.from(String(number).padStart(8, '0')).readDoubleLE();
  let count = 0;
  return (group, lane) =>
    Buffer.from(fill(template, Date.now(), Float64Array.of(++count, digits(group), digits(lane))));
}
