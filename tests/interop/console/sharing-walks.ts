// Several people and teams work on dashboards.
import assert from 'node:assert/strict';
import type { Tab } from './browser.ts';
import { fill } from './building-walks.ts';
import { tenant } from './dashboard-data.ts';

const field = (tab: Tab, name: string) => tab.page.getByLabel(name, { exact: true });
const saved = (tab: Tab): Promise<void> => tab.page.locator('.edit-bar').waitFor({ state: 'detached' });
const shows = (tab: Tab, text: RegExp): Promise<void> =>
  tab.page.locator('[data-panel-state=ok]', { hasText: text }).first().waitFor();

async function store(tab: Tab, headers: Record<string, string>, body: object): Promise<void> {
  const options = { method: 'POST', headers, body: JSON.stringify({ ...body, overwrite: true }) };
  const response = await fetch(new URL('/api/dashboards/db', tab.page.url()), options);
  assert.ok(response.ok, await response.text());
}

/** Declines the question that an action raises, and returns its type and text. */
async function declined(tab: Tab, action: () => Promise<unknown>): Promise<string> {
  const asked = tab.page
    .waitForEvent('dialog')
    .then((dialog) => dialog.dismiss().then(() => `${dialog.type()} ${dialog.message()}`));
  return (await Promise.all([asked, action()]))[0];
}

async function fromMenu(tab: Tab, title: string, entry: string): Promise<void> {
  await field(tab, `Queries and links of ${title}`).press('Enter');
  await tab.page.locator('.board-menu').getByText(entry).click();
}

const pair = (title: string) => ({
  ...{ uid: 'pair', title: 'Pair', time: { from: 'now-1h', to: 'now' } },
  templating: { list: [{ name: 'service', type: 'custom', query: 'cart,pay' }] },
  panels: [
    { id: 1, type: 'timeseries', title: 'Served', gridPos: { x: 0, w: 16 }, targets: [{ expr: 'served_total' }] },
    { id: 2, type: 'state-timeline', title, gridPos: { x: 16, w: 8 }, targets: [{ expr: 'ready' }] },
  ],
});

async function pickQueries(tab: Tab): Promise<void> {
  await fromMenu(tab, 'Served', 'Edit this panel');
  await field(tab, 'Query A').fill('served_total{service_name="');
  await field(tab, 'Query A').press('$');
  await tab.page.getByRole('option', { name: '$service' }).waitFor();
  assert.match(await declined(tab, () => tab.page.evaluate('location.reload()')), /^beforeunload/);
  await field(tab, 'Query A').press('Control+a');
  await field(tab, 'Query A').press('Delete');
  await fill(tab, {
    'Find a metric': 'served',
    Metric: 'served_total',
    'Group by': 'By k8s_pod_name',
    'Label to filter by': 'service_name',
    Value: '$service',
  });
  await tab.sees('sum by (k8s_pod_name) (rate(served_total{service_name=~"$service"}[$__rate_interval]))');
  // The unfinished query was run, and rejected.
  await tab.check('editor-picker', 400);
  await tab.click('button', 'Add a row');
  await tab.click('button', 'Add a panel');
  await fill(tab, { Title: 'Slow', Type: 'Logs', Service: '$service', 'Words to find': 'slow' });
  await shows(tab, /cart-1 is slow/);
  await tab.screenshot('editor-log-picker');
  await tab.click('button', 'Edit the row New row');
  await tab.click('button', 'Duplicate');
  await tab.click('button', 'Variables');
  assert.match(await declined(tab, () => tab.click('button', 'Remove service')), /used by Served, Slow, Slow\./);
}

