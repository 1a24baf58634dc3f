// `HeadStreams` as parts of an answer. The integers are the metric of each stream, a record for each stream, the labels
// of all streams, and the name of each label. The samples follow as runs, each after its base time.
import { withCapacity } from '@signaldb/hash';
import { isBoundName } from '@signaldb/promql';
import { viewOf } from '@signaldb/query-kit';
import { signalTableOf } from '@signaldb/tables';
import { inTable, type Metric } from '../rows/metric.ts';
import type { CopyStream, CopyTarget, HeadStreams } from '../select/head-request.ts';
import { type LabelTexts, StreamDescription, type StreamSource } from '../select/stream-source.ts';
import { noLabel } from '../series-index/group-index.ts';
import { Bytes } from './bytes.ts';
import { encodePart, labelNumbers, metricNumbers, sampleBytesMax, streamsMax, usedTexts } from './part-bytes.ts';
import { SampleCopier } from './sample-copier.ts';
import { RunReader, RunWriter } from './sample-runs.ts';
import type { TableStreams } from './table-streams.ts';

/** The JSON object of such a part. */
export interface StreamsHeader
  extends Pick<TableStreams, 'metrics' | 'replicas' | 'minTimeMs'>,
    Omit<LabelTexts, 'labelNames'> {
  readonly table: string;
  /** The distinct values of `StreamDescription.replica`. */
  readonly replicaKeys: readonly string[];
  readonly streams: number;
  readonly labels: number;
}

/** The integers of a record, after two of `hashOf`. Its labels and runs begin where those of the record before end. */
const [hashesAt, replicaAt, samplesAt, labelsEndAt, runsEndAt, recordSize] = [2, 6, 7, 8, 9, 10];
const streamsPerPause = 2048;

/** Collects the streams of one part. */
class StreamsWriter {
  readonly #streams: TableStreams;
  readonly #description = new StreamDescription();
  readonly #runs: RunWriter;
  readonly #replicaKeys = new Map<string, number>();
  readonly #metrics: Int32Array;
  readonly #records: Int32Array;
  #labels = new Int32Array(16);
  #labelCount = 0;
  #count = 0;

  constructor(streams: TableStreams, capacity: number) {
    this.#streams = streams;
    this.#runs = new RunWriter(new Bytes(64 * capacity));
    this.#metrics = new Int32Array(capacity);
    this.#records = new Int32Array(recordSize * capacity);
  }

  get isFull(): boolean {
    return this.#count === this.#metrics.length || this.#runs.out.length + 4 * this.#labelCount >= sampleBytesMax;
  }

  /** Adds streams until a pause is due or the part is full. Returns the position of the next id. */
  addFrom(first: number): number {
    const { ids } = this.#streams;
    let next = first;
    for (const end = Math.min(ids.length, first + streamsPerPause); next < end && !this.isFull;)
      this.#add(ids[next++]!);
    return next;
  }

