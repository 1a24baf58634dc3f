// The mode `collect`: one `helm install` shows the cluster.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { parse } from 'yaml';
import { chartOf, install, type Release } from '../acceptance/release.ts';
import { step } from '../acceptance/report.ts';
import { collectorImages } from '../images/collectors.ts';
import { thisVersion } from '../images/versions.ts';
import { addresses, nodes } from '../kubernetes/addresses.ts';
import { helm, kubectl } from '../kubernetes/cluster.ts';
import { type Api, apiOf, eventually, type Labels } from './api.ts';
import { apply, cart, counter, crashing, monitors, namespace as shop, staticTargets } from './applications.ts';
import {
  type Console,
  findExceptions,
  findLineOfService,
  followPodToLogs,
  openConsole,
  saveScreenshot,
  silenceAlertOf,
} from './console.ts';
import { checkDashboards, hasRates } from './dashboards.ts';
import { checkRecordedSeries, checkSignalsMeet, checkStackTraces, entries, instrumented } from './signals.ts';

const webhookPort = 9099;
const webhookUrl = `http://${addresses.controlPlane}:${webhookPort}/`;
const alertmanager = {
  route: { receiver: 'test', group_by: ['...'], group_wait: '1s', group_interval: '3s', repeat_interval: '3s' },
  receivers: [
    { name: 'test', webhook_configs: [{ url: webhookUrl }], slack_configs: [{ api_url: `${webhookUrl}slack` }] },
  ],
};

export const values: readonly string[] = [
  ...['--values', `${chartOf(thisVersion)}/values-small.yaml`],
  ...['--set', `collect.enabled=true,tls.enabled=true,${collectorImages},collect.monitors.secretNamespaces={${shop}}`],
  '--set-json=collect.monitors.scrapeClasses=[{"name":"mesh","relabelings":[{"targetLabel":"mesh","replacement":"a"}]}]',
  // Only the Collectors' own rule lets them in.
  ...[
    '--set-json',
    'networkPolicy.clients=[{"ipBlock":{"cidr":"198.18.0.0/24"}},{"namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"shop"}}}]',
  ],
  ...['--set', `collect.logs.excludePods={${shop}/shipping-*}`],
  // Debian's node exporter would report that its directory of metrics is missing.
  ...['--set', 'collect.nodeExporter.extraArgs={--no-collector.textfile}'],
  ...['--set', 'networkPolicy.monitoringNamespace=monitoring'],
  ...['--set-json', `collect.alertmanager.config=${JSON.stringify(alertmanager)}`],
];

