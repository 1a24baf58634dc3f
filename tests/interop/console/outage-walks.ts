// Faults that could look as if all were well: traffic that stops, a rare new line, and a metric with few samples.
import assert from 'node:assert/strict';
import type { Tab } from './browser.ts';
import type { Send } from './data.ts';

const tenant = 'outages';
const slowTrace = '5e'.repeat(16);

const attributes = (values: Record<string, string>) =>
  Object.entries(values).map(([key, stringValue]) => ({ key, value: { stringValue } }));
const resource = (name: string) => ({ attributes: attributes({ 'service.name': name }) });
const idOf = (n: number, digits: number) => n.toString(16).padStart(digits, '0');
/** A word without digits for each number. */
const wordOf = (n: number) => `w${n}`.replace(/\d/g, (digit) => 'ghijklmnop'[Number(digit)]!);

/** `mailer` stopped ten minutes before `nowMs`, and `web` goes on. */
async function sendOutageData(send: Send, nowMs: number): Promise<void> {
  const at = (secondsAgo: number) => `${Math.round(nowMs - 1000 * secondsAgo)}000000`;
  const line = (ago: number, stringValue: string, more = {}) => ({
    timeUnixNano: at(ago),
    body: { stringValue },
    ...more,
  });
  const spans = (name: string, spans: object[]) =>
    send('traces', { resourceSpans: [{ resource: resource(name), scopeSpans: [{ spans }] }] });
  const lines = (name: string, logRecords: object[]) =>
    send('logs', { resourceLogs: [{ resource: resource(name), scopeLogs: [{ logRecords }] }] });
  const metrics = (name: string, metrics: object[]) =>
    send('metrics', { resourceMetrics: [{ resource: resource(name), scopeMetrics: [{ metrics }] }] });
  const counter = (name: string, agos: number[]) => {
    const dataPoints = agos.map((ago) => ({ timeUnixNano: at(ago), asDouble: 5000 - ago }));
    return { name, sum: { isMonotonic: true, aggregationTemporality: 2, dataPoints } };
  };
  const span = (traceId: string, n: number, name: string, ago: number, seconds: number, more = {}) => ({
    ...{ traceId, spanId: idOf(n, 16), name, kind: 2, ...more },
    ...{ startTimeUnixNano: at(ago), endTimeUnixNano: at(ago - seconds) },
  });

  for (const [name, lastAgo] of Object.entries({ web: 0, mailer: 600 })) {
    const agos = Array.from({ length: (1800 - lastAgo) / 10 }, (_, i) => 1800 - 10 * i);
    await spans(
      name,
      agos.map((ago) => span(idOf(ago + 10 * lastAgo, 32), 1, 'GET /', ago, 0.02)),
    );
    await lines(
      name,
      agos.map((ago) => line(ago, 'sent')),
    );
    await metrics(name, [counter('sent', agos)]);
  }
  await metrics('cloud', [counter('objects', [1800, 1500, 1200, 900, 600, 300, 0])]);

  const old = Array.from({ length: 400 }, (_, i) => [0, 1, 2, 3].map((k) => wordOf(4 * i + k)).join(' '));
  await lines('noisy', [
    ...old.flatMap((text) => [100, 200, 1000].map((ago) => line(ago, text))),
    // These hide the earlier lines from the first look at them.
    ...Array.from({ length: 1000 }, (_, i) => line(950, `filler ${i}`)),
    line(50, 'pool \x1b[1mshrunk\x1b[0m to 5'),
  ]);

  const thrown = (type: string) => attributes({ 'exception.type': type });
  const child = (parent: number) => ({ parentSpanId: idOf(parent, 16) });
  const events = [{ name: 'exception', timeUnixNano: at(60), attributes: thrown('requests.HTTPError') }];
  await spans('web', [
    span(slowTrace, 1, 'POST /pay', 60, 3, { events }),
    span(slowTrace, 2, 'GET', 59.9, 0.1, {
      ...child(1),
      kind: 3,
      attributes: attributes({ 'url.full': 'http://rates/v1' }),
    }),
    span(slowTrace, 3, 'SELECT', 59.7, 2.5, {
      ...child(1),
      kind: 3,
      attributes: attributes({ 'db.statement': 'SELECT * FROM orders' }),
    }),
  ]);
  await spans('rates', [span(slowTrace, 4, 'GET /v1', 60.1, 0.05, child(2))]);
  await lines('web', [line(59, 'request failed', { attributes: thrown('HTTPError') })]);
  await lines('rates', [line(60, 'cache is cold', { traceId: slowTrace })]);
}

