// Encodes the series of sources as Prometheus sends them, or a Collector with the Prometheus receiver.
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { remoteWriteHeaders } from '@signaldb/otlp-rows/testing/remote-write';
import { protobufHeaders } from '../kit/sender.ts';
import { bounds, type Family, type Labels, seriesPerHistogram } from './families.ts';
import type { Source, Target } from './source.ts';
import { compress, Gap, type Template, TemplateWriter } from './template.ts';

export interface Protocol {
  readonly headers: Readonly<Record<string, string>>;
  readonly samplesPerRequest: number;
  /** The template takes the values of the sources, one after another. With `isStale`, it has stale markers instead. */
  encode(sources: readonly Source[], isStale: boolean): Template;
  /** Compresses a filled body, if the template isn't compressed. */
  pack?(body: Buffer): Promise<Buffer>;
}

/** A source, and the position of its first value in the request. */
interface Member {
  readonly source: Source;
  readonly first: number;
}

/** Groups sources as a scrape does: by target, and then by family. */
function scrapesOf(sources: readonly Source[]): [Target, [Family, Member[]][]][] {
  let next = 0;
  const members = sources.map((source) => {
    const first = next;
    next += source.values.length;
    return { source, first };
  });
  return [...Map.groupBy(members, ({ source }) => source.target)].map(([target, ofTarget]) => [
    target,
    [...Map.groupBy(ofTarget, ({ source }) => source.catalog)].flatMap(([{ families }, ofCatalog]) =>
      families.map((family): [Family, Member[]] => [family, ofCatalog]),
    ),
  ]);
}

interface Label {
  readonly name: string;
  readonly value: string;
  /** As a field of remote write 1.0. */
  readonly field: Uint8Array;
}

const sortedLabels = new WeakMap<Labels, Label[]>();
const scratch = new TemplateWriter();

/** By name and value. Most labels are on many sources. */
const knownLabels = new Map<string, Label>();

function labelOf([name, value]: [string, string]): Label {
  const key = `${name}=${value}`;
  const known = knownLabels.get(key);
  if (known) return known;
  scratch.clear();
  const start = scratch.open(1);
  scratch.text(1, name);
  scratch.text(2, value);
  scratch.close(start);
  const label = { name, value, field: Buffer.from(scratch.written) };
  knownLabels.set(key, label);
  return label;
}

function labelsOf(labels: Labels, target?: Target): Label[] {
  let sorted = sortedLabels.get(labels);
  if (sorted) return sorted;
  sorted = Object.entries(target ? { ...labels, job: target.job, instance: target.instance } : labels).map(labelOf);
  sorted.sort((a, b) => (a.name < b.name ? -1 : 1));
  sortedLabels.set(labels, sorted);
  return sorted;
}

/** Visits each series with its sorted labels, which are valid during the call. */
function eachSeries(
  sources: readonly Source[],
  visit: (labels: readonly Label[], position: number, target: Target, family: Family) => void,
): void {
  const merged: Label[] = [];
  for (const [target, families] of scrapesOf(sources))
    for (const [family, members] of families)
      for (const { source, first } of members) {
        const shared = labelsOf(source.labels, target);
        for (const [i, series] of family.series.entries()) {
          let next = 0;
          merged.length = 0;
          for (const label of labelsOf(series)) {
            while (next < shared.length && shared[next]!.name < label.name) merged.push(shared[next++]!);
            merged.push(label);
          }
          while (next < shared.length) merged.push(shared[next++]!);
          visit(merged, first + family.first + i, target, family);
        }
      }
}

export function writeSample(
  writer: TemplateWriter,
  position: number,
  { offsetMs }: Pick<Target, 'offsetMs'>,
  isStale: boolean,
): void {
  const sample = writer.open(2);
  writer.tag(1, 1);
  if (isStale) writer.fixed64(2, 0x7ff0_0000);
  else writer.gap(Gap.double, position);
  writer.tag(2, 0);
  writer.gap(Gap.timeMs, offsetMs);
  writer.close(sample);
}

/** All requests are encoded in one buffer, because large allocations cause full garbage collections. */
const requestWriter = new TemplateWriter();

function emptyWriter(): TemplateWriter {
  requestWriter.clear();
  return requestWriter;
}

function encodeVersion1(sources: readonly Source[], isStale: boolean): Template {
  const writer = emptyWriter();
  eachSeries(sources, (labels, position, target) => {
    const series = writer.open(1);
    for (const { field } of labels) writer.raw(field);
    writeSample(writer, position, target, isStale);
    writer.close(series);
  });
  return compress(writer.template());
}

const metadataTypes = { counter: 1, gauge: 2, histogram: 3 } as const;

function encodeVersion2(sources: readonly Source[], isStale: boolean): Template {
  const writer = emptyWriter();
  const symbols = new Map<string, number>();
  const define = (symbol: string) => {
    if (symbols.has(symbol)) return;
    symbols.set(symbol, symbols.size);
    writer.text(4, symbol);
  };
  define('');
  eachSeries(sources, (labels, _position, _target, { help }) => {
    for (const { name, value } of labels) {
      define(name);
      define(value);
    }
    define(help);
  });
  eachSeries(sources, (labels, position, target, { type, help }) => {
    const series = writer.open(5);
    const references = writer.open(1);
    for (const { name, value } of labels) {
      writer.varint32(symbols.get(name)!);
      writer.varint32(symbols.get(value)!);
    }
    writer.close(references);
    writeSample(writer, position, target, isStale);
    const metadata = writer.open(5);
    writer.tag(1, 0);
    writer.varint32(metadataTypes[type]);
    writer.tag(3, 0);
    writer.varint32(symbols.get(help)!);
    writer.close(metadata);
    writer.close(series);
  });
  return compress(writer.template());
}

