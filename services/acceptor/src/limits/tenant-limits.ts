// Enforces the limits of tenants before a request reaches the WAL: services/acceptor/docs/tenant-limits.md.
import { hash } from 'node:crypto';
import { pushScope, streamAttributes } from '@signaldb/loki-streams';
import {
  liveSeconds,
  type RemoteWriteEncoding,
  type RequestSeries,
  readScopes,
  readSeries,
  readStreams,
  streamHashes,
} from '@signaldb/otlp-rows';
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
import { LiveStreams } from './live-streams.ts';
import { bytesByNamespace } from './namespace-bytes.ts';
import type { Quota } from './namespace-quotas.ts';
import { Peers, type PeersOptions } from './peers.ts';
import { RejectionReasons } from './rejection-reasons.ts';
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
  /** See `SeriesLimit.notLive`. By default, no series is live. */
  readonly notLive?: (request: LimitedRequest) => ReadonlySet<number>;
}

export interface LimitedRequest {
  readonly tenant: string;
  readonly signal: SignalName;
  readonly payload: Uint8Array;
  readonly encoding: 'protobuf' | RemoteWriteEncoding;
  /** Present if drop rules have removed some of its rows. */
  readonly drop?: object;
  /** Its `attemptName`. */
  bodyIdentity(): string;
}

/** What is left of a request of which a limit has rejected a part. */
export interface Remainder {
  readonly payload: Uint8Array;
  /** Equal for retries of which the same entries were rejected. */
  readonly digest: string;
  /** For the client: the limit, and the label that is the likeliest cause. */
  readonly reason: string;
  /** Counts the rejected samples or lines in the metrics. */
  countRejected(rows: number): void;
}

/** What the limits have decided about a request. */
export interface Admission {
  /** Absent if all of it fits. */
  readonly remainder?: Remainder;
  /** Counts it against the quotas. Attempts that fail, as during an outage, must not use these up. */
  readonly onStored?: () => void;
}

export interface TenantLimits {
  /** @throws Refusal if the tenant has sent too many bytes, and the request isn't worth reading */
  checkRate(tenant: string, bodyBytes: number, signal?: SignalName): void;
  /** Counts the bytes of a request. @throws Refusal if the tenant has sent too many */
  takeBytes(tenant: string, bytes: number, namespaceOf?: () => string, signal?: SignalName): void;
  /**
   * Counts a request against the tenant's rate limit, and admits its new series or log streams up to their limits.
   * @throws Refusal if the tenant has sent too many bytes; OtlpDecodeError
   */
  admit(request: LimitedRequest, bytes: number): Promise<Admission>;
  readonly attemptOf: Usage['attemptOf'];
  /** The actions that other acceptors call. */
  readonly actions: readonly ActionHandler[];
  readonly metadata: Readonly<Record<string, string>>;
  close(): Promise<void>;
}

const broadcastIntervalMs = 500;
/** Clients give up if they are told to wait for much longer. */
const retryAfterMsMax = 30_000;
const streamLabels = { attributes: streamAttributes, allInScope: pushScope };
/** Smaller requests are read even beyond the rate limit, because they may be the first of a quiet namespace. */
const unreadBytesMin = 64 << 10;

const rateRefusal = (reason: string, waitMs: number): Refusal =>
  Object.assign(new Refusal('rate_limited', reason), { retryAfterMs: Math.min(waitMs, retryAfterMsMax) });

/** @param isCounted whether the hashes of log streams are needed */
function readEntries({ signal, payload, encoding }: LimitedRequest, isCounted: boolean): RequestSeries {
  if (signal === 'metrics') return readSeries(payload, encoding);
  return isCounted ? readStreams(payload, streamLabels) : readScopes(payload);
}

