import type { ResultSeries } from '@signaldb/promql/testing/expectations';
import type { ApiAnswer } from '../../system/prometheus-client.ts';
import { resultOf } from './results.ts';

/** A difference of rounded numbers is near 0, but not near another such difference, so small numbers count as equal. */
const isClose = (a: number, b: number): boolean =>
  a === b || Object.is(a, b) || Math.abs(a - b) <= 1e-9 * Math.max(1, Math.min(Math.abs(a), Math.abs(b)));

/** The time and all numbers of a sample. Buckets that only rounding has filled are left out. */
function numbersOf([timeMs, sample]: ResultSeries['samples'][number]): number[] {
  if (typeof sample === 'number') return [timeMs, sample];
  const buckets = 'buckets' in sample ? sample.buckets.filter(({ count }) => !isClose(count, 0)) : [];
  return [timeMs, sample.count, sample.sum, ...buckets.flatMap((bucket) => Object.values(bucket))];
}

function differenceOfSeries(
  ours: ResultSeries | undefined,
  theirs: ResultSeries | undefined,
  peer: string,
): string | undefined {
  for (let i = 0; i < Math.max(ours?.samples.length ?? 0, theirs?.samples.length ?? 0); i++) {
    const [a, b] = [ours?.samples[i], theirs?.samples[i]].map((sample) => (sample ? numbersOf(sample) : [])) as [
      number[],
      number[],
    ];
    if (a.length !== b.length || a[0] !== b[0] || !a.every((value, at) => isClose(value, b[at]!)))
      return `${JSON.stringify((ours ?? theirs)!.labels)} has [${a}], but in ${peer} [${b}]`;
  }
  return undefined;
}

const keyOf = ({ labels }: ResultSeries): string => labels.join('\0');

/** Describes the first series that differs between SignalDB's result and that of a peer, whatever their order. */
export function differenceOfResults(
  ours: readonly ResultSeries[],
  theirs: readonly ResultSeries[],
  peer: string,
): string | undefined {
  const ourSeries = new Map(ours.map((each) => [keyOf(each), each]));
  const theirSeries = new Map(theirs.map((each) => [keyOf(each), each]));
  for (const key of new Set([...ourSeries.keys(), ...theirSeries.keys()])) {
    const difference = differenceOfSeries(ourSeries.get(key), theirSeries.get(key), peer);
    if (difference) return difference;
  }
  return ours.length === theirs.length ? undefined : `${ours.length} series, but in ${peer} ${theirs.length}`;
}

/** The kinds of annotations. Names and positions depend on which series came first. */
const kindsOf = (annotations: readonly string[]): string =>
  [...new Set(annotations.map((text) => text.replace(/( for metric name|, from buckets| \(\d+:\d+\)).*/s, '')))]
    .sort()
    .join('; ');

/** Says how SignalDB's answer to a query differs from that of Prometheus, if it does. */
export function differenceOf(ours: ApiAnswer, theirs: ApiAnswer): string | undefined {
  if (ours.code !== theirs.code || ours.errorType !== theirs.errorType)
    return `${ours.code} ${ours.error ?? ''}, but in Prometheus ${theirs.code} ${theirs.error ?? ''}`;
  if (ours.code !== 200) return undefined;
  const [a, b] = [resultOf(ours), resultOf(theirs)];
  if (a.type !== b.type) return `a ${a.type}, but in Prometheus a ${b.type}`;
  const difference = differenceOfResults(a.series, b.series, 'Prometheus');
  if (difference) return difference;
  if (a.type === 'matrix' && a.series.map(keyOf).join() !== b.series.map(keyOf).join())
    return 'the series are in another order';
  const [ourKinds, theirKinds] = [a, b].map(({ warnings, infos }) => kindsOf([...warnings, ...infos]));
  return ourKinds === theirKinds ? undefined : `annotations [${ourKinds}], but in Prometheus [${theirKinds}]`;
}
