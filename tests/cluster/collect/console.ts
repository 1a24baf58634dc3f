// What a user sees in the console, in Chromium.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { startBrowser } from '../../interop/console/browser.ts';
import type { Release } from '../acceptance/release.ts';
import { helm } from '../kubernetes/cluster.ts';

type Page = Awaited<ReturnType<Awaited<ReturnType<typeof startBrowser>>['newPage']>>;

const origin = 'https://localhost:3200';

export interface Console {
  readonly page: Page;
  close(): Promise<void>;
}

/** Runs the command with which `helm install` ends, and signs in with the password that it prints. */
export async function openConsole({ namespace }: Release): Promise<Console> {
  const command = (await helm('get', 'notes', 'signaldb', '--namespace', namespace)).trim().split('\n').at(-1)!;
  const child = spawn('bash', ['-c', command], { stdio: ['ignore', 'pipe', 'ignore'], detached: true });
  let password = '';
  for await (const line of createInterface(child.stdout)) {
    if (line.startsWith('Forwarding')) break;
    password = line;
  }
  child.stdout.resume();
  const browser = await startBrowser();
  const page = await browser.newPage({ ignoreHTTPSErrors: true, colorScheme: 'dark' });
  page.setDefaultTimeout(120_000);
  await page.goto(origin);
  await page.getByLabel('User name').fill('admin');
  await page.getByLabel('Password').fill(password);
  await page.keyboard.press('Enter');
  await page.getByLabel('Password').waitFor({ state: 'detached' });
  return {
    page,
    async close() {
      await browser.close();
      process.kill(-child.pid!);
    },
  };
}

/** Loads a dashboard anew. Panels load when they are in view, so the window has room for all. */
async function showDashboard(page: Page, uid: string, variables: Readonly<Record<string, string>>): Promise<void> {
  const params = new URLSearchParams();
  for (const [name, value] of Object.entries(variables)) params.set(`var-${name}`, value);
  await page.setViewportSize({ width: 1280, height: 6000 });
  await page.goto(`${origin}/d/${uid}?from=now-5m&to=now&refresh=off&${params}`);
  await page.locator('[data-panel-id]').first().waitFor();
  const collapsed = page.locator('.board-row[aria-expanded="false"]');
  while ((await collapsed.count()) > 0) await collapsed.first().click();
  await page.locator('[data-panel-state="loading"]').first().waitFor({ state: 'detached' });
}

/** The number of a dashboard's panels, and the state and title of each that shows no data. */
export async function panelsOf(page: Page, uid: string, variables: Readonly<Record<string, string>>) {
  await showDashboard(page, uid, variables);
  const panels = await page.evaluate<{ state: string; title: string; note: string }[]>(
    `[...document.querySelectorAll('[data-panel-id]')].map((panel) => ({
      state: panel.dataset.panelState,
      title: panel.querySelector('h2')?.textContent ?? '',
      note: panel.querySelector('.bad-text')?.textContent ?? '',
    }))`,
  );
  return { count: panels.length, withoutData: panels.filter(({ state }) => state !== 'ok') };
}

/** Goes from a pod's chart to its lines. */
export async function followPodToLogs(page: Page, namespace: string, pod: string, line: string): Promise<void> {
  await showDashboard(page, 'builtin-kubernetes-pod', { namespace, pod });
  await page.getByText(line).waitFor();
  const plot = page.locator('[data-panel-id]', { has: page.getByRole('heading', { name: 'Memory', exact: true }) });
  const { width, height } = (await plot.locator('.u-over').boundingBox())!;
  await plot.locator('.u-over').click({ position: { x: width * 0.92, y: height / 2 } });
  await page.getByRole('link', { name: `Logs of pod ${pod}` }).click();
  await plot.waitFor({ state: 'detached' });
  await page.getByText(line).first().waitFor();
}

/** Saves a picture of the cluster's dashboard, if CONSOLE_SCREENSHOTS names a directory. */
export async function saveScreenshot(page: Page): Promise<void> {
  const directory = process.env.CONSOLE_SCREENSHOTS;
  if (!directory) return;
  await showDashboard(page, 'builtin-kubernetes-cluster', {});
  await page.setViewportSize({ width: 1280, height: 760 });
  await page.screenshot({ path: join(directory, 'kubernetes.png') });
}

/** Silences the delivered alert of a pod. */
export async function silenceAlertOf(page: Page, pod: string): Promise<void> {
  await page.setViewportSize({ width: 1280, height: 900 });
  await page.goto(`${origin}/#/alerts`);
  const row = page.getByRole('group', { name: 'Alerts' }).getByRole('row', { name: pod });
  await row.getByText('delivered', { exact: true }).waitFor();
  await row.getByRole('link', { name: 'Silence' }).click();
  await page.getByLabel('Comment').fill('the database is being moved');
  await page.getByRole('button', { name: 'Create the silence' }).click();
  await page.getByRole('cell', { name: '1 alert' }).waitFor();
  assert.equal(await page.getByRole('button', { name: 'End' }).count(), 1);
  await page.goto(`${origin}/#/alerts`);
  await row.getByText('silenced').waitFor();
}

/** Opens the exceptions of the service `orders`, which have to include these types. */
export async function findExceptions(page: Page, types: readonly string[]): Promise<void> {
  await page.goto(`${origin}/#/exceptions?service=orders`);
  for (const type of types) await page.locator('.exceptions').getByText(type, { exact: true }).first().waitFor();
}

/** Opens a service's page, which has to show this line. */
export async function findLineOfService(page: Page, service: string, line: string): Promise<void> {
  await page.goto(`${origin}/#/service?name=${service}`);
  await page.locator('.service-line').getByText(line).waitFor();
}
