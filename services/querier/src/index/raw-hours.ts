// Counts the hours that a long query has to read from data files. A time-out's message has this number.
import { logCountsKind } from '@signaldb/log-engine/roll-up-kinds';
import { metricRollUpsOf } from '@signaldb/metric-engine/roll-up-kind';
import type { DivideRequest } from '@signaldb/protocol';
import { type BoundedRange, intersection, latest } from '@signaldb/query-kit/time';
import { signals } from '@signaldb/tables';
import { spanRollUpKind } from '@signaldb/trace-engine';
import { Outcome } from '../query/outcome.ts';
import type { ScanContext } from '../row-groups/scan-tables.ts';
import { filesIn } from '../tables/lazy-files.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';
import { hourNs } from './hours.ts';
import { ScanPlan } from './scan-plan.ts';

const kinds = { traces: spanRollUpKind, logs: logCountsKind };
/** Another engine's file may claim any times. */
const fileHoursMax = 24;

export interface RawHours {
  /** The whole hours of the range that have committed rows. */
  readonly hours: number;
  /** Those without a roll-up that matches their files. */
  readonly rawHours: number;
}

async function rawHoursOfTable(
  context: ScanContext,
  table: TableSnapshot,
  signal: DivideRequest['signal'],
  { min, max }: BoundedRange,
): Promise<RawHours & { readonly rawRows: number }> {
  const times = { min: ((min + hourNs - 1n) / hourNs) * hourNs, max: ((max + 1n) / hourNs) * hourNs - 1n };
  const kind = signal === 'metrics' ? metricRollUpsOf(table.name) : kinds[signal];
  const plan = new ScanPlan(context, table);
  const segments = await plan.rollUps(kind, { times });
  const rolledUp = new Set(segments.flatMap(({ hours }) => hours));
  const raw = new Set<number>();
  let rawRows = 0;
  for (const file of times.min < times.max ? await filesIn(plan.rest(segments), times) : []) {
    if (file.source.kind !== 'object') continue;
    const own = intersection(file.times, times) as BoundedRange;
    const [first, last] = [Number(own.min / hourNs), Number(own.max / hourNs)];
    for (let hour = first; hour <= Math.min(last, first + fileHoursMax); hour++) if (!rolledUp.has(hour)) raw.add(hour);
    if (!rolledUp.has(first)) rawRows += file.rows;
  }
  return { hours: rolledUp.size + raw.size, rawHours: raw.size, rawRows };
}

/** Of a signal's tables, the one with the most rows outside of roll-ups counts. */
export function countRawHours(
  context: ScanContext,
  { tenant, signal, start: min = 0n, end: max = latest }: Omit<DivideRequest, 'parts'>,
): Promise<RawHours> {
  const request = { tenant, tables: signals[signal].tables.map(({ name }) => name), times: { min, max }, isLazy: true };
  return context.reader.use([{ ...request, batches: true }], new Outcome(), async ([own]) => {
    const tables = Array.from(own!.tables.values(), (table) => rawHoursOfTable(context, table, signal, { min, max }));
    const { hours, rawHours } = (await Promise.all(tables)).sort((a, b) => b.rawRows - a.rawRows)[0]!;
    return { hours, rawHours };
  });
}
