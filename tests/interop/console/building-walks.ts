// A service's dashboard is built from nothing and without JSON, used by keyboard, deleted and restored. It needs the
// data of `sendDashboardData`.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import type { Locator } from 'playwright-core';
import type { Tab } from './browser.ts';
import { tenant } from './dashboard-data.ts';

const pods = '{service_name="$service", k8s_pod_name=~"$pod"}';

const panelOf = (tab: Tab, name: string): Locator =>
  tab.page.locator('[data-panel-state=ok]', { has: tab.page.getByRole('heading', { name, exact: true }) });
const shows = (tab: Tab, name: string, text: string | RegExp): Promise<void> =>
  panelOf(tab, name).filter({ hasText: text }).waitFor();
const field = (tab: Tab, name: string): Locator => tab.page.getByLabel(name, { exact: true });
const unfold = (tab: Tab, name: string): Promise<void> => tab.page.locator('summary', { hasText: name }).click();
const accept = (tab: Tab, text?: string): unknown => tab.page.once('dialog', (dialog) => dialog.accept(text));

/** Fills fields, menus and checkboxes by their names. */
export async function fill(tab: Tab, values: Readonly<Record<string, string | boolean>>): Promise<void> {
  for (const [name, value] of Object.entries(values)) {
    const control = field(tab, name);
    if (typeof value === 'boolean') await control.setChecked(value);
    else if (await control.evaluate(({ tagName }) => tagName === 'SELECT'))
      await control.selectOption({ label: value });
    else {
      await control.fill(value);
      await control.blur();
    }
  }
}

async function add(tab: Tab, what: string, values: Parameters<typeof fill>[1]): Promise<void> {
  await tab.click('button', `Add a ${what}`);
  await fill(tab, values);
}

async function save(tab: Tab): Promise<void> {
  await tab.click('button', 'Save');
  await tab.page.locator('.edit-bar').waitFor({ state: 'detached' });
}

async function variables(tab: Tab): Promise<void> {
  await tab.click('button', 'Variables');
  await add(tab, 'variable', { Name: 'service', 'Values of the label': 'service_name' });
  await add(tab, 'variable', { Name: 'service' });
  await tab.sees('Another variable has the name');
  await fill(tab, {
    Name: 'pod',
    'Values of the label': 'k8s_pod_name',
    'In the series': 'memory{service_name="$service"}',
    'Several values': true,
    'Offer All': true,
    'Value of All': '.*',
  });
  await field(tab, 'pod: All').waitFor();
  await tab.check('editor-variables');
}

