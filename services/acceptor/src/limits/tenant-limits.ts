// Enforces the limits of tenants before a request reaches the WAL: docs/design/tenant-limits.md.
import { hash } from 'node:crypto';
import { pushScope, streamAttributes } from '@signaldb/loki-streams';
import { type RemoteWriteEncoding, type RequestSeries, readSeries, readStreams } from '@signaldb/otlp-rows';
import {
  type ActionHandler,
  actionHandler,
  admitSeries,
  type CardinalityLimit,
  shareUsage,
  tenantLimitsKey,
} from '@signaldb/protocol';
import { type Metrics, watchFiles } from '@signaldb/runtime';
import type { SignalName } from '@signaldb/tables';
import { Refusal } from '../refusal.ts';
import { activeMinutes } from './active-set.ts';
import { limitMetrics } from './limit-metrics.ts';
import { type LimitsOf, readLimitsFile } from './limits-file.ts';
import { Peers, type PeersOptions } from './peers.ts';
import type { Rejections } from './rejections.ts';
import { type Cardinality, chunkSeriesMax, toBase64, Usage } from './usage.ts';
import { openUsageFile } from './usage-file.ts';
import { sampleSize, spread } from './worst-label.ts';

export interface TenantLimitsOptions extends Omit<PeersOptions, 'usage'> {
  readonly file: string;
  readonly dataDir: string;
  readonly repeatMsMax: number;
  readonly rejections: Rejections;
  readonly metrics: Metrics;
}

export interface LimitedRequest {
  readonly tenant: string;
  readonly signal: SignalName;
  readonly payload: Uint8Array;
  readonly encoding: 'protobuf' | RemoteWriteEncoding;
  /** What a retry of the request has in common with it. */
  bodyIdentity(): string;
}

/** What is left of a request whose new series exceed a limit. */
export interface Remainder {
  readonly payload: Uint8Array;
  /** Equal for retries of which the same entries were rejected. */
  readonly digest: string;
  /** For the client: the limit, and the label that is the likeliest cause. */
  readonly reason: string;
  /** Counts the rejected samples or lines in the metrics. */
  countRejected(rows: number): void;
}

export interface TenantLimits {
  /** @throws Refusal if the tenant has sent too many bytes */
  checkRate(tenant: string): void;
  /** Counts the bytes of a request. @throws Refusal if the tenant has sent too many */
  takeBytes(tenant: string, bytes: number): void;
  /** Makes the request's series or streams active as far as they fit. Undefined if all do. @throws OtlpDecodeError */
  admitSeries(request: LimitedRequest): Promise<Remainder | undefined>;
  /** For the other acceptors. */
  readonly actions: readonly ActionHandler[];
  readonly metadata: Readonly<Record<string, string>>;
  close(): Promise<void>;
}

const shareIntervalMs = 500;
/** Clients give up if they are told to wait for much longer. */
const retryAfterMsMax = 30_000;
const streamLabels = { attributes: streamAttributes, allInScope: pushScope };
const limitsBySignal: Partial<Record<SignalName, CardinalityLimit>> = { metrics: 'activeSeries', logs: 'logStreams' };
const nouns = { activeSeries: 'series', logStreams: 'log streams' };

