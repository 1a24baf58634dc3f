// Answers counts of spans by their parents from the roll-up of calls: packages/query/trace-engine/docs/calls-format.md.
import { toGrpcError } from '@signaldb/query-kit/statuses';
import { allTime, type BoundedRange, widen } from '@signaldb/query-kit/time';
import { openLocalSummary } from '@signaldb/side-files/summary';
import {
  type CallSegment,
  type CallsInfo,
  callsKind,
  columnsOfMetrics,
  correctCalls,
  evaluateCalls,
  extentOfFile,
  fitsCalls,
  type MetricsOptions,
  type MetricsResult,
  readsParents,
  spanNodes,
  startsOfSteps,
} from '@signaldb/trace-engine';
import { timeSteps } from '@signaldb/traceql';
import { hourNs } from '../index/hours.ts';
import { ScanPlan } from '../index/scan-plan.ts';
import type { MatchingSegment } from '../index/segments.ts';
import type { QueryRun } from '../query/answers.ts';
import { scanTables } from '../row-groups/scan-tables.ts';
import { filesIn } from '../tables/lazy-files.ts';
import type { QueryContext } from './context.ts';
import { LateTraceReader } from './late-traces.ts';
import { isTiny } from './list-spans.ts';
import { useSpansOf } from './use-spans.ts';

/** Undefined if the query has to be evaluated without this roll-up. */
export async function queryCalls(
  context: QueryContext,
  tenants: readonly string[],
  options: Omit<MetricsOptions, 'tenants'>,
  run: QueryRun,
): Promise<MetricsResult | undefined> {
  const found = await findSegments(context, tenants, options, run);
  if (!found?.segments.length && !options.query.isWithoutScan) return undefined;
  const columns = columnsOfMetrics(options.query);
  return evaluateCalls({
    ...options,
    segments: found?.segments ?? [],
    policy: found?.policy,
    otherExtents: found?.otherExtents,
    // Rows count only outside the hours that were used, so a later snapshot counts no span twice.
    useSpans: (times, work) => useSpansOf(context, tenants, { times, columns, isMetrics: true }, run, work),
  }).catch((error) => Promise.reject(toGrpcError(error)));
}

async function findSegments(
  context: QueryContext,
  [tenant, ...others]: readonly string[],
  { query, range, exemplarsMax }: Omit<MetricsOptions, 'tenants'>,
  run: QueryRun,
) {
  const nodes = spanNodes(query.series);
  const steps = timeSteps(range);
  if (!nodes.every((node) => node.node === 'metrics') || !nodes.every((node) => fitsCalls(node))) return undefined;
  // A trace may cross tenants, and the roll-up has no exemplars.
  const isWanted = query.isWithoutScan || (exemplarsMax === 0 && nodes.some(readsParents));
  if (!isWanted || others.length > 0 || query.lookbackNs || query.countsAtEnd || steps.stepNs < hourNs)
    return undefined;
  if (context.config.traceLookAroundMs !== callsKind.reachMs) return undefined;
  return scanTables(
    context,
    [{ tenant: tenant!, tables: ['traces'], times: allTime, isLazy: true }],
    run,
    async ([own]) => {
      const { tables, policy } = own!;
      const table = tables.get('traces')!;
      if (!nodes.every((node) => fitsCalls(node, policy)) || (isTiny(table) && !query.isWithoutScan)) return undefined;
      // Hours are counted one by one, also where a merged file links them with others of their day.
      const times = widen(startsOfSteps(steps), 24n * hourNs);
      const plan = new ScanPlan(context, table);
      const segments = await plan.rollUps(callsKind, { times });
      const around = widen(startsOfSteps(steps), hourNs);
      const otherFiles = segments.length === 0 || query.isWithoutScan ? [] : await filesIn(plan.rest(segments), around);
      return {
        policy,
        otherExtents: otherFiles.map(extentOfFile),
        segments: await corrected(
          context,
          segments,
          startsOfSteps(steps),
          new LateTraceReader(context, own!, run.signal),
        ),
      };
    },
  );
}

/** Hours with late spans get segments of their own. With too many such spans, they are left to the scan. */
async function corrected(
  context: QueryContext,
  segments: readonly MatchingSegment[],
  { min, max }: BoundedRange,
  reader: LateTraceReader,
): Promise<CallSegment[]> {
  const all: CallSegment[] = [];
  for (const segment of segments) {
    const stored = callSegmentOf(context, segment);
    const lateHours = segment.late.flatMap(({ hours }) => hours);
    all.push({ ...stored, hours: stored.hours.filter((hour) => !lateHours.includes(hour)) });
    for (const late of segment.late) {
      const isAsked = late.hours.some((hour) => BigInt(hour) * hourNs + 1n >= min && BigInt(hour + 1) * hourNs <= max);
      const traces = isAsked && (await reader.read(late));
      const own = traces && (await correctCalls({ ...stored, hours: late.hours }, traces));
      if (own) all.push(own);
    }
  }
  return all;
}

/** A segment is small, so one request fetches all of it. */
function callSegmentOf({ rowGroups: { cache } }: QueryContext, segment: MatchingSegment): CallSegment {
  const { baseHour, hours, key, bytes: size } = segment;
  const open: CallSegment['open'] = () =>
    segment.get(
      'calls',
      async (read) => openLocalSummary<CallsInfo>(await read(0, size), { cache, key }),
      () => size,
    );
  return { baseHour, hours, open };
}
