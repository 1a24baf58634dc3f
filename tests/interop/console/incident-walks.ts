// From a notification to the cause of a fault, on a phone.
import assert from 'node:assert/strict';
import { sendDemo } from '../../system/demo.ts';
import { lokiClient } from '../../system/loki-client.ts';
import type { ClusterPorts } from '../../system/ports.ts';
import { type Receiver, ruleClient } from '../../system/rule-client.ts';
import { until } from '../../system/until.ts';
import { phone, type Tab } from './browser.ts';

const panel = ({ page }: Tab, name: string | RegExp) =>
  page.locator('.panel', { has: page.getByRole('heading', { name, exact: true }) });

/** The metric is of the service `web`, two calls away from the fault. */
const rules = [
  ['OrdersFail', 'promql', 'sum by (job) (rate(shop_requests_total{http_response_status_code="502"}[10m]))', '0.02'],
  ['PoolErrors', 'logql', 'sum by (service_name) (count_over_time({service_name="payment"} |= "pool" [10m]))', '5'],
  ['ChargesFail', 'traceql', '{ name = "payment/Charge" && status = error } | count_over_time() by(name)', '5'],
] as const;

async function linkOf(receiver: Receiver, name: string): Promise<string> {
  await until(() => receiver.alertsAt('/', name).length > 0, `the webhook is notified of ${name}`, 120_000);
  return receiver.alertsAt('/', name)[0]!.generatorURL;
}

/** The demo's fault is 40 minutes old. The receiver and the rules are made in the console. */
export async function incident(tab: Tab, ports: ClusterPorts, receiver: Receiver): Promise<void> {
  const { page } = tab;
  const deployment = { text: 'Settings 7', tags: ['deploy', 'payment'], time: Date.now() - 41 * 60_000 };
  await sendDemo(ports, {}, ['--backfill-minutes', '55', '--fault-minutes', '40', '--visits-per-second', '1']);
  await ruleClient(`http://127.0.0.1:${ports.routerHttp}`).json('POST', '/api/annotations', deployment);
  await page.setViewportSize(phone);
  await tab.visit('alerts/receivers');
  await tab.click('button', 'New receiver');
  await page.getByLabel('Name', { exact: true }).fill('on call');
  await page.getByLabel('URL', { exact: true }).fill(receiver.url);
  await tab.click('button', 'Save the receiver');
  await tab.sees('Send a test');
  for (const [name, language, q, threshold] of rules) {
    await tab.visit('alerts/new', { language, q, threshold, range: '600', for: '0', interval: '10' });
    await page.getByLabel('Name', { exact: true }).fill(name);
    await page.getByLabel('Runbook').fill('https://wiki.test/orders');
    await tab.click('button', 'Save');
    await page.waitForURL(/alerts\/rule/);
  }

  for (const [name, , , threshold] of rules) {
    await page.goto(await linkOf(receiver, name));
    await panel(tab, name).getByRole('link', { name: 'Runbook' }).waitFor();
    await panel(tab, name).getByRole('link', { name: 'Silence' }).waitFor();
    await tab.sees(`threshold > ${threshold}`);
    for (const cause of ['Settings 7', 'db.pool.size changed from 50 to 5', 'Error: no database connection'])
      await panel(tab, 'Around its start').getByText(cause).waitFor();
    const cause = panel(tab, 'What changed').locator('.changed > a').first();
    assert.equal(await cause.textContent(), 'payment');
    assert.ok((await cause.boundingBox())!.y < phone.height, 'the likeliest cause is on the first screen');
    if (name === 'PoolErrors') {
      await panel(tab, 'Log lines').getByText('connection pool exhausted').waitFor();
      await tab.check('alert');
    }
    await panel(tab, 'Traces').locator('.entry').first().click();
    await page.locator('.span-logs').getByText('connection pool exhausted').waitFor();
  }
  await page.goBack();
  await tab.click('link', /configuration reloaded/);
  await page.locator('.panel.details').getByText('configuration reloaded').first().waitFor();

  await tab.visit('');
  await panel(tab, /firing alerts$/)
    .getByText('OrdersFail')
    .waitFor();
  await page.locator('nav .alert-count').waitFor();
  const first = page.locator('.changed').first();
  await first.getByText('Settings 7').waitFor();
  await tab.check('incident');
  await first.getByRole('link', { name: 'payment', exact: true }).click();
  await tab.click('link', 'New log patterns');
  await page.locator('.pattern-row', { hasText: 'configuration reloaded' }).getByText('new', { exact: true }).waitFor();
  await tab.click('button', 'All pages');
  await tab.click('link', 'Metrics');
  await tab.click('button', /^\d{4}-/);
  await page.getByLabel('From', { exact: true }).fill('3h');
  await tab.click('button', 'Apply');
  await page.waitForURL(/metrics\?from=now-3h$/);
}

