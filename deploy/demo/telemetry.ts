import type { Attributes, Counter, Histogram, Logger, Span, Tracer, UpDownCounter } from '@opentelemetry/api';
import { OTLPLogExporter } from '@opentelemetry/exporter-logs-otlp-grpc';
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-grpc';
import { resourceFromAttributes } from '@opentelemetry/resources';
import { BatchLogRecordProcessor, LoggerProvider } from '@opentelemetry/sdk-logs';
import { AggregationType, MeterProvider, PeriodicExportingMetricReader } from '@opentelemetry/sdk-metrics';
import { BatchSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import { createMetricExporter, type Exemplar } from './metric-exporter.ts';

const DURATION_METRIC = 'http.server.request.duration';
const BATCH_DELAY_MS = 1000;
/** Also the time-out of an export, which the SDK limits to the interval. A busy server can take seconds. */
const METRIC_INTERVAL_MS = 15_000;

/** The telemetry of one service of the shop. Each service has its own resource, as if it were a separate process. */
export interface Telemetry {
  readonly tracer: Tracer;
  readonly logger: Logger;
  readonly requests: Counter;
  readonly orderAmount: Histogram;
  readonly openCarts: UpDownCounter;
  /** Records a request's duration. Its span may become an exemplar. */
  recordDuration(seconds: number, attributes: Attributes, span: Span): void;
  flush(): Promise<void>;
  shutdown(): Promise<void>;
}

/** Sends OTLP over gRPC to `endpoint`. `now` is the shop's clock, in milliseconds since 1970. */
export function createTelemetry(service: string, version: string, endpoint: string, now: () => number): Telemetry {
  const pod = `${service}-7d9f6c5b48-${Math.random().toString(36).slice(2, 7)}`;
  const resource = resourceFromAttributes({
    'service.name': service,
    'service.namespace': 'shop',
    'service.version': version,
    'service.instance.id': pod,
    'deployment.environment.name': 'demo',
    'k8s.namespace.name': 'shop',
    'k8s.pod.name': pod,
  });
  const spans = new BatchSpanProcessor({
    exporter: new OTLPTraceExporter({ url: endpoint }),
    scheduledDelayMillis: BATCH_DELAY_MS,
  });
  const records = new BatchLogRecordProcessor({
    exporter: new OTLPLogExporter({ url: endpoint }),
    scheduledDelayMillis: BATCH_DELAY_MS,
  });
  const exemplars: Exemplar[] = [];
  const reader = new PeriodicExportingMetricReader({
    exporter: createMetricExporter(endpoint, now, () => exemplars.splice(0)),
    exportIntervalMillis: METRIC_INTERVAL_MS,
    exportTimeoutMillis: METRIC_INTERVAL_MS,
  });
  const tracers = new TracerProvider({ resource, spanProcessors: [spans] });
  const loggers = new LoggerProvider({ resource, processors: [records] });
  const meters = new MeterProvider({
    resource,
    readers: [reader],
    views: [{ instrumentName: 'shop.order.amount', aggregation: { type: AggregationType.EXPONENTIAL_HISTOGRAM } }],
  });
  const meter = meters.getMeter('shop', version);
  const memory = meter.createObservableGauge('process.memory.usage', { unit: 'By' });
  memory.addCallback((result) => result.observe(process.memoryUsage().rss));
  const durations = meter.createHistogram(DURATION_METRIC, {
    unit: 's',
    description: 'duration of the requests to the shop',
    // The SDK's default bounds are meant for milliseconds.
    advice: { explicitBucketBoundaries: [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10] },
  });
  return {
    tracer: tracers.getTracer('shop', version),
    logger: loggers.getLogger('shop', version),
    requests: meter.createCounter('shop.requests', { unit: '{request}', description: 'requests handled' }),
    orderAmount: meter.createHistogram('shop.order.amount', { unit: 'EUR' }),
    openCarts: meter.createUpDownCounter('shop.carts.open', { unit: '{cart}' }),
    recordDuration(seconds, attributes, span) {
      durations.record(seconds, attributes);
      exemplars.push({ metric: DURATION_METRIC, attributes, value: seconds, timeMs: now(), span: span.spanContext() });
    },
    async flush() {
      await Promise.all([tracers.forceFlush(), loggers.forceFlush(), meters.forceFlush()]);
    },
    async shutdown() {
      await Promise.all([tracers.shutdown(), loggers.shutdown(), meters.shutdown()]);
    },
  };
}
