// What users do with rules and alerts in the console.
import assert from 'node:assert/strict';
import { ruleClient } from '../../system/rule-client.ts';
import type { Tab } from './browser.ts';
import { hostile, sender } from './data.ts';

const alertOn = (tab: Tab, panel: string) =>
  tab.page
    .locator('.panel', { has: tab.page.getByRole('heading', { name: panel, exact: true }) })
    .getByRole('link', { name: 'Alert on this' })
    .click();

/** Previews the draft with a threshold, and expects an alert whose labels have a string. */
async function preview(tab: Tab, threshold: string, label: string): Promise<void> {
  await tab.sees('Type a number as the threshold');
  await tab.page.getByLabel('Threshold', { exact: true }).fill(threshold);
  await tab.click('button', 'Preview');
  await tab.sees(/would have fired [1-9]/);
  await tab.page.getByRole('group', { name: 'Alerts over time' }).getByText(label).first().waitFor();
}

/** The demo's alert and its rule. */
export async function demoAlerts(tab: Tab): Promise<void> {
  await tab.visit('alerts');
  await tab.sees('1 firing, 0 pending');
  await tab.sees(/% of the charges in payment fail/);
  await tab.check('alerts');
  await tab.click('link', 'PaymentsFail');
  await tab.sees('configuration reloaded');
  await tab.click('link', 'Rule');
  await tab.sees('threshold > 10%');
  await tab.page.getByRole('group', { name: 'Alerts over time' }).waitFor();
  await tab.check('rule');
  await tab.click('link', 'Example trace');
  await tab.sees('payment/Charge');
}

/** Previews a rule from a chart in each language. */
export async function previews(tab: Tab): Promise<void> {
  await tab.visit('');
  await alertOn(tab, 'Error rate');
  await preview(tab, '0.2', 'resource_service_name="payment"');
  assert.equal(await tab.page.getByLabel('Summary').getAttribute('placeholder'), 'Summary: …: error rate …, above 20%');
  assert.equal(await tab.page.getByLabel('Label 1', { exact: true }).inputValue(), 'service_name');
  await tab.check('new-rule');
  await tab.visit('traces', { service: 'payment' });
  await alertOn(tab, 'Duration');
  await preview(tab, '0.1', 'p="0.95"');
  await tab.visit('logs', { text: 'exhausted' });
  await alertOn(tab, 'Volume');
  await preview(tab, '0', 'no labels');
  await tab.visit('sql');
  await tab.click('button', 'Spans over time');
  await alertOn(tab, 'Results');
  await preview(tab, '1', 'service_name="catalog"');
  await tab.check('new-sql-rule');
}

/** What is typed in the moment when a field appears stays in it. */
export async function quickTyping(tab: Tab): Promise<void> {
  await tab.visit('alerts');
  await tab.page.evaluate(`new MutationObserver((_, observer) => {
    const input = document.querySelector('input[aria-label=Threshold]');
    if (!input) return;
    observer.disconnect();
    input.value = '7';
    input.dispatchEvent(new Event('input'));
  }).observe(document.body, { childList: true, subtree: true })`);
  await tab.visit('alerts/new', { q: 'vector(9)' });
  await tab.sees('Type a number as the threshold');
  await tab.settled();
  assert.equal(await tab.page.getByLabel('Threshold', { exact: true }).inputValue(), '7');
}

