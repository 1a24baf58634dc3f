// Puts the samples of a series in order, with one for each millisecond.
import { addHistograms, type Histogram, type StoredSeries } from '@signaldb/promql';

/** The positions of times in ascending order. Most series have only a few late samples, which insertion moves quickly. */
export function orderOf(timesMs: Float64Array): Uint32Array {
  const order = new Uint32Array(timesMs.length);
  let movesLeft = 8 * order.length;
  for (let i = 0; i < order.length; i++) {
    let to = i;
    for (; movesLeft > 0 && to > 0 && timesMs[order[to - 1]!]! > timesMs[i]!; to--, movesLeft--)
      order[to] = order[to - 1]!;
    order[to] = i;
  }
  return movesLeft > 0 ? order : order.sort((a, b) => timesMs[a]! - timesMs[b]!);
}

/** Joins parts of one series, without regard to their times. */
export function concatSamples(parts: readonly StoredSeries[]): StoredSeries {
  const length = parts.reduce((sum, { values }) => sum + values.length, 0);
  const all = {
    labels: parts[0]!.labels,
    timesMs: new Float64Array(length),
    values: new Float64Array(length),
    histograms: parts.some(({ histograms }) => histograms) ? new Array<Histogram | undefined>(length) : undefined,
    stale: parts.some(({ stale }) => stale) ? new Uint8Array(length) : undefined,
    deltaStartsMs: parts.some(({ deltaStartsMs }) => deltaStartsMs) ? new Float64Array(length).fill(NaN) : undefined,
  };
  let at = 0;
  for (const { timesMs, values, histograms, stale, deltaStartsMs } of parts) {
    all.timesMs.set(timesMs, at);
    all.values.set(values, at);
    for (const [i, histogram] of histograms?.entries() ?? []) all.histograms![at + i] = histogram;
    if (stale) all.stale!.set(stale, at);
    if (deltaStartsMs) all.deltaStartsMs!.set(deltaStartsMs, at);
    at += values.length;
  }
  return all;
}

/** NaN is the least. */
const compareNumbers = (a: number, b: number): number =>
  a < b ? -1 : a > b ? 1 : Number(!Number.isNaN(a)) - Number(!Number.isNaN(b));

/**
 * Of samples with the same time, those of the highest rank count: a sample rather than a stale marker, a counter's value
 * rather than a delta, and a histogram rather than a float.
 */
function rankOf({ stale, histograms, deltaStartsMs }: StoredSeries, i: number): number {
  if (stale?.[i]) return 0;
  return (deltaStartsMs && !Number.isNaN(deltaStartsMs[i]) ? 1 : 3) + (histograms?.[i] ? 1 : 0);
}

const isDeltaRank = (rank: number): boolean => rank === 1 || rank === 2;

function isGreater({ values, histograms }: StoredSeries, i: number, than: number): boolean {
  const a = histograms?.[i];
  const b = histograms?.[than];
  if (a && b) return (compareNumbers(a.count, b.count) || compareNumbers(a.sum, b.sum)) > 0;
  return compareNumbers(values[i]!, values[than]!) > 0;
}

/**
 * Sorts a series. Deltas of the same time are added up. Of other samples, the greatest counts, so that the choice doesn't
 * depend on the files that they are in.
 * @param order the result of `orderOf` for its times
 */
export function sortSamples(series: StoredSeries, order: Uint32Array): StoredSeries {
  const { length } = order;
  const numbers = new Float64Array((series.deltaStartsMs ? 3 : 2) * length);
  const histograms = series.histograms && ([] as (Histogram | undefined)[]);
  const stale = series.stale && new Uint8Array(length);
  let to = -1;
  for (let at = 0, kept = 0; at < length; at++) {
    const i = order[at]!;
    if (to < 0 || series.timesMs[i] !== numbers[to]) numbers[++to] = series.timesMs[i]!;
    else {
      const rank = rankOf(series, i);
      const keptRank = rankOf(series, kept);
      if (rank === keptRank && isDeltaRank(rank)) {
        numbers[length + to]! += series.values[i]!;
        numbers[2 * length + to] = Math.min(numbers[2 * length + to]!, series.deltaStartsMs![i]!);
        if (histograms?.[to]) histograms[to] = addHistograms(histograms[to]!, series.histograms![i]!);
        continue;
      }
      if (rank < keptRank || (rank === keptRank && !isGreater(series, i, kept))) continue;
    }
    kept = i;
    numbers[length + to] = series.values[i]!;
    if (series.deltaStartsMs) numbers[2 * length + to] = series.deltaStartsMs[i]!;
    if (histograms) histograms[to] = series.histograms![i];
    if (stale) stale[to] = series.stale![i]!;
  }
  const section = (i: number) => numbers.subarray(i * length, i * length + to + 1);
  return {
    labels: series.labels,
    timesMs: section(0),
    values: section(1),
    histograms,
    stale: stale?.subarray(0, to + 1),
    deltaStartsMs: series.deltaStartsMs && section(2),
  };
}
