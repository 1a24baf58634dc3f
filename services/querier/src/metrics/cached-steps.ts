// Range queries through the cache of partial results: only steps that are new, or whose files have changed, are evaluated.
import { contextMs, type MetricStore, type Times } from '@signaldb/metric-engine';
import {
  dependsOnRange,
  type Expression,
  isAboutNames,
  joinSteps,
  type QueryResult,
  selectorsOf,
  sizeOf,
  type Usage,
} from '@signaldb/promql';
import type { TicketOf } from '@signaldb/protocol';
import type { PartialResults, StepsPart } from '@signaldb/query-kit/partial-results';
import { nsPerMs, type TimeRange } from '@signaldb/query-kit/time';
import { sourceOf } from '../row-groups/row-groups.ts';
import type { TenantTables } from '../row-groups/scan-tables.ts';
import { sourcesOf } from './rolled-up-points.ts';

/** Evaluates the steps within some times. */
export type EvaluateSteps = (steps: Times, onUsage?: (usage: Usage) => void) => Promise<QueryResult>;

interface RangeQuery extends Pick<TicketOf<'promql'>, 'tenant' | 'q' | 'lookbackMs'>, Times {
  readonly stepMs: number;
  readonly expression: Expression;
  readonly stepsMax: number;
}

/** The result of some steps. If it was joined, its usage is an upper bound of what one evaluation would use. */
interface Evaluated {
  readonly result: QueryResult;
  readonly usage: Usage;
}

function usageOf(parts: readonly StepsPart<Evaluated>[]): Usage {
  const values = [...new Set(parts.map(({ value }) => value))];
  const total = (limit: 'samples' | 'series') => values.reduce((sum, { usage }) => sum + usage[limit], 0);
  return { samples: total('samples'), series: total('series') };
}

/** A time and a value. */
const sampleBytes = 16;
const seriesBytes = 400;

/** The times of the rows that the steps within some times may read. */
export function timesRead(expression: Expression, steps: Times, lookbackMs: number | undefined): Times {
  const selectors = selectorsOf(expression, steps, lookbackMs);
  return {
    startMs: selectors.reduce((least, one) => Math.min(least, Math.floor(one.startMs) - contextMs), Infinity),
    endMs: selectors.reduce((greatest, one) => Math.max(greatest, Math.ceil(one.endMs) + contextMs), -Infinity),
  };
}

/** The same, relative to a step. It is unbounded if a selector has a fixed time, which doesn't move with the step. */
function reachOf({ expression, lookbackMs }: RangeQuery): TimeRange {
  const endsAt = (timeMs: number) =>
    selectorsOf(expression, { startMs: timeMs, endMs: timeMs }, lookbackMs).map(({ endMs }) => endMs);
  const later = endsAt(1000);
  if (later.length === 0 || endsAt(0).some((endMs, i) => endMs === later[i])) return {};
  const { startMs, endMs } = timesRead(expression, { startMs: 0, endMs: 0 }, lookbackMs);
  return { min: BigInt(startMs) * nsPerMs, max: BigInt(endMs + 1) * nsPerMs };
}

/** Undefined for a result with annotations that belong to some of its steps, because they would outlive those. */
function bytesOf(result: QueryResult): number | undefined {
  if (!('series' in result) || result.warnings.length > 0 || !result.infos.every(isAboutNames)) return undefined;
  const textBytes = (labels: readonly string[]) => labels.reduce((sum, text) => sum + 8 + text.length, seriesBytes);
  return result.series.reduce((sum, { labels }) => sum + textBytes(labels), sampleBytes * sizeOf(result.series));
}

/**
 * The result of a range query. It is shared with later queries, so it must not be changed.
 * @param evaluate evaluates the steps within some times, over the listed files
 */
export async function cachedSteps(
  results: PartialResults,
  { tables, policy, rollUps }: TenantTables & Pick<MetricStore, 'rollUps'>,
  query: RangeQuery,
  evaluate: EvaluateSteps,
): Promise<QueryResult> {
  const { tenant, q, lookbackMs, startMs, endMs, stepMs } = query;
  const count = Math.floor((endMs - startMs) / stepMs) + 1;
  // The evaluator reports invalid steps.
  const isValid = [startMs, endMs, stepMs].every(Number.isSafeInteger) && stepMs > 0 && count <= query.stepsMax;
  if (!isValid || count < 2 || dependsOnRange(query.expression)) return evaluate(query);
  const timesOf = ({ from, to }: { from: number; to: number }) => ({
    startMs: startMs + from * stepMs,
    endMs: startMs + (to - 1) * stepMs,
  });
  const { result } = await results.ofSteps<Evaluated>({
    key: JSON.stringify(['promql', tenant, q, lookbackMs, policy?.key]),
    steps: { firstNs: BigInt(startMs) * nsPerMs, stepNs: BigInt(stepMs) * nsPerMs, count },
    reach: reachOf(query),
    sources: [...tables.values()]
      .flatMap(({ files }) => files.map(sourceOf))
      .concat(rollUps?.segments.flatMap(sourcesOf) ?? []),
    async compute(steps) {
      let usage!: Usage;
      const result = await evaluate(timesOf(steps), (used) => {
        usage = used;
      });
      return { result, usage };
    },
    canJoin: (parts) => Object.values(usageOf(parts)).every((share) => share <= 1),
    join: (parts) => ({
      result: joinSteps(parts.map((part) => ({ ...timesOf(part), result: part.value.result }))),
      usage: usageOf(parts),
    }),
    bytesOf: ({ result }) => bytesOf(result),
  });
  return result;
}
