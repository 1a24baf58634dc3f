// What users do with the long names and lines of `long-data.ts`.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import type { Locator } from 'playwright-core';
import type { Tab } from './browser.ts';
import { cause, entries, longTrace, serviceAt, services } from './long-data.ts';

const tenant = 'long';

async function enter(tab: Tab, label: string, text: string): Promise<void> {
  await tab.page.getByLabel(label, { exact: true }).fill(text);
  await tab.page.keyboard.press('Enter');
}

/** Fails if an element cuts its text off. */
async function assertWhole(elements: Locator): Promise<void> {
  const isCut = (e: Record<string, number>) =>
    e.scrollWidth! > e.clientWidth! + 1 || e.scrollHeight! > e.clientHeight! + 1;
  for (const element of (await elements.all()).slice(0, 12))
    assert.equal(await element.evaluate(isCut), false, `"${await element.textContent()}" is cut off`);
}

const rows = (tab: Tab) => tab.page.getByRole('listbox').getByRole('option');

const numbersIn = async (lines: Locator) =>
  (await lines.allTextContents()).map((text) => Number(/entry (\d+)/.exec(text)![1]));

const firstInSight = (tab: Tab) =>
  tab.page.evaluate<string>(`[...document.querySelectorAll('[role=option]')].find((row) =>
    row.getBoundingClientRect().bottom > document.querySelector('[role=listbox]').getBoundingClientRect().top + 2).textContent`);

export async function longLogs(tab: Tab): Promise<void> {
  const { page } = tab;
  await tab.visit('logs', { tenant });
  await tab.sees('the newest 500 lines');
  await assertWhole(page.locator('.message'));
  await tab.check('long-logs');

  // Older lines continue the list within one second, and the back button returns to the same row.
  await tab.click('button', 'Older lines');
  await tab.sees('the newest 1,000 lines');
  await page.getByRole('listbox').evaluate((list) => list.scrollTo(0, 20_000));
  await tab.settled();
  const row = await firstInSight(tab);
  await tab.click('link', 'SQL');
  await tab.sees('Tables');
  await page.goBack();
  await tab.sees('the newest 1,000 lines');
  await tab.settled();
  assert.equal(await firstInSight(tab), row);
  const download = page.waitForEvent('download');
  await page.getByLabel('Download').selectOption('log');
  const saved = (await readFile(await (await download).path(), 'utf8')).matchAll(/entry (\d+)/g);
  assert.deepEqual(
    [...saved].map(([, n]) => Number(n)),
    [...Array(entries).keys()],
  );

  // A link finds its line among those of one time, also beyond the lines that the list has loaded.
  await enter(tab, 'Words to find', '"entry 150 done"');
  await tab.sees(/^1 line$/);
  await rows(tab).click();
  await tab.visit('logs', { tenant, around: '1', line: new URLSearchParams(page.url().split('?')[1]).get('line')! });
  await tab.click('button', 'More older lines');
  await tab.sees('entry 110 done');
  const around = await numbersIn(page.locator('.around pre'));
  assert.deepEqual(
    around,
    Array.from({ length: 51 }, (_, i) => 160 - i),
  );
  await tab.check('long-around');

  await tab.visit('logs', { tenant, live: '1' });
  await tab.sees('live, newest first');
  assert.deepEqual((await numbersIn(page.locator('.message'))).slice(0, 4), [2999, 2998, 2997, 2996]);

  await tab.visit('logs', { tenant, shape: 'patterns' });
  await tab.sees('1 not seen in the 1 h before');
  await tab.check('patterns');
  await rows(tab).first().click();
  await tab.sees(cause);

  await tab.visit('logs', { tenant });
  await page.getByLabel('Words to find').fill('exception_type:');
  await page.locator('datalist option[value="exception_type:IllegalStateException"]').waitFor({ state: 'attached' });
  await enter(tab, 'Words to find', 'illegalstate order.id:A-17 -entry');
  await tab.sees(`${cause} · IllegalStateException order.id=A-17`);
  await page.getByLabel('Columns').selectOption('order.id');
  await page.locator('.cell', { hasText: 'A-17' }).waitFor();
  await page.getByLabel('Recent queries').selectOption('"entry 150 done"');
  await tab.sees('entry 150 done');
  await page.goBack();

  // The line has the ids only in its JSON.
  await rows(tab).filter({ hasText: cause }).click();
  await tab.click('link', 'Open trace');
  await page.locator('.span-logs').getByText(cause).waitFor();
}

export async function longTraces(tab: Tab): Promise<void> {
  const { page } = tab;
  await tab.visit('', { tenant });
  await page.getByLabel('Find a service').fill('service-07');
  await tab.sees(`1 of ${services}`);
  await page.getByLabel('Service to focus on').selectOption(serviceAt(7));
  await page.locator('.node', { hasText: serviceAt(30) }).waitFor({ state: 'detached' });
  await tab.click('button', 'Show everything');
  assert.equal(await page.locator('.node').count(), 12);
  await assertWhole(page.locator('.node b, .graph'));
  await tab.check('long-services');

  await tab.visit('traces', { tenant, status: 'ok' });
  await tab.sees(/^1 trace$/);
  await tab.sees('GET /healthy');
  await tab.visit('traces', { tenant, status: 'error' });
  await enter(tab, 'Least duration', '> 2 min');
  await tab.sees(longTrace.slice(0, 12));
  await tab.check('long-traces');
  await enter(tab, 'Trace id', longTrace.slice(0, 12));
  await page.locator('.span-logs').getByText(cause).waitFor();
  await assertWhole(page.locator('.wrapped'));
  await tab.check('long-trace');

  await tab.click('button', 'Fold all');
  await tab.sees(`30 of ${services} spans`);
  for (const n of [30, 7]) {
    await tab.click('button', 'Next error');
    await page.locator('[aria-selected=true]', { hasText: serviceAt(n) }).waitFor();
  }
  await tab.click('button', 'Unfold all');
  await page.getByLabel('Spans to show').selectOption('critical');
  await tab.sees(`12 of ${services} spans`);
  await page.getByLabel('Find a span').fill('no instances');
  await tab.sees(`1 of ${services} spans`);
  for (const name of ['details', 'the names of spans']) {
    const handle = page.getByRole('separator', { name: `Size of ${name}` });
    const { x, y } = (await handle.boundingBox())!;
    await page.mouse.move(x + 3, y + 10);
    await page.mouse.down();
    await page.mouse.move(x - 97, y + 10);
    await page.mouse.up();
    await tab.settled();
    assert.ok(Math.abs((await handle.boundingBox())!.x - (x - 100)) < 2, `${name} follows the pointer`);
    await handle.dblclick();
  }
}

/** A peak of two minutes, and a thousandth high, is seen in a week. */
export async function longRange(tab: Tab): Promise<void> {
  const metric = 'jvm_memory_used_after_last_gc_bytes';
  for (const q of [metric, `sum(${metric})`]) {
    await tab.visit('metrics', { tenant, q, from: 'now-7d' });
    await tab.sees(q);
    await tab.settled();
    await tab.page.getByRole('cell', { name: '1.00098 GiB' }).waitFor();
  }
  await tab.sees('Step 1 h');
  const q = ['traces', 'spans'].map((name) => `(SELECT count(*) FROM ${name} WHERE start_time BETWEEN $from AND $to)`);
  await tab.visit('sql', { tenant, q: `SELECT ${q.join(' + ')} AS n` });
  await tab.page.getByRole('cell', { name: String(2 * (services + 1)) }).waitFor();
}
