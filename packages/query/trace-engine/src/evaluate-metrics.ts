import type { TimeRange } from '@signaldb/query-kit/time';
import {
  type Compare,
  compareText,
  evaluateSeries,
  keyOfLabels,
  type Metrics,
  type MetricsQuery,
  type MetricsRange,
  type Series,
  type SeriesExpression,
  type TimeSteps,
  timeSteps,
} from '@signaldb/traceql';
import { evaluateCompare } from './compare/evaluate-compare.ts';
import { collect } from './metrics/collect.ts';
import type { Collector } from './metrics/collector.ts';
import { FirstSeries } from './metrics/first-series.ts';
import { SpanMeasurer } from './metrics/measure-spans.ts';
import { samplesMax, TooManySeriesError } from './metrics/series-table.ts';
import { withSummaries } from './metrics/use-summaries.ts';
import { spanNodes } from './run/paths.ts';
import type { SpanGroup } from './run/span-group.ts';
import { groupsWithin } from './run/times.ts';
import type { TraceLimit } from './run/trace-limit.ts';
import type { PlacesInUse, TracePlaces } from './run/trace-places.ts';

/** How many times as many series as an answer can have may be counted, if `topk()` or a comparison selects from them. */
const selectableFactor = 10;

/** The spans of a tenant. */
export interface SpansOfTenant {
  /** All groups that may contain a part of a trace, including those outside the time range. */
  readonly groups: readonly SpanGroup[];
  readonly places: TracePlaces;
  /** Limits the spans of a trace that is in several groups. Default: there is no limit. */
  readonly traceLimit?: TraceLimit | undefined;
}

export interface MetricsOptions {
  readonly query: MetricsQuery;
  /** Their spans are measured together. Traces with the same id in different tenants remain different traces. */
  readonly tenants: readonly SpansOfTenant[];
  readonly range: MetricsRange;
  /** Of more series, only the first ones in the order of their labels are measured. If series have thousands of samples, fewer are allowed. */
  readonly seriesMax: number;
  /** The greatest number of exemplars per series. The query may ask for fewer. */
  readonly exemplarsMax: number;
  readonly signal?: AbortSignal | undefined;
}

export interface MetricsResult {
  readonly series: readonly Series[];
  /** Whether series were left out. `topk()` and other operations have then seen only the first ones. */
  readonly isCut: boolean;
  readonly steps: TimeSteps;
  /** The groups that may have spans of the time range. Those whose results were kept aren't read. */
  readonly inspected: readonly SpanGroup[];
}

/** Evaluates a metrics query. @throws TooManyTracesError */
export async function evaluateMetrics(options: MetricsOptions): Promise<MetricsResult> {
  const { query, range, seriesMax } = options;
  const steps = timeSteps(range);
  const selects = query.series.node !== 'metrics' && query.series.node !== 'compare';
  const collecting = { ...options, steps, seriesMax: selects ? selectableFactor * seriesMax : seriesMax };
  const times = { min: steps.first - steps.stepNs + 1n, max: steps.first + steps.stepNs * BigInt(steps.count - 1) };
  const tenants = options.tenants.map((tenant) => new TenantInUse(tenant, times));
  try {
    const found = new Map<SeriesExpression, FoundSeries>();
    for (const node of spanNodes(query.series)) found.set(node, await seriesOf(node, { ...collecting, tenants }));
    const series = evaluateSeries(query.series, (node) => found.get(node)!.series);
    const kept = selects ? series.slice(0, seriesMax) : series;
    return {
      series: kept,
      isCut: kept.length < series.length || [...found.values()].some(({ isCut }) => isCut),
      steps,
      inspected: tenants.flatMap(({ inspected }) => inspected),
    };
  } finally {
    await Promise.all(tenants.map((tenant) => tenant.release()));
  }
}

class TenantInUse {
  /** The groups that may have spans of the time range. */
  readonly inspected: readonly SpanGroup[];
  readonly hasSpans: boolean;
  readonly traceLimit: TraceLimit | undefined;
  readonly #tenant: SpansOfTenant;
  #inUse: Promise<PlacesInUse> | undefined;

  constructor(tenant: SpansOfTenant, times: TimeRange) {
    this.inspected = groupsWithin(tenant.groups, times);
    this.hasSpans = tenant.groups.length > 0;
    this.traceLimit = tenant.traceLimit;
    this.#tenant = tenant;
  }

  readonly places = (): Promise<PlacesInUse> => (this.#inUse ??= this.#tenant.places.use(this.#tenant.groups));

  async release(): Promise<void> {
    (await this.#inUse?.catch(() => undefined))?.release();
  }
}

interface SeriesOptions extends Omit<MetricsOptions, 'tenants'> {
  readonly steps: TimeSteps;
  readonly tenants: readonly TenantInUse[];
}

interface FoundSeries {
  readonly series: readonly Series[];
  readonly isCut: boolean;
}

async function seriesOf(node: Metrics | Compare, options: SeriesOptions): Promise<FoundSeries> {
  if (node.node === 'compare') return evaluateCompare(node, options);
  const exemplarsMax = Math.min(options.query.exemplarsMax ?? options.exemplarsMax, options.exemplarsMax);
  const seriesMax = Math.min(options.seriesMax, Math.floor(samplesMax / options.steps.count));
  try {
    const measurer = new SpanMeasurer(node, { ...options, seriesMax, exemplarsMax });
    await collect(node, measurer, options, (groups) => withSummaries(groups, node, options.steps));
    const series = measurer.finish();
    return { series: series.length > 0 ? series : seriesOfNoSpans(node, options), isCut: false };
  } catch (error) {
    if (!(error instanceof TooManySeriesError)) throw error;
    return firstSeriesOf(node, { ...options, seriesMax, exemplarsMax });
  }
}

/** A count without `by()` is 0 if no span matches, as in Tempo. Tenants without any spans have no series. */
function seriesOfNoSpans({ field, by }: Metrics, { steps, tenants }: SeriesOptions): Series[] {
  if (field !== undefined || by.length > 0 || !tenants.some(({ hasSpans }) => hasSpans)) return [];
  return [{ labels: [], samples: new Array<number>(steps.count).fill(0), exemplars: [] }];
}

async function firstSeriesOf(node: Metrics, options: SeriesOptions): Promise<FoundSeries> {
  // One more series tells whether any is left out. `first` also limits the series of the measurer.
  const first = new FirstSeries(node, options.steps, options.seriesMax + 1);
  const measurer = new SpanMeasurer(node, { ...options, seriesMax: Number.POSITIVE_INFINITY });
  const { paths, needsWholeTraces } = measurer;
  const pass = (add: Collector['add']) => collect(node, { paths, needsWholeTraces, add }, options);
  await pass((spans, mask) => first.add(spans, mask));
  await pass((spans, mask) => measurer.add(spans, first.keep(spans, mask)));
  const all = measurer
    .finish()
    .map((series) => ({ series, key: keyOfLabels(series.labels) }))
    .sort((a, b) => compareText(a.key, b.key));
  return { series: all.slice(0, options.seriesMax).map(({ series }) => series), isCut: all.length > options.seriesMax };
}
