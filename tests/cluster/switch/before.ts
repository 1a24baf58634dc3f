// What a cluster has before the switch: a team's objects, and a release in the shape of kube-prometheus-stack.
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { stringify } from 'yaml';
import { apply, deployment, namespace as shop } from '../collect/applications.ts';
import { imageOf } from '../images/collectors.ts';
import { images } from '../images/images.ts';
import { nodes } from '../kubernetes/addresses.ts';
import { helm, kubectl } from '../kubernetes/cluster.ts';

const stack = 'kube-prometheus-stack';
/** The name of the Prometheus object, and of its Service. */
export const prometheus = `${stack}-prometheus`;

const core = (kind: string, metadata: object, fields: object) => ({ apiVersion: 'v1', kind, metadata, ...fields });
const service = (name: string, port: number, annotations: object = {}) =>
  core(
    'Service',
    { name, labels: { app: name }, annotations },
    { spec: { selector: { app: name }, ports: [{ name: 'metrics', port }] } },
  );
const ofOperator = (kind: string, name: string, spec: object) => ({
  apiVersion: `monitoring.coreos.com/${kind.endsWith('Config') ? 'v1alpha1' : 'v1'}`,
  ...{ kind, metadata: { name, labels: { release: stack } }, spec },
});

/** One of Debian's programs, with its configuration and a Service. */
function server(program: string, name: string, port: number, config: object, files: object = {}): object[] {
  const labels = { app: name };
  const container = {
    name: 'main',
    image: imageOf(program),
    args: ['--config.file=/config/config.yaml'],
    volumeMounts: [{ name: 'config', mountPath: '/config' }],
  };
  const template = {
    metadata: { labels },
    spec: { containers: [container], volumes: [{ name: 'config', configMap: { name } }] },
  };
  return [
    core('ConfigMap', { name }, { data: { 'config.yaml': JSON.stringify(config), ...files } }),
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name: `${program}-${name}` },
      spec: { selector: { matchLabels: labels }, template },
    },
    service(name, port),
  ];
}

/** Half of its requests are slow, /health fails, and /pushed responds as a Pushgateway does. */
const till = `let n = 0;
console.log('the till is open');
require('http').createServer(({ url }, response) => {
  response.writeHead(url === '/health' ? 500 : 200, { 'content-type': 'text/plain; version=0.0.4' });
  const samples = ['bucket{le="5.0"} ' + ++n, 'bucket{le="+Inf"} ' + 2 * n, 'count ' + 2 * n, 'sum ' + 9 * n];
  const lines = ['# TYPE till_seconds histogram', ...samples.map((sample) => 'till_seconds_' + sample)];
  response.end((url === '/pushed' ? 'backup_done{job="backup",instance=""} 1' : lines.join('\\n')) + '\\n');
}).listen(8080);`;
/** Where the team's application has its metrics. */
export const tillAddress = `till.${shop}.svc:8080`;
const scraped = { 'prometheus.io/scrape': 'true', 'prometheus.io/port': '8080' };

const rules = [
  { alert: 'ProbeFailed', expr: 'probe_success == 0' },
  {
    alert: 'TillSlow',
    expr: 'sum(rate(till_seconds_bucket{job="till", le="5.0"}[1m])) / sum(rate(till_seconds_count{job="till"}[1m])) < 0.9',
  },
];

const teamObjects = [
  deployment('till', till, { ...scraped, 'prometheus.io/path': '/pushed' }),
  service('till', 8080, scraped),
  ...server('prometheus-blackbox-exporter', 'blackbox', 9115, {
    modules: { http: { prober: 'http', http: { preferred_ip_protocol: 'ip4' } } },
  }),
  ofOperator('ServiceMonitor', 'till', {
    selector: { matchLabels: { app: 'till' } },
    endpoints: [{ port: 'metrics' }],
  }),
  ofOperator('Probe', 'till', {
    module: 'http',
    prober: { url: `blackbox.${shop}.svc:9115` },
    targets: { staticConfig: { static: [`http://${tillAddress}/health`, `http://${tillAddress}/`] } },
  }),
  ofOperator('ScrapeConfig', 'till', { staticConfigs: [{ targets: [tillAddress] }] }),
  ofOperator('PrometheusRule', 'till', { groups: [{ name: 'till', interval: '10s', rules }] }),
  ofOperator('AlertmanagerConfig', 'till', { route: { receiver: 'team' }, receivers: [{ name: 'team' }] }),
];

