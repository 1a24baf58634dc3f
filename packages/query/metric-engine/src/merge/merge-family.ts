// Merges the streams of families into series, in three steps: the senders of each replica's copy, the replicas of each
// series, and the series of processes that replace each other.
import { type Labels, labelValue, type Selection, type StoredSeries } from '@signaldb/promql';
import type { Metric } from '../rows/metric.ts';
import type { FoundStream } from '../select/found-series.ts';
import { startKeyOf } from '../series-index/group-index.ts';
import { mergeParts, orderOf } from './merge-samples.ts';
import { mergeReplicas } from './replicas.ts';
import { endReplaced } from './restarts.ts';
import { alternates, combineSenders, withStarts } from './senders.ts';

/** The sorted samples that one stream has of a series. Those of a cumulative metric have one start time. */
export interface Part {
  readonly stream: Omit<FoundStream, 'selected'> & {
    readonly selected: { readonly metric: Pick<Metric, 'isVerbatim' | 'isDelta'> };
  };
  readonly series: StoredSeries;
  /** Whether the values of the series' senders add up. */
  readonly addsUp: boolean;
}

/** What merging needs to know about a query. */
export type MergeOptions = Pick<Selection, 'warn' | 'startsAfterMs'>;

/** The warning about a series that has the samples of several senders, which can't be added up. */
export const mixedSenders = (labels: Labels): string =>
  `a series of ${JSON.stringify(labelValue(labels, '__name__'))} mixes the samples of several senders, so the result ` +
  'may be wrong; give each process its own service.instance.id or replica label, or separate the instrumentation ' +
  'scopes with the matcher otel_scope_name!=""';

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

/** One sender has several parts if its metric's description changes, as when a histogram loses its sum. */
function sendersOf(parts: readonly Part[], onConflict: () => void): StoredSeries[] {
  const keyOf = ({ stream, series }: Part): string => `${startKeyOf(series.startsMs?.[0] ?? 0)} ${stream.origin}`;
  return [...Map.groupBy(parts, keyOf)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, own]) => own.map(({ series }) => series))
    .map((own) => ({ ...mergeParts(own, onConflict), startsMs: own[0]!.startsMs }));
}

/** Merges the parts that one replica has of a series. */
function mergeCopy(parts: readonly Part[], isCounted: boolean, onConflict: () => void): StoredSeries {
  if (parts.length === 1) return parts[0]!.series;
  const { additive = [], others = [] } = Object.groupBy(parts, ({ addsUp }) => (addsUp ? 'additive' : 'others'));
  const sum = additive.length > 0 ? combineSenders(sendersOf(additive, onConflict), isCounted) : undefined;
  if (others.length === 0) return sum!;
  if (areConcurrent(sum ? [...others, { ...additive[0]!, series: sum }] : others)) onConflict();
  const all = others.map(({ series }) => series).concat(sum ?? []);
  const merged = withStarts(mergeParts(all, onConflict), all);
  return sum?.senders ? { ...merged, senders: sum.senders } : merged;
}

/** @param copies of one series, in the order of their replicas' names */
const mergeCopies = (copies: readonly StoredSeries[]): StoredSeries =>
  copies.length === 1 ? copies[0]! : withStarts({ ...mergeReplicas(copies), startsMs: undefined }, copies);

/** Merges the parts of one series. */
export function mergeSeries(parts: readonly Part[], { warn, startsAfterMs }: MergeOptions): StoredSeries {
  const onConflict = () => warn(mixedSenders(parts[0]!.series.labels));
  const replicas = [...Map.groupBy(parts, ({ stream }) => stream.replica)].sort(([a], [b]) => (a < b ? -1 : 1));
  const copies = replicas.map(([, own]) => mergeCopy(own, startsAfterMs !== undefined, onConflict));
  // A replica's gaps can't be filled for each of its senders.
  if (copies.length > 1 && copies.some(({ senders }) => senders)) onConflict();
  return mergeCopies(copies);
}

/** Merges the parts of any number of whole families. */
export async function mergeFamilies(
  parts: readonly Part[],
  options: MergeOptions,
  pause: () => Promise<void>,
): Promise<StoredSeries[]> {
  const bySiblings = new Map<number | undefined, StoredSeries[]>();
  for (const ofSeries of Map.groupBy(parts, ({ series }) => series.labels).values()) {
    const { siblings } = ofSeries[0]!.stream;
    if (!bySiblings.has(siblings)) bySiblings.set(siblings, []);
    bySiblings.get(siblings)!.push(mergeSeries(ofSeries, options));
    await pause();
  }
  return [...bySiblings].flatMap(([siblings, series]) => (siblings === undefined ? series : endReplaced(series)));
}
