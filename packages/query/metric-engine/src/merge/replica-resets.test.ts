// Random pairs whose target restarts near a change of replica, compared with what the target has counted.
import { expect, it } from '@jest/globals';
import { type Histogram, instantQuery, noBuckets, type StoredSeries } from '@signaldb/promql';
import { mergeReplicas } from './replicas.ts';

type Kind = 'floats' | 'histograms' | 'histograms with hints';

const endSeconds = 1500;

function randomOf(seed: number): (limit: number) => number {
  let state = Math.imul(seed, 2_654_435_761) >>> 0;
  return (limit) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
}

/** The target counts 1 a second, and perhaps a backlog at its start. The preferred replica has an outage. */
function scenarioOf(seed: number) {
  const random = randomOf(seed);
  const interval = [15, 30, 60][random(3)]!;
  const stop = 400 + random(100);
  const back = stop + [interval, 100, 300, Infinity][random(4)]!;
  const restart = (back < Infinity && random(2) ? back : stop) + random(4 * interval) - 2 * interval + 0.5;
  const up = restart + [0, 5, interval][random(3)]!;
  const backlog = 5000 * random(2);
  const counter = (seconds: number) => (seconds < restart ? 100_000 + seconds : backlog + seconds - up);
  const scrapes = (first: number) => Array.from({ length: endSeconds / interval - 1 }, (_, i) => first + i * interval);
  const replicas = [scrapes(1 + random(interval)).filter((s) => s < stop || s >= back), scrapes(1 + random(interval))];
  return { interval, restart, up, backlog, counter, replicas };
}

function copyOf(seconds: readonly number[], { restart, up, counter }: ReturnType<typeof scenarioOf>, kind: Kind) {
  const firstAfter = seconds.find((s) => s >= up);
  const histogramAt = (s: number): Histogram => ({
    ...{ schema: 0, bounds: undefined, zeroThreshold: 0, zeroCount: 0, negative: noBuckets },
    ...{ count: counter(s), sum: counter(s), positive: { indexes: [0], counts: [counter(s)] } },
    hint: kind === 'histograms with hints' && s === firstAfter ? 'reset' : 'unknown',
  });
  return {
    labels: ['__name__', 'm_total'],
    timesMs: Float64Array.from(seconds, (s) => 1000 * s),
    values: Float64Array.from(seconds, counter),
    histograms: kind === 'floats' ? undefined : seconds.map(histogramAt),
    stale: Uint8Array.from(seconds, (s) => Number(s > restart && s < up)),
  } satisfies StoredSeries;
}

const seeds = Array.from({ length: Number(process.env.SEEDS ?? 300) }, (_, i) => i + 1);

it.each<Kind>(['floats', 'histograms', 'histograms with hints'])('counts the reset of %s once', async (kind) => {
  for (const seed of seeds) {
    const scenario = scenarioOf(seed);
    const { interval, restart, up, backlog } = scenario;
    const merged = mergeReplicas(scenario.replicas.map((seconds) => copyOf(seconds, scenario, kind)));
    const source = {
      async *select() {
        yield [merged];
      },
    };
    const numberOf = async (query: string) => {
      const result = await instantQuery(query, 1000 * endSeconds, { source });
      const { values, histograms } = ('series' in result ? result.series : [])[0]!;
      return histograms?.[0]?.count ?? values[0]!;
    };
    const seconds = Array.from(merged.timesMs, (ms) => ms / 1000).filter((_, i) => !merged.stale?.[i]);
    // What the target counted between its last scrape and its restart is lost.
    const truth = seconds.findLast((s) => s < restart)! - seconds[0]! + backlog + seconds.at(-1)! - up;
    const [increase, extrapolated] = [
      await numberOf('increase(m_total[25m] anchored)'),
      await numberOf('increase(m_total[25m])'),
    ];
    expect({ seed, resets: await numberOf('resets(m_total[25m])'), increase }).toEqual({
      seed,
      resets: 1,
      increase: truth,
    });
    expect([seed, Math.abs(extrapolated / truth - 1) < (3 * interval) / endSeconds]).toEqual([seed, true]);
    if (kind === 'floats' && backlog === 0)
      expect([seed, await numberOf('max_over_time(irate(m_total[5m])[25m:5s])')]).toEqual([seed, expect.closeTo(1, 9)]);
  }
});
