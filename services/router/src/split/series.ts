// Range queries, divided by their steps. The samples of each step are calculated on their own, so the parts are only joined.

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
import { type Answer, joinOutcomes } from '../querier-pool.ts';
import { type Split, stepRanges } from './split.ts';

export function splitPromql(ticket: TicketOf<'promql'>): Split | undefined {
  const { q, startMs, endMs, stepMs, limit } = ticket;
  if (stepMs === undefined || limit !== undefined || (endMs - startMs) / stepMs >= stepsMax) return undefined;
  if (dependsOnRange(parseQuery(q, { stepMs, rangeMs: endMs - startMs }))) return undefined;
  const [start, end, step] = [startMs, endMs, stepMs].map((ms) => BigInt(ms) * nsPerMs) as [bigint, bigint, bigint];
  return {
    rows: { signal: 'metrics', start, end },
    parts: (borders) =>
      stepRanges(start, end, step, borders).map(([from, to]) => ({
        ...ticket,
        startMs: Number(from / nsPerMs),
        endMs: Number(to / nsPerMs),
      })),
    join: (answers) => joinMatrices(answers, () => true),
  };
}

export function splitLogMetrics(ticket: TicketOf<'log_metrics'>): Split | undefined {
  const { start, end, stepNs, seriesMax } = ticket;
  if (stepNs === 0n) return undefined;
  return {
    rows: { signal: 'logs', start, end },
    parts: (borders) =>
      stepRanges(start, end, stepNs, borders).map(([from, to]) => ({ ...ticket, start: from, end: to })),
    // Only a querier that sees all series can choose among them.
    join: (answers) =>
      joinMatrices(answers, ({ series, warnings }) => series.length <= seriesMax && warnings.length === 0),
  };
}

type Matrix = Extract<PromqlResult, { series: unknown }>;

async function joinMatrices(
  pending: readonly Promise<Answer>[],
  isValid: (joined: Matrix) => boolean,
): Promise<Answer | undefined> {
  const answers = await Promise.all(pending);
  if (answers.some(({ outcome }) => outcome.dependsOnStart)) return undefined;
  const parts = answers.map(({ batches }) => parsePromqlResult(batches));
  if (!parts.every((part): part is Matrix => part.type === 'matrix')) return undefined;
  const byLabels = Map.groupBy(
    parts.flatMap(({ series }) => series),
    ({ labels }) => JSON.stringify(labels),
  );
  const joined: Matrix = {
    type: 'matrix',
    warnings: [...new Set(parts.flatMap(({ warnings }) => warnings))],
    infos: [...new Set(parts.flatMap(({ infos }) => infos))],
    series: [...byLabels.values()].map(joinSeries).sort((a, b) => compareLabels(a.labels, b.labels)),
  };
  if (!isValid(joined)) return undefined;
  return { batches: encodePromqlResult(joined), outcome: joinOutcomes(answers.map(({ outcome }) => outcome)) };
}

/** A series of these functions is 0 in steps without spans. Others have no sample there. */
const counting: readonly string[] = ['rate', 'count_over_time', 'histogram_over_time'];

/** Only a query that ends with its metrics function is divided. `topk()` and others also see series that a part lacks. */
export function splitSpanMetrics(ticket: TicketOf<'metrics'>): Split | undefined {
  const { series: node } = parseMetricsQuery(ticket.q);
  const { start, end, step, limit, exemplars } = ticket;
  if (step === undefined || node.node !== 'metrics') return undefined;
  const { first, count } = timeSteps({ startNs: start, endNs: end, stepNs: step });
  const placeOf = (time: bigint) => Number((time - first) / step);
  const exemplarsBefore = (time: bigint) => Math.round((exemplars * placeOf(time)) / count);
  return {
    rows: { signal: 'traces', start, end },
    parts: (borders) =>
      stepRanges(first, first + step * BigInt(count - 1), step, borders).map(([from, to]) => {
        return { ...ticket, start: from, end: to, exemplars: exemplarsBefore(to + step) - exemplarsBefore(from) };
      }),
    async join(pending) {
      const answers = await Promise.all(pending);
      const rows = answers.flatMap(({ batches }) => batches.flatMap((batch) => metricsRows.parse(batch)));
      const byLabels = [...Map.groupBy(rows, ({ labels }) => JSON.stringify(labels))].sort(([a], [b]) =>
        a < b ? -1 : 1,
      );
      const outcome = joinOutcomes(answers.map((answer) => answer.outcome));
      // Different values may look alike, such as nil and "nil".
      const isAmbiguous = byLabels.some(
        ([, parts]) => new Set(parts.map(({ firstTime }) => firstTime)).size < parts.length,
      );
      if (outcome.isCut || byLabels.length > limit || isAmbiguous) return undefined;
      const joined = byLabels.map(([, parts]) => {
        const samples = new Array<number | undefined>(count).fill(counting.includes(node.function) ? 0 : undefined);
        for (const part of parts) samples.splice(placeOf(part.firstTime), part.samples.length, ...part.samples);
        return { ...parts[0]!, firstTime: first, samples, exemplars: parts.flatMap((part) => part.exemplars) };
      });
      return { batches: [metricsRows.encode(joined)], outcome };
    },
  };
}
