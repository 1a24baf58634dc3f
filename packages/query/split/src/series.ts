// Range queries, split by their steps. Each step is evaluated independently, so merging concatenates the samples of
// series with equal labels.
import { compareLabels, dependsOnRange, parseQuery } from '@signaldb/promql';
import {
  encodePromqlResult,
  joinSeries,
  metricsRows,
  type PromqlResult,
  parsePromqlResult,
  type TicketOf,
} from '@signaldb/protocol';
import { nsPerMs, stepsMax } from '@signaldb/query-kit/time';
import { parseMetricsQuery, timeSteps } from '@signaldb/traceql';
import { type Answer, joinOutcomes } from './answer.ts';
import { type Split, stepRanges } from './split.ts';

export function splitPromql(ticket: TicketOf<'promql'>): Split | undefined {
  const { q, startMs, endMs, stepMs, limit } = ticket;
  const rangeMs = endMs - startMs;
  // A querier rejects too many steps only if it sees them all.
  if (stepMs === undefined || limit !== undefined || rangeMs / stepMs >= stepsMax) return undefined;
  if (dependsOnRange(parseQuery(q, { stepMs, rangeMs }))) return undefined;
  const [start, end, step] = [startMs, endMs, stepMs].map((ms) => BigInt(ms) * nsPerMs) as [bigint, bigint, bigint];
  return {
    rows: { signal: 'metrics', start, end },
    subqueries: (boundaries) =>
      stepRanges(start, end, step, boundaries).map(([from, to]) => ({
        ...ticket,
        startMs: Number(from / nsPerMs),
        endMs: Number(to / nsPerMs),
      })),
    merge: (results) => mergeMatrices(results, () => true),
  };
}

export function splitLogMetrics(ticket: TicketOf<'log_metrics'>): Split | undefined {
  const { start, end, stepNs, seriesMax } = ticket;
  if (stepNs === 0n) return undefined;
  return {
    rows: { signal: 'logs', start, end },
    subqueries: (boundaries) =>
      stepRanges(start, end, stepNs, boundaries).map(([from, to]) => ({ ...ticket, start: from, end: to })),
    // Only a querier that sees all series can choose among them.
    merge: (results) =>
      mergeMatrices(results, ({ series, warnings }) => series.length <= seriesMax && warnings.length === 0),
  };
}

type Matrix = Extract<PromqlResult, { series: unknown }>;

async function mergeMatrices(
  pending: readonly Promise<Answer>[],
  isValid: (merged: Matrix) => boolean,
): Promise<Answer | undefined> {
  const results = await Promise.all(pending);
  if (results.some(({ outcome }) => outcome.dependsOnStart)) return undefined;
  const parts = results.map(({ batches }) => parsePromqlResult(batches));
  if (!parts.every((part): part is Matrix => part.type === 'matrix')) return undefined;
  const byLabels = Map.groupBy(
    parts.flatMap(({ series }) => series),
    ({ labels }) => JSON.stringify(labels),
  );
  const merged: Matrix = {
    type: 'matrix',
    warnings: [...new Set(parts.flatMap(({ warnings }) => warnings))],
    infos: [...new Set(parts.flatMap(({ infos }) => infos))],
    series: [...byLabels.values()].map(joinSeries).sort((a, b) => compareLabels(a.labels, b.labels)),
  };
  if (!isValid(merged)) return undefined;
  return { batches: encodePromqlResult(merged), outcome: joinOutcomes(results.map(({ outcome }) => outcome)) };
}

/** A series of these functions is 0 in steps without spans. Others have no sample there. */
const counting: readonly string[] = ['rate', 'count_over_time', 'histogram_over_time'];

/** Only a query that ends with its metrics function is split. `topk()` and others also see series that a sub-query lacks. */
export function splitSpanMetrics(ticket: TicketOf<'metrics'>): Split | undefined {
  const { series: node } = parseMetricsQuery(ticket.q);
  const { start, end, step, limit, exemplars } = ticket;
  if (step === undefined || node.node !== 'metrics') return undefined;
  const { first, count } = timeSteps({ startNs: start, endNs: end, stepNs: step });
  const stepIndex = (time: bigint) => Number((time - first) / step);
  const exemplarsBefore = (time: bigint) => Math.round((exemplars * stepIndex(time)) / count);
  return {
    rows: { signal: 'traces', start, end },
    subqueries: (boundaries) =>
      stepRanges(first, first + step * BigInt(count - 1), step, boundaries).map(([from, to]) => {
        return { ...ticket, start: from, end: to, exemplars: exemplarsBefore(to + step) - exemplarsBefore(from) };
      }),
    async merge(pending) {
      const results = await Promise.all(pending);
      const rows = results.flatMap(({ batches }) => batches.flatMap((batch) => metricsRows.parse(batch)));
      const partsByLabels = Map.groupBy(rows, ({ labels }) => JSON.stringify(labels));
      const series = [...partsByLabels.keys()].sort().map((labels) => partsByLabels.get(labels)!);
      const outcome = joinOutcomes(results.map((result) => result.outcome));
      // Different values may look alike, such as nil and "nil". Then one sub-query has two series with the same labels.
      const isAmbiguous = series.some((parts) => new Set(parts.map(({ firstTime }) => firstTime)).size < parts.length);
      if (outcome.isCut || series.length > limit || isAmbiguous) return undefined;
      const merged = series.map((parts) => {
        const samples = new Array<number | undefined>(count).fill(counting.includes(node.function) ? 0 : undefined);
        for (const part of parts) samples.splice(stepIndex(part.firstTime), part.samples.length, ...part.samples);
        return { ...parts[0]!, firstTime: first, samples, exemplars: parts.flatMap((part) => part.exemplars) };
      });
      return { batches: [metricsRows.encode(merged)], outcome };
    },
  };
}
