// Range queries, split by their steps. Each step is evaluated independently, so merging concatenates the samples of
// series with equal labels.
import { alignSpellings, compareLabels, dependsOnRange, parseQuery } from '@signaldb/promql';
import {
  encodePromqlResult,
  joinSeries,
  type PromqlResult,
  parsePromqlResult,
  type TicketOf,
} from '@signaldb/protocol';
import { nsPerMs, stepsMax } from '@signaldb/query-kit/time';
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
    merge: (results) => mergeMatrices(results, () => true, alignSpellings),
  };
}

export function splitLogMetrics(ticket: TicketOf<'log_metrics'>): Split {
  const { start, end, stepNs, seriesMax } = ticket;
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
  align = (parts: readonly Matrix['series'][]) => parts,
): Promise<Answer | undefined> {
  const results = await Promise.all(pending);
  if (results.some(({ outcome }) => outcome.dependsOnStart)) return undefined;
  const parts = results.map(({ batches }) => parsePromqlResult(batches));
  if (!parts.every((part): part is Matrix => part.type === 'matrix')) return undefined;
  const byLabels = Map.groupBy(align(parts.map(({ series }) => series)).flat(), ({ labels }) => JSON.stringify(labels));
  const merged: Matrix = {
    type: 'matrix',
    warnings: [...new Set(parts.flatMap(({ warnings }) => warnings))],
    infos: [...new Set(parts.flatMap(({ infos }) => infos))],
    series: [...byLabels.values()].map(joinSeries).sort((a, b) => compareLabels(a.labels, b.labels)),
  };
  if (!isValid(merged)) return undefined;
  return { batches: encodePromqlResult(merged), outcome: joinOutcomes(results.map(({ outcome }) => outcome)) };
}