/** Reads the file of limits, and again whenever it changes. @throws StartupError if it is invalid */
export async function openTenantLimits(options: TenantLimitsOptions): Promise<TenantLimits> {
  const { file, dataDir, repeatMsMax, logger } = options;
  let current = readLimitsFile(file);
  const limitsOf: LimitsOf = (tenant) => current(tenant);
  const usage = new Usage({ limitsOf, repeatMsMax, nowMs: () => performance.now() });
  const metrics = limitMetrics(options.metrics, usage, limitsOf);
  const saved = await openUsageFile(dataDir, usage, logger);
  const peers = new Peers({ ...options, usage });
  const watched = watchFiles({
    paths: [file],
    read() {
      current = readLimitsFile(file);
      metrics.fileValid.set(1);
      logger.info({ file }, 'file of limits read');
    },
    onError(error) {
      metrics.fileValid.set(0);
      logger.error({ reason: (error as Error).message }, 'the file of limits is invalid; the last valid one applies');
    },
  });
  const tick = () => {
    void peers.share();
    saved.saveIfDue();
  };
  const logged = new Set<string>();
  const expire = () => {
    usage.expire();
    logged.clear();
  };
  const timers = [setInterval(tick, shareIntervalMs).unref(), setInterval(expire, 60_000).unref()];

  /** The entries whose series aren't active. Old samples, as those of an import, make no series active. */
  function newEntries(cardinality: Cardinality, { hashes, newestMs }: RequestSeries): number[] {
    const [sinceMs, minute] = [Date.now() - activeMinutes * 60_000, usage.minute];
    const entries: number[] = [];
    for (let i = 0; i < newestMs.length; i++)
      if (newestMs[i]! >= sinceMs && !usage.renew(cardinality, hashes[2 * i]!, hashes[2 * i + 1]!, minute))
        entries.push(i);
    return entries;
  }

  /** Returns the entries that don't fit. */
  async function admit(cardinality: Cardinality, max: number, { hashes }: RequestSeries, entries: readonly number[]) {
    const { tenant, limit } = cardinality;
    const rejected: number[] = [];
    for (let from = 0; from < entries.length; from += chunkSeriesMax) {
      const chunk = entries.slice(from, from + chunkSeriesMax);
      const halves = new Int32Array(2 * chunk.length).map((_, i) => hashes[2 * chunk[i >> 1]! + (i & 1)]!);
      const admitted = await peers.admit({ tenant, limit, max, hashes: toBase64(halves) });
      chunk.forEach((entry, i) => {
        if (admitted[i] === 1) usage.activate(cardinality, halves[2 * i]!, halves[2 * i + 1]!);
        else rejected.push(entry);
      });
    }
    return rejected;
  }

  /** Decides on a request. If an attempt was stored in part, the same entries are rejected again. */
  async function rejectedEntries(request: LimitedRequest, series: RequestSeries, of: Cardinality, max: number) {
    const identity = request.bodyIdentity();
    const entries = newEntries(of, series);
    const earlier = usage.rejectedOf(request.tenant, identity);
    if (earlier || entries.length === 0) return earlier ?? [];
    const rejected = await admit(of, max, series, entries);
    if (rejected.length > 0 || of.active.size > max - sampleSize)
      of.newLabels.add(series.labelsOf(spread(rejected.length > 0 ? rejected : entries)));
    if (rejected.length === series.newestMs.length) return rejected;
    if (rejected.length > 0) usage.notePartial(request.tenant, identity, rejected);
    // Before anything is logged, so that a retry at another acceptor gets the same decision.
    await peers.share();
    return rejected;
  }

  /** Many senders show no rejection. So it is logged, once a minute for each tenant and limit. */
  function logRejection(tenant: string, limit: string, reason: string): void {
    if (logged.has(`${limit}/${tenant}`)) return;
    logged.add(`${limit}/${tenant}`);
    logger.warn({ tenant, limit, reason }, 'a limit rejects writes of a tenant');
  }

  function takeBytes(tenant: string, bytes: number): void {
    const { bytesPerSecond } = limitsOf(tenant);
    if (bytesPerSecond === undefined) return;
    const waitMs = usage.takeBytes(tenant, bytes, bytesPerSecond);
    if (waitMs === 0) {
      metrics.bytes.inc({ tenant }, bytes);
      return;
    }
    metrics.rejected.inc({ tenant, limit: 'bytesPerSecond' });
    const refusal = new Refusal(
      'rate_limited',
      `the tenant "${tenant}" has exceeded its limit of ${bytesPerSecond} bytes per second (bytesPerSecond). Retry later, send less, or ask the operator to raise the limit`,
    );
    logRejection(tenant, 'bytesPerSecond', refusal.message);
    refusal.retryAfterMs = Math.min(waitMs, retryAfterMsMax);
    throw refusal;
  }

  return {
    checkRate(tenant) {
      // A name that never becomes a tenant must leave nothing behind.
      if (usage.hasSent(tenant)) takeBytes(tenant, 0);
    },
    takeBytes,

    async admitSeries(request) {
      const { tenant, signal, payload, encoding } = request;
      const limit = limitsBySignal[signal];
      const max = limit && limitsOf(tenant)[limit];
      if (limit === undefined || max === undefined) return undefined;
      const series = signal === 'logs' ? readStreams(payload, streamLabels) : readSeries(payload, encoding);
      const cardinality = usage.cardinalityOf(tenant, limit);
      const rejected = await rejectedEntries(request, series, cardinality, max);
      if (rejected.length === 0) return undefined;
      if (cardinality.newLabels.isEmpty) cardinality.newLabels.add(series.labelsOf(spread(rejected)));
      const noun = nouns[limit];
      const reached = `the tenant "${tenant}" has reached its limit of ${max} active ${noun} (${limit}), so new ${noun} are rejected`;
      // The example of a series is left out, because its labels may be personal data.
      logRejection(tenant, limit, reached);
      return {
        payload: series.without(rejected),
        digest: hash('sha256', Int32Array.from(rejected), 'base64url').slice(0, 16),
        reason: `${reached}. ${cardinality.newLabels.describe(noun)}. Send fewer values of it, or ask the operator to raise the limit`,
        countRejected(rows) {
          metrics.rejected.inc({ tenant, limit }, rows);
          options.rejections.add(tenant, limit, rows, cardinality.newLabels);
        },
      };
    },

    actions: [
      actionHandler(admitSeries, async (request) => ({ admitted: toBase64(usage.admit(request)) })),
      actionHandler(shareUsage, async (records) => {
        usage.merge(records);
        return {};
      }),
    ],
    metadata: { [tenantLimitsKey]: String(peers.startedMs) },

    async close() {
      watched.close();
      for (const timer of timers) clearInterval(timer);
      await saved.close();
    },
  };
}
