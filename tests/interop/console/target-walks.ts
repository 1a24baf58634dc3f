import assert from 'node:assert/strict';
import type { ClusterPorts } from '../../system/cluster.ts';
import { prometheusClientOf } from '../../system/prometheus-client.ts';
import type { Tab } from './browser.ts';
import { hostile, sender, sendLine } from './data.ts';

/** Of 5,000 targets, the two that are down come first, and lead to their metrics and logs. */
export async function manyTargets(tab: Tab, ports: ClusterPorts): Promise<void> {
  const { page } = tab;
  const tenant = 'targets';
  await tab.visit('targets', { tenant });
  await tab.sees('No target was scraped');
  const series = Array.from({ length: 5000 }, (_, i) => {
    const job = i < 4990 ? `job-${i % 20}` : hostile;
    const labels = { job, instance: `10.0.${i >> 8}.${i & 255}:8080`, namespace: 'shop', pod: `web-${i}` };
    const values = {
      up: i < 4998 ? 1 : 0,
      scrape_duration_seconds: (i + 1) / 1e4,
      ...(i >= 4998 && { [`own_${i}`]: 1 }),
    };
    return Object.entries(values).map(([__name__, value]) => ({
      labels: { __name__, ...labels },
      samples: [[Date.now(), value] as const],
    }));
  });
  await prometheusClientOf(ports, tenant).write(series.flat());
  const send = sender(`http://127.0.0.1:${ports.otlpHttp}`, { 'x-scope-orgid': tenant });
  for (const namespace of ['shop', 'other']) {
    const pairs = Object.entries({ 'k8s.pod.name': 'web-4998', 'k8s.namespace.name': namespace });
    await sendLine(send, `a line in ${namespace}`, {
      attributes: pairs.map(([key, stringValue]) => ({ key, value: { stringValue } })),
    });
  }
  // This SignalDB has no Kubernetes API. tests/system/ignored-objects.long.test.ts tests the route.
  const objects = Array.from({ length: 30 }, (_, i) => ({ kind: 'Probe', name: `shop/web-${i}`, reason: hostile }));
  await page.route('**/api/ignored-objects*', (route) => route.fulfill({ json: { objects } }));
  await page.reload();
  await tab.sees('Probe shop/web-0:');
  await tab.sees('5,000 targets, 2 down');
  const rows = page.getByRole('group', { name: 'Targets' }).getByRole('row');
  assert.match((await rows.nth(1).textContent())!, /^down.*web-4998/);
  assert.ok((await rows.count()) < 200, 'only the rows in sight are drawn');
  await tab.check('targets');
  await page.unroute('**/api/ignored-objects*');
  await tab.click('option', /2 of 10 down/);
  await tab.sees('10 targets, 2 down');
  await page.getByLabel('Find targets').fill('web-4998');
  await tab.sees('1 target, 1 down');
  await rows.getByRole('link', { name: 'Metrics' }).click();
  await tab.click('option', 'own_4998');
  await tab.settled();
  const names = await page.getByRole('listbox', { name: 'Metrics' }).getByRole('option').allTextContents();
  assert.deepEqual(names, ['own_4998', 'scrape_duration_seconds', 'up']);
  await tab.check('target-metrics');
  await tab.click('link', 'Targets');
  await rows.getByRole('link', { name: 'Logs' }).first().click();
  await tab.sees('a line in shop');
  assert.equal(await page.getByText('a line in other').count(), 0);
}
