// Metrics of spans. A range query is split by its steps, an instant query by its window, and compare() by attributes.
import { metricsRows, type TicketOf } from '@signaldb/protocol';
import { type Metrics, parseMetricsQuery, samplesMax, timeSteps } from '@signaldb/traceql';
import { type Answer, joinOutcomes } from './answer.ts';
import { type Combine, combinations, type Split, stepRanges, windowsOf } from './split.ts';

/** A series of these functions is 0 in steps without spans. Others have no sample there. */
const counting: readonly string[] = ['rate', 'count_over_time', 'histogram_over_time'];

/** Only a query that ends with its metrics function is split. `topk()` and others also see series that a sub-query lacks. */
export function splitSpanMetrics(ticket: TicketOf<'metrics'>): Split | undefined {
  const { series: node, isWithoutScan } = parseMetricsQuery(ticket.q);
  // It would lose an hour that a boundary divides.
  if (isWithoutScan) return undefined;
  if (node.node === 'compare') return splitAttributes(ticket);
  if (node.node !== 'metrics') return undefined;
  return ticket.step === undefined ? splitWindow(ticket, node) : splitSteps(ticket, node, ticket.step);
}

type SeriesRow = ReturnType<typeof metricsRows.parse>[number];

const rowsOf = ({ batches }: Answer): SeriesRow[] => batches.flatMap((batch) => metricsRows.parse(batch));

/** The parts of each series, with the number of their sub-query. Undefined if the query has to run whole. */
function partsOfSeries(results: readonly Answer[], seriesMax: number) {
  const rows = results.flatMap((result, subquery) => rowsOf(result).map((row) => ({ row, subquery })));
  const byLabels = Map.groupBy(rows, ({ row }) => JSON.stringify(row.labels));
  const series = [...byLabels.keys()].sort().map((labels) => byLabels.get(labels)!);
  // Different values may look alike, such as nil and "nil". Then one sub-query has two series with the same labels.
  const isAmbiguous = series.some((parts) => new Set(parts.map(({ subquery }) => subquery)).size < parts.length);
  if (results.some(({ outcome }) => outcome.isCut) || series.length > seriesMax || isAmbiguous) return undefined;
  return series.map((parts) => parts.map(({ row }) => row));
}

const answerOf = (rows: readonly SeriesRow[], results: readonly Answer[]): Answer => ({
  batches: [metricsRows.encode(rows)],
  outcome: joinOutcomes(results.map(({ outcome }) => outcome)),
});

function splitSteps(ticket: TicketOf<'metrics'>, node: Metrics, step: bigint): Split {
  const { start, end, limit, exemplars } = ticket;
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
      const merged = partsOfSeries(results, limit)?.map((parts) => {
        const samples = new Array<number | undefined>(count).fill(counting.includes(node.function) ? 0 : undefined);
        for (const part of parts) samples.splice(stepIndex(part.firstTime), part.samples.length, ...part.samples);
        return { ...parts[0]!, firstTime: first, samples, exemplars: parts.flatMap((part) => part.exemplars) };
      });
      return merged && answerOf(merged, results);
    },
  };
}

/** Averages and quantiles don't follow from those of the parts. */
const combineOf: Partial<Record<Metrics['function'], Combine>> = {
  rate: combinations.sum,
  count_over_time: combinations.sum,
  histogram_over_time: combinations.sum,
  sum_over_time: combinations.sum,
  min_over_time: combinations.min,
  max_over_time: combinations.max,
};

function splitWindow(ticket: TicketOf<'metrics'>, node: Metrics): Split | undefined {
  const { start, end, limit, exemplars } = ticket;
  const combine = combineOf[node.function];
  if (!combine || exemplars > 0) return undefined;
  const isRate = node.function === 'rate';
  const valueIn = ({ samples: [value = Number.NaN], step }: SeriesRow) =>
    isRate ? Math.round((value * Number(step)) / 1e9) : value;
  const divisor = isRate ? Number(end - start) / 1e9 : 1;
  return {
    rows: { signal: 'traces', start, end },
    subqueries: (boundaries) => windowsOf(start, end, boundaries).map(([start, end]) => ({ ...ticket, start, end })),
    async merge(pending) {
      const results = await Promise.all(pending);
      const merged = partsOfSeries(results, limit)?.map((parts) => {
        const samples = [parts.map(valueIn).reduce(combine) / divisor];
        return { ...parts[0]!, firstTime: end, step: end - start, samples };
      });
      return merged?.every(({ samples }) => !Number.isNaN(samples[0])) ? answerOf(merged, results) : undefined;
    },
  };
}

/** The most frequent values of parts of the range wouldn't tell those of the whole. So each sub-query has some attributes. */
function splitAttributes(ticket: TicketOf<'metrics'>): Split {
  const { start, end, step, share = { index: 0, count: 1 } } = ticket;
  const steps = timeSteps({ startNs: start, endNs: end, ...(step !== undefined && { stepNs: step }) });
  return {
    rows: { signal: 'traces', start, end },
    subqueries: ({ length }) =>
      Array.from({ length: length + 1 }, (_, i) => {
        return { ...ticket, share: { index: share.index + i * share.count, count: (length + 1) * share.count } };
      }),
    async merge(pending) {
      const results = await Promise.all(pending);
      const byAttribute = Map.groupBy(results.flatMap(rowsOf), attributeOf);
      const rows = [...byAttribute.keys()].sort().flatMap((attribute) => byAttribute.get(attribute)!);
      const isCut = results.some(({ outcome }) => outcome.isCut) || rows.length * steps.count > samplesMax;
      return isCut ? undefined : answerOf(rows, results);
    },
  };
}

/** The first label of a series of compare() is `__meta_type`. */
const attributeOf = ({ labels }: SeriesRow): string => labels[1]!.key;
