// Which metrics, labels, services and attributes make a tenant's series and bytes, today and a day earlier.
import {
  cardinalityRows,
  columnBytesRows,
  metricsRows,
  type NamedCount,
  parsePromqlResult,
  type Ticket,
  type UsageList,
  type UsageReport,
} from '@signaldb/protocol';
import { nsPerMs } from '@signaldb/query-kit/time';
import type { QueryCall } from '../query-call.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
/** The entries of each list that are compared. */
export const entriesMax = 10_000;

const lists = [
  { id: 'metrics', title: 'Series by metric', unit: 'series', period: 'hour' },
  { id: 'jobs', title: 'Series by service', unit: 'series', period: 'hour' },
  { id: 'labels', title: 'Values by label', unit: 'values', period: 'hour' },
  { id: 'tables', title: 'Stored bytes by table', unit: 'bytes', period: 'day' },
  { id: 'columns', title: 'Stored bytes by column and attribute', unit: 'bytes', period: 'day' },
  { id: 'logs', title: 'Bytes of log lines by service', unit: 'bytes', period: 'day' },
  { id: 'spans', title: 'Spans by service', unit: 'spans', period: 'day' },
] as const satisfies readonly Omit<UsageList, 'entries'>[];

const sumOf = (counts: readonly { readonly value: number }[]) => counts.reduce((sum, { value }) => sum + value, 0);

/** Measures the hour and the day before a time. One query runs at a time, so that the tenant's others have room. */
async function measure(call: QueryCall, tenant: string, endMs: number) {
  const ask = async (ticket: Ticket) => {
    const { batches, outcome } = await call.run(ticket);
    call.checkComplete(outcome);
    return batches;
  };
  const limit = entriesMax;
  const [counted] = await ask({ kind: 'metric_cardinality', tenant, startMs: endMs - hourMs, endMs, limit });
  const { cardinality } = cardinalityRows.parse(counted!)[0]!;
  const stored = await ask({ kind: 'column_bytes', tenant, startMs: endMs - dayMs, endMs });
  const columns = stored.flatMap((batch) => columnBytesRows.parse(batch)).map((row) => ({ ...row, value: row.bytes }));
  const day = { tenant, start: BigInt(endMs - dayMs) * nsPerMs, end: BigInt(endMs) * nsPerMs, limit };
  const volumes = parsePromqlResult(
    await ask({ kind: 'log_volume', ...day, q: '', targetLabels: ['service_name'], aggregateBy: 'series' }),
  );
  const q = '{} | count_over_time() by (resource.service.name)';
  const spans = (await ask({ kind: 'metrics', ...day, q, exemplars: 0 })).flatMap((batch) => metricsRows.parse(batch));
  const counts: Record<(typeof lists)[number]['id'], readonly NamedCount[]> = {
    metrics: cardinality.seriesCountByMetricName,
    jobs: cardinality.seriesCountByJob,
    labels: cardinality.labelValueCountByLabelName,
    tables: Array.from(
      Map.groupBy(columns, ({ table }) => table),
      ([name, own]) => ({ name, value: sumOf(own) }),
    ),
    columns: columns.map(({ table, column, value }) => ({ name: `${table}: ${column}`, value })),
    logs: ('series' in volumes ? volumes.series : []).map(({ labels, values }) => ({
      name: labels[1] ?? '',
      value: values[0] ?? 0,
    })),
    spans: spans.map(({ labels, samples }) => ({
      name: String(labels[0]?.value.stringValue ?? 'unknown_service'),
      value: samples.reduce<number>((sum, sample) => sum + (sample ?? 0), 0),
    })),
  };
  return { counts, series: cardinality.series, storedBytes: sumOf(columns), isCut: cardinality.isCut };
}

export interface ReportOptions {
  readonly tenant: string;
  readonly endMs: number;
  readonly sort: 'size' | 'growth';
  readonly limit: number;
}

/** @throws GrpcError if a query fails */
export async function usageReport(call: QueryCall, options: ReportOptions): Promise<UsageReport> {
  const { tenant, endMs, sort, limit } = options;
  const today = await measure(call, tenant, endMs);
  const yesterday = await measure(call, tenant, endMs - dayMs);
  const rankOf = ({ value, before }: UsageList['entries'][number]) => (sort === 'size' ? value : value - (before ?? 0));
  const entriesOf = (id: keyof typeof today.counts) => {
    const before = new Map(yesterday.counts[id].map(({ name, value }) => [name, value]));
    const absent = before.size < entriesMax ? 0 : null;
    const entries = today.counts[id].map(({ name, value }) => ({ name, value, before: before.get(name) ?? absent }));
    const ranked = entries.filter((entry) => rankOf(entry) > 0);
    return ranked.sort((a, b) => rankOf(b) - rankOf(a) || (a.name < b.name ? -1 : 1)).slice(0, limit);
  };
  return {
    tenant,
    totals: {
      series: { value: today.series, before: yesterday.series },
      storedBytes: { value: today.storedBytes, before: yesterday.storedBytes },
    },
    lists: lists.map((list) => ({ ...list, entries: entriesOf(list.id) })),
    warnings: today.isCut || yesterday.isCut ? [cutWarning] : [],
  };
}

export const cutWarning =
  'there are far more series than querier.promqlSeriesMax, so the counts are estimated from a sample; raise the setting for exact counts';
