// Opens the roll-ups of spans that a query can use in place of files.
import { intersection, nsPerMs, nsPerSecond, type TimeRange } from '@signaldb/query-kit/time';
import { hourMs } from '@signaldb/side-files/day-index';
import { openSummary, type Summary } from '@signaldb/side-files/summary';
import { isSummarized, type RollUpInfo, type SpanRollUp, spanRollUpKind } from '@signaldb/trace-engine';
import { type MetricsQuery, type MetricsRange, timeSteps } from '@signaldb/traceql';
import { fileId } from '../files/table-file.ts';
import { findRollUps, type MatchingSegment, type RollUpOptions } from '../index/roll-ups.ts';
import type { TenantTables } from '../row-groups/scan-tables.ts';
import { filesIn, type LazyFiles } from '../tables/lazy-files.ts';
import type { QueryContext } from './context.ts';
import { reportLeftOut } from './span-summary.ts';

const hourNs = BigInt(hourMs) * nsPerMs;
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
  const table = tables.tables.get('traces')!;
  const summaries = new Map<MatchingSegment, Summary<RollUpInfo>>();
  async function accepts(segment: MatchingSegment): Promise<boolean> {
    const cached = { cache: context.rowGroups.cache, key: segment.uri };
    const summary = await segment.get(
      'directory',
      (read, onDamaged) => openSummary<RollUpInfo>(read, cached, onDamaged),
      ({ bytes }) => bytes,
    );
    if (summary) summaries.set(segment, summary);
    return summary !== undefined;
  }
  const { segments, rest } = await findRollUps(context.sideFiles, table, spanRollUpKind, { ...wanted, accepts });
  const { policy } = tables;
  const rollUps = segments.map((segment): SpanRollUp => {
    const { uri, bytes, baseHour } = segment;
    const summary = { ...summaries.get(segment)!, policy, onLeftOut: reportLeftOut(context.sideFiles, tables.tenant) };
    const hours = segment.hours.map((hour) => hour - baseHour);
    const times = { min: BigInt(segment.hours[0]!) * hourNs, max: BigInt(segment.hours.at(-1)! + 1) * hourNs - 1n };
    const rows = hours.reduce((sum, hour) => sum + summary.blocks[0]!.info.rows[hour]!, 0);
    const added = new Set(segment.added.map(({ source }) => fileId(source)));
    const files = async () =>
      (await filesIn(table, intersection(times, listed)))
        .filter(
          ({ source, times: { min = 0n } }) => source.kind === 'object' && segment.hours.includes(Number(min / hourNs)),
        )
        .filter(({ source }) => !added.has(fileId(source)))
        .map((file) => context.spans.unopened(tables, file));
    return { key: `${uri} ${segment.hours} ${policy?.key ?? ''}`, times, rows, bytes, baseHour, hours, summary, files };
  });
  return { rollUps, rest };
}
