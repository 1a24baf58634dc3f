// Windows that follow the samples, the time picker, and several queries with completion.
import assert from 'node:assert/strict';
import type { Tab } from './browser.ts';
import { storeDashboard, tenant } from './dashboard-data.ts';

const [fromMs, toMs] = [2, 1].map((hours) => (Math.floor(Date.now() / 3_600_000) - hours) * 3_600_000) as [
  number,
  number,
];
const inRange = { tenant, from: String(fromMs), to: String(toMs) };

/** A counter that rises by 6,000 within the 31st minute of the range. The job `often` later has an outage. */
async function sendBurst(origin: string, job: string, everySeconds: number): Promise<void> {
  const seconds = Array.from({ length: 3600 / everySeconds + 1 }, (_, i) => i * everySeconds).filter(
    (second) => job !== 'often' || second < 3030 || second > 3510,
  );
  const body = JSON.stringify({
    metric: { __name__: 'burst_total', job, every: String(everySeconds) },
    timestamps: seconds.map((second) => fromMs + second * 1000),
    values: seconds.map((second) => 1e6 + 100 * Math.min(60, Math.max(0, second - 1800))),
  });
  const response = await fetch(`${origin}/api/v1/import`, {
    method: 'POST',
    headers: { 'x-scope-orgid': tenant },
    body,
  });
  assert.ok(response.ok, await response.text());
}

const rates = ['often', 'seldom', 'rarely'].map((job) => ({
  expr: `round(rate(burst_total{job="${job}"}[$__rate_interval]))`,
  legendFormat: job,
}));
const peaks = { reduceOptions: { calcs: ['max'] } };
const savedClick = {
  matcher: { id: 'byNames', options: { mode: 'exclude', names: ['often'] } },
  properties: [{ id: 'custom.hideFrom', value: { viz: true } }],
};
const dashboard = {
  ...{ uid: 'bursts', title: 'Bursts', timezone: 'Asia/Tokyo', timepicker: { refresh_intervals: ['2m'] } },
  panels: [
    { type: 'stat', targets: rates, options: { ...peaks, orientation: 'horizontal' } },
    { type: 'bargauge', targets: rates, options: { ...peaks, orientation: 'horizontal' } },
    { type: 'timeseries', targets: rates, fieldConfig: { overrides: [savedClick] } },
    { type: 'stat', targets: [{ expr: 'hour(vector($__from / 1000))', instant: true }] },
  ].map((panel, i) => ({ id: i + 1, title: panel.type, gridPos: { x: 6 * i, y: 0, w: 6, h: 8 }, ...panel })),
};

const panel = (tab: Tab, id: number) => tab.page.locator(`[data-panel-id="${id}"][data-panel-state="ok"] .board-body`);

async function drawnRates(tab: Tab): Promise<void> {
  await tab.visit('d/bursts', inRange);
  await panel(tab, 1)
    .filter({ hasText: /^often100seldom33rarely7$/ })
    .waitFor();
  await panel(tab, 2).getByText('rarely').waitFor();
  const isCut = "[...document.querySelectorAll('.bars')].some((e) => e.scrollHeight > e.clientHeight + 1)";
  assert.equal(await tab.page.evaluate(isCut), false);
  await panel(tab, 3).getByRole('button', { name: 'seldom', pressed: false }).click();
  await panel(tab, 3).getByRole('button', { name: 'often', pressed: false }).waitFor();
  await panel(tab, 3).getByRole('button', { name: 'seldom', pressed: true }).waitFor();
}

async function picker(tab: Tab): Promise<void> {
  const { page } = tab;
  const reaches = (from: number, to: number) => page.waitForURL(new RegExp(`from=${from}&to=${to}`));
  assert.deepEqual(await page.getByLabel('Automatic refresh').locator('option').allTextContents(), [
    'No refresh',
    'Every 2 min',
  ]);
  await tab.click('button', 'Move the range back');
  await reaches(fromMs - 1_800_000, toMs - 1_800_000);
  await tab.click('button', 'Zoom out in time');
  await reaches(fromMs - 3_600_000, toMs);
  await tab.click('button', /Asia\/Tokyo/);
  await tab.click('button', 'Yesterday');
  await page.waitForURL(/from=now-1d/);
  await page.locator('nav a[href^="#/logs"][href*="timezone=Asia"]').waitFor();
  await panel(tab, 4).filter({ hasText: /^15$/ }).waitFor();
  await tab.visit('d/bursts', { tenant, from: '2025-01-30T00:00Z', to: '2025-01-31T00:00Z' });
  await tab.click('button', /^2025-01-30 09:00:00/);
  await tab.click('button', 'January 29, 2025');
  await page.keyboard.press('ArrowDown');
  await tab.sees('February 2025');
  await page.keyboard.press('Enter');
  await tab.check('calendar');
  await tab.click('button', 'Apply');
  await reaches(Date.parse('2025-01-29T00:00+09:00'), Date.parse('2025-02-06T00:00+09:00') - 1);
}

async function severalQueries(tab: Tab): Promise<void> {
  const { page } = tab;
  await tab.visit('metrics', { ...inRange, q: rates[0]!.expr });
  await page.getByRole('row', { name: /job="often".* 100\/s / }).waitFor();
  await tab.click('button', 'Add a query');
  const editor = page.getByRole('textbox', { name: 'Query B' });
  await editor.fill('burst_total{every="60", job="');
  // The colours come with the completion.
  await editor.locator('.code-string').first().waitFor();
  await page.keyboard.press('Control+Space');
  await page.locator('.cm-completionLabel').first().waitFor();
  assert.deepEqual(await page.locator('.cm-completionLabel').allTextContents(), ['seldom']);
  await editor.fill(rates[1]!.expr);
  await tab.click('button', 'Run');
  await page.getByRole('row', { name: /^B .*job="seldom".* 33\/s / }).waitFor();
  await tab.sees(/^A .*job="often"/);
  await tab.check('several-queries');
  await tab.click('link', 'Add to dashboard');
  await tab.click('button', 'Add');
  for (const name of [/often/, /seldom/]) await page.locator('.board-legend').getByRole('button', { name }).waitFor();
  await tab.visit('alerts/new', { ...inRange, q: rates[0]!.expr });
  await page.getByRole('textbox', { name: 'Query' }).filter({ hasText: '[4m]' }).waitFor();
  await tab.visit('logs', {
    tenant,
    from: 'now-1h',
    q: 'sum by (service_name) (count_over_time({service_name="pay"}[$__auto]))',
  });
  await page.getByRole('row', { name: /service_name="pay"/ }).waitFor();
}

/** Needs the data of the walk `dashboards`. */
export async function timesAndQueries(tab: Tab, origin: string): Promise<void> {
  for (const [job, seconds] of Object.entries({ often: 15, seldom: 60, rarely: 300 }))
    await sendBurst(origin, job, seconds);
  await storeDashboard(origin, dashboard);
  for (const walk of [drawnRates, picker, severalQueries]) await walk(tab);
}
