// Two servers scrape a target at different moments, so their results are never equal. A difference counts only if it lasts,
// and is greater than what a series changes from one scrape to the next.
import { isBoundName, plainBound } from '@signaldb/promql';
import type { Pair, Series } from './prometheus-api.ts';

type Values = Series['values'];

/** Two values may differ by this fraction of the greater one. */
const tolerance = 0.05;
/** One server's newest sample may be this many steps older than the other's. */
const lagStepsMax = 2;
/** A difference of values has to be in this many of the last steps, or in all if there are fewer. */
const lastingSteps = 4;

/** Scrapers add different labels, so series are identified by the labels that both results have, and added up. */
function bySharedLabels(own: readonly Series[], other: readonly Series[]): Map<string, Values> {
  const otherNames = new Set(other.flatMap(({ labels }) => Object.keys(labels)));
  const sums = new Map<string, Map<number, number>>();
  for (const { labels, values } of own) {
    const pairs = Object.entries(labels)
      .filter(([name]) => name !== '__name__' && (other.length === 0 || otherNames.has(name)))
      .map(([name, value]) => `${name}=${JSON.stringify(isBoundName(name) ? plainBound(value) : value)}`);
    const key = `{${pairs.sort().join(', ')}}`;
    const sum = sums.get(key) ?? new Map<number, number>();
    for (const [time, value] of values) sum.set(time, (sum.get(time) ?? 0) + value);
    sums.set(key, sum);
  }
  return sums;
}

function largestChange(values: Values): number {
  const finite = [...values.values()].filter(Number.isFinite);
  return Math.max(0, ...finite.slice(1).map((value, i) => Math.abs(value - finite[i]!)));
}

function valueDifference(theirs: Values, ours: Values, times: readonly number[]): string | undefined {
  const noise = lagStepsMax * Math.max(largestChange(theirs), largestChange(ours));
  const pairs = times.flatMap((time) =>
    theirs.has(time) && ours.has(time) ? [[theirs.get(time)!, ours.get(time)!] as const] : [],
  );
  const differs = ([a, b]: Pair<number>) =>
    Number.isFinite(a - b)
      ? Math.abs(a - b) > noise + tolerance * Math.max(Math.abs(a), Math.abs(b))
      : !Object.is(a, b);
  if (pairs.length < Math.min(lastingSteps, times.length) || !pairs.slice(-lastingSteps).every(differs))
    return undefined;
  const [a, b] = pairs.at(-1)!.map((value) => Number(value.toPrecision(4)));
  return `is ${a} in Prometheus and ${b} in SignalDB`;
}

/**
 * Describes how two results of a range query differ. Undefined if they don't.
 * @param times the steps at which both servers have data; at least one
 * @param comparesValues false for an alert, which fires whatever its value is
 */
export function resultDifference(
  results: Pair<readonly Series[]>,
  times: readonly number[],
  comparesValues: boolean,
): string | undefined {
  const theirs = bySharedLabels(results[0], results[1]);
  const ours = bySharedLabels(results[1], results[0]);
  const isLasting = (values: Values) => times.every((time) => values.has(time));
  const keys = [...new Set([...theirs.keys(), ...ours.keys()])];
  const differences = keys.flatMap((key) => {
    const [a, b] = [theirs.get(key), ours.get(key)];
    if (!a || !b) return isLasting((a ?? b)!) ? [`${key} is only in ${a ? 'Prometheus' : 'SignalDB'}`] : [];
    const difference = comparesValues && valueDifference(a, b, times);
    return difference ? [`${key} ${difference}`] : [];
  });
  return differences.length > 1
    ? `${differences[0]} (${differences.length} of ${keys.length} series differ)`
    : differences[0];
}