async function charts(tab: Tab): Promise<void> {
  await add(tab, 'panel', {
    Title: 'Requests',
    'Query A': `rate(served_total${pods}[$__rate_interval])`,
    'Legend of query A': '{{k8s_pod_name}}',
    Stacking: 'Stacked',
    Minimum: '0',
  });
  await unfold(tab, 'Legend');
  await fill(tab, { 'Form of the legend': 'Table', Max: true });
  await shows(tab, 'Requests', /Max.*cart-2/);
  await tab.screenshot('editor-chart');

  await add(tab, 'panel', {
    Title: 'Ready',
    Type: 'Stat',
    Unit: 'Percent (0–100)',
    'Query A': `100 * min(ready${pods})`,
  });
  await shows(tab, 'Ready', '100');
  const isGreen = async (): Promise<boolean> => {
    const style = await panelOf(tab, 'Ready').locator('[style*="color: rgb"]').first().getAttribute('style');
    const [, red, green] = /color: rgb\((\d+), (\d+)/.exec(style!)!;
    return Number(green) > Number(red);
  };
  assert.equal(await isGreen(), true);
  await fill(tab, { 'Base colour': 'red' });
  assert.equal(await isGreen(), false);
  await add(tab, 'threshold', { 'Threshold 1': '99.5' });
  assert.equal(await isGreen(), true);
  await unfold(tab, 'Value mappings');
  await add(tab, 'mapping', { 'Value of mapping 1': '100', 'Text of mapping 1': 'All pods' });
  await shows(tab, 'Ready', 'All pods');
  await tab.check('editor-stat');
}

async function details(tab: Tab): Promise<void> {
  await add(tab, 'row', { Title: 'Details', 'Collapsed at first': true });
  await add(tab, 'panel', {
    Title: 'Pods of $service',
    Type: 'Table',
    'Query A': `sum by (k8s_pod_name) (last_over_time(memory${pods}[1h]))`,
  });
  await fill(tab, {
    'Its unit': 'Bytes (KiB)',
    'Title of k8s_pod_name': 'Pod',
    'Title of Value': 'Memory',
    'Sort by': 'Memory',
  });
  await shows(tab, 'Pods of cart', /Pod\W*Memory\W*cart-22 MiBcart-11 MiB$/);
  await tab.check('editor-table');
  await add(tab, 'panel', {
    Title: 'Waits',
    Type: 'Heatmap',
    'Query A': `sum by (le) (increase(wait_bucket${pods}[5m]))`,
  });
  await panelOf(tab, 'Waits').locator('canvas').waitFor();
  await add(tab, 'panel', { Title: 'Lines', Type: 'Logs', 'Query A': '{service_name="$service"}' });
  await shows(tab, 'Lines', 'cart-1 is slow');
  await add(tab, 'panel', { Title: 'Notes', Type: 'Text', Text: 'Ask the **$service** team' });
  await tab.click('button', 'Duplicate');
  await unfold(tab, 'Description');
  await fill(tab, { Title: 'More notes', 'Description, in Markdown': 'A copy' });
  for (const title of ['Notes', 'More notes']) await shows(tab, title, 'Ask the cart team');
  await tab.click('button', 'Settings');
  await fill(tab, {
    'Title of the dashboard': 'My service',
    Folder: 'Team',
    Tags: 'mine, shop',
    'Default start': 'now-30m',
    'Tags of marker 1': 'deploy, $pod',
  });
  await tab.screenshot('editor-settings');
  await save(tab);
}

async function markers(tab: Tab): Promise<void> {
  const url = tab.page.url();
  const dashboardUID = /#\/d\/(\w+)/.exec(url)![1];
  const events = [
    { text: 'v2', tags: ['deploy', 'cart-1'] },
    { text: 'other pod', tags: ['deploy', 'pay-1'] },
    { text: '<b>own</b>', dashboardUID },
    { text: 'other panel', dashboardUID, panelId: 99 },
  ];
  for (const [i, event] of events.entries()) {
    const body = JSON.stringify({ ...event, time: Date.now() - (i + 2) * 120_000 });
    assert.ok(
      (await fetch(new URL('/api/annotations', url), { method: 'POST', headers: { 'x-scope-orgid': tenant }, body }))
        .ok,
    );
  }
  await tab.page.reload();
  const marks = panelOf(tab, 'Requests').locator('.annotation');
  await marks.first().waitFor({ state: 'attached' });
  assert.deepEqual(await marks.evaluateAll((all) => all.map(({ title }) => title.slice(20))), [
    'v2 (deploy, cart-1)',
    '<b>own</b>',
  ]);
  const loaded = await tab.page.evaluate<string>('performance.getEntries().map(({ name }) => name).join()');
  assert.doesNotMatch(loaded, /dashboard-editor|code-mirror/);
}

async function press(tab: Tab, ...keys: string[]): Promise<void> {
  for (const key of keys) await tab.page.keyboard.press(key);
}

async function keyboard(tab: Tab): Promise<void> {
  const { page } = tab;
  await page.getByRole('button', { name: /^Details/ }).press('Enter');
  await shows(tab, 'Pods of cart', 'cart-1');
  await tab.screenshot('built');
  await field(tab, 'service: cart').press('Enter');
  await page.locator('.choices').getByRole('button', { name: 'pay' }).waitFor();
  await press(tab, 'ArrowDown', 'ArrowDown', 'Enter');
  await shows(tab, 'Pods of pay', /Memory\W*pay-13 MiB$/);

  await field(tab, 'Queries and links of Pods of pay').press('Enter');
  await press(tab, 'ArrowUp', 'Enter');
  await tab.sees('3145728');
  await tab.check('panel-data');
  const [file] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('button', { name: 'CSV' }).press('Enter'),
  ]);
  assert.equal(file.suggestedFilename(), 'Pods of pay.csv');
  assert.equal(await readFile(await file.path(), 'utf8'), '\ufeff"Pod","Memory"\r\n"pay-1",3145728\r\n');
  await press(tab, 'Escape');

  await field(tab, 'Description of More notes').press('Enter');
  await tab.sees('A copy');
  const scrollTop = (): Promise<number> => page.locator('main').evaluate((main) => main.scrollTop);
  const before = await scrollTop();
  assert.ok(before > 100 && (await field(tab, 'service: pay').boundingBox())!.y > 52, 'the variables stay in view');
  await tab.screenshot('scrolled');
  await press(tab, 'Enter');
  await page.locator('.board-alone').waitFor();
  await press(tab, 'Escape');
  await panelOf(tab, 'Notes').waitFor();
  assert.equal(await scrollTop(), before);

  await page.goto(`${page.url()}&kiosk`);
  await page.locator('nav').waitFor({ state: 'hidden' });
  await tab.screenshot('kiosk');
  await press(tab, 'Escape');
  await page.locator('nav').waitFor();
}

