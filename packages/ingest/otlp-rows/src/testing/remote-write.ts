// A sender of Prometheus' remote write, for tests and benchmarks.
import { createRequire } from 'node:module';
import { WireWriter } from '@signaldb/otlp';

/** An implementation other than the acceptor's. */
export const snappy: { compress(bytes: Uint8Array): Uint8Array<ArrayBuffer> } = createRequire(import.meta.url)(
  'snappyjs',
);

interface Buckets {
  readonly indexes: readonly number[];
  readonly counts: readonly number[];
}

/** A native histogram. It is sent with integers if all its counts are whole, unless `asFloats` is set. */
export interface SentHistogram {
  readonly schema: number;
  readonly bounds?: readonly number[] | undefined;
  readonly hint?: 'unknown' | 'reset' | 'not_reset' | 'gauge';
  readonly count: number;
  readonly sum: number | 'stale';
  readonly zeroThreshold?: number;
  readonly zeroCount?: number;
  readonly positive?: Buckets;
  readonly negative?: Buckets;
  readonly asFloats?: boolean;
}

/** Names and values, as an object or in turn. They are sent in this order. */
type SentLabels = Readonly<Record<string, string>> | readonly string[];

const types = ['unknown', 'counter', 'gauge', 'histogram', 'gaugehistogram', 'summary', 'info', 'stateset'] as const;

export interface SentSeries {
  readonly labels: SentLabels;
  readonly samples?: readonly (readonly [timeMs: number, value: number | 'stale' | SentHistogram, startMs?: number])[];
  readonly exemplars?: readonly { readonly labels: SentLabels; readonly value: number; readonly timeMs: number }[];
  readonly metadata?: { readonly type: (typeof types)[number]; readonly help?: string; readonly unit?: string };
}

/** The headers of a request of each version. */
export const remoteWriteHeaders = {
  1: { 'content-type': 'application/x-protobuf', 'content-encoding': 'snappy' },
  2: { 'content-type': 'application/x-protobuf;proto=io.prometheus.write.v2.Request', 'content-encoding': 'snappy' },
} as const;

const flat = (labels: SentLabels): readonly string[] =>
  Array.isArray(labels) ? labels : Object.entries(labels).flat();

class Encoder extends WireWriter {
  readonly symbols = new Map([['', 0]]);
  readonly version: 1 | 2;

  constructor(version: 1 | 2) {
    super();
    this.version = version;
  }

  message(field: number, write: () => void): void {
    const start = this.open(field);
    write();
    this.close(start);
  }

  integer(field: number | undefined, value: number): void {
    if (field !== undefined) this.tag(field, 0);
    this.varint64(value | 0, Math.floor(value / 2 ** 32) | 0);
  }

  zigzag(field: number | undefined, value: number): void {
    this.integer(field, value < 0 ? -2 * value - 1 : 2 * value);
  }

  float(field: number, value: number | 'stale'): void {
    this.tag(field, 1);
    if (value === 'stale') this.fixed64(2, 0x7ff0_0000);
    else this.double(value);
  }

  text(field: number, text: string): void {
    this.bytes(field, Buffer.from(text));
  }

  symbol(text: string): number {
    if (!this.symbols.has(text)) this.symbols.set(text, this.symbols.size);
    return this.symbols.get(text)!;
  }

  labels(labels: SentLabels): void {
    const texts = flat(labels);
    if (this.version === 2) {
      this.message(1, () => {
        for (const text of texts) this.varint32(this.symbol(text));
      });
      return;
    }
    for (let i = 0; i < texts.length; i += 2) {
      this.message(1, () => {
        this.text(1, texts[i]!);
        this.text(2, texts[i + 1]!);
      });
    }
  }

