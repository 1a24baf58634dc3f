// The SDK for JavaScript records no exemplars and has no clock to set. This exporter adds both to the SDK's requests.
import type { Attributes, SpanContext } from '@opentelemetry/api';
import { convertLegacyOtlpGrpcOptions, createOtlpGrpcExportDelegate } from '@opentelemetry/otlp-grpc-exporter-base';
import { MetricsExporterMetricsHelper, ProtobufMetricsSerializer } from '@opentelemetry/otlp-transformer';
import type { PushMetricExporter, ResourceMetrics } from '@opentelemetry/sdk-metrics';
import { ExportMetricsServiceRequest } from '@signaldb/proto/opentelemetry/proto/collector/metrics/v1/metrics_service';
import type { HistogramDataPoint } from '@signaldb/proto/opentelemetry/proto/metrics/v1/metrics';

/** A measurement of a histogram, with the span in which it was made. */
export interface Exemplar {
  readonly metric: string;
  readonly attributes: Attributes;
  readonly value: number;
  readonly timeMs: number;
  readonly span: SpanContext;
}

const nsOf = (ms: number): bigint => BigInt(Math.floor(ms)) * 1_000_000n;

/**
 * Sends OTLP over gRPC. Points get the time of `now`, which may begin in the past. `takeExemplars` returns the
 * measurements since its last call.
 */
export function createMetricExporter(
  url: string,
  now: () => number,
  takeExemplars: () => readonly Exemplar[],
): PushMetricExporter {
  const startMs = now();
  function serializeRequest(metrics: ResourceMetrics): Uint8Array {
    const request = ExportMetricsServiceRequest.decode(ProtobufMetricsSerializer.serializeRequest(metrics)!);
    const times = { startTimeUnixNano: nsOf(startMs), timeUnixNano: nsOf(now()) };
    const exemplars = Map.groupBy(takeExemplars(), ({ metric }) => metric);
    for (const { name, data } of request.resourceMetrics[0]!.scopeMetrics.flatMap((scope) => scope.metrics)) {
      for (const point of data!.value.dataPoints) Object.assign(point, times);
      if (data?.$case === 'histogram')
        for (const point of data.value.dataPoints) addLastExemplar(point, exemplars.get(name) ?? []);
    }
    return ExportMetricsServiceRequest.encode(request).finish();
  }
  return createOtlpGrpcExportDelegate(
    convertLegacyOtlpGrpcOptions({ url }, 'METRICS'),
    { ...ProtobufMetricsSerializer, serializeRequest },
    'otlp_grpc_metric_exporter',
    MetricsExporterMetricsHelper,
    undefined,
    'MetricsExportService',
    '/opentelemetry.proto.collector.metrics.v1.MetricsService/Export',
  );
}

function addLastExemplar(point: HistogramDataPoint, exemplars: readonly Exemplar[]): void {
  const last = exemplars.findLast(({ attributes }) =>
    point.attributes.every(({ key, value }) => String(attributes[key]) === String(value?.value?.value)),
  );
  if (!last) return;
  point.exemplars.push({
    filteredAttributes: [],
    timeUnixNano: nsOf(last.timeMs),
    value: { $case: 'asDouble', value: last.value },
    traceId: Buffer.from(last.span.traceId, 'hex'),
    spanId: Buffer.from(last.span.spanId, 'hex'),
  });
}
