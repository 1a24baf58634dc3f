// Puts the samples of a series in order, with one for each millisecond.
import { addHistograms, type Histogram, type StoredSeries } from '@signaldb/promql';

interface Point {
  timeMs: number;
  value: number;
  histogram: Histogram | undefined;
  isStale: boolean;
  /** NaN unless it is a delta. */
  startMs: number;
}

/** NaN is the least. */
const compareNumbers = (a: number, b: number): number =>
  a < b ? -1 : a > b ? 1 : Number(!Number.isNaN(a)) - Number(!Number.isNaN(b));

/**
 * Orders points of the same time, so that the choice between them doesn't depend on the files that they are in. The last
 * one counts: a sample rather than a stale marker, a histogram rather than a float, and then the greatest.
 */
const compareRepeats = (a: Point, b: Point): number =>
  Number(b.isStale) - Number(a.isStale) ||
  Number(Number.isNaN(a.startMs)) - Number(Number.isNaN(b.startMs)) ||
  Number(a.histogram !== undefined) - Number(b.histogram !== undefined) ||
  compareNumbers(a.histogram?.count ?? a.value, b.histogram?.count ?? b.value) ||
  compareNumbers(a.histogram?.sum ?? 0, b.histogram?.sum ?? 0);

const areDeltas = (a: Point, b: Point): boolean =>
  !a.isStale && !Number.isNaN(a.startMs + b.startMs) && !a.histogram === !b.histogram;

/** Joins parts of one series. Deltas of the same time are added up. The result shares no array with the parts. */
export function mergeSamples(parts: readonly StoredSeries[]): StoredSeries {
  const all: Point[] = [];
  for (const { timesMs, values, histograms, stale, deltaStartsMs } of parts)
    for (let i = 0; i < timesMs.length; i++)
      all.push({
        timeMs: timesMs[i]!,
        value: values[i]!,
        histogram: histograms?.[i],
        isStale: stale?.[i] === 1,
        startMs: deltaStartsMs ? deltaStartsMs[i]! : NaN,
      });
  all.sort((a, b) => a.timeMs - b.timeMs || compareRepeats(a, b));
  const points: Point[] = [];
  for (const point of all) {
    const previous = points.at(-1);
    if (previous?.timeMs === point.timeMs) {
      points.pop();
      if (areDeltas(previous, point)) {
        point.value += previous.value;
        point.histogram &&= addHistograms(previous.histogram!, point.histogram);
        point.startMs = Math.min(previous.startMs, point.startMs);
      }
    }
    points.push(point);
  }
  const column = (of: (point: Point) => number) => {
    const numbers = new Float64Array(points.length);
    for (let i = 0; i < points.length; i++) numbers[i] = of(points[i]!);
    return numbers;
  };
  return {
    labels: parts[0]!.labels,
    timesMs: column(({ timeMs }) => timeMs),
    values: column(({ value }) => value),
    histograms: points.some(({ histogram }) => histogram) ? points.map(({ histogram }) => histogram) : undefined,
    stale: points.some(({ isStale }) => isStale)
      ? Uint8Array.from(points, ({ isStale }) => Number(isStale))
      : undefined,
    deltaStartsMs: parts.some(({ deltaStartsMs }) => deltaStartsMs) ? column(({ startMs }) => startMs) : undefined,
  };
}

/** A copy that stays valid when the arrays of a batch are used again. */
export const copyOf = (series: StoredSeries): StoredSeries => ({
  ...series,
  timesMs: series.timesMs.slice(),
  values: series.values.slice(),
  deltaStartsMs: series.deltaStartsMs?.slice(),
});