/** Rejects at the first failure. `dashboards` are files whose panels must have data, as those of the built-in ones. */
export async function tryCollect(dashboards: readonly string[]): Promise<void> {
  console.log('Mode collect:');
  const notified: Labels[] = [];
  const slackTexts: string[] = [];
  const webhook = createServer(async (request, response) => {
    const { alerts = [], attachments = [] } = (await json(request)) as {
      alerts?: { labels: Labels }[];
      attachments?: { text: string }[];
    };
    slackTexts.push(...attachments.map(({ text }) => text));
    notified.push(...alerts.map(({ labels }) => labels));
    response.end('ok');
  }).listen(webhookPort, addresses.controlPlane);
  await once(webhook, 'listening');
  await step('a namespace with Pod Security is rejected with the remedy', checkPodSecurity);
  await kubectl('create', 'namespace', shop);
  apply(...cart, ...crashing);

  const began = performance.now();
  const since = () => console.log(`    ${Math.round((performance.now() - began) / 1000)} s since the install began`);
  const release = await step('helm install, until all pods are ready', () =>
    install({
      namespace: 'collect',
      controlPlanePod: 'signaldb-0',
      values,
      version: thisVersion,
      podSecurity: 'privileged',
    }),
  );
  setDefaultCACertificates([...getCACertificates(), await release.authority()]);
  const api = await apiOf(release);
  apply(...monitors, ...staticTargets, ...instrumented);
  const view = await step('the last command of the notes opens the console', () => openConsole(release));
  await step('every source has been scraped twice', () => eventually(() => hasRates(api)));
  since();
  const files = await Promise.all(dashboards.map((file) => readFile(file, 'utf8')));
  const pod = await podOf('cart');
  const selections = [
    ...nodes.map(({ name }) => ({ namespace: release.namespace, pod: 'signaldb-0', node: name })),
    { namespace: shop, pod },
    { namespace: shop, pod: await podOf('payment') },
  ];
  console.log(await step('all panels have data', () => checkDashboards(view.page, api, files, selections)));
  since();
  await step("a pod's panel leads to its logs", () => followPodToLogs(view.page, shop, pod, 'the cart is open'));
  await step('monitors and annotations are scraped', () => eventually(() => checkTargets(api, pod)));
  await step('lines and events have the names of their workloads', () => eventually(() => checkLogs(api)));
  await step('a stack trace is one entry, and is listed under Exceptions', async () => {
    await eventually(() => checkStackTraces(api));
    await findExceptions(
      view.page,
      entries.flatMap(({ type }) => type ?? []),
    );
  });
  const checkout = await podOf('checkout');
  await step("a pod's line, span and metrics lead to each other", async () => {
    await eventually(() => checkSignalsMeet(api, checkout));
    await findLineOfService(view.page, 'till', 'the card was declined');
  });
  await step("an application's PrometheusRule pages", async () => {
    await eventually(async () => assert.ok(notified.some(({ alertname }) => alertname === 'CardsDeclined')));
    await kubectl('delete', 'prometheusrule/checkout', '--namespace', shop);
  });
  await step('a crash loop reaches a webhook until it is silenced', () => checkAlerts(view, api, notified));
  await step("Slack's message has the summary, the pod and a link", async () =>
    assert.match(
      slackTexts.join(),
      /keeps crashing, with \d+ restarts \(payment-[\w-]+\)\n<https:\/\/localhost:3200\/#\/alerts\|/,
    ),
  );
  await step('all recording rules have results', () => eventually(() => checkRecordedSeries(api)));
  await step('just the monitors without a target are reported', () => eventually(() => checkIgnored(api)));
  await saveScreenshot(view.page);
  await view.close();
  console.log(await step('no line is lost or repeated in restarts', () => checkRestarts(release, api)));
  console.log(await step('no line is lost or repeated when the token changes', () => checkNewToken(release)));
  await step('two Alertmanagers find each other', () => checkReplicas(release));
  await step("the values add an account beside a Secret of one's own", () => checkOwnSecret(release));
  await kubectl('delete', 'namespace', shop, '--wait=false');
  await step('helm uninstall leaves only volumes', () => release.uninstall());
  webhook.close();
}

export const podOf = (app: string): Promise<string> =>
  kubectl(
    'get',
    'pod',
    '--namespace',
    shop,
    '--selector',
    `app=${app}`,
    '--output',
    'jsonpath={.items[0].metadata.name}',
  );

async function checkPodSecurity(): Promise<void> {
  await kubectl('create', 'namespace', 'baseline');
  await kubectl('label', 'namespace', 'baseline', 'pod-security.kubernetes.io/enforce=baseline');
  await assert.rejects(
    helm('install', 'signaldb', chartOf(thisVersion), '--namespace', 'baseline', ...values),
    /"baseline", which forbids collect.logs .* and collect.nodeExporter .*kubectl label namespace baseline/,
  );
}

