// Random points for a head, and a plain model of what it has to return: a list of samples for each series.
import { createSignalAppender, remoteWritePayload, type SealedBatch } from '@signaldb/otlp-rows';
import type { RandomOtlp } from '@signaldb/otlp-rows/testing/random-otlp';
import { remoteWriteProtobuf } from '@signaldb/otlp-rows/testing/remote-write';
import type { Matcher } from '@signaldb/promql';
import type { Times } from '../select/point-groups.ts';
import { otlpMetric, otlpRequest } from './otlp-points.ts';
import { batchesOf } from './test-store.ts';

type Sample = readonly [timeMs: number, value: number | 'stale'];
type LabelObject = Readonly<Record<string, string>>;

/** Points of one sender's series. The metric `h` is a histogram of OTLP; the others are floats of remote write. */
export interface SentPoints {
  readonly id: number;
  readonly samples: readonly Sample[];
}

/** A series as PromQL shows it. Its labels are sorted by name. */
export interface ModelSeries {
  readonly labels: LabelObject;
  readonly samples: readonly Sample[];
}

/** Most series have the same metric, so that one posting list is nearly as long as the table. */
export const nameOf = (id: number): string => ['h', 'n', 'c_total'][id % 97] ?? 'm';

const labelsOf = (id: number): LabelObject => ({
  ...(id % 5 === 0 && { Zone: `z${id % 3}` }),
  __name__: nameOf(id),
  id: `${id}`,
  pod: `p${id % 7}`,
  ...((id % 4001 === 20 || id >= 50_000) && { [`rare${id}`]: 'é' }),
});

/** Changes on both sides of each width that a run has for them. */
const changes = [0, 0, 1, 127, 128, -128, -129, 32_767, 32_768, -32_769, 2 ** 31 - 1, 2 ** 31, -(2 ** 31) - 1, 0.5];
const jittersMs = [0, 0, 0, 1, 127, 128, 129, 400];

/** A sample near each of the times, which are at least a second apart. */
export function randomPoints(random: RandomOtlp, id: number, timesMs: readonly number[]): SentPoints {
  let value = id;
  const samples = timesMs.map((slotMs): Sample => {
    const timeMs = slotMs + random.pick(jittersMs);
    if (nameOf(id) === 'h') return [timeMs, random.pick([1, 1, 2, id])];
    value += random.pick(changes);
    return [timeMs, random.next() < 0.1 ? random.pick(['stale', 'stale', Number.NaN, Infinity] as const) : value];
  });
  return { id, samples };
}

/** The rows that an acceptor makes of the points, by table. */
export function rowsOf(points: readonly SentPoints[]): SealedBatch[] {
  const { histograms = [], floats = [] } = Object.groupBy(points, ({ id }) =>
    nameOf(id) === 'h' ? 'histograms' : 'floats',
  );
  const series = floats.map(({ id, samples }) => ({
    labels: labelsOf(id),
    samples,
    metadata: { type: nameOf(id) === 'c_total' ? 'counter' : 'gauge' } as const,
  }));
  const appender = createSignalAppender({ signal: 'metrics' });
  const options = { arrivalMs: Date.UTC(2030, 0), isSnappy: false };
  appender.append(remoteWritePayload(remoteWriteProtobuf(series, 2), options), 'remote-write-2');
  appender.commit(1);
  const requests = histograms.map(({ id, samples }) => {
    const { __name__, pod, ...attributes } = labelsOf(id);
    const own = samples.map(([timeMs, count]) => ({ timeMs, attributes, count, bucketCounts: [count] }));
    return otlpRequest({ pod: pod! }, otlpMetric('histogram', 'h', own));
  });
  return [...appender.seal(), ...batchesOf(requests)];
}

/** The series that some points give, each with its samples in the order of time. */
export function seriesOf(points: readonly SentPoints[]): ModelSeries[] {
  return [...Map.groupBy(points, ({ id }) => id)].flatMap(([id, own]) => {
    const samples = own.flatMap((one) => one.samples).sort((a, b) => a[0] - b[0]);
    const labels = labelsOf(id);
    if (nameOf(id) !== 'h') return [{ labels, samples }];
    return [{ __name__: 'h_count' }, { __name__: 'h_bucket', le: '+Inf' }].map((more) => ({
      labels: Object.fromEntries(Object.entries({ ...labels, ...more }).sort()) as LabelObject,
      samples,
    }));
  });
}

/** The matching series with their samples of some times, if they have any. */
export const selectFrom = (all: readonly ModelSeries[], matchers: readonly Matcher[], times: Times): ModelSeries[] =>
  all
    .filter(({ labels }) => matchers.every(({ name, matches }) => matches(labels[name] ?? '')))
    .map(({ labels, samples }) => ({
      labels,
      samples: samples.filter(([timeMs]) => timeMs >= times.startMs && timeMs <= times.endMs),
    }))
    .filter(({ samples }) => samples.length > 0);
