import type { Counter, Histogram, Logger, Tracer, UpDownCounter } from '@opentelemetry/api';
import { OTLPLogExporter } from '@opentelemetry/exporter-logs-otlp-grpc';
import { OTLPMetricExporter } from '@opentelemetry/exporter-metrics-otlp-grpc';
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-grpc';
import { resourceFromAttributes } from '@opentelemetry/resources';
import { BatchLogRecordProcessor, LoggerProvider } from '@opentelemetry/sdk-logs';
import { AggregationType, MeterProvider, PeriodicExportingMetricReader } from '@opentelemetry/sdk-metrics';
import { BatchSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';

const BATCH_DELAY_MS = 1000;
/** Also the time-out of an export, which the SDK limits to the interval. A busy server can take seconds. */
const METRIC_INTERVAL_MS = 15_000;

/** The telemetry of one service of the shop. Each service has its own resource, as if it were a separate process. */
export interface Telemetry {
  readonly tracer: Tracer;
  readonly logger: Logger;
  readonly requests: Counter;
  readonly requestSeconds: Histogram;
  readonly orderAmount: Histogram;
  readonly openCarts: UpDownCounter;
  flush(): Promise<void>;
  shutdown(): Promise<void>;
}

/** Gives points the time of the shop's clock, which begins in the past. */
class ClockedMetricExporter extends OTLPMetricExporter {
  readonly #now: () => number;
  readonly #startMs: number;

  constructor(url: string, now: () => number) {
    super({ url });
    this.#now = now;
    this.#startMs = now();
  }

  override export(...[metrics, done]: Parameters<OTLPMetricExporter['export']>): void {
    const timeOf = (ms: number) => [Math.floor(ms / 1000), Math.floor(ms % 1000) * 1e6];
    const times = { startTime: timeOf(this.#startMs), endTime: timeOf(this.#now()) };
    for (const metric of metrics.scopeMetrics.flatMap((scope) => scope.metrics))
      for (const point of metric.dataPoints) Object.assign(point, times);
    super.export(metrics, done);
  }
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
  const reader = new PeriodicExportingMetricReader({
    exporter: new ClockedMetricExporter(endpoint, now),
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
  return {
    tracer: tracers.getTracer('shop', version),
    logger: loggers.getLogger('shop', version),
    requests: meter.createCounter('shop.requests', { unit: '{request}', description: 'requests handled' }),
    requestSeconds: meter.createHistogram('http.server.request.duration', {
      unit: 's',
      // The SDK's default bounds are meant for milliseconds.
      advice: { explicitBucketBoundaries: [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10] },
    }),
    orderAmount: meter.createHistogram('shop.order.amount', { unit: 'EUR' }),
    openCarts: meter.createUpDownCounter('shop.carts.open', { unit: '{cart}' }),
    async flush() {
      await Promise.all([tracers.forceFlush(), loggers.forceFlush(), meters.forceFlush()]);
    },
    async shutdown() {
      await Promise.all([tracers.shutdown(), loggers.shutdown(), meters.shutdown()]);
    },
  };
}
