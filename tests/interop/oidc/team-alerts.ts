// Each team makes an alert on each signal in the console, gets it through a real Alertmanager, and silences it.
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { ServiceProcess } from '../../system/cluster.ts';
import { startReceiver } from '../../system/rule-client.ts';
import { until } from '../../system/until.ts';
import type { Tab } from '../console/browser.ts';
import { teams } from './team-dashboards.ts';

/** All teams choose the same names, and the results have no namespace. */
const queries = {
  promql: 'sum(queue)',
  logql: 'sum(count_over_time({service_name=~".+-web"}[1h]))',
  traceql: '{} | count_over_time()',
};

/** Starts an Alertmanager that routes each team's alerts to its own path of a webhook. */
export async function startTeamRoutes(command: string, cwd: string) {
  const webhook = await startReceiver();
  const routes = teams.map((team) => ({ receiver: team, matchers: [`signaldb_team="${team}"`] }));
  const config = {
    route: { receiver: 'others', group_by: ['...'], group_wait: '0s', routes },
    receivers: [...teams, 'others'].map((name) => ({ name, webhook_configs: [{ url: `${webhook.url}/${name}` }] })),
  };
  await writeFile(join(cwd, 'routes.json'), JSON.stringify(config));
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const url = `http://${address}`;
  const args = ['--config.file=routes.json', '--storage.path=alertmanager', '--cluster.listen-address='];
  const program = `--web.listen-address=${address}`;
  const server = new ServiceProcess({ name: 'alertmanager', command, program, args, cwd, readyUrl: `${url}/-/ready` });
  await server.restart();
  return { url, webhook, close: () => server.kill().finally(webhook.close) };
}

export type TeamRoutes = Awaited<ReturnType<typeof startTeamRoutes>>;

/** The team's user has signed in, and its namespace has one pod. The teams before it have silenced their alerts. */
export async function goesOnCall(tab: Tab, team: string, { webhook }: TeamRoutes): Promise<void> {
  const { page } = tab;
  for (const [language, q] of Object.entries(queries)) {
    await tab.visit('alerts/new', { language, q, threshold: '0', for: '0', interval: '2', range: '3600' });
    await tab.sees('Notifies Alertmanager');
    await page.getByLabel('Name', { exact: true }).fill(language);
    await tab.click('button', 'Save');
    await page.getByRole('button', { name: 'Pause' }).waitFor();
  }
  await tab.check(`${team}-rule`);
  for (const name of Object.keys(queries)) {
    await until(() => webhook.alertsAt(`/${team}`, name).length > 0, `${team} has the alert ${name}`, 120_000);
    const { annotations, generatorURL } = webhook.alertsAt(`/${team}`, name)[0]!;
    assert.equal(annotations.summary, 'The value is 1, above the threshold of 0');
    // The link names localhost, but the session belongs to the address.
    await page.goto(generatorURL.replace('localhost', '127.0.0.1'));
    await tab.sees(annotations.summary!);
    await tab.settled();
    await tab.screenshot(`${team}-alert-${name}`);
    await tab.click('link', 'Silence');
    await tab.click('button', 'Create the silence');
    await page.getByRole('row', { name }).getByRole('cell', { name: '1 alert' }).waitFor();
  }
  assert.equal(await page.getByRole('button', { name: 'End' }).count(), 3);
  await tab.visit('alerts');
  await tab.sees('3 firing, 0 pending');
  await tab.check(`${team}-alerts`);
}
