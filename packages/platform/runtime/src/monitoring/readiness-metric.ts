import type { Metrics } from './metrics.ts';
import type { Readiness } from './readiness.ts';

/** Adds a metric for each readiness check: 1 if it passes, otherwise 0. */
export function addReadinessMetric(metrics: Metrics, readiness: Readiness): void {
  metrics.gauge({
    name: 'signaldb_ready',
    help: 'Whether a readiness check passes (1) or fails (0)',
    labels: ['check'],
    collect: async (gauge) => {
      const { checks } = await readiness.report();
      gauge.reset();
      for (const [check, outcome] of Object.entries(checks)) gauge.set({ check }, outcome === 'ok' ? 1 : 0);
    },
  });
}
