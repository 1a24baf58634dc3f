import { expect, it } from '@jest/globals';
import { createMetrics } from './metrics.ts';
import { createReadiness } from './readiness.ts';
import { addReadinessMetric } from './readiness-metric.ts';

it('shows what each check says now', async () => {
  const [metrics, readiness] = [createMetrics(), createReadiness()];
  addReadinessMetric(metrics, readiness);
  readiness.add('disk', async () => undefined);
  const remove = readiness.add('store', async () => 'away');
  const lines = async () =>
    (await metrics.registry.metrics()).split('\n').filter((line) => /^signaldb_ready/.test(line));
  expect(await lines()).toEqual(['signaldb_ready{check="disk"} 1', 'signaldb_ready{check="store"} 0']);
  remove();
  expect(await lines()).toEqual(['signaldb_ready{check="disk"} 1']);
});
