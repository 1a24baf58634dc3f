/** Renders the chart with arguments of `--set` and further flags of Helm. */
export type Render = (set: readonly string[], ...flags: readonly string[]) => Promise<string>;

interface Platform {
  readonly name: string;
  readonly set: readonly string[];
  readonly flags?: readonly string[];
  /** What has to be in the manifests. */
  readonly has?: readonly string[];
  readonly lacks?: RegExp;
  /** Whether the chart has to render the same each time, without having seen the cluster. */
  readonly isSteady?: boolean;
}

const hostsOf = (value: string) =>
  ['tempo', 'otlpHttp', 'otlpGrpc'].map((endpoint) => `${value}.hosts.${endpoint}=${endpoint}.example.com`);
const ingresses = hostsOf('ingress');
const gateway = [
  'minio.enabled=true',
  'gateway.enabled=true',
  'gateway.parentRefs[0].name=gateway',
  ...hostsOf('gateway'),
];

const platforms: readonly Platform[] = [
  {
    name: 'OpenShift, which chooses the users of pods',
    set: ['minio.enabled=true'],
    flags: ['--api-versions', 'security.openshift.io/v1'],
    lacks: /runAsUser|runAsGroup|fsGroup:/,
  },
  {
    name: 'Argo CD, with Secrets of the user’s own',
    set: [
      'store.url=s3://bucket/prefix',
      'auth.existingSecret=accounts',
      'tls.enabled=true',
      'tls.existingSecret=certificate',
      'acceptor.autoscaling.enabled=true',
    ],
    isSteady: true,
  },
  {
    name: 'limits, and a retention with a condition',
    set: [
      'mode=single',
      'limits.defaults.bytesPerSecond=10MB',
      'limits.tenants.shop.activeSeries=5000000',
      "retention=*/logs=3d where log.level IN ('a'\\, 'b\\,')\\, *=30d",
    ],
    has: ['limitsFile: /etc/signaldb/limits/limits.yaml\n', 'activeSeries: 5000000', 'mountPath: /etc/signaldb/limits'],
  },
  {
    name: 'no limits yet',
    set: ['mode=single'],
    has: ['limitsFile: /etc/signaldb/limits/limits.yaml\n', 'defaults: {}', 'mountPath: /etc/signaldb/limits'],
  },
  {
    name: 'settings with units, and a retention',
    set: ['mode=single', 'retention=30d', 'config.writer.commitIntervalMs=1m 1.5s', 'config.writer.hotBytesMax=1.5GiB'],
    has: ['commitIntervalMs: 61500\n', 'hotBytesMax: 1610612736\n', "retention: '*=30d'\n"],
  },
  {
    name: 'a querier with the size of a volume',
    set: ['store.url=s3://bucket', 'querier.persistence.size=100Gi'],
    has: ['storage: 100Gi'],
    lacks: /sizeLimit: 100Gi/,
  },
  {
    name: 'AKS with workload identity',
    set: ['store.url=abfss://tables@acme.dfs.core.windows.net/signaldb'],
    has: ['azure.workload.identity/use: "true"\n'],
    lacks: /SIGNALDB_STORE_SECRET_KEY/,
  },
  {
    name: 'Azure with a key',
    set: ['store.url=abfss://tables@acme.dfs.core.windows.net', 'store.existingSecret=store'],
    has: ['SIGNALDB_STORE_SECRET_KEY'],
    lacks: /SIGNALDB_STORE_ACCESS_KEY|azure\.workload/,
  },
  {
    name: 'ingress-nginx',
    set: ['minio.enabled=true', 'ingress.enabled=true', ...ingresses],
    has: [
      'backend-protocol: GRPC\n',
      'backend-protocol: HTTP\n',
      'proxy-body-size: "0"\n',
      'proxy-read-timeout: "3600"\n',
    ],
  },
  {
    name: 'ingress-nginx with encryption behind it',
    set: ['minio.enabled=true', 'tls.enabled=true', 'ingress.enabled=true', ...ingresses],
    has: ['backend-protocol: GRPCS\n', 'backend-protocol: HTTPS\n'],
  },
  {
    name: 'another ingress controller',
    set: [
      'minio.enabled=true',
      'ingress.enabled=true',
      ...ingresses,
      'ingress.annotations.protocol=web',
      'ingress.grpcAnnotations.protocol=rpc',
    ],
    has: ['    protocol: web\n', '    protocol: rpc\n'],
  },
  {
    name: 'nodes of two kinds, and an acceptor that waits longer for its commits',
    set: [
      'minio.enabled=true',
      'router.nodeSelector.disk=fast',
      'router.tolerations[0].key=reserved',
      'config.acceptor.drainMsMax=5m',
    ],
    has: [
      'terminationGracePeriodSeconds: 335\n',
      '  nodeSelector:\n    disk: fast\n',
      '  tolerations:\n    - key: reserved\n',
    ],
  },
  {
    name: 'three nodes of the control plane, and pods that finish long queries when they stop',
    set: [
      'minio.enabled=true',
      'flowctl.replicas=3',
      'config.router.stopDelayMs=30s',
      'config.router.queryTimeoutMs=2m',
      'config.querier.queryTimeoutMs=3m',
    ],
    has: [
      'preStop:',
      'unhealthyPodEvictionPolicy: IfHealthyBudget\n',
      'terminationGracePeriodSeconds: 165\n',
      'terminationGracePeriodSeconds: 195\n',
    ],
    // Only headless Services lead to pods that aren't ready.
    lacks: /type: ClusterIP\n( .*\n)*? {2}publishNotReadyAddresses/,
  },
  {
    name: 'the Gateway API',
    set: gateway,
    has: ['kind: GRPCRoute\n', 'kind: HTTPRoute\n', 'timeouts: { request: 0s }\n'],
    lacks: /BackendTLSPolicy/,
  },
  {
    name: 'the Gateway API with encryption behind it, and a gateway that knows no GRPCRoute and no time limit',
    set: [...gateway, 'tls.enabled=true', 'gateway.grpcRoutes=false', 'gateway.requestTimeout='],
    has: [
      'kind: BackendTLSPolicy\n',
      'hostname: signaldb-acceptor.signaldb.svc\n',
      'hostname: signaldb-router.signaldb.svc\n',
      'name: signaldb-authority }]\n',
      '  ca.crt: "-----BEGIN CERTIFICATE-----',
    ],
    lacks: /GRPCRoute|timeouts:|kubernetes\.io\/h2c/,
  },
];

/** The chart adapts to where it is installed. Returns one line for each thing that is missing or too much. */
export async function platformFaults(render: Render): Promise<string[]> {
  const faults = platforms.map(async ({ name, set, flags = [], has = [], lacks, isSteady = false }) => {
    const text = await render(set, ...flags);
    const missing = has.filter((part) => !text.includes(part)).map((part) => `${name}: lacks ${part.trim()}`);
    const found = lacks?.exec(text);
    if (found) missing.push(`${name}: must not have ${found[0]}`);
    if (isSteady && (await render(set, ...flags)) !== text) missing.push(`${name}: renders something else each time`);
    return missing;
  });
  return (await Promise.all(faults)).flat();
}
