// Two teams share the tenant `cluster`, and each sees its namespaces in the built-in Kubernetes dashboards.
import assert from 'node:assert/strict';
import { lokiClient } from '../../system/loki-client.ts';
import type { ClusterPorts } from '../../system/ports.ts';
import { connectPrometheus } from '../../system/prometheus-client.ts';
import type { Tab } from '../console/browser.ts';

/** Each is the name of a group, of its user, and the beginning of its namespaces. */
export const teams = ['checkout', 'payroll'];

export const declaredTeams = teams.map((name) => ({ name, selectors: [`{namespace=~"${name}-.*"}`] }));

export const teamMappings = teams.map((team) => ({
  claims: { groups: `/${team}` },
  tenants: ['cluster'],
  role: 'editor',
  teams: [team],
}));

export const clusterSender = { name: 'agent', token: 'the-token-of-the-agent', tenants: ['cluster'], role: 'sender' };

/** Sends metrics and a log line of one pod in each namespace. */
export async function sendPods(ports: ClusterPorts): Promise<void> {
  const headers = { authorization: `Bearer ${clusterSender.token}` };
  const namespaces = [...teams.flatMap((team) => [`${team}-dev`, `${team}-prod`]), 'kube-system'];
  const pods = namespaces.map((namespace) => ({ namespace, pod: `${namespace}-0`, container: 'app' }));
  const nowMs = Date.now();
  const samples = Array.from({ length: 20 }, (_, i) => [nowMs - 30_000 * (19 - i), 1] as const);
  const names = ['kube_pod_info', 'kube_pod_status_phase', 'container_memory_working_set_bytes'];
  await connectPrometheus(`http://127.0.0.1:${ports.otlpHttp}`, '', headers).write(
    pods.flatMap((pod) => names.map((name) => ({ labels: { __name__: name, ...pod, phase: 'Running' }, samples }))),
  );
  await lokiClient(ports, headers).push(
    pods.map((labels) => ({ labels, entries: [[BigInt(nowMs - 60_000) * 1_000_000n, `a line of ${labels.pod}`]] })),
  );
}

/** The team's user has signed in. No response may be denied or name another namespace, also during `more`. */
export async function seesOwnNamespaces(tab: Tab, team: string, more: () => Promise<void>): Promise<void> {
  const responses: Promise<string>[] = [];
  tab.page.on('response', (response) => {
    // A page cancels the requests of the view that it leaves.
    if (response.url().includes('/api/'))
      responses.push(
        response.text().then(
          (text) => `${response.status()} ${response.url()} ${text}`,
          () => '',
        ),
      );
  });
  const views = {
    dashboards: 'Kubernetes: cluster',
    'd/builtin-kubernetes-cluster': `${team}-prod`,
    'd/builtin-kubernetes-namespace': `${team}-dev-0`,
    'd/builtin-kubernetes-pod': `a line of ${team}-dev-0`,
  };
  // Panels load when they become visible.
  await tab.page.setViewportSize({ width: 1440, height: 2000 });
  for (const [path, text] of Object.entries(views)) {
    await tab.visit(path);
    await tab.sees(text);
    await tab.settled();
    await tab.screenshot(`${team}-${path.replace('d/', '')}`);
    assert.deepEqual(await tab.page.locator('.state.failed').allTextContents(), []);
  }
  await more();
  const foreign = new RegExp(['^403', 'kube-system', ...teams.filter((other) => other !== team)].join('|'));
  assert.deepEqual(
    (await Promise.all(responses)).filter((text) => foreign.test(text)),
    [],
  );
}
