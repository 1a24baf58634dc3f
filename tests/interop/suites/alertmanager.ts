import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type StartClusterOptions, startCluster } from '../../system/cluster.ts';
import { ruleClient, startReceiver } from '../../system/rule-client.ts';
import { silencesByAmtool } from '../alertmanager/amtool.ts';
import { certificate, createAlertmanagers, password } from '../alertmanager/servers.ts';
import { auth, silencesOfTenants, storeAlerts } from '../alertmanager/tenants.ts';
import { startBrowser, Tab } from '../console/browser.ts';
import { hostile } from '../console/data.ts';
import { silenceAlert } from '../console/silence-walks.ts';
import { alertmanagerProgram } from '../peers.ts';
import type { SuiteContext } from '../suite.ts';

/**
 * Deliveries and silences with real Alertmanagers: through the API of a cluster with two runners and several tenants,
 * and through the console of the single process, in Chromium.
 */
export const name = 'alertmanager';

async function withCluster(options: StartClusterOptions, use: (origin: string) => Promise<void>) {
  const cluster = await startCluster({ ports: 'free', isPatient: true, ...options });
  try {
    await cluster.ready(180_000);
    await use(`http://127.0.0.1:${cluster.ports.routerHttp}`);
  } finally {
    await cluster.stop('SIGKILL');
  }
}

export async function run(context: SuiteContext): Promise<void> {
  const program = await alertmanagerProgram(context);
  const dir = await mkdtemp(join(tmpdir(), 'signaldb-alertmanager-'));
  const webhook = await startReceiver();
  const managers = await createAlertmanagers(program, dir, webhook.url);
  const [peer] = managers.peers;
  try {
    await managers.start();
    const lines: string[] = [];
    const urls = [...managers.peers, managers.secured].map(({ url }) => url);
    const options = {
      dir: join(dir, 'cluster'),
      auth,
      runners: 2,
      flags: { runner: [`--rules-alertmanagers=${urls}`] },
    };
    const environment = () => ({ NODE_EXTRA_CA_CERTS: certificate });
    await withCluster({ ...options, environment, onLine: (_, line) => lines.push(line) }, async (origin) => {
      const shown = await silencesOfTenants(origin, managers, webhook);
      const secrets = [password, btoa(`db:${password}`)];
      assert.deepEqual(
        [...shown, ...lines].filter((text) => secrets.some((secret) => text.includes(secret))),
        [],
      );
    });
    context.log('tenants are kept apart');

    await rm(join(dir, peer.process.name), { recursive: true, force: true });
    await peer.process.restart();
    const flags = { signaldb: [`--rules-alertmanagers=${peer.url}`] };
    await withCluster({ dir: join(dir, 'single'), processes: 'one', flags }, async (origin) => {
      await storeAlerts(ruleClient(origin), { Down: { pod: hostile, namespace: 'shop' }, Cause: {}, Effect: {} });
      await using browser = await startBrowser();
      await silenceAlert(await Tab.open(browser, origin), () => peer.process.kill());

      await rm(join(dir, peer.process.name), { recursive: true, force: true });
      await peer.process.restart();
      // With a saved receiver, the control plane has a copy of each silence too.
      await ruleClient(origin).json('POST', '/api/receivers', { name: 'hook', url: `${webhook.url}/saved` });
      await silencesByAmtool(join(program, '../amtool'), origin, dir, 2);
      context.log('amtool adds, finds, extends, ends and imports silences');
    });
  } finally {
    await managers.stop();
    webhook.close();
    await rm(dir, { recursive: true, force: true });
  }
}
