// Calculates `increase` over the copies from the generator's samples, independently of SignalDB's PromQL.
import { intervalMs } from '../../fleet/cluster.ts';
import { cluster } from '../../fleet/logs/lines.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

/** The samples of a series in the real hour. */
type Samples = { readonly offsetMs: number; readonly value: number }[];

/** The series of one metric in some pods, and in those that replace them. */
export function countersOf(metric: string, slots: readonly number[]): Samples[] {
  const all: Samples[] = [];
  const open = (slot: number, generation: number) =>
    cluster
      .podSources(slot, generation)
      .flat()
      .flatMap((source) => {
        const family = source.catalog.families.find(({ name }) => name === metric);
        const series = family?.series.map((): Samples => []) ?? [];
        all.push(...series);
        return family ? [{ source, first: family.first, series }] : [];
      });
  for (const slot of slots) {
    let generation = 0;
    let sources = open(slot, generation);
    for (let round = 0; round < hourMs / intervalMs; round++) {
      if (cluster.replacedIn(round).includes(slot)) sources = open(slot, ++generation);
      for (const { source, first, series } of sources) {
        source.advance();
        const offsetMs = round * intervalMs + source.target.offsetMs;
        for (const [i, samples] of series.entries()) samples.push({ offsetMs, value: source.values[first + i]! });
      }
    }
  }
  return all;
}

/** One day's series has the real hour's samples in each hour. The result is extrapolated as in Prometheus 3. */
function increaseInDay(samples: Samples, midnightMs: number, startMs: number, endMs: number): number {
  let [count, increase, firstMs, firstValue, lastMs, lastValue] = [0, 0, 0, 0, 0, 0];
  const untilMs = Math.min(endMs + 1, midnightMs + dayMs);
  for (let baseMs = Math.max(midnightMs, startMs - (startMs % hourMs)); baseMs < untilMs; baseMs += hourMs)
    for (const { offsetMs, value } of samples) {
      if (baseMs + offsetMs <= startMs || baseMs + offsetMs > endMs) continue;
      lastMs = baseMs + offsetMs;
      if (count++ === 0) [firstMs, firstValue] = [lastMs, value];
      else increase += value < lastValue ? value : value - lastValue;
      lastValue = value;
    }
  if (count < 2 || increase === 0) return 0;
  const sampledMs = lastMs - firstMs;
  const meanMs = sampledMs / (count - 1);
  const reachOf = (gapMs: number): number => (gapMs >= 1.1 * meanMs ? meanMs / 2 : gapMs);
  const beforeMs = Math.min(reachOf(firstMs - startMs), (sampledMs * firstValue) / increase);
  return (increase * (beforeMs + sampledMs + reachOf(endMs - lastMs))) / sampledMs;
}

/** `sum(increase(…))` over a window. */
export function increaseOf(counters: readonly Samples[], startMs: number, endMs: number): number {
  let sum = 0;
  for (let midnightMs = startMs - (startMs % dayMs); midnightMs <= endMs; midnightMs += dayMs)
    for (const samples of counters) sum += increaseInDay(samples, midnightMs, startMs, endMs);
  return sum;
}