/** The accounts of `teamAlert`. */
export const teamAlertAccounts = {
  user: { name: 'kim', password: 'kims-password', tenants: ['pods'], selectors: ['{namespace="shop"}'] },
  token: { name: 'platform', token: 'platform-token', tenants: ['pods'], write: true },
};

/** A restricted account without traces follows a pod's alert until it has resolved, and has fired again. */
export async function teamAlert(tab: Tab, ports: ClusterPorts): Promise<void> {
  const { page } = tab;
  const { user, token } = teamAlertAccounts;
  const headers = { authorization: `Bearer ${token.token}` };
  const api = ruleClient(`http://127.0.0.1:${ports.routerHttp}`, headers);
  const report = (namespace: string, value: number) =>
    api.call('POST', '/api/v1/import', {
      metric: { __name__: 'restarts', job: 'kube-state-metrics', namespace, pod: 'cart-0' },
      ...{ timestamps: [Date.now()], values: [value] },
    });
  for (const namespace of ['shop', 'payroll']) {
    const pod = { k8s_namespace_name: namespace, k8s_pod_name: 'cart-0' };
    const timeNs = BigInt(Date.now() - 60_000) * 1_000_000n;
    await lokiClient(ports, headers).push([
      { labels: { ...pod, service_name: 'cart' }, entries: [[timeNs, `ERROR no memory in ${namespace}`]] },
      { labels: { ...pod, service_name: 'kubernetes-events' }, entries: [[timeNs, `BackOff in ${namespace}`]] },
    ]);
    await report(namespace, 9);
  }
  const rule = { alert: 'Restarts', expr: 'restarts > 3', annotations: { summary: '{{ $labels.pod }} restarts' } };
  await api.json('POST', '/api/rules/pods', { name: 'pods', interval: '1s', query_offset: '0s', rules: [rule] });

  // The link outlasts the sign-in.
  await tab.visit('alert', { name: 'Restarts', 'l.namespace': 'shop' });
  await page.getByLabel('Name').fill(user.name);
  await page.getByLabel('Password').fill(user.password);
  await tab.click('button', 'Sign in');
  await page.locator('.alert-head.firing').waitFor();
  await tab.click('link', 'Services');
  await panel(tab, 'Logs').getByText('1 error').waitFor();
  await tab.check('without-traces');
  await panel(tab, '1 firing alert').getByText('Restarts', { exact: true }).click();

  await report('shop', 0);
  await page.locator('.alert-head.resolved').waitFor();
  // The state changes before the history is written, which the page loads only once.
  await until(
    () => api.query('ALERTS_FOR_STATE{namespace="shop"}'),
    (series) => series.length === 0,
  );
  await page.reload();
  for (const text of ['cart-0 restarts', 'to about', 'threshold > 3', 'no memory in shop']) await tab.sees(text);
  await panel(tab, 'Around its start').getByText('BackOff in shop').waitFor();
  await tab.check('resolved-alert');
  assert.doesNotMatch(String(await page.locator('main').textContent()), /payroll/);
  await page.goto(page.url().replace('=shop', '=payroll'));
  await tab.sees("selectors don't permit");
  await tab.settled();
  assert.doesNotMatch(String(await page.locator('main').textContent()), /in payroll/);
  await report('shop', 9);
  await page.goBack();
  await tab.sees('This page is about an earlier firing');
  await api.json('PATCH', '/api/rules/pods/pods?pause=Restarts');
  await page.reload();
  await tab.sees('The rule is paused');
}
