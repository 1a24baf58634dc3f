import { labelNameOf, type MetricStore, metricTables, type TenantStores, type Times } from '@signaldb/metric-engine';
import { TimeSlice } from '@signaldb/query-kit';
import { ownerLabel } from '@signaldb/query-kit/policy';
import { toGrpcError } from '@signaldb/query-kit/statuses';
import { nsPerMs, type TimeRange } from '@signaldb/query-kit/time';
import type { QuerierConfig } from '../config.ts';
import type { QueryRun } from '../query/answers.ts';
import { type ScanContext, scanTables, type TenantTables, tenantsOf } from '../row-groups/scan-tables.ts';
import type { ReadRequest } from '../tables/table-reader.ts';
import { type GroupsAt, pointGroups } from './point-files.ts';
import { type HeadOrigins, headReader } from './read-heads.ts';

/** The parts of the querier that serve queries of metrics. */
export interface MetricContext extends ScanContext, HeadOrigins {
  readonly config: QuerierConfig;
}

/** Stored times are 64-bit nanoseconds, so none is further from 0 than this. */
const storedMsMax = 9_223_372_036_853;

function rangeOf({ startMs, endMs }: Times): TimeRange {
  return {
    min: startMs < -storedMsMax ? undefined : BigInt(Math.min(startMs, storedMsMax)) * nsPerMs,
    max: endMs > storedMsMax ? undefined : BigInt(Math.max(endMs, -storedMsMax) + 1) * nsPerMs - 1n,
  };
}

const inMs =
  (groupsAt: GroupsAt): MetricStore['groups'] =>
  (times, choose) =>
    groupsAt(rangeOf(times), choose);

/**
 * Opens the metrics of one or several tenants for `work`, with the rows in the writers' memory, and closes them
 * afterwards. `store` and `listed` are those of the first tenant.
 */
export function useMetrics<T>(
  context: MetricContext,
  { times, view, ...tenants }: Parameters<typeof tenantsOf>[0] & Pick<ReadRequest, 'view'> & { readonly times: Times },
  run: QueryRun,
  work: (store: MetricStore, listed: TenantTables, all: TenantStores) => Promise<T>,
): Promise<T> {
  const { promqlSamplesMax: samplesMax, promqlResourceAttributes: promoted } = context.config;
  const resourceLabels = promoted.includes('*') ? undefined : new Set(promoted.map(labelNameOf));
  const {
    promqlScopeLabel: hasScopeLabel,
    promqlReplicaLabels: replicaLabels,
    promqlStartTimes: usesStartTimes,
  } = context.config;
  const options = { resourceLabels, hasScopeLabel, replicaLabels, usesStartTimes, samplesMax };
  const { signal } = run;
  const requests = tenantsOf(tenants).map((tenant) => ({ tenant, tables: metricTables, times: rangeOf(times), view }));
  return scanTables(context, requests, run, (listed) => {
    const slice = new TimeSlice(signal);
    const storeOf = (tables: TenantTables): MetricStore => {
      const { all, parts } = pointGroups(context, tables, signal);
      const head = headReader(context, tables, { slice, signal });
      return {
        ...options,
        ...head,
        policy: tables.policy,
        // One team sees its recorded series without its label, so that they match other series in binary operations.
        ...(tables.policy?.owners.length === 1 &&
          tables.policy.owners[0]!.operator === '=' && { replicaLabels: [...replicaLabels, ownerLabel] }),
        groups: inMs(all),
        parts: () => parts().map(inMs),
        slice,
        signal,
      };
    };
    const stores = new Map(listed.map((tables) => [tables.tenant, storeOf(tables)]));
    return work(stores.get(tenants.tenant)!, listed[0]!, stores);
  });
}

const settings = {
  samplesMax: 'querier.promqlSamplesMax',
  seriesMax: 'querier.promqlSeriesMax',
  stepsMax: 'querier.promqlStepsMax',
};

/** Converts a fault of the query to the error for its client. */
export const queryError = (error: unknown): unknown => toGrpcError(error, settings);
