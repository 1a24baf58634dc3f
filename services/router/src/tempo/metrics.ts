// TraceQL metrics: series of samples, in Tempo's JSON.

import { GrpcError, Status } from '@signaldb/grpc';
import { type KeyValueJson, metricsRows, type QueryOutcome, type TicketOf } from '@signaldb/protocol';
import { stepsMax } from '@signaldb/query-kit/time';
import { parseMetricsQuery } from '@signaldb/traceql';
import type { RecordBatch } from 'apache-arrow';
import type { QuerierSource } from '../querier-pool.ts';
import { askQueriers } from '../split/ask-queriers.ts';
import { checkTraceQL } from './check-traceql.ts';

export interface MetricsQuery {
  readonly tenants: readonly string[];
  readonly q: string;
  readonly startNs: bigint;
  readonly endNs: bigint;
  /** If absent, a single sample covers the whole range of times. */
  readonly stepNs?: bigint;
  /** Of more series, the answer has the first ones. */
  readonly seriesMax: number;
  /** How many series the client wants at most. 0 means all. */
  readonly seriesWanted: number;
  /** The number of exemplars of each series, unless the query has the hint `exemplars`. 0 means the default. */
  readonly exemplars: number;
  /** The upper limit for the number of exemplars, whatever the query asks for. */
  readonly exemplarsMax: number;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

export interface SampleJson {
  /** A 64-bit integer, which is text in protobuf's JSON. */
  readonly timestampMs: string;
  /** Absent if it is 0, as in protobuf's JSON. */
  readonly value?: number;
}

export interface SeriesJson {
  readonly labels: readonly KeyValueJson[];
  readonly samples: readonly SampleJson[];
  readonly exemplars?: readonly (SampleJson & { readonly labels: readonly KeyValueJson[] })[];
}

export interface MetricsAnswer {
  readonly series: readonly SeriesJson[];
  /** Says that there are more series than the client wants or the settings allow. */
  readonly cut?: string;
  readonly outcome: QueryOutcome;
}

const nsPerSecond = 1_000_000_000n;
const nsPerMs = 1_000_000n;

/** The time range of a query without a start, counted back from its end. */
export const defaultSinceNs = 3600n * nsPerSecond;

/** Grafana shows exemplars in its charts, but doesn't say how many it wants. */
const exemplarsDefault = 20;

/** Answers a metrics query. @throws GrpcError INVALID_ARGUMENT */
export async function queryMetrics(source: QuerierSource, query: MetricsQuery): Promise<MetricsAnswer> {
  const { exemplarsMax: exemplarsWanted = query.exemplars || exemplarsDefault } = checkTraceQL(() =>
    parseMetricsQuery(query.q),
  );
  const { tenants, startNs, endNs, stepNs, timeoutMs, signal } = query;
  const isWhole = stepNs !== undefined && isWholeRange(stepNs, startNs, endNs);
  const [tenant, ...otherTenants] = tenants;
  // The steps around a single moment still have a length.
  if (startNs > endNs || (startNs === endNs && (stepNs === undefined || isWhole)))
    throw new GrpcError(
      Status.INVALID_ARGUMENT,
      `start (${startNs / nsPerSecond}) has to be before end (${endNs / nsPerSecond})`,
    );
  if (stepNs !== undefined && (stepNs <= 0n || (endNs - startNs) / stepNs >= stepsMax))
    throw new GrpcError(
      Status.INVALID_ARGUMENT,
      `the step is too short: a series can have at most ${stepsMax} samples, so for this range of times it must be at least ${(endNs - startNs) / nsPerSecond / BigInt(stepsMax) + 1n}s`,
    );
  const ticket: TicketOf<'metrics'> = {
    kind: 'metrics',
    tenant: tenant!,
    // A querier measures the spans of all tenants together, since averages and quantiles can't be calculated from those of each tenant.
    ...(otherTenants.length > 0 && { otherTenants }),
    q: query.q,
    start: startNs,
    end: endNs,
    ...(stepNs !== undefined && !isWhole && { step: stepNs }),
    limit: query.seriesMax,
    // Answers of instant queries have no place for exemplars.
    exemplars: stepNs === undefined ? 0 : Math.min(exemplarsWanted, query.exemplarsMax),
  };
  const { batches, outcome } = await askQueriers(source, ticket, { timeoutMs, signal });
  const series = batches.flatMap((batch) => seriesOf(batch, query.q));
  const cut = outcome.isCut && {
    cut: `the query has too many series, so only the first ones in the order of their labels were calculated (at most ${query.seriesMax} in an answer, setting router.seriesMax); group by fields with fewer values, add conditions, or choose a longer step`,
  };
  return { ...firstSeries(series, query.seriesWanted), ...cut, outcome };
}

/** The first series in the order of their labels, so that the same query always gets the same ones. */
function firstSeries(series: readonly SeriesJson[], wanted: number): Pick<MetricsAnswer, 'series' | 'cut'> {
  if (wanted === 0 || series.length <= wanted) return { series };
  const byLabels = new Map(series.map((one) => [JSON.stringify(one.labels), one]));
  const first = [...byLabels.keys()].sort().slice(0, wanted);
  return {
    series: first.map((labels) => byLabels.get(labels)!),
    cut: `these are ${wanted} of ${series.length} series, because maxSeries is ${wanted}`,
  };
}

/**
 * Whether a step is as long as the range of times. Such a query gets one sample for the whole range, as from Tempo.
 * Traces Drilldown reads only the first sample of `compare()`. It calculates the step in whole seconds, even if it sends
 * the range in nanoseconds.
 */
const isWholeRange = (stepNs: bigint, startNs: bigint, endNs: bigint): boolean =>
  stepNs === endNs - startNs || stepNs === (endNs / nsPerSecond - startNs / nsPerSecond) * nsPerSecond;

/** Default steps are multiples of one of these, so that charts of different ranges have samples at the same times. */
const stepUnits = [3600n, 300n, 60n, 15n, 5n, 1n];
/** The same for ranges of less than a minute. */
const shortStepNs = 50n * nsPerMs;

/** The default step for charts. It gives 240 samples or a few more. */
export function defaultStep(startNs: bigint, endNs: bigint): bigint {
  const stepNs = (endNs - startNs) / 240n;
  const units = endNs - startNs < 60n * nsPerSecond ? [shortStepNs] : stepUnits.map((unit) => unit * nsPerSecond);
  const unit = units.find((some) => some < stepNs);
  return unit === undefined ? units.at(-1)! : stepNs - (stepNs % unit);
}

function seriesOf(batch: RecordBatch, q: string): SeriesJson[] {
  return metricsRows.parse(batch).map(({ labels: own, firstTime, step, ...found }) => {
    const labels = own.length > 0 ? own : [{ key: '__name__', value: { stringValue: nameOf(q) } }];
    const samples = found.samples.flatMap((value, i) =>
      value === undefined ? [] : [sample(firstTime + BigInt(i) * step, value)],
    );
    const exemplars = found.exemplars.map((exemplar) => ({
      labels: [
        { key: 'trace:id', value: { stringValue: exemplar.traceId } },
        { key: 'span:id', value: { stringValue: exemplar.spanId } },
      ],
      ...sample(BigInt(exemplar.startNs), exemplar.value),
    }));
    return { labels, samples, ...(exemplars.length > 0 && { exemplars }) };
  });
}

const sample = (timeNs: bigint, value: number): SampleJson => ({
  timestampMs: String(timeNs / nsPerMs),
  ...(value !== 0 && { value }),
});

/** The metrics function, which names a series without labels. */
const nameOf = (q: string): string => /\b(\w+_over_time|rate)\s*\(/.exec(q)?.[1] ?? 'value';
