import { type BoundedRange, nsPerMs, overlaps, widen } from '@signaldb/query-kit/time';
import { type CountOptions, countCalls } from './calls/count-calls.ts';
import { callsKind } from './calls/kind.ts';
import { evaluateMetrics, type MetricsOptions, type MetricsResult } from './evaluate-metrics.ts';
import { startsOfSteps } from './metrics/collect.ts';
import { evaluateFunction } from './metrics/evaluate-function.ts';
import { type SpansOfTenant, TenantSpans } from './run/tenant-spans.ts';

export interface CallsOptions
  extends Omit<MetricsOptions, 'tenants'>,
    Pick<CountOptions, 'segments' | 'policy' | 'otherExtents'> {
  /** Lists the spans of some times that the segments lack. */
  useSpans<T>(times: BoundedRange, work: (tenants: readonly SpansOfTenant[]) => Promise<T>): Promise<T>;
}

/** With more gaps between the rolled-up hours, the files of all are listed at once. */
const listingsMax = 16;

async function flatMapInTurn<T, R>(items: readonly T[], map: (item: T) => Promise<R[]>): Promise<R[]> {
  const results: R[] = [];
  for (const item of items) results.push(...(await map(item)));
  return results;
}

/** Keeps the files that a listing of these times alone would have. Parents are looked for in all files of a small one. */
function narrowedTo(spans: SpansOfTenant, times: BoundedRange): SpansOfTenant {
  const around = widen(times, BigInt(callsKind.reachMs) * nsPerMs);
  return { ...spans, files: spans.files?.filter((file) => overlaps(file.times, around)) };
}

/** Evaluates a metrics query with the roll-up of calls. If there are segments, its functions must fit them. @throws QueryError */
export function evaluateCalls({
  segments,
  policy,
  otherExtents,
  useSpans,
  ...options
}: CallsOptions): Promise<MetricsResult> {
  return evaluateMetrics({
    ...options,
    tenants: [],
    hasOtherSpans: true,
    evaluate(metrics, own) {
      const scan: CountOptions['scan'] = (count, gaps) =>
        flatMapInTurn(gaps.length > listingsMax ? [gaps] : gaps.map((gap) => [gap]), (some) =>
          useSpans({ min: startsOfSteps(some[0]!).min, max: startsOfSteps(some.at(-1)!).max }, (listed) =>
            flatMapInTurn(some, async (steps) => {
              const near = some.length > 1 ? listed.map((spans) => narrowedTo(spans, startsOfSteps(steps))) : listed;
              const tenants = near.map((spans) => new TenantSpans(spans));
              return [await evaluateFunction(count, { ...own, steps, tenants })];
            }),
          ),
        );
      return countCalls(metrics, {
        ...own,
        segments,
        policy,
        otherExtents,
        scan: options.query.isWithoutScan ? undefined : scan,
      });
    },
  });
}
