// The answers to the tickets of Prometheus' API.
import {
  countSeries,
  exemplarsOfTenants,
  type Listing,
  labelNamesOfTenants,
  labelValuesOfTenants,
  listMetadata,
  listUnlabelledMetadata,
  type MetricStore,
  pointDelayMsMax,
  seriesOfTenants,
  sourceOfTenants,
  type TenantStores,
} from '@signaldb/metric-engine';
import {
  dependsOnRange,
  type Expression,
  instantQuery,
  parseQuery,
  parseSelector,
  rangeQuery,
  selectorsOf,
  walkedMsMin,
  withOneSpelling,
} from '@signaldb/promql';
import {
  cardinalityRows,
  encodePromqlResult,
  type MetricTicket,
  metricExemplarRows,
  metricLabelRows,
  metricMetadataRows,
  metricSeriesRows,
  referTo,
  type TicketOf,
} from '@signaldb/protocol';
import { parseSelectors } from '@signaldb/query-kit/syntax';
import { nsPerMs } from '@signaldb/query-kit/time';
import { Cache } from '@signaldb/runtime/cache';
import { hourMs } from '@signaldb/side-files/day-index';
import type { RecordBatch } from 'apache-arrow';
import type { QueryRun } from '../query/answers.ts';
import type { TenantTables } from '../row-groups/scan-tables.ts';
import { cachedSteps, type EvaluateSteps, timesRead } from './cached-steps.ts';
import { type MetricContext, queryError, useMetrics } from './use-metrics.ts';
import { withoutTeams } from './without-teams.ts';

export type MetricKind = MetricTicket['kind'];

const rowsPerBatch = 2048;
/** Metadata is that of the metrics with points in this time before the newest point. */
const metadataMs = 86_400_000;

function cut<T>(items: readonly T[], limit: number | undefined, { outcome }: QueryRun): readonly T[] {
  outcome.isCut = limit !== undefined && items.length > limit;
  return outcome.isCut ? items.slice(0, limit) : items;
}

function inBatches<Row>(
  format: { encode(rows: readonly Row[]): RecordBatch },
  rows: readonly Row[],
  run: QueryRun,
): RecordBatch[] {
  if (run.isLocal) return referTo(rows);
  const length = Math.max(1, Math.ceil(rows.length / rowsPerBatch));
  return Array.from({ length }, (_, i) => format.encode(rows.slice(i * rowsPerBatch, (i + 1) * rowsPerBatch)));
}

/** The queries of rules, by their texts. */
const parsedRules = new Cache<Expression>({ name: 'parsed-rules', bytesMax: 1 << 20 });

function isMostlyInHeads({ tables }: TenantTables): boolean {
  let balance = 0;
  for (const { files } of tables.values())
    for (const { generation, rows } of files) balance += generation ? rows : -rows;
  return balance > 0;
}

/** Steps that aren't hourly use the pages of segments from this range on. A page has a whole day of its series. */
const pagedMsMin = 8 * hourMs;

/** About five hours of a million series. A byte of a segment stands for one or two rows. */
const manyRows = 600_000_000;

function hasManyRows({ rollUps }: MetricStore, { tables }: TenantTables): boolean {
  let count = rollUps?.segments.reduce((sum, { file }) => sum + 1.5 * file.size, 0) ?? 0;
  for (const { files } of tables.values()) for (const { rows } of files) count += rows;
  return count > manyRows;
}

async function evaluate(context: MetricContext, ticket: TicketOf<'promql'>, run: QueryRun): Promise<RecordBatch[]> {
  const { tenant, otherTenants, q, endMs, stepMs, lookbackMs, view, isRepeated } = ticket;
  const startMs = stepMs === undefined ? endMs : ticket.startMs;
  const { promqlSamplesMax: samplesMax, promqlSeriesMax: seriesMax, promqlStepsMax: stepsMax } = context.config;
  const expression =
    stepMs !== undefined
      ? parseQuery(q, { stepMs, rangeMs: endMs - startMs })
      : isRepeated
        ? parsedRules.memo(
            q,
            () => parseQuery(q),
            () => 32 + q.length,
          )
        : parseQuery(q);
  const times = timesRead(expression, { startMs, endMs }, lookbackMs);
  const isHourly = stepMs === undefined || (stepMs % hourMs === 0 && (startMs % hourMs === 0 || stepMs > 2 * hourMs));
  const selectors = selectorsOf(expression, { startMs, endMs }, lookbackMs);
  const usesRollUps = selectors.some((one) => one.endMs - one.startMs + 1 >= (isHourly ? walkedMsMin : pagedMsMin));
  const request = { tenant, otherTenants, times, view, usesRollUps };
  const result = await useMetrics(context, request, run, (store, listed, stores) => {
    // A thread would first have to copy these samples from the writers, with the labels of all their series.
    if (!store.rollUps && isMostlyInHeads(listed)) run.stayOnMainThread?.();
    const options = {
      expression,
      keepsSampleTimes: ticket.keepsSampleTimes,
      limits: { samplesMax, seriesMax, stepsMax },
      streamsAggregations: context.config.streamsAggregations,
      dividesSteps: true,
      signal: run.signal,
      pause: () => store.slice.pause(),
      ...(lookbackMs !== undefined && { lookbackMs }),
    };
    const stored = ticket.hidesTeams ? withoutTeams(sourceOfTenants(stores)) : sourceOfTenants(stores);
    if (stepMs === undefined)
      return withOneSpelling(stored, (source) => instantQuery(q, endMs, { ...options, source }));
    const isLarge =
      !isHourly &&
      times.endMs - times.startMs < endMs - startMs + hourMs &&
      !dependsOnRange(expression) &&
      hasManyRows(store, listed);
    const ofSteps: EvaluateSteps = (steps, onUsage) =>
      withOneSpelling(stored, (source) =>
        rangeQuery(q, { ...steps, stepMs }, { ...options, source, isLarge, ...(onUsage && { onUsage }) }),
      );
    // The cache knows the files of one tenant, with all of their permitted series.
    if (stores.size > 1 || ticket.hidesTeams) return ofSteps({ startMs, endMs });
    return cachedSteps(
      context.rowGroups.results,
      { ...listed, rollUps: store.rollUps },
      { ...ticket, stepMs, expression, stepsMax },
      ofSteps,
    );
  });
  const limited = 'series' in result ? { ...result, series: cut(result.series, ticket.limit, run) } : result;
  return run.isLocal ? referTo(limited) : encodePromqlResult(limited);
}

