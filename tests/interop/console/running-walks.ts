import assert from 'node:assert/strict';
import type { Tab } from './browser.ts';

/** The console names the dashboard of its queries, lists a running one, and cancels it. */
export async function runningQueries(tab: Tab): Promise<void> {
  const { page } = tab;
  const ofDashboard = page.waitForRequest((request) => request.headers()['x-dashboard-uid'] === 'builtin-signaldb');
  await tab.visit('d/builtin-signaldb');
  await ofDashboard;
  await tab.visit('queries');
  const body = `SELECT sum(range) AS "<b>endless</b>" FROM range(10000000000000) -- ${'long '.repeat(200)}`;
  const response = fetch(new URL('/api/sql', page.url()), {
    method: 'POST',
    body,
    headers: { 'x-dashboard-uid': 'sales' },
  });
  const row = page.getByRole('row').filter({ hasText: '<b>endless</b>' });
  await row.getByRole('link', { name: 'sales' }).waitFor();
  await tab.check('running-queries');
  page.once('dialog', (dialog) => void dialog.accept());
  await row.getByRole('button', { name: 'Cancel' }).click();
  assert.equal(await (await response).text(), 'the query was cancelled');
  await row.waitFor({ state: 'detached' });
}
