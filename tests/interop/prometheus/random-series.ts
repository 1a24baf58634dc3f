// Series with what makes PromQL hard: resets, gaps, stale markers, special values, and histograms whose layout changes.
import type { RandomOtlp } from '@signaldb/otlp-rows/testing/random-otlp';
import type { SentHistogram, SentSeries } from '@signaldb/otlp-rows/testing/remote-write';

export type Random = Pick<RandomOtlp, 'next' | 'pick' | 'maybe' | 'many'>;
type Value = number | SentHistogram;
/** Returns the next values of a group of series that are scraped together. */
type Scrape = () => readonly Value[];

/** A multiple of 1/1024. Sums of such numbers are exact, so their order doesn't matter. */
const fraction = (random: Random, max: number): number => Math.floor(random.next() * max * 1024) / 1024;

function counter(random: Random): () => number {
  let value = fraction(random, 1000);
  return () => {
    value = (random.next() < 0.02 ? 0 : value) + (random.next() < 0.2 ? 0 : fraction(random, 50));
    return value;
  };
}

function classic(random: Random, buckets: number): Scrape {
  let counts = new Array<number>(buckets).fill(0);
  return () => {
    const first = Math.floor(random.next() * buckets);
    const isReset = random.next() < 0.02;
    counts = counts.map((count, i) => (isReset ? 0 : count) + (i >= first ? 1 : 0));
    return counts;
  };
}

function native(random: Random, kind: 'counter' | 'gauge' | 'custom'): () => SentHistogram {
  const newLayout = () =>
    kind === 'custom'
      ? {
          schema: 0,
          bounds: random.pick([
            [-1, 0.5, 2, 10],
            [0.5, 2, 5, 10],
          ]),
        }
      : { schema: random.pick([-1, 0, 0, 2]), zeroThreshold: random.pick([0, 0.001, 0.001]) };
  const unit = random.pick([1, 1, 0.5]);
  let layout = newLayout();
  let counts = { positive: new Map<number, number>(), negative: new Map<number, number>(), zero: 0, all: 0, sum: 0 };
  const buckets = (side: Map<number, number>) => {
    const indexes = [...side.keys()].sort((a, b) => a - b);
    return { indexes, counts: indexes.map((index) => side.get(index)!) };
  };
  return () => {
    if (random.next() < (kind === 'gauge' ? 0.3 : 0.02)) {
      layout = newLayout();
      counts = { positive: new Map(), negative: new Map(), zero: 0, all: 0, sum: 0 };
    }
    for (let left = random.pick([0, 1, 4]); left > 0; left--) {
      const side =
        kind === 'custom'
          ? counts.positive
          : random.pick([counts.positive, counts.positive, counts.negative, undefined]);
      const index = Math.floor(random.next() * (kind === 'custom' ? 5 : 12)) - (kind === 'custom' ? 0 : 4);
      if (side) side.set(index, (side.get(index) ?? 0) + unit);
      else counts.zero += unit;
      counts.all += unit;
      counts.sum += fraction(random, 8);
    }
    const totals = { count: counts.all, sum: counts.sum, zeroCount: counts.zero };
    const sides = { positive: buckets(counts.positive), negative: buckets(counts.negative) };
    return { ...layout, ...totals, ...sides, hint: kind === 'gauge' ? 'gauge' : 'unknown', asFloats: unit !== 1 };
  };
}

function scrapes(random: Random): [names: Record<string, string>[], scrape: Scrape][] {
  const one = (name: string, next: () => Value): [Record<string, string>[], Scrape] => [
    [{ __name__: name }],
    () => [next()],
  ];
  const bounds = ['0.1', '1', '2.5', '10', '+Inf'];
  const [histogram, float] = [native(random, 'counter'), counter(random)];
  let hasHistograms = false;
  return [
    one('requests_total', counter(random)),
    one('errors_total', counter(random)),
    one('temperature', () => fraction(random, 2000) - 500),
    one('queue.length', () => random.pick([0, 1, 1, 2, 3])),
    one('special', () => random.pick([0, -0, 1, -1, 0.5, Number.NaN, Infinity, -Infinity])),
    one('latency', native(random, 'counter')),
    one('sizes', native(random, 'custom')),
    one('waiting', native(random, 'gauge')),
    one('mixed', () => {
      if (random.next() < 0.05) hasHistograms = !hasHistograms;
      return hasHistograms ? histogram() : float();
    }),
    [bounds.map((le) => ({ __name__: 'duration_bucket', le })), classic(random, bounds.length)],
  ];
}

const staleMarker = (value: Value): Value | 'stale' =>
  typeof value === 'number' ? 'stale' : { schema: 0, count: 0, sum: 'stale', asFloats: value.asFloats ?? false };

/** Returns series with samples between two times, in the order of time. */
export function randomSeries(random: Random, startMs: number, endMs: number): SentSeries[] {
  const targets = ['api', 'web'].flatMap((job) =>
    ['a', 'b', 'ü\n'].map((instance) => ({
      instance,
      job,
      ...random.maybe(() => ({ 'k8s.zone': random.pick(['x', 'y']) })),
    })),
  );
  return targets.flatMap((target) =>
    scrapes(random).flatMap(([names, scrape]) => {
      const intervalMs = random.pick([15_000, 30_000, 60_000]);
      const hasJitter = random.next() < 0.5;
      const samples = names.map((): [number, Value | 'stale'][] => []);
      for (let timeMs = startMs; timeMs < endMs; timeMs += intervalMs) {
        const isStale = random.next() < 0.01;
        const at = timeMs + (hasJitter ? Math.floor(random.next() * 2000) : 0);
        for (const [i, value] of scrape().entries()) samples[i]!.push([at, isStale ? staleMarker(value) : value]);
        if (isStale || random.next() < 0.01) timeMs += intervalMs * random.pick([1, 5, 25]);
      }
      const sorted = (labels: object) => Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1));
      return names.map((name, i) => ({ labels: sorted({ ...name, ...target }).flat(), samples: samples[i]! }));
    }),
  );
}