/** Moves the job that only Prometheus has. */
export const moveForgottenJob = (): void =>
  apply(
    ofOperator('ScrapeConfig', 'forgotten', {
      staticConfigs: [{ targets: [tillAddress], labels: { job: 'forgotten' } }],
    }),
  );

/** This cluster's components are plain processes. These pods give them the labels and the address that kubeadm would. */
const systemPods = ['kube-scheduler', 'kube-controller-manager', 'etcd', 'kube-proxy', 'coredns'].map((name) =>
  core(
    'Pod',
    { name, namespace: 'kube-system', labels: name === 'coredns' ? { 'k8s-app': 'kube-dns' } : { component: name } },
    {
      spec: {
        hostNetwork: true,
        nodeName: nodes[0]!.name,
        terminationGracePeriodSeconds: 1,
        containers: [{ name, image: images.pause }],
      },
    },
  ),
);

/** No operator runs, so the release also has what the operator would create. */
function stackObjects(webhookUrl: string): object[] {
  const routes = [{ matchers: ['alertname="Watchdog"'], receiver: 'watchdog' }];
  const alertmanager = {
    route: { receiver: 'team', group_by: ['...'], group_wait: '1s', routes },
    receivers: ['team', 'watchdog'].map((name) => ({ name, webhook_configs: [{ url: webhookUrl + name }] })),
  };
  const ruleFile = `monitoring-${stack}-general.rules.yaml`;
  const groups = [{ name: 'general.rules', rules: [{ alert: 'InfoInhibitor', expr: 'ALERTS{severity="info"}' }] }];
  const targets = {
    [`scrapeConfig/${shop}/till`]: tillAddress,
    forgotten: tillAddress,
    [prometheus]: 'localhost:9090',
  };
  const jobs = Object.entries(targets).map(([job_name, target]) => ({
    job_name,
    scrape_interval: '10s',
    static_configs: [{ targets: [target] }],
  }));
  return [
    ofOperator('Prometheus', prometheus, {
      ruleSelector: { matchLabels: { release: stack } },
      ruleNamespaceSelector: {},
    }),
    ...server(
      'prometheus',
      prometheus,
      9090,
      { scrape_configs: jobs, rule_files: [ruleFile] },
      { [ruleFile]: JSON.stringify({ groups }) },
    ),
    core(
      'Secret',
      { name: `alertmanager-${stack}-alertmanager-generated` },
      { data: { 'alertmanager.yaml.gz': gzipSync(JSON.stringify(alertmanager)).toString('base64') } },
    ),
  ];
}

async function installObjects(dir: string, name: string, objects: readonly object[]): Promise<void> {
  await mkdir(join(dir, name, 'templates'), { recursive: true });
  await writeFile(join(dir, name, 'Chart.yaml'), JSON.stringify({ apiVersion: 'v2', name, version: '1.0.0' }));
  for (const [i, object] of objects.entries())
    await writeFile(join(dir, name, 'templates', `${i}.yaml`), stringify(object));
  await helm('install', name, join(dir, name), '--namespace=monitoring', '--create-namespace');
}

/** Creates all of it. The stack's Alertmanager configuration notifies the paths `team` and `watchdog` below `webhookUrl`. */
export async function createStack(dir: string, definitions: string, webhookUrl: string): Promise<void> {
  await kubectl('apply', '--server-side', '--force-conflicts', '--filename', definitions);
  await kubectl('wait', 'crd', '--all', '--for=condition=Established', '--timeout=300s');
  // The mode `collect` may have left it.
  await kubectl('delete', 'namespace', shop, '--ignore-not-found');
  await kubectl('create', 'namespace', shop);
  apply(...teamObjects);
  await installObjects(dir, 'system-pods', systemPods);
  await installObjects(dir, stack, stackObjects(webhookUrl));
  const status = { availableReplicas: 1, replicas: 1, updatedReplicas: 1, unavailableReplicas: 0, paused: false };
  await kubectl(
    'patch',
    `prometheus/${prometheus}`,
    '--namespace=monitoring',
    '--subresource=status',
    '--type=merge',
    `--patch=${JSON.stringify({ status })}`,
  );
}
