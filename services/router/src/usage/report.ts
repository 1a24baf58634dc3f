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
/** So many of the largest metrics are looked for in dashboards and rules. */
const largeMetricsMax = 1000;

const lists = [
  { id: 'metrics', title: 'Series by metric', unit: 'series', period: 'hour' },
  { id: 'jobs', title: 'Series by service', unit: 'series', period: 'hour' },
  { id: 'labels', title: 'Values by label', unit: 'values', period: 'hour' },
  { id: 'tables', title: 'Stored bytes by table', unit: 'bytes', period: 'day' },
  { id: 'columns', title: 'Stored bytes by column and attribute', unit: 'bytes', period: 'day' },
  { id: 'logs', title: 'Bytes of log lines by service', unit: 'bytes', period: 'day' },
  { id: 'spans', title: 'Spans by service', unit: 'spans', period: 'day' },
  { id: 'namespaceSeries', title: 'Series by namespace', unit: 'series', period: 'hour' },
  { id: 'namespaceLogs', title: 'Bytes of log lines by namespace', unit: 'bytes', period: 'day' },
  { id: 'namespaceSpans', title: 'Spans by namespace', unit: 'spans', period: 'day' },
  { id: 'unusedMetrics', title: 'Series of metrics that no dashboard or rule names', unit: 'series', period: 'hour' },
] as const satisfies readonly Omit<UsageList, 'entries'>[];

const sumOf = (counts: readonly { readonly value: number }[]) => counts.reduce((sum, { value }) => sum + value, 0);

const sumsByName = (counts: readonly NamedCount[]): NamedCount[] =>
  [...Map.groupBy(counts, ({ name }) => name)].flatMap(([name, own]) => (name ? [{ name, value: sumOf(own) }] : []));

/** Measures the hour and the day before a time. One query runs at a time, so that the tenant's others have room. */
async function measure(call: QueryCall, { tenant, isRestricted }: ReportOptions, endMs: number) {
  const ask = async (ticket: Ticket) => {
    const { batches, outcome } = await call.run(ticket);
    call.checkComplete(outcome);
    return batches;
  };
  const limit = entriesMax;
  const [counted] = await ask({ kind: 'metric_cardinality', tenant, startMs: endMs - hourMs, endMs, limit });
  const { cardinality } = cardinalityRows.parse(counted!)[0]!;
  const stored = isRestricted ? [] : await ask({ kind: 'column_bytes', tenant, startMs: endMs - dayMs, endMs });
  const columns = stored.flatMap((batch) => columnBytesRows.parse(batch)).map((row) => ({ ...row, value: row.bytes }));
  const day = { tenant, start: BigInt(endMs - dayMs) * nsPerMs, end: BigInt(endMs) * nsPerMs, limit };
  const logsBy = async (label: string, q = '') => {
    const found = parsePromqlResult(
      await ask({ kind: 'log_volume', ...day, q, targetLabels: [label], aggregateBy: 'series' }),
    );
    return ('series' in found ? found.series : []).map(({ labels, values }) => ({
      name: labels[1] ?? '',
      value: values[0] ?? 0,
    }));
  };
  /** Each count is named by the first of the attributes that its spans have. */
  const spansBy = async (...attributes: string[]) => {
    const q = `{} | count_over_time() by (${attributes})`;
    const found = (await ask({ kind: 'metrics', ...day, q, exemplars: 0 })).flatMap((batch) =>
      metricsRows.parse(batch),
    );
    return found.map(({ labels, samples }) => ({
      name: String(labels.map(({ value }) => value.stringValue).find((name) => name && name !== 'nil') ?? ''),
      value: samples.reduce<number>((sum, sample) => sum + (sample ?? 0), 0),
    }));
  };
  const counts: Record<(typeof lists)[number]['id'], readonly NamedCount[]> = {
    metrics: cardinality.seriesCountByMetricName,
    jobs: cardinality.seriesCountByJob,
    labels: cardinality.labelValueCountByLabelName,
    tables: sumsByName(columns.map(({ table, value }) => ({ name: table, value }))),
    columns: columns.map(({ table, column, value }) => ({ name: `${table}: ${column}`, value })),
    logs: await logsBy('service_name'),
    spans: (await spansBy('resource.service.name')).map(({ name, value }) => ({
      name: name || 'unknown_service',
      value,
    })),
    namespaceSeries: cardinality.seriesCountByNamespace ?? [],
    namespaceLogs: sumsByName([
      ...(await logsBy('k8s_namespace_name')),
      ...(await logsBy('namespace', '{namespace=~".+", k8s_namespace_name=""}')),
    ]),
    namespaceSpans: sumsByName(await spansBy('resource.k8s.namespace.name', 'resource.namespace')),
    unusedMetrics: cardinality.seriesCountByMetricName,
  };
  return { counts, series: cardinality.series, storedBytes: sumOf(columns), isCut: cardinality.isCut };
}

export interface ReportOptions {
  readonly tenant: string;
  /** See `UsageReport.isRestricted`. */
  readonly isRestricted: boolean;
  readonly endMs: number;
  readonly sort: 'size' | 'growth';
  readonly limit: number;
  /** The metrics that the tenant's dashboards and rules name. */
  namedMetrics(): Promise<{ has(name: string): boolean }>;
}

/** @throws GrpcError if a query fails */
export async function usageReport(call: QueryCall, options: ReportOptions): Promise<UsageReport> {
  const { tenant, isRestricted, endMs, sort, limit } = options;
  const today = await measure(call, options, endMs);
  const yesterday = await measure(call, options, endMs - dayMs);
  const warnings = today.isCut || yesterday.isCut ? [cutWarning] : [];
  const named = await options.namedMetrics().catch(({ message }: Error) => {
    warnings.push(`unused metrics are not listed, because the dashboards and rules cannot be read: ${message}`);
  });
  today.counts.unusedMetrics = named
    ? today.counts.metrics.slice(0, largeMetricsMax).filter(({ name }) => !named.has(name))
    : [];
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
    ...(isRestricted && { isRestricted }),
    totals: {
      series: { value: today.series, before: yesterday.series },
      storedBytes: { value: today.storedBytes, before: yesterday.storedBytes },
    },
    lists: lists.map((list) => ({ ...list, entries: entriesOf(list.id) })),
    warnings,
  };
}

export const cutWarning =
  'there are far more series than querier.promqlSeriesMax, so the counts are estimated from a sample; raise the setting for exact counts';
