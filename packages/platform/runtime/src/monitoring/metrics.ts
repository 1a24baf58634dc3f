import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from 'prom-client';
import { sharedResult } from './shared-result.ts';

export interface MetricsOptions {
  /** Labels of every metric, such as `{service: 'acceptor'}`. */
  readonly labels?: Record<string, string>;
  /**
   * Adds metrics of the process (memory, CPU, event loop, garbage collection). Only one registry of a process needs
   * them.
   */
  readonly processMetrics?: boolean;
}

interface MetricDefinition {
  readonly name: string;
  readonly help: string;
  readonly labels?: readonly string[];
}

/** Returns the current values at each scrape, with their labels. Values with the same labels are added up. */
type Values = () => Iterable<readonly [Record<string, string>, number]>;

/**
 * A separate registry, so that tests and several instances in one process don't share metrics. Defining the same name
 * twice returns the same metric, for services that share a process; every `collect` function then runs.
 */
export interface Metrics {
  readonly registry: Registry;
  /** The metrics in Prometheus's text format. See `sharedResult` for concurrent callers. */
  text(): Promise<Buffer>;
  /** @param definition.total returns the current total at each scrape, if it is counted elsewhere */
  counter(definition: MetricDefinition & { readonly total?: () => number; readonly values?: Values }): Counter;
  /** @param definition.collect runs at every scrape and sets the gauge */
  gauge(definition: MetricDefinition & { readonly collect?: Collect; readonly values?: Values }): Gauge;
  histogram(definition: MetricDefinition & { readonly buckets?: readonly number[] }): Histogram;
}

type Collect = (gauge: Gauge) => void | Promise<void>;

/** Milliseconds between two samples of the event loop's delay. The default of 10 takes 0.6 % of a core in an idle process. */
const delaySampleMs = 500;

function addProcessMetrics(register: Registry): void {
  collectDefaultMetrics({ register, eventLoopMonitoringPrecision: delaySampleMs });
  // Node reports the time between two samples. Only what exceeds their interval is a delay.
  for (const statistic of ['min', 'max', 'mean', 'p50', 'p90', 'p99']) {
    const gauge = register.getSingleMetric(`nodejs_eventloop_lag_${statistic}_seconds`) as Gauge;
    const set = gauge.set.bind(gauge);
    gauge.set = (...args: unknown[]) => set(Math.max(0, (args.at(-1) as number) - delaySampleMs / 1000));
  }
}

export function createMetrics(options: MetricsOptions = {}): Metrics {
  const registry = new Registry();
  if (options.labels) registry.setDefaultLabels(options.labels);
  if (options.processMetrics) addProcessMetrics(registry);
  const collectors = new Map<string, Collect[]>();
  const sources = new Map<string, Values[]>();
  const addSource = (name: string, values: Values) => sources.set(name, [...(sources.get(name) ?? []), values]);
  function sumSources(name: string, metric: Counter | Gauge): void {
    if (!sources.has(name)) return;
    metric.reset();
    for (const values of sources.get(name)!) for (const [labels, value] of values()) metric.inc(labels, value);
  }
  const once = <T>(name: string, create: () => T): T => (registry.getSingleMetric(name) as T | undefined) ?? create();
  const base = ({ name, help, labels = [] }: MetricDefinition) => ({
    name,
    help,
    labelNames: [...labels],
    registers: [registry],
  });
  return {
    registry,
    text: sharedResult(async () => Buffer.from(await registry.metrics())),
    counter({ total, values, ...definition }) {
      if (total) sources.set(definition.name, [() => [[{}, total()]]]);
      if (values) addSource(definition.name, values);
      return once(definition.name, () => {
        const counter: Counter = new Counter({
          ...base(definition),
          collect: () => sumSources(definition.name, counter),
        });
        return counter;
      });
    },
    gauge({ collect, values, ...definition }) {
      if (values) addSource(definition.name, values);
      const own = collectors.get(definition.name) ?? [];
      collectors.set(definition.name, own);
      if (collect) own.push(collect);
      return once(definition.name, () => {
        const gauge: Gauge = new Gauge({
          ...base(definition),
          async collect() {
            sumSources(definition.name, gauge);
            await Promise.all(own.map((each) => each(gauge)));
          },
        });
        return gauge;
      });
    },
    histogram: ({ buckets, ...definition }) =>
      once(definition.name, () => new Histogram({ ...base(definition), ...(buckets && { buckets: [...buckets] }) })),
  };
}
