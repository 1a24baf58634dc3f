// Where do the lines come from? The answers that the page of logs gives without LogQL.
import assert from 'node:assert/strict';
import type { Browser, WebSocketRoute } from 'playwright-core';
import { phone, Tab } from './browser.ts';
import { sender } from './data.ts';

const tenant = 'fields';
type Push = (service: string, agoMs: number, lines: readonly string[]) => Promise<unknown>;

const numbered = (length: number, line: (n: number) => string) => Array.from({ length }, (_, n) => line(n));
const messages = (tab: Tab) => tab.page.locator('.log-row .message');

async function fieldsAndCharts(tab: Tab): Promise<void> {
  const { page } = tab;
  await tab.visit('logs', { tenant });
  // The list has only lines of `web`.
  await page.locator('summary', { hasText: 'state' }).click();
  await tab.click('button', 'ready 300');
  await tab.sees(/^300 lines$/);
  await tab.click('button', 'LogQL');
  await tab.sees('state==ready');
  await tab.click('button', 'Search');
  assert.equal(await page.getByLabel('Words to find').inputValue(), 'state==ready');

  await page.getByLabel('Group by').selectOption('job.id');
  await tab.sees('(others)');
  await tab.sees('about 300 lines');
  await page.getByLabel('What to chart').selectOption('took');
  await page.getByLabel('Statistic').selectOption('0.95');
  await tab.sees('the 8 most frequent groups');
  await page.locator('.tabs').getByText('Top values').click();
  await tab.sees('10 values in 300 lines');
  await tab.click('button', 'Saved');
  await page.getByLabel('Name of this search').fill('Slow <b>jobs');
  await tab.click('button', 'Save');
  await tab.click('button', 'Delete Slow <b>jobs');
  await tab.click('button', 'Undo');
  await page.getByRole('link', { name: 'Slow <b>jobs' }).waitFor();
  await tab.check('top-values');
  await page.keyboard.press('Escape');

  await tab.visit('logs', { tenant, text: 'service:importer', order: 'oldest' });
  await tab.click('button', 'Newer lines');
  await tab.sees(/^900 lines$/);
  assert.match((await messages(tab).first().textContent())!, /^row=0 /);
  await tab.click('button', 'Saved');
  await tab.click('link', 'Slow <b>jobs');
  await tab.sees('95th percentile of took');
  // The legend has a button of the same name.
  await page.locator('.legend').getByRole('button', { name: 'j3' }).waitFor();
  await page.locator('.top-values').getByRole('button', { name: 'j3' }).click();
  await tab.sees(/^30 lines$/);
}

async function tail(tab: Tab, push: Push, disconnect: (during: () => Promise<unknown>) => Promise<void>) {
  await tab.visit('logs', { tenant, live: '1' });
  await tab.sees('live, newest first');
  await tab.page.getByRole('listbox').evaluate((list) => list.scrollTo(0, 600));
  await tab.sees('held while you read');
  await tab.settled();
  const before = await messages(tab).allTextContents();
  await push('web', 0, ['before the gap']);
  await tab.sees('1 new line');
  await disconnect(async () => {
    await tab.sees('Connecting again');
    await push(
      'web',
      0,
      numbered(150, (n) => `missed ${n}`),
    );
  });
  await tab.sees('151 new lines');
  assert.deepEqual(await messages(tab).allTextContents(), before);
  await tab.click('button', '151 new lines');
  await tab.sees('missed 149');
}

export async function exploreLogs(browser: Browser, origin: string): Promise<void> {
  const send = sender(origin, { 'x-scope-orgid': tenant });
  const push: Push = (service, agoMs, lines) => {
    const firstMs = Date.now() - agoMs;
    // Seven lines share each time, so a page of the list ends among them.
    const logRecords = lines.map((stringValue, n) => ({
      timeUnixNano: `${firstMs + Math.floor(n / 7)}000000`,
      body: { stringValue },
    }));
    const resource = { attributes: [{ key: 'service.name', value: { stringValue: service } }] };
    return send('logs', { resourceLogs: [{ resource, scopeLogs: [{ logRecords }] }] });
  };
  const states = ['ready', 'Ready', '"not ready"'];
  await push(
    'importer',
    120_000,
    numbered(900, (n) => `row=${n} state=${states[n % 3]} job.id=j${n % 10} took=${n}ms`),
  );
  for (const agoMs of [180_000, 20_000])
    await push(
      'web',
      agoMs,
      numbered(600, (n) => `request ${n}`),
    );

  const tab = await Tab.open(browser, origin);
  await using _ = tab.page.context();
  let [socket, isDown] = [undefined as WebSocketRoute | undefined, false];
  await tab.page.routeWebSocket(/tail/, (route) => {
    socket = route;
    return isDown ? route.close() : route.connectToServer();
  });
  await fieldsAndCharts(tab);
  await tail(tab, push, async (during) => {
    isDown = true;
    await socket!.close();
    await during();
    isDown = false;
  });

  await tab.page.setViewportSize(phone);
  await tab.visit('logs', { tenant });
  await tab.sees(/^about [\d,]+ lines/);
  const { y } = (await tab.page.getByRole('listbox').boundingBox())!;
  assert.ok(y < 480, `on a phone, the lines begin at ${y} pixels`);
  await tab.click('button', 'More');
  await tab.click('button', 'Oldest first');
  await tab.sees('the oldest 500 lines');
}
