// Encodes the results of rules as requests of remote write 1.0: https://prometheus.io/docs/specs/prw/remote_write_spec/
import { WireWriter, writeLabel, writeSample } from '@signaldb/otlp';
import type { WrittenSample } from '@signaldb/rules';

type Histogram = Extract<WrittenSample['value'], object>;

/** An acceptor takes actions of up to 1 MiB. */
const requestBytesMax = 512 << 10;
const customBoundsSchema = -53;

function writeSigned(wire: WireWriter, field: number, value: number): void {
  wire.tag(field, 0);
  wire.varint32((value << 1) ^ (value >> 31));
}

function writeDoubles(wire: WireWriter, field: number, values: readonly number[]): void {
  const start = wire.open(field);
  for (const value of values) wire.double(value);
  wire.close(start);
}

/** A span is a run of neighbouring buckets. The counts follow two fields after the spans. */
function writeBuckets(wire: WireWriter, spansField: number, { indexes, counts }: Histogram['positive']): void {
  for (let from = 0, to = 1; from < indexes.length; from = to++) {
    while (indexes[to] === indexes[to - 1]! + 1) to++;
    const span = wire.open(spansField);
    writeSigned(wire, 1, indexes[from]! - (from === 0 ? 0 : indexes[from - 1]! + 1));
    wire.integerField(2, to - from);
    wire.close(span);
  }
  writeDoubles(wire, spansField + 2, counts);
}

function writeHistogram(wire: WireWriter, histogram: Histogram, timeMs: number): void {
  const start = wire.open(4);
  wire.doubleField(2, histogram.count);
  wire.doubleField(3, histogram.sum);
  writeSigned(wire, 4, histogram.bounds ? customBoundsSchema : histogram.schema);
  wire.doubleField(5, histogram.zeroThreshold);
  wire.doubleField(7, histogram.zeroCount);
  writeBuckets(wire, 8, histogram.negative);
  writeBuckets(wire, 11, histogram.positive);
  wire.integerField(15, timeMs);
  writeDoubles(wire, 16, histogram.bounds ?? []);
  wire.close(start);
}

/** The fields `labels` of a series, with a character for each byte. A rule passes the same array in each evaluation. */
const encodedLabels = new WeakMap<WrittenSample['labels'], string>();

function encodeLabels(
  wire: WireWriter,
  labels: WrittenSample['labels'],
  bytesOf: (text: string) => Uint8Array,
): string {
  wire.clear();
  for (let at = 0; at < labels.length; at += 2) writeLabel(wire, bytesOf(labels[at]!), bytesOf(labels[at + 1]!));
  const { buffer, byteOffset, length } = wire.written;
  return Buffer.from(buffer, byteOffset, length).toString('latin1');
}

/** Yields uncompressed requests that together have all samples. */
export function* writeRequests(samples: readonly WrittenSample[], timeMs: number): Generator<Uint8Array> {
  const [wire, part] = [new WireWriter(Math.min(512 * samples.length, requestBytesMax) + 4096), new WireWriter(1024)];
  // Most names and values occur in many series.
  const encoded = new Map<string, Uint8Array>();
  const bytesOf = (text: string) => encoded.get(text) ?? encoded.set(text, Buffer.from(text)).get(text)!;
  for (let i = 0; i < samples.length; i++) {
    const { labels, value } = samples[i]!;
    let known = encodedLabels.get(labels);
    if (known === undefined) {
      known = encodeLabels(part, labels, bytesOf);
      encodedLabels.set(labels, known);
    }
    const series = wire.open(1);
    wire.latin1(known);
    if (typeof value === 'object') writeHistogram(wire, value, timeMs);
    else writeSample(wire, value, timeMs);
    wire.close(series);
    if (wire.length < requestBytesMax && i < samples.length - 1) continue;
    yield wire.finish();
    wire.clear();
  }
}
