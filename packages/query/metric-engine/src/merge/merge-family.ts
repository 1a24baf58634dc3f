// Merges the streams of families into series, in three steps: the parts of each replica's copy, the replicas of each
// series, and the series of processes that replace each other.
import { type Labels, labelValue, type StoredSeries } from '@signaldb/promql';
import type { Metric } from '../rows/metric.ts';
import type { FoundStream } from '../select/found-series.ts';
import { mergeParts, orderOf } from './merge-samples.ts';
import { mergeReplicas } from './replicas.ts';
import { endReplaced } from './restarts.ts';
import { alternates } from './start-times.ts';

/** The sorted samples that one stream has of a series. */
export interface Part {
  readonly stream: Omit<FoundStream, 'selected'> & {
    readonly selected: { readonly metric: Pick<Metric, 'isVerbatim' | 'isDelta'> };
  };
  readonly series: StoredSeries;
}

/** The warning about a series that has the samples of several senders. */
export const mixedSenders = (labels: Labels): string =>
  `a series of ${JSON.stringify(labelValue(labels, '__name__'))} mixes the samples of several senders, so the result ` +
  'may be wrong; give each process its own service.instance.id or replica label, or show what distinguishes the ' +
  'senders with the settings querier.promqlScopeLabel and querier.promqlResourceAttributes';

/** Whether streams of OTLP report at the same time, such as those of two scopes. Deltas of several senders add up. */
function areConcurrent(parts: readonly Part[]): boolean {
  const cumulative = parts.filter(
    ({ stream: { selected } }) => !selected.metric.isVerbatim && !selected.metric.isDelta,
  );
  if (cumulative.length < 2) return false;
  const timesMs = new Float64Array(cumulative.flatMap(({ series }) => [...series.timesMs]));
  const senders = cumulative.flatMap(({ series }, sender) => Array.from(series.timesMs, () => sender));
  return alternates(senders, orderOf(timesMs));
}

function mergeSeries(parts: readonly Part[], warn: (message: string) => void): StoredSeries {
  const onConflict = () => warn(mixedSenders(parts[0]!.series.labels));
  const replicas = [...Map.groupBy(parts, ({ stream }) => stream.replica)].sort(([a], [b]) => (a < b ? -1 : 1));
  const copies = replicas.map(([, ofReplica]) => {
    if (areConcurrent(ofReplica)) onConflict();
    return mergeParts(
      ofReplica.map(({ series }) => series),
      onConflict,
    );
  });
  return copies.length === 1 ? copies[0]! : mergeReplicas(copies);
}

/** Merges the parts of any number of whole families. */
export async function mergeFamilies(
  parts: readonly Part[],
  warn: (message: string) => void,
  pause: () => Promise<void>,
): Promise<StoredSeries[]> {
  const bySiblings = new Map<number | undefined, StoredSeries[]>();
  for (const ofSeries of Map.groupBy(parts, ({ series }) => series.labels).values()) {
    const { siblings } = ofSeries[0]!.stream;
    if (!bySiblings.has(siblings)) bySiblings.set(siblings, []);
    bySiblings.get(siblings)!.push(mergeSeries(ofSeries, warn));
    await pause();
  }
  return [...bySiblings].flatMap(([siblings, series]) => (siblings === undefined ? series : endReplaced(series)));
}
