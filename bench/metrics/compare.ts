// Compares responses of Prometheus' API from systems that compute rates in different ways.
import { type Result, resultOf } from '../fleet/results.ts';

/** VictoriaMetrics doesn't extrapolate rates, and uses the sample before each window. */
const meanTolerance = 0.05;
/** So a series may have a point more at each end, and a subquery's window a few. */
const surplusPointsMax = 3;

/** What only some of the systems derive from OTLP, and the name, which VictoriaMetrics keeps after more functions. */
const ownLabels = /\b(__name__|job|instance)="[^"]*",?/g;
const ownEntries = new Set(['job', 'instance', 'target_info']);

interface Summary {
  readonly points: number;
  readonly lastSeconds: number;
  readonly mean: number;
}

function summaryOf(points: Result[string]): Summary {
  const all = Array.from({ length: points.length / 2 }, (_, i) => [Number(points[2 * i]), Number(points[2 * i + 1])]);
  // VictoriaMetrics leaves out NaN.
  const finite = all.filter(([, value]) => Number.isFinite(value));
  const sum = finite.reduce((total, [, value]) => total + value!, 0);
  return { points: finite.length, lastSeconds: finite.at(-1)?.[0] ?? 0, mean: sum / Math.max(1, finite.length) };
}

/** A series of `count by (__name__)` keeps its only label. */
const sharedKeyOf = (key: string): string => (key.includes('",') ? key.replace(ownLabels, '').replace(',}', '}') : key);

function summariesOf(body: string): Map<string, Summary> {
  const entries = Object.entries(resultOf(body, 0)).filter(([key]) => !ownEntries.has(key));
  return new Map(entries.map(([key, points]) => [sharedKeyOf(key), summaryOf(points)]));
}

/** Describes the first difference in the series, in their numbers of points, in their last times or in their means. */
export function roughDifferenceOf(body: string, peerBody: string): string | undefined {
  const own = summariesOf(body);
  const peer = summariesOf(peerBody);
  if (own.size !== peer.size) return `it has ${own.size} entries, and the peer ${peer.size}`;
  let deviation = 0;
  let total = 0;
  for (const [key, expected] of peer) {
    const actual = own.get(key);
    if (!actual) return `${key} is missing`;
    if (Math.abs(actual.points - expected.points) > surplusPointsMax || actual.lastSeconds !== expected.lastSeconds)
      return `${key} has ${JSON.stringify(actual)}, and the peer ${JSON.stringify(expected)}`;
    deviation += Math.abs(actual.mean - expected.mean);
    total += Math.abs(expected.mean);
  }
  if (deviation <= meanTolerance * total) return undefined;
  return `the means of the series differ by ${((100 * deviation) / total).toFixed(1)} %`;
}

/** Whether a response has no series or entries. */
export const isEmpty = (body: string): boolean => Object.keys(resultOf(body, 0)).length === 0;