/** Reads the file of limits, and again whenever it changes. @throws StartupError if it is invalid */
export async function openTenantLimits(options: TenantLimitsOptions): Promise<TenantLimits> {
  const { file, dataDir, repeatMsMax, logger } = options;
  let current = readLimitsFile(file);
  let readAtMs = performance.now();
  const limitsOf: LimitsOf = (tenant) => current(tenant);
  const usage = new Usage({ limitsOf, repeatMsMax, nowMs: () => performance.now() });
  const metrics = limitMetrics(options.metrics, usage, limitsOf);
  const saved = await openUsageFile(dataDir, usage, logger);
  const peers = new Peers({ ...options, usage });
  const watched = watchFiles({
    paths: [file],
    read() {
      current = readLimitsFile(file);
      readAtMs = performance.now();
      metrics.fileValid.set(1);
      logger.info({ file }, 'file of limits read');
    },
    onError(error) {
      metrics.fileValid.set(0);
      logger.error({ reason: (error as Error).message }, 'the file of limits is invalid; the last valid one applies');
    },
  });
  const tick = () => {
    void peers.broadcast();
    saved.saveIfDue();
  };
  const reasons = new RejectionReasons({ ...options, metrics, usage, limitsOf });
  const liveStreams = new LiveStreams();
  const expire = () => {
    liveStreams.expire();
    usage.expire();
    reasons.logAgain();
  };
  const timers = [setInterval(tick, broadcastIntervalMs).unref(), setInterval(expire, 60_000).unref()];

  /** The entries whose series aren't active. Old samples, as those of an import, make no series active. */
  function newEntries(cardinality: Cardinality, { hashes, newestMs, sources }: RequestSeries): number[] {
    const [sinceMs, minute] = [Date.now() - activeMinutes * 60_000, usage.minute];
    const entries: number[] = [];
    for (let i = 0; i < newestMs.length; i++)
      if (newestMs[i]! >= sinceMs && !usage.renew(cardinality, hashes[2 * i]!, hashes[2 * i + 1]!, minute, sources[i]))
        entries.push(i);
    return entries;
  }

  /** Returns the entries that don't fit. */
  async function admit(cardinality: Cardinality, max: number, series: RequestSeries, entries: readonly number[]) {
    const { hashes } = series;
    const { tenant, limit } = cardinality;
    const rejected: number[] = [];
    for (let from = 0; from < entries.length; from += chunkSeriesMax) {
      const chunk = entries.slice(from, from + chunkSeriesMax);
      const halves = new Int32Array(2 * chunk.length).map((_, i) => hashes[2 * chunk[i >> 1]! + (i & 1)]!);
      const sources = Int32Array.from(chunk, (entry) => series.sources[entry]!);
      const admitted = await peers.admit({
        tenant,
        limit,
        max,
        hashes: toBase64(halves),
        namespaces: toBase64(sources),
        ...(limit === 'activeSeries' && { histograms: toBase64(series.histogramsOf(chunk)) }),
      });
      chunk.forEach((entry, i) => {
        if (admitted[i] === 1) usage.activate(cardinality, halves[2 * i]!, halves[2 * i + 1]!, sources[i]);
        else rejected.push(entry);
      });
    }
    return rejected;
  }

  /** Series are tracked only under a limit, so a new limit activates those that are live. Returns the other entries. */
  function withoutLive(request: LimitedRequest, series: RequestSeries, of: Cardinality, entries: number[]): number[] {
    const mayBeNew = performance.now() - readAtMs < 1000 * liveSeconds;
    if (!mayBeNew || entries.length === 0) return entries;
    const { hashes, sources, starts } = series;
    const notLive = request.signal === 'metrics' ? options.notLive?.(request) : undefined;
    const isLive = (i: number): boolean =>
      notLive ? !notLive.has(starts[i]!) : liveStreams.has(request.tenant, hashes[2 * i]!);
    for (const i of entries) if (isLive(i)) usage.activate(of, hashes[2 * i]!, hashes[2 * i + 1]!, sources[i]);
    return entries.filter((entry) => !isLive(entry));
  }

  /** Decides on the new series of a request, apart from the entries that are `skipped`. Returns the rejected entries. */
  async function rejectedSeries(
    request: LimitedRequest,
    series: RequestSeries,
    of: Cardinality,
    max: number,
    skipped: ReadonlySet<number>,
  ) {
    const entries = newEntries(of, series).filter((entry) => !skipped.has(entry));
    const rejected = withoutLive(request, series, of, await admit(of, max, series, entries));
    if (entries.length > 0 && rejected.length === 0 && of.active.size > max - sampleSize)
      of.newLabels.add(series.labelsOf(spread(entries)));
    return { rejected, hasNew: entries.length > 0 };
  }

  /** Adds the entries beyond a limit of cardinality to those beyond a quota, and tells the other acceptors. */
  async function decide(request: LimitedRequest, series: RequestSeries, exceeded: readonly Quota[]) {
    const { tenant } = request;
    const names = new Set(exceeded.map(({ namespace }) => namespace));
    const overQuota = names.size > 0 ? series.namespaces.flatMap(({ name }, i) => (names.has(name) ? i : [])) : [];
    const { limit, max } = cardinalityLimitOf(request);
    const found = max
      ? await rejectedSeries(request, series, usage.cardinalityOf(tenant, limit), max, new Set(overQuota))
      : undefined;
    const rejected = found ? [...overQuota, ...found.rejected].sort((a, b) => a - b) : overQuota;
    if (rejected.length === series.namespaces.length) return rejected;
    // Otherwise a retry after the end of a drop rule could be rejected in part, and so differ from this attempt.
    const isPartial = rejected.length > 0 || request.drop !== undefined;
    if (isPartial) usage.notePartial(tenant, request.bodyIdentity(), rejected, exceeded);
    // Before anything is logged, so that a retry at another acceptor gets the same decision.
    if (isPartial || found?.hasNew) await peers.broadcast();
    return rejected;
  }

  function cardinalityLimitOf({ tenant, signal }: LimitedRequest) {
    const limit: CardinalityLimit = signal === 'logs' ? 'logStreams' : 'activeSeries';
    return { limit, max: signal === 'logs' || signal === 'metrics' ? limitsOf(tenant)[limit] : undefined };
  }

  function takeBytes(tenant: string, bytes: number, namespaceOf?: () => string, signal?: SignalName): void {
    const { bytesPerSecond } = limitsOf(tenant);
    if (bytesPerSecond === undefined) return;
    const waitMs = usage.takeBytes(tenant, bytes, bytesPerSecond, namespaceOf, signal);
    if (waitMs > 0) throw rateRefusal(reasons.ofRate(tenant, namespaceOf?.(), signal), waitMs);
    metrics.bytes.inc({ tenant }, bytes);
  }

  /** Quotas come first, so that what they reject takes nothing of the tenant's limits. */
  async function admitRequest(request: LimitedRequest, bytes: number): Promise<Admission> {
    const { tenant, signal } = request;
    const hasQuotas = signal !== 'metrics' && limitsOf(tenant).namespaces !== undefined;
    const isCounted = cardinalityLimitOf(request).max !== undefined;
    let entries: RequestSeries | undefined;
    const read = (): RequestSeries => (entries ??= readEntries(request, isCounted));
    const sizes = new Map(hasQuotas ? bytesByNamespace(read(), bytes) : []);
    // If an attempt was stored in part, the same entries are rejected again.
    const earlier = hasQuotas || isCounted ? usage.rejectedOf(tenant, request.bodyIdentity) : undefined;
    const exceeded =
      earlier?.quotas ??
      [...sizes].flatMap(([namespace, size]) => usage.quotas.exceeded(tenant, namespace, size) ?? []);
    for (const { namespace } of exceeded) sizes.delete(namespace);
    const keptBytes = exceeded.length === 0 ? bytes : [...sizes.values()].reduce((sum, size) => sum + size, 0);
    const largest = (): string => (hasQuotas ? [...sizes] : bytesByNamespace(read(), bytes))[0]?.[0] ?? '';
    if (keptBytes > 0) takeBytes(tenant, keptBytes, largest, signal);
    if (signal === 'logs' && !isCounted) liveStreams.add(tenant, streamHashes(request.payload, streamLabels));
    if (!hasQuotas && !isCounted) return {};

    const series = read();
    const rejected = earlier?.entries ?? (await decide(request, series, exceeded));
    const onStored = (): void => {
      for (const [namespace, size] of sizes) usage.quotas.take(tenant, namespace, size);
      usage.revision += sizes.size;
    };
    if (rejected.length === 0) return { onStored };
    const rejection = reasons.ofPartialRequest({
      tenant,
      signal,
      limit: cardinalityLimitOf(request).limit,
      series,
      rejected,
      exceeded,
    });
    const digest = hash('sha256', Int32Array.from(rejected), 'base64url').slice(0, 16);
    return { onStored, remainder: { ...rejection, payload: series.without(rejected), digest } };
  }

  return {
    checkRate(tenant, bodyBytes, signal) {
      const waitMs = bodyBytes >= unreadBytesMin ? usage.waitMsOfUnread(tenant, bodyBytes, signal) : 0;
      if (waitMs > 0) throw rateRefusal(reasons.ofRate(tenant, '', signal), waitMs);
    },
    takeBytes,
    admit: admitRequest,
    attemptOf: (tenant, identity) => usage.attemptOf(tenant, identity),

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