/** Two users change one dashboard, and the second merges the changes. Call `sendDashboardData` first. */
export async function editTogether(tab: Tab): Promise<void> {
  const headers = { 'x-scope-orgid': tenant };
  await store(tab, headers, { dashboard: pair('Ready') });
  await tab.visit('d/pair', { tenant });
  await pickQueries(tab);
  await store(tab, headers, { dashboard: pair('Readiness'), message: 'A better title' });
  await fill(tab, { 'Note on this version': 'By pod' });
  await tab.click('button', 'Save');
  await tab.sees('anonymous · A better title');
  await tab.sees('Panel “Readiness” changed');
  await tab.check('editor-conflict', 412);
  await tab.click('button', 'Merge and save');
  await saved(tab);
  await shows(tab, /Readiness/);
  await tab.click('button', 'Edit');
  await tab.click('button', 'Versions');
  for (const text of ['By pod', 'Panel “Slow” added', /expr served_total sum by/]) await tab.sees(text);
  await tab.screenshot('editor-comparison');
  await tab.click('button', 'Cancel');

  await fromMenu(tab, 'Served', 'Add a marker');
  await fill(tab, { 'What has happened': 'Failover' });
  await tab.click('button', 'Add');
  const marker = tab.page.locator('.annotation[title$=Failover]').first();
  await marker.waitFor({ state: 'attached' });
  await fromMenu(tab, 'Served', 'Add a marker');
  await tab.check('marker');
  await tab.click('button', 'Remove the marker Failover');
  await marker.waitFor({ state: 'detached' });
  await tab.click('button', 'Close');

  await fromMenu(tab, 'Served', 'Copy to another dashboard');
  await tab.click('button', 'Add');
  await shows(tab, /Served.*cart-1/);
  await fromMenu(tab, 'Served', 'Alert on this');
  await tab.sees(/rate\(served_total\{service_name=~"cart"\}\[\d/);
}

const teams = ['bank', 'cart', 'shop'];

/** The part of the accounts file that `ownedDashboards` needs. */
export const teamAccounts = {
  teams: teams.map((name) => ({ name, selectors: [`{namespace="${name}"}`] })),
  users: [
    { name: 'olga', password: 'password', tenants: '*', write: true },
    { name: 'tim', password: 'password', tenants: ['a'], role: 'editor', teams: teams.slice(1) },
    { name: 'bea', password: 'password', tenants: ['a'], role: 'editor', teams: ['bank'] },
  ],
};

async function signInAs(tab: Tab, name: string): Promise<void> {
  await tab.page.getByLabel('User name').fill(name);
  await tab.page.getByLabel('Password').fill('password');
  await tab.click('button', 'Sign in');
}

/** An operator gives a folder to a team. A member of two other teams can only copy its dashboard. */
export async function ownedDashboards(tab: Tab): Promise<void> {
  await tab.visit('dashboards', { tenant: 'a' });
  const headers = { 'x-scope-orgid': 'a', authorization: `Basic ${btoa('olga:password')}` };
  await store(tab, headers, { dashboard: { title: 'Ledger', panels: [] }, folderUid: 'Money' });
  await signInAs(tab, 'olga');
  tab.page.once('dialog', (dialog) => dialog.accept());
  await fill(tab, { 'Owner of the folder Money': 'Owner: bank' });
  await tab.page.getByTitle('Owner: bank').waitFor();
  await tab.check('owners');
  await tab.click('button', 'Sign out');
  await signInAs(tab, 'tim');
  await tab.sees('Ledger');
  assert.equal(await field(tab, 'Delete the folder Money').count(), 0);
  await tab.click('link', /^Ledger/);
  await tab.click('button', 'Edit');
  await fill(tab, { Owner: 'Owner: shop' });
  assert.deepEqual(await field(tab, 'Owner').locator('option').allTextContents(), ['Owner: cart', 'Owner: shop']);
  await tab.click('button', 'Save a copy');
  await tab.page.getByTitle('Owner: shop').waitFor();
  await tab.click('link', 'tim');
  for (const text of ['Team cart', '{namespace="shop"}', 'dashboards of your teams']) await tab.sees(text);
  await tab.check('permissions');
}