  #add(id: number): void {
    const { source, points, metricOf } = this.#streams;
    const samples = points.write(id, this.#runs);
    if (samples === 0) return;
    const records = this.#records;
    const at = recordSize * this.#count;
    this.#metrics[this.#count++] = metricOf[id]!;
    records[at] = source.hashOf(id, 0);
    records[at + 1] = source.hashOf(id, 1);
    source.describe(id, points.metricOf(id), this.#description);
    const { hashes, replica, labels, count } = this.#description;
    for (let i = 0; i < hashes.length; i++) records[at + hashesAt + i] = hashes[i]!;
    this.#labels = withCapacity(this.#labels, this.#labelCount + count);
    for (let i = 0; i < count; i++) this.#labels[this.#labelCount++] = labels[i]!;
    const keys = this.#replicaKeys;
    records[at + replicaAt] = keys.get(replica) ?? keys.set(replica, keys.size).size - 1;
    records[at + samplesAt] = samples;
    records[at + labelsEndAt] = this.#labelCount;
    records[at + runsEndAt] = this.#runs.out.length;
  }

  finish(): Uint8Array {
    const { table, metrics, replicas, minTimeMs, source } = this.#streams;
    const metricOf = metricNumbers.renumber(this.#metrics.subarray(0, this.#count));
    const labels = labelNumbers.renumber(this.#labels.subarray(0, this.#labelCount));
    const { names, values, labelNames } = usedTexts(source.texts);
    const header: StreamsHeader = {
      table,
      metrics: metricNumbers.used.map((metric) => ({ ...metrics[metric]!, help: '' })),
      replicas,
      minTimeMs,
      replicaKeys: [...this.#replicaKeys.keys()],
      names,
      values,
      streams: this.#count,
      labels: labels.length,
    };
    const { out } = this.#runs;
    const records = this.#records.subarray(0, recordSize * this.#count);
    return encodePart(header, [metricOf, records, labels, labelNames], out.bytes.subarray(0, out.length));
  }
}

/** Yields parts, and nothing when others may work. A part without streams still tells about the replicas. */
export function* encodeStreams(streams: TableStreams): Generator<Uint8Array | undefined, void> {
  const { length } = streams.ids;
  for (let next = 0; next < length;) {
    const writer = new StreamsWriter(streams, Math.min(length - next, streamsMax));
    for (next = writer.addFrom(next); next < length && !writer.isFull; next = writer.addFrom(next)) yield;
    yield writer.finish();
  }
}

/** The streams of a part. Their samples stay compressed until they are copied. */
export class ReceivedStreams implements HeadStreams, StreamSource {
  readonly ids: Int32Array;
  readonly metrics: readonly Metric[];
  readonly metricOf: Int32Array;
  readonly usedMetrics: readonly number[];
  readonly source: StreamSource = this;
  readonly replicas: HeadStreams['replicas'];
  readonly texts: LabelTexts;
  readonly #header: StreamsHeader;
  readonly #records: Int32Array;
  readonly #labels: Int32Array;
  readonly #runs: DataView;

  /** @param bytes those after the header */
  constructor(header: StreamsHeader, bytes: Uint8Array) {
    const { streams, names, values } = header;
    let at = 0;
    const nextInts = (length: number) => {
      at += 4 * length;
      return new Int32Array(bytes.buffer, bytes.byteOffset + at - 4 * length, length);
    };
    this.#header = header;
    this.metrics = header.metrics.map((metric) => inTable(header.table, metric));
    this.usedMetrics = [...header.metrics.keys()];
    this.replicas = header.replicas;
    this.metricOf = nextInts(streams);
    this.#records = nextInts(recordSize * streams);
    this.#labels = nextInts(header.labels);
    this.texts = { names, values, labelNames: nextInts(values.length) };
    this.#runs = viewOf(bytes.subarray(at));
    this.ids = new Int32Array(streams);
    for (let id = 0; id < streams; id++) this.ids[id] = id;
  }

  hashOf(id: number, half: 0 | 1): number {
    return this.#field(id, half);
  }

  describe(id: number, metric: Metric, into: StreamDescription): void {
    const first = this.#field(id - 1, labelsEndAt);
    into.count = this.#field(id, labelsEndAt) - first;
    into.reserve(into.count);
    for (let i = 0; i < into.count; i++) into.labels[i] = this.#labels[first + i]!;
    this.identify(id, metric, into);
    into.replica = this.#header.replicaKeys[this.#field(id, replicaAt)]!;
  }

  identify(id: number, _: Metric, into: StreamDescription): void {
    for (let i = 0; i < into.hashes.length; i++) into.hashes[i] = this.#field(id, hashesAt + i);
  }

  boundOf(id: number): number {
    const { names, labelNames } = this.texts;
    for (let at = this.#field(id - 1, labelsEndAt), end = this.#field(id, labelsEndAt); at < end; at++)
      if (isBoundName(names[labelNames[this.#labels[at]!]!]!)) return this.#labels[at]!;
    return noLabel;
  }

  samplesMaxOf(id: number): number {
    return this.#field(id, samplesAt);
  }

  copier(target: CopyTarget): CopyStream {
    const copier = new SampleCopier(signalTableOf(this.#header.table)!, target);
    const reader = new RunReader(this.#runs, 0);
    return (id, stream) => {
      reader.at = this.#field(id - 1, runsEndAt);
      for (const end = this.#field(id, runsEndAt); reader.at < end;) copier.copyRun(stream, reader, reader.readBase());
    };
  }

  #field(id: number, at: number): number {
    return id < 0 ? 0 : this.#records[recordSize * id + at]!;
  }
}
