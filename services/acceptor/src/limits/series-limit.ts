// Rejects the samples of new series beyond what the writers can hold: services/acceptor/docs/series-limit.md.
import { hash } from 'node:crypto';
import type { Catalog } from '@signaldb/iceberg';
import { createSignalAppender, labelsOfExcess, SeriesRegistry, withoutExcess } from '@signaldb/otlp-rows';
import { floodMetric, type SeriesMemory } from '@signaldb/protocol';
import type { Logger, Metrics } from '@signaldb/runtime';
import { everyTick } from '@signaldb/runtime/async';
import { type Rejections, rejectionsMetric } from './rejections.ts';
import type { LimitedRequest, Remainder } from './tenant-limits.ts';
import { LabelSample, spread } from './worst-label.ts';

export interface SeriesLimit {
  readonly registry: SeriesRegistry;
  /**
   * What is left of a request without the fields that `AppendResult.excess` names.
   * @param earlier what was decoded in place of the request, if a limit has rejected a part of it before
   */
  without(request: LimitedRequest, excess: readonly number[], earlier: Remainder | undefined): Remainder;
  /** The positions of a request's fields whose series aren't live. It decodes the request. @throws OtlpDecodeError */
  notLive(request: LimitedRequest): ReadonlySet<number>;
  /** Takes the writer's latest report. */
  takeMemory(memory: SeriesMemory): void;
  close(): void;
}

export interface SeriesLimitOptions {
  readonly seriesMax: number;
  /** Whether `acceptor.seriesMax` is unset. The writer's memory then limits series too. */
  readonly followsMemory: boolean;
  readonly catalog: Pick<Catalog, 'listNamespaces'>;
  readonly rejections: Rejections;
  /** Called when the writer should learn that numberings were replaced. */
  readonly onReplaced: () => void;
  readonly metrics: Metrics;
  readonly logger: Logger;
}

const sweepIntervalMs = 60_000;
/** How often room is made while it is short. */
const reliefIntervalMs = 3000;

/** Starts to count live series, and to forget those that have stopped. */
export function openSeriesLimit(options: SeriesLimitOptions): SeriesLimit {
  const { seriesMax, rejections, metrics, logger } = options;
  const registry = new SeriesRegistry({
    seriesMax,
    exemptMetrics: [rejectionsMetric, floodMetric, 'signaldb_receiver_failing'],
  });
  const gauge = (name: string, help: string, value: () => number) =>
    metrics.gauge({ name: `signaldb_acceptor_${name}`, help, collect: (g) => g.set(value()) });
  gauge('live_series', 'Series of metrics with a sample in the last 10 minutes', () => registry.live);
  gauge('live_series_max', 'Limit of live series: `acceptor.seriesMax`', () => seriesMax);
  const rejected = metrics.counter({
    name: 'signaldb_acceptor_excess_samples_total',
    help: 'Samples of new series that were rejected at the limit of live series',
  });
  /** By tenant, the series that were rejected since the last sweep. */
  const samples = new Map<string, LabelSample>();
  const forgetDeleted = deletedTenantsForgetter(registry, options);
  const timer = setInterval(() => {
    registry.sweep();
    samples.clear();
    if (registry.live > 0) void forgetDeleted();
  }, sweepIntervalMs).unref();
  let isShort = false;
  let { replacements } = registry;
  const relief = everyTick(reliefIntervalMs, () => {
    if (isShort) registry.releaseBackfills();
    if (isShort || registry.live >= seriesMax) void forgetDeleted();
    if (replacements !== registry.replacements) options.onReplaced();
    replacements = registry.replacements;
  });

  return {
    registry,
    notLive({ tenant, payload, encoding }) {
      const appender = createSignalAppender({ signal: 'metrics', isNumbered: true });
      const positions = new Set(
        appender.append(payload, encoding, { session: registry.openSession('probe'), tenant }).excess,
      );
      appender.rollback();
      return positions;
    },
    takeMemory(memory) {
      if (memory.isShort && !isShort) void forgetDeleted();
      isShort = memory.isShort;
      if (options.followsMemory) registry.fullTenants = new Set(memory.fullTenants);
    },
    without({ tenant, payload, encoding }, excess, earlier) {
      const sample = samples.get(tenant) ?? new LabelSample();
      const sampled = labelsOfExcess(earlier?.payload ?? payload, encoding, spread(excess));
      sample.add(sampled);
      const tenantSeries = registry.liveOf(tenant);
      const general = `${reasonOf(registry, tenant)}. A series stops counting 10 minutes after its last sample`;
      if (!samples.has(tenant))
        logger.warn({ tenant, tenantSeries, ...sample.cause(), reason: general }, 'samples of new series are rejected');
      samples.set(tenant, sample);
      const reason = `${general}. ${sample.describe('series')}`;
      return {
        payload: withoutExcess(earlier?.payload ?? payload, encoding, excess),
        digest: hash('sha256', `${earlier?.digest}/${excess.join()}`, 'base64url').slice(0, 16),
        reason: earlier ? `${earlier.reason}; ${reason}` : reason,
        countRejected(rows) {
          rejected.inc(rows);
          rejections.add(tenant, 'seriesMax', rows, sample);
          rejections.addSampled(tenant, 'seriesMax', rows, sampled);
        },
      };
    },
    close() {
      clearInterval(timer);
      relief.close();
    },
  };
}

/** Why new series of a tenant are rejected, with the remedy. */
function reasonOf(registry: SeriesRegistry, tenant: string): string {
  const [cause, setting] = registry.isFull(tenant)
    ? [`the labels of ${registry.liveOf(tenant)} live series fill their part of the memory`, 'memory.bytesMax']
    : [
        `the acceptor has reached its limit of ${registry.seriesMax} live series (acceptor.seriesMax)`,
        'that limit, and memory.bytesMax with it',
      ];
  return `${cause}, so samples of new series are rejected. Send fewer series, or ask the operator to raise ${setting}`;
}

/**
 * Returns a function that lists the catalog's tenants, and forgets the series of those that the previous listing had and
 * this one lacks. A tenant that was never listed may just be new, so its series still count towards the limit.
 */
function deletedTenantsForgetter(
  registry: SeriesRegistry,
  { catalog, logger }: SeriesLimitOptions,
): () => Promise<void> {
  let listed = new Set<string>();
  let isListing = false;
  return async () => {
    if (isListing) return;
    isListing = true;
    try {
      const before = listed;
      listed = new Set(await catalog.listNamespaces());
      for (const tenant of before) if (!listed.has(tenant)) registry.forget(tenant);
    } catch (err) {
      logger.debug({ err }, 'the tenants cannot be listed');
    } finally {
      isListing = false;
    }
  };
}