async function restore(tab: Tab): Promise<void> {
  await tab.click('button', 'Star My service');
  await tab.click('button', 'Edit');
  await fill(tab, { 'Title of the dashboard': 'Spoiled' });
  await add(tab, 'panel', { Title: 'Mine', Type: 'List of dashboards', Starred: true });
  await shows(tab, 'Mine', /^Mine\W*My service$/);
  await save(tab);
  await tab.click('button', 'Edit');
  accept(tab);
  await tab.click('button', 'Delete the dashboard');
  await tab.click('link', 'Bin');
  await tab.sees('Team, deleted');
  await tab.check('bin');
  await tab.click('button', 'Restore Spoiled');
  await tab.click('link', 'Spoiled');
  await tab.click('button', 'Edit');
  await tab.click('button', 'Versions');
  await tab.sees('Restored from the bin');
  await tab.screenshot('versions');
  accept(tab);
  await tab.click('button', 'Restore version 1');
  await tab.page.getByRole('heading', { name: 'My service' }).waitFor();
  await shows(tab, 'Ready', 'All pods');
  await tab.click('link', 'Dashboards');
  for (const name of ['Starred', 'Recent', 'Team'])
    await tab.page.locator('.panel', { has: tab.page.getByRole('heading', { name }), hasText: 'My service' }).waitFor();
  await tab.check('folders');
}

async function elsewhere(tab: Tab): Promise<void> {
  accept(tab);
  await fill(tab, { 'Find a dashboard': 'mine', 'Move the listed dashboards': 'General' });
  await tab.page.getByRole('heading', { name: 'General' }).waitFor();
  await tab.click('link', /^My service/);
  await shows(tab, 'Ready', 'All pods');
  await fill(tab, { Tenant: 'default' });
  await tab.sees(`A dashboard of ${tenant}, with the data of default`);
  await tab.check('other-tenant', 404);
}

export async function buildDashboard(tab: Tab): Promise<void> {
  await tab.page.setViewportSize({ width: 1440, height: 900 });
  await tab.visit('dashboards', { tenant });
  accept(tab, 'Team');
  await tab.click('button', 'New folder');
  await tab.sees('0 dashboards');
  await tab.click('link', 'New');
  for (const walk of [variables, charts, details, markers, keyboard, restore, elsewhere]) await walk(tab);
}
