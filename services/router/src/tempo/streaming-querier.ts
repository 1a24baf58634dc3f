// Tempo's gRPC service, which Grafana calls on the HTTP port. Large answers are sent in several messages.
import { type Access, type Account, tenantInHeader, tenantsOf } from '@signaldb/access';
import type { GrpcServer, ServerCall, ServiceImplementation } from '@signaldb/grpc';
import {
  InstantSeries,
  PartialStatus,
  type QueryInstantRequest,
  type QueryRangeRequest,
  type SearchRequest,
  type SearchTagsRequest,
  type SearchTagValuesRequest,
  SpanSet,
  StreamingQuerierService,
  TimeSeries,
  TraceSearchMetadata,
} from '@signaldb/proto/tempopb/tempo';
import { type QueryOutcome, requireComplete } from '@signaldb/protocol';
import type { RouterConfig } from '../config.ts';
import { checkRange, type TimeRange } from '../http/params.ts';
import { allowsPartial, partialHeader, partialHeaderText } from '../partial-answers.ts';
import type { QuerierSource } from '../querier-pool.ts';
import { defaultSinceNs, defaultStep, type MetricsAnswer, queryMetrics } from './metrics.ts';
import { checkTagRange } from './params.ts';
import { portionsOf } from './portions.ts';
import { search, type TraceSummaryJson } from './search.ts';
import { scopeOf, type TagQuery, tagNames, tagValues, unscopedTagValues } from './tags.ts';

const nsPerSecond = 1_000_000_000n;
const nsPerMs = 1_000_000n;

function rangeOf({ start, end }: { readonly start: number; readonly end: number }, check = checkRange): TimeRange {
  return check({
    ...(start > 0 && { startNs: BigInt(start) * nsPerSecond }),
    ...(end > 0 && { endNs: BigInt(end) * nsPerSecond }),
  });
}

const isByTags = ({ Tags, MinDurationMs, MaxDurationMs }: SearchRequest): boolean =>
  Object.keys(Tags).length > 0 || MinDurationMs > 0 || MaxDurationMs > 0;

const bounded = (value: number, preset: number, max: number) => Math.min(value || preset, max);

export interface StreamingQuerierOptions {
  readonly config: RouterConfig;
  readonly source: QuerierSource;
  readonly access: Access;
}

/** Serves Tempo's gRPC service. Callers are authenticated by their headers before their request is read. */
export function addStreamingQuerier(server: GrpcServer, { access, ...options }: StreamingQuerierOptions): void {
  const accounts = new WeakMap<ServerCall, Account>();
  const admit = async (call: ServerCall) => {
    accounts.set(call, await access.admit(call.metadata, call.peerCertificate, call));
  };
  const service = createStreamingQuerier(options, (call) => accounts.get(call)!);
  server.addService(StreamingQuerierService, service, { interceptors: [admit] });
}

