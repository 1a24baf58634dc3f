// What runs in the cluster beside SignalDB, in the namespace `shop`.
import { execFileSync } from 'node:child_process';
import { images } from '../images/images.ts';
import { nodes } from '../kubernetes/addresses.ts';

export const namespace = 'shop';

export function apply(...items: readonly object[]): void {
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  execFileSync('kubectl', ['apply', '--namespace', namespace, '--filename', '-'], { input, stdio: 'pipe' });
}

/** A Deployment of one pod that runs a script of Node.js. */
export function deployment(
  name: string,
  script: string,
  annotations: Readonly<Record<string, string>> = {},
  podLabels: object = {},
): object {
  const container = {
    name: 'main',
    image: images.pause,
    command: ['node', '--eval', `process.on('SIGTERM', () => process.exit()); ${script}`],
    ports: [{ name: 'metrics', containerPort: 8080 }],
    resources: { requests: { cpu: '10m', memory: '32Mi' }, limits: { cpu: '1', memory: '256Mi' } },
  };
  const labels = { app: name, 'app.kubernetes.io/instance': 'shop', ...podLabels };
  const spec = { containers: [container], nodeName: nodes[1]!.name };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels, annotations }, spec } },
  };
}

/** The Collector's defaults would rename the counter, and take `job` from target_info, which OpenTelemetry's SDKs export. */
const exposition = `# HELP cart_orders Orders so far.
# TYPE cart_orders counter
cart_orders{path="PATH",credentials="SCHEME"} 7
# TYPE cart_items gauge
cart_items{otel_scope_name="open"} 1
cart_items{otel_scope_name="saved"} 2
# TYPE target_info gauge
target_info{"service.name"="basket","service.instance.id"="1",team="shop"} 1
`;

const server = `
console.log('the cart is open');
require('http').createServer(({ url, headers }, response) => {
  const [scheme] = (headers.authorization ?? 'none').split(' ');
  response.setHeader('content-type', 'text/plain; version=0.0.4');
  response.end(${JSON.stringify(exposition)}.replace('PATH', url).replace('SCHEME', scheme));
}).listen(8080);`;

const annotations = {
  'prometheus.io/scrape': 'true',
  'prometheus.io/port': '8080',
  'prometheus.io/path': '/annotated',
};

export const cart: readonly object[] = [
  deployment('cart', server, annotations),
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'cart', labels: { app: 'cart' } },
    spec: { selector: { app: 'cart' }, ports: [{ name: 'metrics', port: 8080 }] },
  },
  { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'cart' }, stringData: { user: 'cart', password: 'open' } },
];

/** Two pods in a crash loop. */
export const crashing: readonly object[] = ['payment', 'shipping'].map((name) =>
  deployment(name, 'console.error("no database"); process.exit(1)'),
);

/** Prints `line 1`, `line 2` and so on. Every 25th line is so long that the container runtime splits it. */
export const counter: object = deployment(
  'counter',
  'let n = 0; setInterval(() => console.log("line " + ++n + (n % 25 ? "" : " " + "€".repeat(13_000))), 200)',
);

function monitor(kind: string, name: string, endpoint: object, labels: object = {}, spec: object = {}): object {
  const endpoints = [{ port: 'metrics', path: `/${name}`, interval: '10s', ...endpoint }];
  const list = kind === 'PodMonitor' ? { podMetricsEndpoints: endpoints } : { endpoints };
  return {
    apiVersion: 'monitoring.coreos.com/v1',
    kind,
    metadata: { name, labels },
    spec: { selector: { matchLabels: { app: 'cart' } }, ...list, ...spec },
  };
}

const exporter = { 'app.kubernetes.io/name': 'node-exporter' };
const ofEndpoints = [
  {
    action: 'keep',
    sourceLabels: ['__meta_kubernetes_endpoints_name', '__meta_kubernetes_endpoint_port_name'],
    regex: 'cart;metrics',
  },
  { sourceLabels: ['__meta_kubernetes_endpoint_node_name'], targetLabel: 'node' },
];

/** Each asks `cart` for a path with its own name. Those that must be ignored come first. */
export const monitors: readonly object[] = [
  monitor('ServiceMonitor', 'file', { bearerTokenFile: '/etc/hostname' }),
  monitor('ServiceMonitor', 'other-stack', {}, { app: 'kube-prometheus-stack-kubelet' }),
  monitor('ServiceMonitor', 'unknown-class', {}, {}, { scrapeClass: 'unknown' }),
  monitor('ServiceMonitor', 'wrong-port', { port: 'web' }),
  // Nothing listens in this pod, so its target would be down.
  deployment('exporter', 'setInterval(() => {}, 1e6)', {}, exporter),
  monitor('PodMonitor', 'second-exporter', {}, exporter, { selector: { matchLabels: { app: 'exporter' } } }),
  monitor('ServiceMonitor', 'own-exporter', { relabelings: ofEndpoints }, exporter, { scrapeClass: 'mesh' }),
  monitor('ServiceMonitor', 'service', {
    metricRelabelings: [{ sourceLabels: ['path'], regex: '/(.*)', targetLabel: 'copy', replacement: '$1' }],
  }),
  monitor('ServiceMonitor', 'secret', {
    basicAuth: { username: { name: 'cart', key: 'user' }, password: { name: 'cart', key: 'password' } },
  }),
  monitor('PodMonitor', 'pod', {}),
];

const cartAddress = `cart.${namespace}.svc:8080`;
const metricRelabelings = [{ action: 'drop', sourceLabels: ['__name__'] }];

/** Objects of the other kinds that the chart defines. They give only `up`, and `cart` stands in for the prober. */
export const staticTargets: readonly object[] = [
  {
    apiVersion: 'monitoring.coreos.com/v1',
    kind: 'Probe',
    metadata: { name: 'cart' },
    spec: { prober: { url: cartAddress }, targets: { staticConfig: { static: [cartAddress] } }, metricRelabelings },
  },
  {
    apiVersion: 'monitoring.coreos.com/v1alpha1',
    kind: 'ScrapeConfig',
    metadata: { name: 'cart' },
    spec: { staticConfigs: [{ targets: [cartAddress] }], metricRelabelings },
  },
];
