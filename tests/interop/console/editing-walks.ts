// Importing, making and editing dashboards, with the demo's data.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import type { Locator } from 'playwright-core';
import type { Tab } from './browser.ts';

const panelOf = (tab: Tab, title: string) => tab.page.locator('[data-panel-id]', { hasText: title });
const drawn = (tab: Tab, title: string) => panelOf(tab, title).and(tab.page.locator('[data-panel-state=ok]')).waitFor();
const field = (tab: Tab, name: string) => tab.page.getByLabel(name, { exact: true });
const apiOf = (tab: Tab, path: string) => new URL(`/api/dashboards${path}`, tab.page.url());

async function enter(input: Locator, text: string): Promise<void> {
  await input.fill(text);
  await input.press('Tab');
}

async function drag(tab: Tab, handle: Locator, dx: number, dy: number): Promise<void> {
  await handle.hover();
  const { x, y, width, height } = (await handle.boundingBox())!;
  await tab.page.mouse.down();
  await tab.page.mouse.move(x + width / 2 + dx, y + height / 2 + dy, { steps: 3 });
  await tab.page.mouse.up();
}

/** A search or a chart of each language becomes a panel. */
export async function addToDashboard(tab: Tab): Promise<void> {
  const sql = 'SELECT count(*) AS spans FROM traces WHERE start_time BETWEEN $from AND $to';
  for (const [page, q] of Object.entries({ metrics: 'vector(1)', logs: '', traces: '{ } | rate()', sql })) {
    await tab.visit(page, { q });
    await tab.click('link', 'Add to dashboard');
    await field(tab, 'Title of the panel').fill(`From ${page}`);
    if (page === 'metrics') {
      await field(tab, 'Title of the dashboard').fill('Collected');
      await tab.check('add-to-dashboard');
    }
    await tab.click('button', 'Add');
    await drawn(tab, `From ${page}`);
  }
  assert.equal(await tab.page.locator('[data-panel-id]').count(), 4);
  await tab.screenshot('collected');
}

export async function editDashboard(tab: Tab): Promise<void> {
  const stat = (id: number, title: string) => ({
    ...{ id, title, type: 'stat', gridPos: { x: 12 * (id - 1), y: 0, w: 12, h: 6 } },
    targets: [{ expr: `vector(${id})`, own: 'kept' }],
  });
  const file = { uid: 'edited', title: 'Edited', own: 'kept', panels: [stat(1, 'One'), stat(2, 'Two')] };
  const choose = (name: string, text: string) =>
    tab.page.locator('[type=file]').setInputFiles({ name, mimeType: 'application/json', buffer: Buffer.from(text) });
  await tab.visit('dashboards');
  await tab.click('button', 'Import');
  await choose('broken.json', '{\n"title": "a",}');
  await tab.sees('broken.json: line 2: invalid JSON at column 14');
  await choose('edited.json', JSON.stringify(file));
  await tab.sees('is imported');
  await tab.check('dashboards', 400);
  await tab.click('link', 'Edited');

  await tab.click('button', 'Edit');
  await panelOf(tab, 'One').getByRole('button', { name: 'Edit the panel' }).click();
  await enter(tab.page.getByRole('textbox', { name: 'Title', exact: true }), 'Size');
  await tab.page.getByRole('combobox', { name: 'Unit' }).selectOption('bytes');
  await field(tab, 'Query A').fill('vector(2048)');
  await field(tab, 'Height').focus();
  await tab.sees('KiB');
  await tab.check('dashboard-editor');
  await tab.click('button', 'JSON');
  await field(tab, 'The dashboard’s JSON').fill('{');
  await tab.click('button', 'Save');
  await tab.sees('The JSON has an error');
  await tab.click('button', 'Close');
  await drag(tab, panelOf(tab, 'Size').locator('.moves'), 300, 40);
  await drag(tab, panelOf(tab, 'Two').locator('.resizes'), 0, 76);

  const theirs = JSON.stringify({ ...file, title: 'Theirs' });
  assert.ok((await fetch(apiOf(tab, '?overwrite=true'), { method: 'POST', body: theirs })).ok);
  await tab.click('button', 'Save');
  await tab.click('button', 'Overwrite their changes');
  await tab.page.locator('.edit-bar').waitFor({ state: 'detached' });
  const [download] = await Promise.all([tab.page.waitForEvent('download'), tab.click('button', 'Export the JSON')]);
  const [one, two] = file.panels;
  assert.deepEqual(JSON.parse(await readFile(await download.path(), 'utf8')), {
    ...{ ...file, id: null, version: 3 },
    panels: [
      { ...two, gridPos: { x: 0, y: 0, w: 12, h: 8 } },
      {
        ...{ ...one, title: 'Size', gridPos: { x: 12, y: 0, w: 12, h: 6 } },
        ...{ fieldConfig: { defaults: { unit: 'bytes' } }, targets: [{ expr: 'vector(2048)', own: 'kept' }] },
      },
    ],
  });
  await tab.check('edited', 412);

  await tab.click('button', 'Edit');
  tab.page.once('dialog', (dialog) => dialog.accept());
  await tab.click('button', 'Delete the dashboard');
  await tab.sees('Built in');
  assert.equal((await fetch(apiOf(tab, '/uid/edited'))).status, 404);
}