function list<T>(
  context: MetricContext,
  {
    kind,
    tenant,
    otherTenants,
    match,
    startMs = -Infinity,
    endMs = Infinity,
  }: Omit<TicketOf<'metric_exemplars'>, 'kind'> & { readonly kind: MetricKind },
  run: QueryRun,
  work: (stores: TenantStores, listing: Listing) => Promise<T>,
): Promise<T> {
  const selectors = parseSelectors(match, parseSelector);
  const listing = { selectors, startMs, endMs, seriesMax: context.config.promqlSeriesMax };
  // Exemplars are in the rows of later points.
  const times = { startMs, endMs: endMs + pointDelayMsMax };
  const usesRollUps = kind !== 'metric_exemplars' && endMs - startMs >= walkedMsMin;
  return useMetrics(context, { tenant, otherTenants, times, usesRollUps }, run, (_, __, stores) =>
    work(stores, listing),
  );
}

/** Calls `find` with the newest points of a tenant. */
async function recentMetadata(
  context: MetricContext,
  tenant: string,
  run: QueryRun,
  find: typeof listUnlabelledMetadata,
) {
  const nowMs = Date.now();
  /** Lists the files from `startMs` on. Returns nothing if older files may have metadata too. */
  const since = (startMs: number) =>
    useMetrics(context, { tenant, times: { startMs, endMs: Infinity } }, run, async (store, { tables }) => {
      const ends = [...tables.values()].flatMap(({ files }) =>
        files.map(({ times }) => Number((times.max ?? 0n) / nsPerMs)),
      );
      const newestMs = ends.reduce((newest, endMs) => Math.max(newest, endMs), -Infinity);
      const fromMs = Math.min(newestMs, nowMs) - metadataMs;
      return fromMs < startMs ? undefined : find(store, { startMs: fromMs, endMs: Infinity });
    });
  // Only a tenant without recent points needs the list of all its files.
  return (await since(nowMs - 2 * metadataMs)) ?? (await since(-Infinity))!;
}

async function describe(
  context: MetricContext,
  ticket: TicketOf<'metric_metadata'>,
  run: QueryRun,
): Promise<RecordBatch[]> {
  const { restrictions, ...unrestricted } = run;
  const unlabelled =
    restrictions && (await recentMetadata(context, ticket.tenant, unrestricted, listUnlabelledMetadata));
  const all = await recentMetadata(context, ticket.tenant, run, (store, times) =>
    listMetadata(store, times, unlabelled),
  );
  const wanted = all.filter(({ name }) => !ticket.metric || name === ticket.metric);
  const families = [...Map.groupBy(wanted, ({ name }) => name).values()];
  return inBatches(metricMetadataRows, cut(families, ticket.limit, run).flat(), run);
}

async function answerOf(context: MetricContext, ticket: TicketOf<MetricKind>, run: QueryRun): Promise<RecordBatch[]> {
  switch (ticket.kind) {
    case 'promql':
      return evaluate(context, ticket, run);
    case 'metric_metadata':
      return describe(context, ticket, run);
    case 'metric_cardinality': {
      const { tenant, limit, startMs, endMs } = ticket;
      const times = { startMs, endMs, seriesMax: context.config.promqlSeriesMax };
      const cardinality = await useMetrics(context, { tenant, times }, run, (store) =>
        countSeries(store, times, limit),
      );
      return [cardinalityRows.encode([{ cardinality }])];
    }
    case 'metric_series': {
      const series = await list(context, ticket, run, (stores, listing) =>
        seriesOfTenants(stores, listing, ticket.limit),
      );
      return inBatches(
        metricSeriesRows,
        cut(series, ticket.limit, run).map((labels) => ({ labels })),
        run,
      );
    }
    case 'metric_exemplars': {
      const rows = (await list(context, ticket, run, exemplarsOfTenants)).map(({ labels, exemplars }) => ({
        labels,
        exemplars: exemplars.map((exemplar) => ({ ...exemplar, value: String(exemplar.value) })),
      }));
      return inBatches(metricExemplarRows, rows, run);
    }
    default: {
      const texts = await list(context, ticket, run, (stores, listing) =>
        'label' in ticket ? labelValuesOfTenants(stores, listing, ticket.label) : labelNamesOfTenants(stores, listing),
      );
      return inBatches(
        metricLabelRows,
        cut(texts, ticket.limit, run).map((text) => ({ text })),
        run,
      );
    }
  }
}

/** Answers a ticket of Prometheus' API. @throws GrpcError */
export const answerMetricTicket = (context: MetricContext, ticket: TicketOf<MetricKind>, run: QueryRun) =>
  answerOf(context, ticket, run).catch((error) => Promise.reject(queryError(error)));
