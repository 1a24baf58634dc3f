// What users do with silences, with a real Alertmanager and without one.
import assert from 'node:assert/strict';
import { startReceiver } from '../../system/rule-client.ts';
import { until } from '../../system/until.ts';
import type { Tab } from './browser.ts';

/** The alert `Down` fires, with markup in its label `pod`. `Cause` inhibits `Effect`. */
export async function silenceAlert(tab: Tab, stopAlertmanager: () => Promise<unknown>): Promise<void> {
  const { page } = tab;
  const row = (name: string) => page.getByRole('group', { name: 'Alerts' }).getByRole('row', { name });
  await tab.visit('alerts');
  await row('Effect').getByText('inhibited').waitFor();
  await row('Down').getByText('delivered', { exact: true }).waitFor();
  await row('Down').getByRole('link', { name: 'Silence' }).click();
  await tab.sees('matches 1 of 3 firing alerts');
  await page.getByLabel('Duration').fill('tomorrow');
  await tab.click('button', 'Create the silence');
  await tab.sees('the duration must be such as');
  await page.getByLabel('Duration').fill('1d 12h');
  await page.getByLabel('Comment').fill('<img src=x> is being replaced');
  await tab.check('new-silence', 400);
  await page.getByRole('button', { name: 'Create the silence' }).dblclick();
  await page.getByRole('cell', { name: '1 alert' }).waitFor();
  assert.equal(await page.getByRole('button', { name: 'End' }).count(), 1);
  assert.equal(await page.locator('main img').count(), 0);
  await tab.check('silences');
  await tab.click('link', 'Alerts');
  await row('Down').getByText('silenced').waitFor();
  await tab.check('deliveries');
  await tab.click('link', 'Down');
  await tab.click('link', 'silenced');
  await tab.click('button', 'End');
  await tab.sees('expired');
  await tab.click('link', 'Alerts');
  await row('Down').getByText('delivered', { exact: true }).waitFor();

  await stopAlertmanager();
  await tab.sees(/Alertmanager .*: the connection failed/);
  await tab.click('link', 'Silences');
  await page.getByRole('alert').getByText('the connection failed').waitFor();
  await tab.check('alertmanager-down', 503);
}

/** At first nobody is notified. Then a receiver is added, and an alert is delivered, silenced and paused. */
export async function withoutAlertmanager(tab: Tab): Promise<void> {
  const { page } = tab;
  const tenant = 'receivers';
  const webhook = await startReceiver();
  using _ = { [Symbol.dispose]: webhook.close };
  await tab.visit('alerts/new', { tenant, q: 'vector(9)', threshold: '5', for: '0', interval: '1' });
  await tab.sees('Nobody is notified when this rule fires');
  await page.getByLabel('Name', { exact: true }).fill('TooHigh');
  await tab.click('button', 'Save');
  await page.getByRole('button', { name: 'Pause' }).waitFor();
  await tab.click('link', 'Add a receiver');
  await tab.click('button', 'New receiver');
  await page.getByLabel('Name', { exact: true }).fill('<img src=x>');
  await page.getByLabel('URL', { exact: true }).fill(`${webhook.url}/secret`);
  await tab.click('button', 'Add a matcher');
  await page.getByLabel('Label', { exact: true }).fill('alertname');
  await page.getByLabel('Value', { exact: true }).fill('TooHigh');
  await tab.check('new-receiver');
  await tab.click('button', 'Save the receiver');
  await tab.click('button', 'Send a test');
  await tab.sees('<img src=x> has accepted the test message');
  await tab.check('receivers');
  await until(() => webhook.alertsAt('/secret', 'TooHigh').length > 0, 'the alert is delivered', 60_000);
  assert.equal(
    webhook.alertsAt('/secret', 'TooHigh')[0]!.annotations.summary,
    'The value is 9, above the threshold of 5',
  );

  await tab.visit('alerts', { tenant });
  await tab.click('link', 'Silence');
  await tab.click('button', 'Create the silence');
  await page.getByRole('cell', { name: '1 alert' }).waitFor();
  await tab.visit('alerts/rule', {
    tenant,
    namespace: 'console',
    group: 'TooHigh',
    name: 'TooHigh',
    source: 'signaldb',
  });
  await tab.sees('Notifies <img src=x>.');
  await tab.click('button', 'Pause');
  await page.getByRole('button', { name: 'Resume' }).waitFor();
  await tab.check('paused-rule');
  await tab.visit('alerts/receivers', { tenant });
  await tab.click('button', 'Delete');
  await tab.click('button', 'Delete the receiver');
  await tab.sees('Nobody is notified');
}
