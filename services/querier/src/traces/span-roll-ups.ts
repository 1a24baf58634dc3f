// Opens the roll-ups of spans that a query can use in place of files.
import { nsPerSecond, type TimeRange } from '@signaldb/query-kit/time';
import { isSummarized, type RollUpInfo, type SpanRollUp, spanRollUpKind } from '@signaldb/trace-engine';
import { type MetricsQuery, type MetricsRange, timeSteps } from '@signaldb/traceql';
import pMap from 'p-map';
import { hourNs, timesOfHours } from '../index/hours.ts';
import { type RollUpOptions, ScanPlan } from '../index/scan-plan.ts';
import { type MatchingSegment, readsAtOnce } from '../index/segments.ts';
import type { TenantTables } from '../row-groups/scan-tables.ts';
import type { LazyFiles } from '../tables/lazy-files.ts';
import type { QueryContext } from './context.ts';
import { reportLeftOut } from './span-summary.ts';

/** The shortest interval of a roll-up. */
const minuteNs = 60n * nsPerSecond;

/** The hours that a query wants from roll-ups. */
export type WantedHours = Pick<RollUpOptions, 'times' | 'isWanted'>;

/** The hours that a metrics query wants. Undefined if roll-ups can't serve it, or if it is too short to gain from them. */
export function hoursOfMetrics(query: MetricsQuery, range: MetricsRange): WantedHours | undefined {
  const { first, stepNs, count } = timeSteps(range);
  const [from, to] = [first - stepNs, first + stepNs * BigInt(count - 1)];
  const min = from - (query.lookbackNs ?? 0n);
  if (!isSummarized(query) || to - min < hourNs || (count > 1 && stepNs % minuteNs !== 0n)) return undefined;
  // A table that fits the steps also fits the ends of their range.
  if (count > 1 && min === from) return { times: { min: from - hourNs + 1n, max: to + hourNs - 1n } };
  return { times: { min, max: to }, isWanted: (hour) => from % hourNs === 0n || BigInt(hour) !== from / hourNs };
}

/**
 * Divides a tenant's spans between roll-ups and other files.
 * @param listed the times of the files that replace a roll-up
 */
export async function openRollUps(
  context: QueryContext,
  tables: TenantTables,
  wanted: WantedHours,
  listed: TimeRange,
): Promise<{ readonly rollUps: readonly SpanRollUp[]; readonly rest: LazyFiles }> {
  const { tenant, policy } = tables;
  const plan = new ScanPlan(context, tables.tables.get('traces')!);
  async function open(segment: MatchingSegment): Promise<SpanRollUp | undefined> {
    const stored = await segment.summary<RollUpInfo>();
    if (!stored) return undefined;
    const { key, bytes, baseHour } = segment;
    const hours = segment.hours.map((hour) => hour - baseHour);
    return {
      key: `${key} ${segment.hours} ${policy?.key ?? ''}`,
      times: timesOfHours(segment.hours[0]!, segment.hours.at(-1)),
      rows: hours.reduce((sum, hour) => sum + stored.blocks[0]!.info.rows[hour]!, 0),
      bytes,
      baseHour,
      hours,
      summary: { ...stored, policy, onLeftOut: reportLeftOut(context.sideFiles, tenant) },
      files: async () => (await plan.filesOf([segment], listed)).map((file) => context.spans.unopened(tables, file)),
    };
  }
  const segments = await plan.rollUps(spanRollUpKind, wanted);
  const opened = await pMap(segments, open, readsAtOnce);
  return { rollUps: opened.filter((one) => one !== undefined), rest: plan.rest(segments.filter((_, i) => opened[i])) };
}
