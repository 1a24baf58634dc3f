import type { Cluster } from '../../system/cluster.ts';
import { until } from '../../system/until.ts';
import type { Tab } from './browser.ts';
import type { Send } from './data.ts';

/** While the object store is down, a long range shows the last hour below a warning, and a short one has no warning. */
export async function storeOutage(tab: Tab, cluster: Cluster, send: Send): Promise<void> {
  // Writers would keep a table of fewer files whole.
  const logRecords = Array.from({ length: 20 }, (_, i) => ({
    timeUnixNano: `${Date.now() - 60_000 - i * 4 * 3_600_000}000000`,
    body: { stringValue: `order ${i}` },
  }));
  await send('logs', { resourceLogs: [{ scopeLogs: [{ logRecords }] }] });
  const table = `http://127.0.0.1:${cluster.ports.flowctlHttp}/v1/namespaces/default/tables/logs`;
  await until(
    async () => (await fetch(table)).text(),
    (text) => text.includes('total-records'),
  );
  await cluster.process('s3').kill();

  const warning = 'Some results are incomplete: data before the last hour may be missing';
  await tab.visit('logs', { from: 'now-7d' });
  await tab.sees(warning);
  await tab.sees('order 0');
  await tab.check('partial-result');
  await tab.visit('logs', { from: 'now-1h' });
  await tab.page.getByText(warning).waitFor({ state: 'detached' });
  await tab.sees('order 0');
}