/** A rule from a chart is saved, fires and is deleted. Its name and its labels are markup, and stay text. */
export async function ownRule(tab: Tab): Promise<void> {
  const { page } = tab;
  const tenant = 'hostile';
  const check = async (name: string) => {
    await tab.check(name);
    assert.equal(await page.locator('main img').count(), 0);
  };
  const save = async () => {
    await page.getByLabel('Name', { exact: true }).fill(`${hostile}/?#`);
    await page.getByLabel('Summary').fill('Queue of {{ $labels.label }}');
    await tab.click('button', 'Save');
  };
  await tab.visit('alerts', { tenant });
  await tab.sees('No rules yet');
  await tab.visit('metrics', { tenant, q: 'last_over_time(queue[1h])' });
  await alertOn(tab, 'Results');
  await page.getByLabel('Pending time').selectOption('0');
  await page.getByLabel('Interval').selectOption('10');
  await preview(tab, '10', '<img src=x');
  const draftUrl = page.url();
  // What is typed is saved without another preview.
  await page.getByLabel('Threshold', { exact: true }).fill('9.5');
  await tab.click('button', 'Add a label');
  await page.getByLabel('Label 1', { exact: true }).fill('team');
  await page.getByLabel('Value of label 1').fill('pay, a&b');
  await page.getByLabel('Runbook').fill('https://wiki.test/queue');
  await tab.screenshot('rule-labels');
  await save();
  for (const text of [`Queue of ${hostile}`, '> 9.5', 'pay, a&b']) await tab.sees(text);
  assert.equal(
    await page.getByRole('link', { name: 'Runbook' }).first().getAttribute('href'),
    'https://wiki.test/queue',
  );
  await tab.click('link', 'Alerts');
  await tab.sees('1 firing');
  await check('hostile-alerts');
  await page.goto(draftUrl);
  await save();
  await tab.sees('A rule of this name exists');
  await tab.click('link', 'Alerts');
  await tab.click('link', /^<img/);
  await tab.sees('threshold > 9.5');
  await check('hostile-alert');
  await tab.click('link', 'Rule');
  await page.locator('.periods .bad').waitFor();
  await check('hostile-rule');
  await tab.click('button', 'Delete');
  await tab.click('button', 'Delete the rule');
  await tab.sees('No rules yet');
}

/** A rule of version 0.6 misses a request of ten minutes, until it is updated. */
export async function hangingRequests(tab: Tab, origin: string): Promise<void> {
  const headers = { 'x-scope-orgid': 'hangs' };
  const nowMs = Date.now();
  const span = { traceId: 'ab'.repeat(16), spanId: 'cd'.repeat(8), name: 'GET /hangs', kind: 2 };
  const spans = [
    { ...span, startTimeUnixNano: `${nowMs - 660_000}000000`, endTimeUnixNano: `${nowMs - 60_000}000000` },
  ];
  await sender(origin, headers)('traces', { resourceSpans: [{ scopeSpans: [{ spans }] }] });
  const rule = { alert: 'Hangs', expr: '{} | max_over_time(duration) by(name) > 4', language: 'traceql', range: '5m' };
  await ruleClient(origin, headers).json('POST', '/api/rules/console', {
    name: 'Hangs',
    interval: '1s',
    rules: [rule],
  });
  await tab.visit('alerts', { tenant: 'hangs' });
  await tab.sees('miss requests that hang: Hangs');
  await tab.check('outdated-rules');
  await tab.page.getByRole('row', { name: /^inactive Hangs/ }).waitFor();
  await tab.click('button', 'Count spans at their end');
  await tab.sees('1 firing');
  assert.equal(await tab.page.getByText('miss requests that hang').count(), 0);
}

