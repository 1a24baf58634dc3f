// Prometheus' remote read, with the response type SAMPLES: https://prometheus.io/docs/prometheus/latest/querying/remote_read_api/
// Its series have the same encoding as those of remote write 1.0. So samples, stale markers and native histograms are
// passed on byte for byte.
import { decompressSnappy, WireReader, WireWriter } from '@signaldb/otlp';
import type { Matcher } from '@signaldb/promql';
import { readInteger, valuesOf } from './protobuf.ts';
import type { Server } from './server.ts';
import { requestBytes, type Window } from './source.ts';

export type LabelMatcher = Pick<Matcher, 'name' | 'operator' | 'value'>;

/** A series of a response. */
export interface ReadSeries {
  readonly labels: ReadonlyMap<string, string>;
  readonly encoded: Buffer;
  /** Where the labels' fields begin and end in `encoded`. Adjacent ones are one range. */
  readonly labelRanges: readonly (readonly [start: number, end: number])[];
  /** Each sample's Unix time in milliseconds, and where its field begins and ends in `encoded`. */
  readonly times: readonly number[];
  readonly starts: readonly number[];
  readonly ends: readonly number[];
}

export const nameOf = ({ labels }: Pick<ReadSeries, 'labels'>): string => labels.get('__name__') ?? '';

const operators = ['=', '!=', '=~', '!~'];
const headers = {
  'content-type': 'application/x-protobuf',
  'content-encoding': 'snappy',
  'accept-encoding': 'snappy',
  'x-prometheus-remote-read-version': '0.1.0',
};
/** The number of the timestamp's field, by the tag of a sample and of a histogram. */
const timeFields: Readonly<Record<number, number>> = { 18: 2, 34: 15 };
const requestSamples = 10_000;

/** Reads the series that have samples in a window. @throws ServerError */
export async function readSeries(
  source: Server,
  matchers: readonly LabelMatcher[],
  window: Window,
): Promise<ReadSeries[]> {
  const response = await source.request('/api/v1/read', { headers, body: readRequest(matchers, window) });
  return valuesOf(decompressSnappy(response), 1)
    .flatMap((result) => valuesOf(result, 1))
    .map((series) => parseSeries(series, window))
    .filter(({ times }) => times.length > 0);
}

function readRequest(matchers: readonly LabelMatcher[], { startMs, endMs }: Window): Uint8Array<ArrayBuffer> {
  const out = new WireWriter();
  const query = out.open(1);
  // Both ends are included.
  out.integerField(1, startMs);
  out.integerField(2, endMs - 1);
  for (const { name, operator, value } of matchers) {
    const matcher = out.open(3);
    out.integerField(1, operators.indexOf(operator));
    out.bytes(2, Buffer.from(name));
    out.bytes(3, Buffer.from(value));
    out.close(matcher);
  }
  out.close(query);
  // A block of Snappy with one literal, whose length takes four bytes.
  const block = new WireWriter();
  block.varint32(out.length);
  block.raw(Uint8Array.of(63 << 2));
  block.fixed32(out.length - 1);
  block.raw(out.written);
  return new Uint8Array(block.written);
}

/** Parses a series of remote read or remote write, and leaves out the samples outside of the window. */
export function parseSeries(encoded: Buffer, { startMs, endMs }: Window): ReadSeries {
  const labels = new Map<string, string>();
  const labelRanges: [number, number][] = [];
  const [times, starts, ends]: [number[], number[], number[]] = [[], [], []];
  const wire = new WireReader(encoded);
  while (wire.pos < wire.size) {
    const start = wire.pos;
    const tag = wire.tag(wire.size);
    const timeField = timeFields[tag];
    if (tag !== 0x0a && timeField === undefined) {
      wire.skip(tag, wire.size);
      continue;
    }
    const end = wire.length(wire.size) + wire.pos;
    if (timeField === undefined) {
      labels.set(...readLabel(encoded, wire, end));
      const last = labelRanges.at(-1);
      if (last?.[1] === start) last[1] = end;
      else labelRanges.push([start, end]);
      continue;
    }
    const timeMs = readInteger(wire, end, timeField);
    // Some servers return whole chunks.
    if (timeMs < startMs || timeMs >= endMs) continue;
    times.push(timeMs);
    starts.push(start);
    ends.push(end);
  }
  return { labels, encoded, labelRanges, times, starts, ends };
}

/** Reads the message that lies between `wire.pos` and `end`. */
function readLabel(encoded: Buffer, wire: WireReader, end: number): [name: string, value: string] {
  const label: [string, string] = ['', ''];
  while (wire.pos < end) {
    const tag = wire.tag(end);
    if (tag === 0x0a || tag === 0x12) {
      const length = wire.length(end);
      label[(tag >>> 3) - 1] = encoded.toString('utf8', wire.pos, wire.pos + length);
      wire.pos += length;
    } else wire.skip(tag, end);
  }
  return label;
}

/** Encodes some samples of each series, given by their indexes, as requests of remote write 1.0. */
export function* writeRequests(chosen: readonly (readonly [ReadSeries, readonly number[]])[]): Generator<Uint8Array> {
  const out = new WireWriter();
  let samples = 0;
  for (const [{ labelRanges, encoded, starts, ends }, indexes] of chosen) {
    for (let next = 0; next < indexes.length;) {
      const series = out.open(1);
      for (const [start, end] of labelRanges) out.raw(encoded.subarray(start, end));
      const isFull = (more = 0) => samples >= requestSamples || out.length + more >= requestBytes;
      do {
        // Samples that follow each other in the response are copied together.
        const start = starts[indexes[next]!]!;
        let end = start;
        do {
          end = ends[indexes[next++]!]!;
          samples++;
        } while (next < indexes.length && starts[indexes[next]!] === end && !isFull(end - start));
        out.raw(encoded.subarray(start, end));
      } while (next < indexes.length && !isFull());
      out.close(series);
      if (!isFull()) continue;
      yield out.finish();
      out.clear();
      samples = 0;
    }
  }
  if (samples > 0) yield out.finish();
}