export async function checkTargets(api: Api, pod: string): Promise<void> {
  const found = await api.series('max without (instance, pod_template_hash) (cart_orders == 7)');
  const common = { namespace: shop, pod, credentials: 'none' };
  const ofService = { ...common, job: 'cart', service: 'cart', endpoint: 'metrics', container: 'main' };
  assert.deepEqual(Object.fromEntries(found.map(({ path, ...labels }) => [path, labels])), {
    '/annotated': {
      ...common,
      job: 'kubernetes-pods',
      node: nodes[1]!.name,
      app: 'cart',
      app_kubernetes_io_instance: 'shop',
    },
    '/service': { ...ofService, copy: 'service' },
    '/own-exporter': { ...ofService, node: nodes[1]!.name, mesh: 'a' },
    '/secret': { ...ofService, credentials: 'Basic' },
    '/pod': { ...common, job: 'shop/pod', endpoint: 'metrics', container: 'main' },
  });
  assert.equal((await api.series('count by (otel_scope_name) (cart_items{job="cart"})')).length, 2);
  assert.equal((await api.series('count by (job) (target_info{service_name="basket", team="shop"})')).length, 3);
  const { data } = await api.call<{ data: object }>('/prometheus/api/v1/metadata?metric=cart_orders');
  assert.deepEqual(data, { cart_orders: [{ type: 'counter', help: 'Orders so far.', unit: '' }] });
  assert.equal((await api.series('up{job=~"(probe|scrapeConfig)/shop/cart"}')).length, 2);
  assert.deepEqual(await api.series('up == 0'), []);
  assert.deepEqual(await api.series('{signaldb_monitor!="", __name__!="signaldb_monitor_up"}'), []);
}

async function checkIgnored(api: Api): Promise<void> {
  const { objects } = await api.call<{ objects: Labels[] }>('/api/ignored-objects');
  assert.deepEqual(objects.map(({ name }) => name).sort(), [
    'shop/file',
    'shop/second-exporter',
    'shop/unknown-class',
    'shop/wrong-port',
  ]);
}

export async function checkLogs(api: Api): Promise<void> {
  const workload = `service_name="cart", k8s_namespace_name="${shop}", k8s_deployment_name="cart"`;
  assert.deepEqual(await api.lines(`{${workload}, k8s_container_name="main"}`), ['the cart is open']);
  const events = `service_name="kubernetes-events", k8s_namespace_name="${shop}", k8s_pod_name="${await podOf('payment')}"`;
  assert.match((await api.lines(`{${events}} | detected_level="warn"`)).join(), /^BackOff: Back-off restarting/);
  assert.deepEqual(await api.lines('{k8s_daemonset_name="signaldb-node-collector"}'), []);
  assert.deepEqual(await api.lines('{k8s_deployment_name="shipping"}'), []);
}

/** The heartbeat, the ignored monitors, and the load, clock and disk of the machine that runs the test. */
const trueAlerts =
  'Watchdog|SignalDBObjectsIgnored|NodeCPUHighUsage|NodeSystemSaturation|NodeClockNotSynchronising|.*FillingUp';

export async function checkAlerts({ page }: Console, api: Api, notified: readonly Labels[]): Promise<void> {
  const [silenced, other] = [await podOf('payment'), await podOf('shipping')];
  const countOf = (name: string) => notified.filter(({ pod }) => pod === name).length;
  const isNotified = (pod: string, times: number) =>
    eventually(async () => assert.ok(countOf(pod) >= times, `no notification for ${pod}`), 600_000);
  await isNotified(silenced, 2);
  await silenceAlertOf(page, silenced);
  // A notification may be on its way.
  await isNotified(other, countOf(other) + 2);
  const before = countOf(silenced);
  await isNotified(other, countOf(other) + 3);
  assert.equal(countOf(silenced), before, 'the silenced alert is still sent');
  const others = async (query: string) =>
    (await api.series(query)).filter(({ pod, deployment }) => !/^(payment|shipping)/.test(pod ?? deployment ?? ''));
  assert.deepEqual(
    await others(`last_over_time(ALERTS{alertstate="firing", alertname!~"CardsDeclined|${trueAlerts}"}[1h])`),
    [],
  );
  // Most alerts wait for longer than the test runs, so none may be pending either.
  await eventually(async () => assert.deepEqual(await others(`ALERTS{alertname!~"${trueAlerts}"}`), []));
  assert.equal((await api.series('ALERTS{alertname="Watchdog"}')).length, 1);
  assert.ok(notified.every(({ alertname }) => alertname !== 'Watchdog'));
}

const counted = '{k8s_deployment_name="counter"}';

