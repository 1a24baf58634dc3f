import type { Series } from '@signaldb/traceql';
import { evaluateMetrics, type MetricsOptions } from '../evaluate-metrics.ts';

/** Evaluates a metrics query, and returns series with an element for each step, as the reference interpreter does. */
export async function evaluateDense(options: MetricsOptions): Promise<{ series: readonly Series[]; isCut: boolean }> {
  const { series, isCut } = await evaluateMetrics(options);
  return { series: series.map((one) => ({ ...one, samples: one.samples.toArray() })), isCut };
}