/** The alert of one route names the customer whose requests fail, and its exception. A rule from its chart is readable. */
export async function routeAlert(tab: Tab, origin: string): Promise<void> {
  const headers = { 'x-scope-orgid': 'routes' };
  const [send, time] = [sender(origin, headers), `${Date.now() - 60_000}000000`];
  const attributesOf = (values: object) =>
    Object.entries(values).map(([key, stringValue]) => ({ key, value: { stringValue } }));
  const resourceOf = (version: string) => ({
    attributes: attributesOf({
      'service.name': 'orders',
      'service.version': version,
      'process.runtime.name': 'nodejs',
    }),
  });
  const resource = resourceOf('1.5');
  const spans = Array.from({ length: 100 }, (_, i) => {
    const route = i < 80 ? '/checkout' : '/ask';
    return {
      ...{ traceId: String(i + 1).padStart(32, 'a'), spanId: 'cd'.repeat(8), name: `POST ${route}`, kind: 2 },
      ...{ startTimeUnixNano: time, endTimeUnixNano: time, status: { code: i < 20 || i >= 80 ? 2 : 0 } },
      attributes: attributesOf({ 'http.route': route, 'customer.id': i < 16 ? hostile : 'other' }),
    };
  });
  await send('traces', { resourceSpans: [{ resource, scopeSpans: [{ spans }] }] });
  const attributes = attributesOf({ 'exception.type': 'KeyError', 'exception.message': 'CHF', 'order.id': '7' });
  const logRecords = [{ timeUnixNano: time, severityNumber: 17, body: { stringValue: 'request failed' }, attributes }];
  await send('logs', { resourceLogs: [{ resource, scopeLogs: [{ logRecords }] }] });
  const rule = { alert: 'Fails', expr: 'vector(1)', labels: { service_name: 'orders', http_route: '/checkout' } };
  await ruleClient(origin, headers).json('POST', '/api/rules/routes', {
    name: 'routes',
    interval: '1s',
    rules: [rule],
  });
  await tab.visit('alerts', { tenant: 'routes' });
  await tab.sees('1 firing');
  await tab.click('link', 'Fails');
  for (const text of [`span.customer.id = ${hostile}`, 'request failed · KeyError: CHF']) await tab.sees(text);
  await tab.check('route-alert');
  assert.equal(await tab.page.getByText('POST /ask').count(), 0);
  await tab.click('link', 'All lines');
  await tab.sees(/^request failed · KeyError: CHF order_id=7$/);
  await tab.check('exception-line');

  const earlier = `${Date.now() - 300_000}000000`;
  const first = { ...spans[0], traceId: 'b'.repeat(32), startTimeUnixNano: earlier, endTimeUnixNano: earlier };
  await send('traces', { resourceSpans: [{ resource: resourceOf('1.4'), scopeSpans: [{ spans: [first] }] }] });
  await tab.visit('service', { tenant: 'routes', name: 'orders' });
  await tab.page.getByTitle('First request to version 1.5').first().waitFor();
  assert.equal(await tab.page.getByTitle('First request to version 1.4').count(), 0);
  await tab.screenshot('new-version');
  await alertOn(tab, 'Error rate');
  await tab.page.getByLabel('Threshold', { exact: true }).fill('10%');
  await tab.page.getByLabel('Range', { exact: true }).selectOption('900');
  await tab.page.getByLabel('Pending time').selectOption('0');
  await tab.page.getByLabel('Interval').selectOption('10');
  await tab.page.getByLabel('Name', { exact: true }).fill('Errors');
  await tab.click('button', 'Save');
  await tab.sees('orders, POST /checkout: error rate 25.9%, above 10%');
}

/** The tenant has the groups of `storeOddRules`. */
export async function failingRule(tab: Tab): Promise<void> {
  await tab.visit('alerts', { tenant: 'odd' });
  await tab.sees('2 rules, 1 failing');
  await tab.sees('SignalDBRuleFailing');
  await tab.check('failing-rules');
  await tab.click('link', 'SignalDBRuleFailing');
  await tab.sees('two results have the same labels');
  assert.equal(await tab.page.getByRole('button', { name: 'Delete' }).count(), 0, 'the group has another rule');
  await tab.page.goBack();
  await tab.click('link', 'odd:one');
  await tab.page.getByRole('group', { name: 'Series' }).waitFor();
  await tab.check('recording-rule');
}

/** Without permission to write, a preview works, and nothing can be saved. */
export async function readOnlyRule(tab: Tab): Promise<void> {
  await tab.visit('alerts/new', { tenant: 'b', q: 'vector(2)' });
  await preview(tab, '1', 'no labels');
  await tab.sees('Saving needs permission to write');
  assert.equal(await tab.page.getByRole('button', { name: 'Save', exact: true }).count(), 0);
}