/** The Collectors restart once after SignalDB, and once with lines in their queues. */
export async function checkRestarts(release: Release, api: Api): Promise<string> {
  const restartCollectors = async () => {
    await release.kubectl('delete', 'pod', '--selector', 'app.kubernetes.io/component=node-collector');
    await release.kubectl('rollout', 'status', 'daemonset/signaldb-node-collector', '--timeout', '600s');
  };
  apply(counter);
  await eventually(async () => assert.ok((await api.lines(counted)).length > 0, 'no line arrives'));
  await release.kubectl('delete', 'pod', 'signaldb-0');
  await release.kubectl('rollout', 'status', 'statefulset/signaldb', '--timeout', '600s');
  await restartCollectors();
  await release.kubectl('scale', 'statefulset/signaldb', '--replicas=0');
  await release.kubectl('wait', 'pod/signaldb-0', '--for=delete', '--timeout=600s');
  await sleep(5000);
  await restartCollectors();
  await release.kubectl('scale', 'statefulset/signaldb', '--replicas=1');
  await release.kubectl('rollout', 'status', 'statefulset/signaldb', '--timeout', '600s');
  return checkCountedLines(api);
}

/** Applies the Secret of another render, as Argo CD does. SignalDB gets it first, and so rejects the Collectors for a while. */
async function checkNewToken(release: Release): Promise<string> {
  const before = await release.token();
  const only = ['--namespace', release.namespace, '--show-only', 'templates/shared/auth-secret.yaml'];
  const { stringData } = parse(await helm('template', 'signaldb', chartOf(thisVersion), ...only, ...values));
  const change = async (keys: object, component: string) => {
    await release.kubectl('patch', 'secret/signaldb-auth', '--patch', JSON.stringify({ stringData: keys }));
    // A change of a pod makes its kubelet update the files at once.
    await release.kubectl(
      'annotate',
      'pod',
      '--selector',
      `app.kubernetes.io/component=${component}`,
      'secret=changed',
    );
  };
  await change({ 'auth.yaml': stringData['auth.yaml'] }, 'single');
  const logs = ['logs', '--selector', 'app.kubernetes.io/component=node-collector', '--since=20s', '--tail=-1'];
  const withOldToken = await apiOf(release);
  await eventually(() => assert.rejects(withOldToken.series('up'), /401/));
  await sleep(20_000);
  assert.match(await release.kubectl(...logs), /v1\/logs responded with HTTP Status Code 503/);
  await change(stringData, 'node-collector');
  assert.notEqual(await release.token(), before);
  return checkCountedLines(await apiOf(release));
}

async function checkReplicas(release: Release): Promise<void> {
  await release.upgrade(thisVersion, 'collect.alertmanager.replicas=2');
  const api = await apiOf(release);
  await eventually(async () => assert.equal((await api.series('alertmanager_cluster_members == 2')).length, 2));
}

async function checkOwnSecret(release: Release): Promise<void> {
  const api = await apiOf(release);
  const { 'auth.yaml': _, ...keys } = JSON.parse(
    await release.kubectl('get', 'secret/signaldb-auth', '--output=json'),
  ).data;
  const literals = Object.entries<string>(keys).map(([key, value]) => `--from-literal=${key}=${atob(value)}`);
  await release.kubectl('create', 'secret', 'generic', 'own', ...literals, '--from-literal=keda-token=token-of-keda');
  const add = (name: string) => release.upgrade(thisVersion, `auth.existingSecret=own,auth.tokens[0].name=${name}`);
  await assert.rejects(add('other'), /lacks the key other-token/);
  await add('keda');
  await eventually(() => api.call('/prometheus/api/v1/labels', { headers: { authorization: 'Bearer token-of-keda' } }));
  await checkCountedLines(api);
  await release.kubectl('delete', 'secret/own');
}

async function checkCountedLines(api: Api): Promise<string> {
  const printed = (await kubectl('logs', '--namespace', shop, 'deployment/counter')).split('\n').slice(0, -1);
  const summary = (line: string) => `${line.slice(0, 12)} (${line.length})`;
  await eventually(async () =>
    assert.deepEqual((await api.lines(counted)).slice(0, printed.length).map(summary), printed.map(summary)),
  );
  return `    ${printed.length} lines, each once and in order`;
}