const remoteWrite = (version: 1 | 2, versionHeader: string, encode: Protocol['encode']): Protocol => ({
  headers: { ...remoteWriteHeaders[version], 'x-prometheus-remote-write-version': versionHeader },
  samplesPerRequest: 2000,
  encode,
});

function writeAttributes(writer: TemplateWriter, field: number, labels: Labels): void {
  for (const [key, text] of Object.entries(labels)) {
    const entry = writer.open(field);
    writer.text(1, key);
    const value = writer.open(2);
    writer.text(1, text);
    writer.close(value);
    writer.close(entry);
  }
}

const encodedAttributes = new WeakMap<Labels, Uint8Array[]>();

function attributesOf(field: number, labels: Labels): Uint8Array {
  const byField = encodedAttributes.get(labels) ?? [];
  if (byField[field]) return byField[field];
  scratch.clear();
  writeAttributes(scratch, field, labels);
  byField[field] = Buffer.from(scratch.written);
  encodedAttributes.set(labels, byField);
  return byField[field];
}

const boundBytes = new Uint8Array(Float64Array.from(bounds).buffer);
const receiver = 'github.com/open-telemetry/opentelemetry-collector-contrib/receiver/prometheusreceiver';
/** By type: the field of the data, the fields that follow the points (cumulative, monotonic), and a point's fields. */
const otlpTypes = {
  gauge: { data: 5, tail: Uint8Array.of(), attributes: 7, flags: 8 },
  counter: { data: 7, tail: Uint8Array.of(0x10, 2, 0x18, 1), attributes: 7, flags: 8 },
  histogram: { data: 9, tail: Uint8Array.of(0x10, 2), attributes: 9, flags: 10 },
} as const;

function writeHistogram(writer: TemplateWriter, first: number): void {
  const count = first + bounds.length + 1;
  writer.tag(4, 1);
  writer.gap(Gap.count, count);
  writer.tag(5, 1);
  writer.gap(Gap.double, count + 1);
  const buckets = writer.open(6);
  for (let i = first; i < count; i++) writer.gap(i === first ? Gap.count : Gap.difference, i);
  writer.close(buckets);
  writer.bytes(7, boundBytes);
}

function writeMetric(writer: TemplateWriter, family: Family, members: readonly Member[], isStale: boolean): void {
  const fields = otlpTypes[family.type];
  const metric = writer.open(2);
  writer.text(1, family.name);
  writer.text(2, family.help);
  const data = writer.open(fields.data);
  for (const { source, first } of members)
    for (const [i, labels] of family.points.entries()) {
      const point = writer.open(1);
      writer.tag(3, 1);
      writer.gap(Gap.timeNs, source.target.offsetMs);
      if (family.type === 'histogram') writeHistogram(writer, first + family.first + i * seriesPerHistogram);
      else if (!isStale) {
        writer.tag(4, 1);
        writer.gap(Gap.double, first + family.first + i);
      }
      writer.raw(attributesOf(fields.attributes, labels));
      writer.raw(attributesOf(fields.attributes, source.labels));
      if (isStale) {
        writer.tag(fields.flags, 0);
        writer.varint32(1);
      }
      writer.close(point);
    }
  writer.raw(fields.tail);
  writer.close(data);
  writeAttributes(writer, 12, { 'prometheus.type': family.type });
  writer.close(metric);
}

function encodeOtlp(sources: readonly Source[], isStale: boolean): Template {
  const writer = emptyWriter();
  for (const [{ job, instance }, families] of scrapesOf(sources)) {
    const [address, port] = instance.split(':') as [string, string];
    const scrape = writer.open(1);
    const resource = writer.open(1);
    writeAttributes(writer, 1, {
      'service.name': job,
      'service.instance.id': instance,
      'server.address': address,
      'server.port': port,
      'url.scheme': 'http',
    });
    writer.close(resource);
    const metrics = writer.open(2);
    const scope = writer.open(1);
    writer.text(1, receiver);
    writer.text(2, '0.140.0');
    writer.close(scope);
    for (const [family, members] of families) writeMetric(writer, family, members, isStale);
    writer.close(metrics);
    writer.close(scrape);
  }
  const { body, gaps } = writer.template();
  return { body: Buffer.from(body), gaps };
}

export const protocols = {
  'remote-write': remoteWrite(1, '0.1.0', encodeVersion1),
  'remote-write-2': remoteWrite(2, '2.0.0', encodeVersion2),
  otlp: {
    headers: { ...protobufHeaders, 'content-encoding': 'gzip' },
    samplesPerRequest: 8192,
    encode: encodeOtlp,
    pack: (body) => promisify(gzip)(body, { level: 1 }),
  },
} as const satisfies Record<string, Protocol>;

export type ProtocolName = keyof typeof protocols;