function createStreamingQuerier(
  { config, source }: Omit<StreamingQuerierOptions, 'access'>,
  accountOf: (call: ServerCall) => Account,
): ServiceImplementation<StreamingQuerierService> {
  const tenants = (call: ServerCall) => tenantsOf(accountOf(call), tenantInHeader(call.metadata));
  const tagQuery = (
    request: SearchTagsRequest | SearchTagValuesRequest,
    limit: number,
    call: ServerCall,
  ): TagQuery => ({
    tenants: tenants(call),
    range: rangeOf(request, checkTagRange),
    ...(request.query && { q: request.query }),
    limit: Math.min(limit || config.tagsMax, config.tagsMax),
    timeoutMs: config.queryTimeoutMs,
    signal: call.signal,
  });

  const metrics = async (
    request: QueryInstantRequest & Partial<QueryRangeRequest>,
    call: ServerCall,
  ): Promise<MetricsAnswer> => {
    const endNs = request.end || BigInt(Date.now()) * nsPerMs;
    const startNs = request.start || endNs - defaultSinceNs;
    const answer = await queryMetrics(source, {
      tenants: tenants(call),
      q: request.query,
      startNs,
      endNs,
      ...(request.step !== undefined && { stepNs: request.step || defaultStep(startNs, endNs) }),
      seriesMax: config.seriesMax,
      seriesWanted: request.maxSeries ?? 0,
      exemplars: request.exemplars ?? 0,
      exemplarsMax: config.exemplarsMax,
      timeoutMs: config.queryTimeoutMs,
      signal: call.signal,
    });
    checkComplete(call, answer.outcome);
    return answer;
  };

  return {
    async *search(request: SearchRequest, call: ServerCall) {
      const { traces, outcome } = await search(source, {
        tenants: tenants(call),
        ...(request.Query || !isByTags(request) ? { q: request.Query || '{}' } : { tags: request.Tags }),
        ...(request.MinDurationMs > 0 && { minDurationNs: BigInt(request.MinDurationMs) * nsPerMs }),
        ...(request.MaxDurationMs > 0 && { maxDurationNs: BigInt(request.MaxDurationMs) * nsPerMs }),
        range: rangeOf(request),
        limit: bounded(request.Limit, config.searchLimitDefault, config.searchLimitMax),
        spansPerSpanSet: bounded(request.SpansPerSpanSet, config.spansPerSpanSetDefault, config.spansPerSpanSetMax),
        timeoutMs: config.queryTimeoutMs,
        signal: call.signal,
      });
      checkComplete(call, outcome);
      const bytesOf = (trace: TraceSearchMetadata) => TraceSearchMetadata.encode(trace).finish().length;
      for (const portion of portionsOf(traces.map(summary), bytesOf))
        yield { traces: portion, metrics: searchMetrics(outcome) };
    },
    async *searchTags(request, call) {
      const scope = scopeOf(request.scope);
      const { scopes, outcome } = await tagNames(source, tagQuery(request, request.maxTagsPerScope, call), scope);
      checkComplete(call, outcome);
      const named = scopes.filter(({ name }) => scope !== undefined || name !== 'intrinsic');
      yield { tagNames: [...new Set(named.flatMap(({ tags }) => tags))].sort(), metrics: metadataMetrics(outcome) };
    },
    async *searchTagsV2(request, call) {
      const { scopes, outcome } = await tagNames(
        source,
        tagQuery(request, request.maxTagsPerScope, call),
        scopeOf(request.scope),
      );
      checkComplete(call, outcome);
      yield { scopes: scopes.map(({ name, tags }) => ({ name, tags: [...tags] })), metrics: metadataMetrics(outcome) };
    },
    async *searchTagValues(request, call) {
      const { values, outcome } = await unscopedTagValues(
        source,
        tagQuery(request, request.maxTagValues, call),
        request.tagName,
      );
      checkComplete(call, outcome);
      yield { tagValues: [...new Set(values.map(({ value }) => value))], metrics: metadataMetrics(outcome) };
    },
    async *searchTagValuesV2(request, call) {
      const { values, outcome } = await tagValues(
        source,
        tagQuery(request, request.maxTagValues, call),
        request.tagName,
      );
      checkComplete(call, outcome);
      yield { tagValues: values.map((value) => ({ ...value })), metrics: metadataMetrics(outcome) };
    },
    async *metricsQueryRange(request, call) {
      const { series, cut, outcome } = await metrics(request, call);
      const messages = series.map((one) => TimeSeries.fromJSON(one));
      const bytesOf = (one: TimeSeries) => TimeSeries.encode(one).finish().length;
      for (const portion of portionsOf(messages, bytesOf))
        yield { series: portion, metrics: searchMetrics(outcome), ...statusOf(cut) };
    },
    async *metricsQueryInstant(request, call) {
      const { series, cut, outcome } = await metrics(request, call);
      const instant = series.map(({ samples: [{ value = 0 } = {}], ...one }) =>
        InstantSeries.fromJSON({ ...one, value }),
      );
      yield { series: instant, metrics: searchMetrics(outcome), ...statusOf(cut) };
    },
  };
}

/**
 * Refuses an answer that may lack rows, unless the caller accepts it. Then the trailers say what is missing.
 * @throws GrpcError UNAVAILABLE
 */
function checkComplete(call: ServerCall, outcome: QueryOutcome): void {
  if (outcome.status === 'COMPLETE') return;
  if (!allowsPartial((name) => call.metadata.get(name))) requireComplete(outcome);
  call.trailers.set(partialHeader, partialHeaderText(outcome));
}

const statusOf = (cut: string | undefined) => ({
  status: cut ? PartialStatus.PARTIAL : PartialStatus.COMPLETE,
  message: cut ?? '',
});

function summary(trace: TraceSummaryJson): TraceSearchMetadata {
  const spanSets = trace.spanSets?.map((set) => SpanSet.fromJSON(set)) ?? [];
  return {
    traceID: trace.traceID,
    rootServiceName: trace.rootServiceName,
    rootTraceName: trace.rootTraceName,
    startTimeUnixNano: BigInt(trace.startTimeUnixNano),
    durationMs: trace.durationMs,
    spanSet: spanSets[0],
    spanSets,
    serviceStats: { ...trace.serviceStats },
  };
}

const searchMetrics = (outcome: QueryOutcome) => ({
  inspectedTraces: outcome.metrics.inspectedTraces,
  inspectedBytes: BigInt(outcome.metrics.inspectedBytes),
  totalBlocks: outcome.metrics.inspectedFiles,
  completedJobs: 1,
  totalJobs: 1,
  totalBlockBytes: 0n,
  inspectedSpans: BigInt(outcome.metrics.inspectedSpans),
});

const metadataMetrics = (outcome: QueryOutcome) => ({
  inspectedBytes: BigInt(outcome.metrics.inspectedBytes),
  totalJobs: 1,
  completedJobs: 1,
  totalBlocks: outcome.metrics.inspectedFiles,
  totalBlockBytes: 0n,
});
