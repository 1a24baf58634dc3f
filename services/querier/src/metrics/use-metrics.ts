import {
  DamagedSegment,
  labelNameOf,
  type MetricStore,
  metricTables,
  type TenantStores,
  type Times,
} from '@signaldb/metric-engine';
import { taskOf } from '@signaldb/query-kit';
import { ownerLabel } from '@signaldb/query-kit/policy';
import { toGrpcError } from '@signaldb/query-kit/statuses';
import type { QuerierConfig } from '../config.ts';
import type { QueryRun } from '../query/answers.ts';
import { type ScanContext, scanTables, type TenantTables, tenantsOf } from '../row-groups/scan-tables.ts';
import type { ReadRequest } from '../tables/table-reader.ts';
import { pointGroups, rangeOf } from './point-files.ts';
import { type HeadOrigins, headReader } from './read-heads.ts';
import { listedTimesOf, rolledUpPoints, type StoredPoints } from './rolled-up-points.ts';

/** The parts of the querier that serve queries of metrics. */
export interface MetricContext extends ScanContext, HeadOrigins {
  readonly config: QuerierConfig;
}

interface MetricRequest extends Pick<ReadRequest, 'view'> {
  readonly tenant: string;
  readonly otherTenants?: readonly string[] | undefined;
  readonly times: Times;
  /** Whether the stores get segments. The listed files are then only those that are in none. */
  readonly usesRollUps?: boolean;
}

/**
 * Opens the metrics of one or several tenants for `work`, with the rows in the writers' memory, and closes them
 * afterwards. `store` and `listed` are those of the first tenant.
 */
export function useMetrics<T>(
  context: MetricContext,
  { times: wanted, view, usesRollUps = false, ...tenants }: MetricRequest,
  run: QueryRun,
  work: (store: MetricStore, listed: TenantTables, all: TenantStores) => Promise<T>,
): Promise<T> {
  const { promqlSamplesMax: samplesMax, promqlResourceAttributes: promoted } = context.config;
  const resourceLabels = promoted.includes('*') ? undefined : new Set(promoted.map(labelNameOf));
  const { promqlReplicaLabels: replicaLabels } = context.config;
  const options = { resourceLabels, replicaLabels, samplesMax };
  const { signal } = run;
  const times = rangeOf(usesRollUps ? listedTimesOf(wanted) : wanted);
  const requests = tenantsOf(tenants).map((tenant) => ({
    tenant,
    tables: metricTables,
    times,
    view,
    isLazy: usesRollUps,
  }));
  return scanTables(context, requests, run, async (listed) => {
    const slice = taskOf(signal);
    const storeOf = ({ listed: tables, store }: StoredPoints): MetricStore => {
      const head = headReader(context, tables, { slice, signal });
      return {
        ...options,
        ...head,
        policy: tables.policy,
        // One team sees its recorded series without its label, so that they match other series in binary operations.
        ...(tables.policy?.owners.length === 1 &&
          tables.policy.owners[0]!.operator === '=' && { replicaLabels: [...replicaLabels, ownerLabel] }),
        ...store,
        slice,
        signal,
      };
    };
    const workOn = (points: readonly StoredPoints[]): Promise<T> => {
      const stores = new Map(points.map((one) => [one.listed.tenant, storeOf(one)]));
      return work(stores.get(tenants.tenant)!, points[0]!.listed, stores);
    };
    if (!usesRollUps) return workOn(listed.map((one) => ({ listed: one, store: pointGroups(context, one, signal) })));
    const damaged = new Set<string>();
    while (true) {
      const points = await Promise.all(
        listed.map((one) => rolledUpPoints(context, one, { times: wanted, signal, damaged })),
      );
      try {
        return await workOn(points);
      } catch (error) {
        if (!(error instanceof DamagedSegment)) throw error;
        const segments = points.flatMap(({ store }) => store.rollUps?.segments ?? []);
        const segment = segments.find(({ file }) => file === error.file)!;
        damaged.add(segment.key);
        await segment.onDamaged?.(error);
      }
    }
  });
}

const settings = {
  samplesMax: 'querier.promqlSamplesMax',
  seriesMax: 'querier.promqlSeriesMax',
  stepsMax: 'querier.promqlStepsMax',
};

/** Converts a fault of the query to the error for its client. */
export const queryError = (error: unknown): unknown => toGrpcError(error, settings);