  buckets(spansField: number, { indexes, counts }: Buckets, hasFloats: boolean): void {
    for (let from = 0, to = 1; from < indexes.length; to++) {
      if (indexes[to] === indexes[to - 1]! + 1) continue;
      this.message(spansField, () => {
        this.zigzag(1, indexes[from]! - (from === 0 ? 0 : indexes[from - 1]! + 1));
        this.integer(2, to - from);
      });
      from = to;
    }
    if (counts.length === 0) return;
    this.message(spansField + (hasFloats ? 2 : 1), () => {
      for (const [i, count] of counts.entries()) {
        if (hasFloats) this.double(count);
        else this.zigzag(undefined, count - (counts[i - 1] ?? 0));
      }
    });
  }

  histogram(histogram: SentHistogram, timeMs: number, startMs: number | undefined): void {
    const none = { indexes: [], counts: [] };
    const { count, zeroCount = 0, positive = none, negative = none, bounds, hint = 'unknown' } = histogram;
    const hasFloats =
      histogram.asFloats || ![count, zeroCount, ...positive.counts, ...negative.counts].every(Number.isSafeInteger);
    if (hasFloats) this.float(2, count);
    else this.integer(1, count);
    this.float(3, histogram.sum);
    this.zigzag(4, bounds ? -53 : histogram.schema);
    this.float(5, histogram.zeroThreshold ?? 0);
    if (hasFloats) this.float(7, zeroCount);
    else this.integer(6, zeroCount);
    this.buckets(8, negative, hasFloats);
    this.buckets(11, positive, hasFloats);
    this.integer(14, ['unknown', 'reset', 'not_reset', 'gauge'].indexOf(hint));
    this.integer(15, timeMs);
    for (const bound of bounds ?? []) this.float(16, bound);
    if (startMs !== undefined) this.integer(17, startMs);
  }

  series({ labels, samples = [], exemplars = [], metadata }: SentSeries): void {
    this.labels(labels);
    for (const [timeMs, value, startMs] of samples) {
      if (typeof value === 'object')
        this.message(this.version === 1 ? 4 : 3, () => this.histogram(value, timeMs, startMs));
      else {
        this.message(2, () => {
          this.float(1, value);
          this.integer(2, timeMs);
          if (startMs !== undefined) this.integer(3, startMs);
        });
      }
    }
    for (const exemplar of exemplars) {
      this.message(this.version === 1 ? 3 : 4, () => {
        this.labels(exemplar.labels);
        this.float(2, exemplar.value);
        this.integer(3, exemplar.timeMs);
      });
    }
    if (this.version === 1 || !metadata) return;
    this.message(5, () => {
      this.integer(1, types.indexOf(metadata.type));
      this.integer(3, this.symbol(metadata.help ?? ''));
      this.integer(4, this.symbol(metadata.unit ?? ''));
    });
  }

  family({ labels, metadata }: SentSeries): void {
    if (!metadata) return;
    const texts = flat(labels);
    this.message(3, () => {
      this.integer(1, types.indexOf(metadata.type));
      this.text(2, texts[texts.indexOf('__name__') + 1]!);
      this.text(4, metadata.help ?? '');
      this.text(5, metadata.unit ?? '');
    });
  }
}

/** Encodes a request, without compression. */
export function remoteWriteProtobuf(series: readonly SentSeries[], version: 1 | 2): Uint8Array {
  const out = new Encoder(version);
  for (const each of series) out.message(version === 1 ? 1 : 5, () => out.series(each));
  if (version === 1) for (const each of series) out.family(each);
  else for (const symbol of out.symbols.keys()) out.text(4, symbol);
  return out.finish();
}

/** Encodes and compresses a request. */
export const encodeRemoteWrite = (series: readonly SentSeries[], version: 1 | 2): Uint8Array<ArrayBuffer> =>
  snappy.compress(remoteWriteProtobuf(series, version));

/** Sends a request to the acceptor at `origin`. */
export const sendRemoteWrite = (
  origin: string,
  series: readonly SentSeries[],
  version: 1 | 2 = 1,
  headers: Readonly<Record<string, string>> = {},
): Promise<Response> =>
  fetch(`${origin}/api/v1/write`, {
    method: 'POST',
    headers: { ...remoteWriteHeaders[version], ...headers },
    body: encodeRemoteWrite(series, version),
  });
