import { BinaryReader } from '@bufbuild/protobuf/wire';
import { expect, it } from '@jest/globals';
import { decompressSnappy } from '@signaldb/otlp';
import { Cluster, intervalMs, seriesPerPod } from './cluster.ts';
import { fleetStream } from './stream.ts';

const endMs = 1_800_000_000_000;

interface Sample {
  readonly labels: Record<string, string>;
  readonly timeMs: number;
  readonly value: number | 'stale';
}

/** The contents of a message's fields with a number, which must be length-delimited. */
function fieldsOf(message: Uint8Array, wanted: number): Buffer[] {
  const found: Buffer[] = [];
  for (const reader = new BinaryReader(message); reader.pos < reader.len;) {
    const [field, type] = reader.tag();
    if (field === wanted) found.push(Buffer.from(reader.bytes()));
    else reader.skip(type);
  }
  return found;
}

function sampleOf(series: Buffer, texts: readonly string[]): Sample {
  const sample = fieldsOf(series, 2)[0]!;
  const names = texts.filter((_, i) => i % 2 === 0);
  if (names.join() !== names.toSorted().join()) throw new Error(`the labels aren't sorted: ${names}`);
  return {
    labels: Object.fromEntries(names.map((name, i) => [name, texts[2 * i + 1]!])),
    timeMs: Number(new BinaryReader(sample.subarray(10)).int64()),
    value: sample.readBigUInt64LE(1) === 0x7ff0_0000_0000_0002n ? 'stale' : sample.readDoubleLE(1),
  };
}

function decodeVersion1(body: Buffer): Sample[] {
  const textsOf = (label: Buffer) => [String(fieldsOf(label, 1)), String(fieldsOf(label, 2))];
  return fieldsOf(decompressSnappy(body), 1).map((series) => sampleOf(series, fieldsOf(series, 1).flatMap(textsOf)));
}

/** The decoded requests of each round of two pods. */
async function decoded<T>(rounds: readonly number[], decode: (body: Buffer) => T[]): Promise<T[][]> {
  const all: T[][] = [];
  let round = 0;
  for (const requests of fleetStream({ pods: 2, rounds: 251, endMs })) {
    const bodies = await Promise.all(requests.map((request) => request.body()));
    if (rounds.includes(round++)) all.push(bodies.flatMap(decode));
    if (all.length === rounds.length) break;
  }
  return all;
}

const keyOf = ({ labels }: Sample) => JSON.stringify(labels);

it('sends each series once a round, and ends those of a replaced pod with stale markers', async () => {
  const [before, after] = (await decoded([249, 250], decodeVersion1)) as [Sample[], Sample[]];
  const cluster = new Cluster(2);
  const ofPod = (samples: Sample[], generation: number) =>
    samples.filter(({ labels }) => labels.pod === cluster.namesOf(0, generation).pod);
  expect(new Set(before.map(keyOf)).size).toBe(before.length);
  expect(ofPod(before, 0)).toHaveLength(seriesPerPod);
  expect(
    after
      .filter(({ value }) => value === 'stale')
      .map(keyOf)
      .sort(),
  ).toEqual(ofPod(before, 0).map(keyOf).sort());
  expect(ofPod(after, cluster.generationAt(0, 250))).toHaveLength(seriesPerPod);
  expect(after).toHaveLength(before.length + seriesPerPod);

  const earlier = new Map(before.map((sample) => [keyOf(sample), sample]));
  const pairs = after.flatMap((sample) =>
    earlier.has(keyOf(sample)) ? { ...sample, last: earlier.get(keyOf(sample))! } : [],
  );
  expect(new Set(pairs.map(({ timeMs, last }) => timeMs - last.timeMs))).toEqual(new Set([intervalMs]));
  expect(after.filter(({ timeMs }) => timeMs < endMs - intervalMs || timeMs >= endMs)).toEqual([]);
  const counters = pairs.filter(({ labels }) => /_(total|bucket|count|sum)$/.test(labels.__name__!));
  expect(counters.filter(({ value, last }) => Number(value) < Number(last.value))).toEqual([]);
  expect(counters.filter(({ value, last }) => Number(value) > Number(last.value)).length).toBeGreaterThan(100);
});
