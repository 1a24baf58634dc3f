import type { Metrics } from '@signaldb/runtime';
import { type ArrowFigures, type ArrowMetricName, arrowMetricHelp } from './arrow-figures.ts';
import { ArrowMeter, type ArrowMeterOptions } from './arrow-meter.ts';

/** Names a component on `/metrics`. `service` is its role, such as `writer` or `pipeline`. */
export interface ArrowLabels {
  readonly service: string;
  readonly pipeline?: string;
  readonly step?: string;
}

/** A meter whose values are on `/metrics` until it is closed. */
export type ExportedArrowMeter = ArrowMeter & { close(): void };

const labelNames = ['service', 'pipeline', 'step'];
const meterSets = new WeakMap<Metrics, Map<ArrowMeter, Record<string, string>>>();

/** The gauges, each with its name, its description and the figure that it shows. */
const gauges: readonly (readonly [string, string, keyof ArrowFigures])[] = [
  ...Object.entries(arrowMetricHelp).map(([name, help]) => [name, help, name as ArrowMetricName] as const),
  ['signaldb_arrow_memory_limit_bytes', 'Limit of the Arrow data in memory; 0 without one', 'memory_limit_bytes'],
  ['signaldb_arrow_blocked_ratio', 'Share of the last minute spent waiting for the next component', 'blocked_ratio'],
];

/** Creates the meter of a component, and shows it on `/metrics`. A process can have many, with different labels. */
export function createArrowMeter(
  metrics: Metrics,
  labels: ArrowLabels,
  options: ArrowMeterOptions = {},
): ExportedArrowMeter {
  const batchRows = metrics.histogram({
    name: 'signaldb_arrow_batch_rows',
    help: 'Rows in a batch',
    labels: labelNames,
    buckets: [1, 10, 100, 1000, 10_000, 100_000],
  });
  const processing = metrics.histogram({
    name: 'signaldb_arrow_processing_duration_seconds',
    help: 'Time from taking a batch to being done with it',
    labels: labelNames,
    buckets: [0.001, 0.005, 0.025, 0.1, 0.5, 2.5, 10],
  });
  const errors = metrics.counter({
    name: 'signaldb_arrow_processing_errors_total',
    help: 'Batches that could not be processed, including those that did not fit their schema',
    labels: labelNames,
  });
  const own = { ...labels };
  errors.inc(own, 0);
  const meter = new ArrowMeter(options, {
    batch: (rows) => batchRows.observe(own, rows),
    processed: (durationMs) => processing.observe(own, durationMs / 1000),
    failed: () => errors.inc(own),
  });
  const meters = metersOf(metrics).set(meter, own);
  return Object.assign(meter, {
    close() {
      if (meters.delete(meter)) for (const metric of [batchRows, processing, errors]) metric.remove(own);
    },
  });
}

function metersOf(metrics: Metrics): Map<ArrowMeter, Record<string, string>> {
  const known = meterSets.get(metrics);
  if (known) return known;
  const meters = new Map<ArrowMeter, Record<string, string>>();
  meterSets.set(metrics, meters);
  for (const [name, help, figure] of gauges) {
    const values = () => Array.from(meters, ([meter, labels]) => [labels, meter.figures()[figure]] as const);
    metrics.gauge({ name, help, labels: labelNames, values });
  }
  return meters;
}