const countsByLanguage = {
  traceql: '{} | count_over_time() by(resource.service.name)',
  promql: 'sum by (job) (increase(sent_total[1m]))',
  logql: 'sum by (service_name) (count_over_time({service_name=~".+"} |= "sent" [1m]))',
  sql: 'SELECT service_name, count(*) AS value FROM spans WHERE start_time BETWEEN $from AND $to GROUP BY 1',
};
const totalsByLanguage = {
  traceql: '{ resource.service.name = "mailer" } | count_over_time()',
  promql: 'sum(increase(sent_total{job="mailer"}[1m]))',
  logql: 'sum(count_over_time({service_name="mailer"}[1m]))',
  sql: "SELECT avg(1) AS value FROM spans WHERE start_time BETWEEN $from AND $to AND service_name = 'mailer'",
};

async function stoppedTraffic(tab: Tab, range: Record<string, string>): Promise<void> {
  const { page } = tab;
  const alerts = page.getByRole('group', { name: 'Alerts over time' });
  const below = { ...range, op: '<', threshold: '0.5', for: '0' };
  for (const [queries, labels] of [
    [totalsByLanguage, 'no labels'],
    [countsByLanguage, '="mailer"'],
  ] as const)
    for (const [language, q] of Object.entries(queries)) {
      await tab.visit('alerts');
      await tab.visit('alerts/new', { ...below, language, q });
      await alerts.getByText(labels).waitFor();
      assert.equal(await alerts.getByText('="web"').count(), 0, q);
    }
  await tab.visit('alerts/new', { ...below, language: 'traceql', q: countsByLanguage.traceql, interval: '10' });
  await page.getByLabel('Name', { exact: true }).fill('Quiet');
  await tab.check('rule-below');
  await tab.click('button', 'Save');
  await page.locator('.pairs').getByText('mailer: the value is 0, below the threshold of 0.5').waitFor();

  await tab.click('button', 'Edit');
  await tab.sees('Edit Quiet');
  assert.equal(new URLSearchParams(page.url().split('?')[1]).get('q'), countsByLanguage.traceql);
  await page.getByLabel('Threshold', { exact: true }).fill('0.25');
  await tab.click('button', 'Preview');
  await page.getByLabel('Name', { exact: true }).fill('Stopped');
  await tab.check('edit-rule');
  await tab.click('button', 'Save');
  await tab.sees('Stopped · console');
  await tab.sees('< 0.25');
  await tab.click('button', 'Edit');
  await page.getByLabel('Series that stop').selectOption('3600');
  await tab.click('button', 'Save');
  await tab.sees('Stopped · console');
  await tab.sees('lookback=3600s');
  await tab.click('link', 'Alerts');
  await tab.sees('1 rule, 0 failing');
}

async function rareLines(tab: Tab, range: Record<string, string>): Promise<void> {
  await tab.visit('logs', { ...range, text: '("pool shrunk" OR cache*cold) -level:debug' });
  await tab.sees(/^2 lines$/);
  await tab.sees('Read as: (“pool shrunk” or “cache…cold”) and not (level is “debug”)');
  await tab.check('search-operators');
  await tab.visit('exceptions', { ...range, service: 'web', environment: 'nowhere' });
  await tab.sees('No exceptions found');
  await tab.page.getByRole('combobox', { name: 'Environment' }).selectOption('');
  const thrown = tab.page.locator('.exception', { hasText: 'requests.HTTPError' });
  await thrown.waitFor();
  assert.equal(await tab.page.locator('.exception').count(), 1);
  await thrown.click();
  await tab.click('link', '1 log line');
  await tab.sees('request failed');
  await tab.visit('logs', { ...range, shape: 'patterns', filter: 'service_name="noisy"' });
  await tab.sees('401 patterns · 1 not seen');
  await tab.page.locator('.pattern-row').first().getByText('pool shrunk to').click();
  await tab.sees(/^1 line$/);
}

async function slowSpan(tab: Tab, range: Record<string, string>): Promise<void> {
  await tab.visit('traces', { ...range, order: 'duration' });
  await tab.click('link', 'POST /pay');
  await tab.page.locator('[aria-selected=true]', { hasText: 'SELECT * FROM orders' }).waitFor();
  await tab.click('option', /GET \/v1/);
  await tab.sees('starts 200 ms before its parent');
  await tab.page.locator('.span-logs').getByText('cache is cold').waitFor();
  await tab.check('skewed-trace');
}

/** `send` writes to the tenant `outages`. The range is fixed, so that the walk may take any time. */
export async function outages(tab: Tab, send: Send): Promise<void> {
  const nowMs = Date.now();
  await sendOutageData(send, nowMs);
  const range = { tenant, from: String(nowMs - 900_000), to: String(nowMs) };
  await stoppedTraffic(tab, range);
  await slowSpan(tab, range);
  await tab.visit('metrics', { ...range, metric: 'objects_total' });
  await tab.sees('sum(rate(objects_total[660s]))');
  await tab.page.getByRole('cell', { name: '1/s' }).first().waitFor();
  await rareLines(tab, range);
}
