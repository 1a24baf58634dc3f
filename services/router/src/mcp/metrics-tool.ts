// The tool that stands for the grid of a service's metrics.
import { loadMetricOverview, loadServiceMetrics, metricsWithWords } from '@signaldb/console/analysis';
import { z } from 'zod';
import { seriesResult } from './results.ts';
import { defineTool, limitInput, rangeInputs } from './tool.ts';

export const metricsTool = defineTool(
  'metrics',
  "Returns a service's metrics over time without a query, those of its runtime first: CPU, memory, the event loop and garbage collection. Counters are rates, and histograms are 95th percentiles.",
  {
    service: z.string().min(1),
    search: z.string().default('').describe('Words in the names of the metrics'),
    limit: limitInput(10, 30),
    ...rangeInputs,
  },
  async (call, { service, search, limit }) => {
    const { names: all, filters } = await loadServiceMetrics(call, service);
    const names = metricsWithWords(all, search);
    const metrics = [];
    for (const name of names.slice(0, limit)) {
      const { query, series, isCut } = await loadMetricOverview(call, name, filters, call.stepSeconds);
      metrics.push({ name, query, hasMoreSeries: isCut || undefined, ...seriesResult(series, call.stepSeconds) });
    }
    return { link: call.link('service', { name: service }), metrics, otherNames: names.slice(limit) };
  },
);
