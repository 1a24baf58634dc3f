// Viewing dashboards: every type of panel, variables, the ways to a cause, and a stranger's file.
import assert from 'node:assert/strict';
import type { Tab } from './browser.ts';
import { sendDashboardData, shop, slowTrace, storeDashboard, stranger, tabbed, tenant } from './dashboard-data.ts';

const panel = (tab: Tab, id: number, state?: string) =>
  tab.page.locator(`[data-panel-id="${id}"]${state ? `[data-panel-state="${state}"]` : ''}`);
const shows = (tab: Tab, id: number, text: string) => panel(tab, id, 'ok').filter({ hasText: text }).waitFor();
const paramsOf = (tab: Tab) => new URLSearchParams(tab.page.url().split('?')[1]);

async function panels(tab: Tab): Promise<void> {
  const texts = {
    1: 'cart-2',
    3: '3 MiB',
    4: '2 MiB',
    5: '1 MiB',
    9: 'Down',
    10: 'pay-1',
    12: '3 MiB',
    13: 'cart-2 is slow',
  };
  for (const [id, text] of Object.entries({
    ...texts,
    14: 'GET /cart-1',
    15: 'pay',
    16: '3',
    17: 'cart has',
    20: 'Tabbed',
  }))
    await shows(tab, Number(id), text);
  for (const id of [2, 6, 7, 8, 11]) await panel(tab, id, 'ok').waitFor();
  await panel(tab, 18, 'empty').waitFor();
  await panel(tab, 19, 'unsupported').getByText('Not supported: panel type "geomap"').waitFor();
  await panel(tab, 1).locator('.annotation').first().waitFor({ state: 'attached' });
  await tab.check('dashboard');
  await panel(tab, 31, 'loading').scrollIntoViewIfNeeded();
  await shows(tab, 31, '7');
  await tab.click('button', /^Pods/);
  await shows(tab, 30, 'Memory of cart-2');
  assert.equal(await panel(tab, 30).count(), 2);
}

/** Legends have buttons of the same names, which are there before the list is. */
async function choose(tab: Tab, variable: string, name: string): Promise<void> {
  await tab.click('button', variable);
  await tab.page.locator('.choices').getByRole('button', { name, exact: true }).click();
}

async function variables(tab: Tab): Promise<void> {
  // Only panels in view are loaded.
  await tab.page.locator('main').evaluate((main) => main.scrollTo(0, 0));
  await choose(tab, 'pod: All', 'cart-2');
  await tab.page.keyboard.press('Escape');
  await shows(tab, 3, '2 MiB');
  assert.deepEqual(paramsOf(tab).getAll('var-pod'), ['cart-2']);
  await choose(tab, 'service: cart', 'pay');
  await shows(tab, 3, '3 MiB');
  assert.deepEqual(paramsOf(tab).getAll('var-pod'), ['$__all']);
  await tab.page.goBack();
  await shows(tab, 3, '2 MiB');
}

async function causes(tab: Tab): Promise<void> {
  const plot = panel(tab, 1, 'ok').locator('.u-over');
  const back = async () => {
    await tab.page.goBack();
    await plot.waitFor();
    await tab.settled();
  };
  await tab.settled();
  await plot.hover();
  await tab.sees(/2(\.00)? req\/s/);
  await panel(tab, 2).locator('.u-cursor-x:not(.u-off)').waitFor({ state: 'attached' });
  for (const [link, text] of [
    ['Logs of pod cart-2', 'cart-2 is slow'],
    ['Traces of cart', 'GET /cart-1'],
    [/^Open query A/, 'k8s_pod_name="cart-2"'],
  ] as const) {
    await plot.click();
    await tab.click('link', link);
    await plot.waitFor({ state: 'detached' });
    await tab.sees(text);
    await back();
  }
  await panel(tab, 2)
    .getByRole('link', { name: `The trace ${slowTrace}` })
    .click();
  await plot.waitFor({ state: 'detached' });
  await tab.sees('GET /cart-1');
  await back();
  const { x, y, width } = (await plot.boundingBox())!;
  await tab.page.mouse.move(x + width * 0.25, y + 20);
  await tab.page.mouse.down();
  await tab.page.mouse.move(x + width * 0.75, y + 20, { steps: 3 });
  await tab.page.mouse.up();
  await tab.page.waitForURL(/from=\d/);
  assert.equal(Math.round((Number(paramsOf(tab).get('to')) - Number(paramsOf(tab).get('from'))) / 60_000), 15);
}

async function strangersFile(tab: Tab): Promise<void> {
  const requested: string[] = [];
  tab.page.on('request', (request) => requested.push(request.url()));
  await tab.click('link', 'a stranger');
  await shows(tab, 2, 'harmless');
  await panel(tab, 1).getByText('harmless').click();
  await shows(tab, 3, '1');
  await panel(tab, 4, 'error').getByText('A panel can only read').waitFor();
  await panel(tab, 5, 'error').getByText('takes too long').waitFor();
  await panel(tab, 6, 'ok').locator('canvas').waitFor();
  assert.equal(
    await tab.page
      .locator('main :is(script, iframe, img, style, [href^="javascript"], [style*="url("], [style*="fixed"])')
      .count(),
    0,
  );
  assert.notEqual(await tab.page.title(), 'ran');
  assert.deepEqual(
    requested.filter((url) => url.includes('foreign')),
    [],
  );
  await tab.check('dashboard-stranger');
}

export async function dashboards(tab: Tab, origin: string): Promise<void> {
  await sendDashboardData(origin, Date.now());
  for (const dashboard of [shop, stranger, tabbed]) await storeDashboard(origin, dashboard);
  await tab.page.setViewportSize({ width: 1440, height: 1200 });
  await tab.page.goto(`${origin}/d/shop/any-name?tenant=${tenant}&var-service=cart`);
  await tab.sees('Last 30 minutes');
  for (const walk of [panels, variables, causes, strangersFile]) await walk(tab);
  await tab.visit('d/tabbed', { tenant });
  await shows(tab, 1, '1 MiB');
  await tab.click('button', 'most');
  await shows(tab, 2, '3 MiB');
  await tab.page.setViewportSize({ width: 1440, height: 900 });
}
