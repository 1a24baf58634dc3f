// From a symptom to its cause.
import assert from 'node:assert/strict';
import { faultyService, faultyServices } from '../../system/faulty-services.ts';
import type { Tab } from './browser.ts';
import type { Send } from './data.ts';

export async function causes(tab: Tab): Promise<void> {
  const { page } = tab;
  await tab.visit('');
  // The panel What changed moves the table when it has loaded.
  await tab.sees('Service map');
  await tab.settled();
  await tab.click('link', 'checkout');
  await page.getByRole('group', { name: 'Dependencies' }).getByRole('link', { name: 'payment', exact: true }).click();
  await tab.sees('postgresql (database)');
  await tab.sees('1.4.2');
  await page.getByRole('link', { name: 'PaymentsFail' }).waitFor();
  await tab.check('service');

  await tab.click('link', /no database connection after 800 ms/);
  await tab.sees(/at .*shop\.ts/);
  await tab.check('exceptions');
  await tab.click('link', 'Example trace');
  await tab.sees(/connection pool exhausted/);

  // The upper part of the chart has the slow spans.
  await tab.visit('traces', { service: 'payment' });
  const chart = page.getByRole('img', { name: 'Duration over time' }).locator('.u-over');
  await chart.waitFor();
  await tab.settled();
  const { x, y, width, height } = (await chart.boundingBox())!;
  await page.mouse.move(x + 5, y + 0.6 * height);
  await page.mouse.down();
  await page.mouse.move(x + width - 2, y + 1, { steps: 3 });
  await page.mouse.up();
  await tab.sees(/spans with duration >= \d/);
  await tab.check('differences');
  await tab.click('button', /^Filter by statusMessage = no database connection/);
  await page.getByRole('link', { name: 'POST /checkout', exact: true }).first().waitFor();
  await tab.click('button', /^Remove the filter statusMessage/);

  await page.getByLabel('Find an attribute, or filter by it').fill('shop.card=visa');
  await page.keyboard.press('Enter');
  await tab.sees('.shop.card = "visa"');
  await tab.click('button', 'Exclude unset');
  await page.getByRole('button', { name: 'Exclude error' }).waitFor();
  await page.getByRole('button', { name: 'Exclude unset' }).waitFor({ state: 'detached' });
}

/** A slow network, in which no request fails. `send` writes to the tenant `changes`. */
export async function whatChanged(tab: Tab, send: Send): Promise<void> {
  const toMs = Math.floor(Date.now() / 60_000) * 60_000;
  await send('traces', faultyServices('network', toMs));
  await tab.visit('', { tenant: 'changes', from: String(toMs - 900_000), to: String(toMs) });
  await tab.sees('· follows ts-verification-code-service');
  const first = tab.page.locator('.changed > a').first();
  assert.equal(await first.textContent(), faultyService);
  await tab.check('changes');
  await first.click();
  await tab.sees('Dependencies');
  await tab.click('link', /^Time in transit from ts-inside-payment-service 2 ms → 300 ms since/);
  await tab.sees('119 traces');
}
