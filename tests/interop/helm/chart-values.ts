/** Values to render the chart with, and a name for files and messages. */
export interface ChartValues {
  readonly name: string;
  /** One of the chart's files with values. `set` takes precedence over it. */
  readonly file?: string;
  /** Arguments of `--set`. */
  readonly set: readonly string[];
}

const choices: readonly Readonly<Record<string, readonly string[]>>[] = [
  {
    single: ['mode=single'],
    seaweedfs: ['seaweedfs.enabled=true'],
    s3: ['store.url=s3://bucket/prefix', 'store.existingSecret=store'],
  },
  { auth: [], 'own-auth': ['auth.existingSecret=accounts'], 'no-auth': ['auth.enabled=false'] },
  {
    'no-tls': [],
    tls: ['tls.enabled=true'],
    'cert-manager': [
      'tls.enabled=true',
      'tls.certManager.enabled=true',
      'tls.certManager.issuerRef.name=issuer',
      'gateway.authorityConfigMap=company-ca',
    ],
  },
  {
    plain: [
      'networkPolicy.enabled=false',
      'podDisruptionBudget.enabled=false',
      'serviceAccount.create=false',
      'flowctl.replicas=3',
    ],
    everything: [
      ...['acceptor', 'writer', 'querier', 'router'].map((name) => `${name}.autoscaling.enabled=true`),
      'acceptor.autoscaling.walBytes=2Gi',
      'flowctl.restore=true',
      'image.pullSecrets[0].name=registry',
      'podLabels.team=observability',
      'extraEnv[0].name=NODE_EXTRA_CA_CERTS',
      'extraEnv[0].value=/etc/company/ca.crt',
      'extraVolumes[0].name=company',
      'extraVolumes[0].configMap.name=company-ca',
      'extraVolumeMounts[0].name=company',
      'extraVolumeMounts[0].mountPath=/etc/company',
      ...['serviceMonitor', 'prometheusRule', 'dashboards', 'datasource'].map(
        (name) => `monitoring.${name}.enabled=true`,
      ),
      ...['ingress', 'gateway'].flatMap((name) => [
        `${name}.enabled=true`,
        ...['tempo', 'otlpHttp', 'otlpGrpc', 'flightSql'].map((host) => `${name}.hosts.${host}=${host}.example.com`),
      ]),
      'gateway.parentRefs[0].name=gateway',
    ],
  },
];

/** Every combination of the chart's main values. */
export const combinations: readonly ChartValues[] = choices.reduce<ChartValues[]>(
  (before, options) =>
    before.flatMap(({ name, set }) =>
      Object.entries(options).map(([option, more]) => ({
        name: name ? `${name}+${option}` : option,
        set: [...set, ...more],
      })),
    ),
  [{ name: '', set: [] }],
);

/** Nine combinations, in which any two of the main values occur together. */
export const pairwiseCombinations: readonly ChartValues[] = [
  'single+auth+no-tls+everything',
  'single+own-auth+tls+plain',
  'single+no-auth+cert-manager+everything',
  'seaweedfs+auth+tls+everything',
  'seaweedfs+own-auth+cert-manager+everything',
  'seaweedfs+no-auth+no-tls+plain',
  's3+auth+cert-manager+plain',
  's3+own-auth+no-tls+everything',
  's3+no-auth+tls+everything',
].map((wanted) => combinations.find(({ name }) => name === wanted)!);

/** The chart's own files with values, used as in the documentation, and values that the combinations lack. */
export const valueFiles: readonly ChartValues[] = [
  { name: 'minio', set: ['minio.enabled=true'] },
  ...['mode=single', 'seaweedfs.enabled=true'].map((mode, i) => ({
    name: `oidc-${i}`,
    set: [
      mode,
      ...['issuer=https://id.example.org', 'clientId=signaldb', 'existingSecret=oidc'].map(
        (value) => `auth.oidc.${value}`,
      ),
      ...['claims.realm_access\\.roles=admin', 'tenants=*', 'write=true'].map(
        (value) => `auth.oidc.mappings[0].${value}`,
      ),
    ],
  })),
  { name: 'no-pipelines', set: ['seaweedfs.enabled=true', 'pipelines.enabled=false'] },
  ...['mode=single', 'seaweedfs.enabled=true'].map((mode, i) => ({
    name: `workloads-${i}`,
    set: [mode, 'pipelines.workloads=true', 'pipelines.allow={images}', 'pipelines.files.a\\.yaml.kind=Pipeline'],
  })),
  ...[
    ['mode=single', 'rules.prometheusRules.namespaces={*}', 'rules.alertmanagersSecret=alertmanagers'],
    ['seaweedfs.enabled=true', 'rules.prometheusRules.namespaces={a,b}', 'rules.alertmanagers={http://a:9093}'],
  ].map((set, i) => ({
    name: `rules-${i}`,
    set: [
      ...set,
      'rules.files.a\\.yaml.groups[0].name=shop',
      'rules.webhooksSecret=hooks',
      'rules.externalUrl=https://example.com/signaldb',
      ...['enabled=true', 'labelSelector=role', 'tenants.a=*'].map((value) => `rules.prometheusRules.${value}`),
      ...['enabled=true', 'tenants.a=b'].map((value) => `dashboards.configMaps.${value}`),
    ],
  })),
  {
    name: 'small-volumes',
    set: [
      'seaweedfs.enabled=true',
      'acceptor.persistence.size=8Gi',
      'writer.persistence.size=2Gi',
      'querier.persistence.size=5Gi',
      'config.acceptor.logBytesMax=5GiB',
      'retention=30d+500GB',
    ],
  },
  { name: 'small', file: 'values-small.yaml', set: ['image.registry=registry.example.com'] },
  {
    name: 'single-preset',
    file: 'values-single.yaml',
    set: ['store.url=s3://my-bucket/signaldb', 'store.existingSecret=store'],
  },
  {
    name: 'production',
    file: 'values-production.yaml',
    set: ['image.registry=registry.example.com', 'store.url=s3://my-bucket/signaldb', 'store.existingSecret=store'],
  },
  {
    name: 'large',
    file: 'values-large.yaml',
    set: ['store.url=s3://my-bucket/signaldb', 'store.existingSecret=store'],
  },
];

/** Values that the chart must refuse, each with a part of the expected error message. */
export const refused: readonly (readonly [set: readonly string[], sentence: string])[] = [
  [[], 'set store.url to s3://BUCKET/PREFIX, or seaweedfs.enabled=true'],
  [['mode=single', 'pipelines.allow={images}'], 'set pipelines.workloads=true'],
  [['mode=single', 'pipelines.enabled=false', 'rules.webhooksSecret=hooks'], 'set pipelines.enabled=true'],
  [['mode=single', 'config.rules.webhooks={https://example.com}'], 'use rules.webhooksSecret'],
  [['mode=single', 'rules.alertmanagers={http://a:b@example.com}'], 'use rules.alertmanagersSecret'],
  [['mode=single', 'rules.alertmanagers={http://a}', 'rules.alertmanagersSecret=a'], 'put all URLs into the Secret'],
  [['mode=single', 'config.dashboards.kubernetesNamespaces={a}'], 'use dashboards.configMaps'],
  [['mode=single', 'config.rules.kubernetesNamespaces={a}'], 'use rules.prometheusRules'],
  [['mode=single', 'rules.files.shop=text'], 'does not match pattern'],
  [['mode=single', 'auth.oidc.issuer=https://a'], 'needs issuer, mappings and clientId'],
  [['mode=single', 'collect.enabled=true', 'pipelines.enabled=false'], 'or collect.rules.enabled=false'],
  [['mode=single', 'collect.enabled=true', 'rules.alertmanagersSecret=a'], 'set collect.alertmanager.enabled=false'],
  [['mode=single', 'auth.oidc.issuer=https://a', 'auth.existingSecret=a'], 'needs issuer, mappings and clientId'],
  [['mode=single', 'auth.oidc.clientSecret=a'], "additional properties 'clientSecret' not allowed"],
  [['mode=single', 'collect.enabled=true', 'collect.rules.disabled={PodPendign}'], 'the chart has no such rule'],
  [['store.url=/data'], 'it has to begin with s3://'],
  [['minio.enabled=true', 'acceptor.replicsa=3'], "additional properties 'replicsa' not allowed"],
  [['minio.enabled=true', 'acceptor.replicas=many'], 'got string, want integer'],
  [['minio.enabled=true', 'flowctl.replicas=2'], 'value must be one of 1, 3, 5'],
  [['minio.enabled=true', 'flowctl.replicas=3', 'flowctl.restore=true'], 'set flowctl.replicas=1 too'],
  [['minio.enabled=true', 'store.url=s3://b'], 'exclude each other'],
  [['minio.enabled=true', 'tls.existingSecret=x'], 'set tls.enabled=true'],
  [['minio.enabled=true', 'tls.enabled=true', 'tls.certManager.enabled=true'], 'set tls.certManager.issuerRef.name'],
  [['minio.enabled=true', 'config.store.secretKey=x'], 'use store.existingSecret'],
  [['minio.enabled=true', 'config.store\\.secretKey=x'], 'write settings below their sections'],
  [['minio.enabled=true', 'seaweedfs.enabled=true'], 'keep the one that has your tables'],
  [['mode=single', 'config.writer.commitIntervalMS=1000'], "additional properties 'commitIntervalMS' not allowed"],
  [['mode=single', 'config.writers.commitIntervalMs=1000'], "additional properties 'writers' not allowed"],
  [['mode=single', 'config.writer.commitIntervalMs=soon'], 'expected a time such as 200ms'],
  [['mode=single', 'config.writer.commitsAtOnce=0'], 'minimum: got 0, want 1'],
  [['mode=single', 'config.writer.commitBytesMin=0MiB'], 'expected at least 1'],
  [['mode=single', 'config.writer.commitBytesMin=512m'], 'expected a size such as 512MiB'],
  [['mode=single', 'config.log.level=loud'], 'value must be one of'],
  [['mode=single', 'config.ops.port=9000'], "the chart's Services and probes use port 9464"],
  [['mode=single', 'config.acceptor.inflightBytesMax=1MiB'], 'less than twice acceptor.requestBytesMax'],
  [['mode=single', 'limits.tenants.a.activeSerie=1'], 'activeSerie'],
  [['mode=single', 'limits.defaults.logStreams=1', 'config.acceptor.limitsFile=/a'], 'exclude each other'],
  [['mode=single', 'retention=a month'], 'invalid retention rule'],
  [['mode=single', 'config.writer.retention=30d'], 'expected TENANT/TABLE=LIMITS'],
  [['mode=single', 'retention=30d', 'config.writer.retention=*=7d'], 'are the same setting'],
  [['mode=single', 'config.acceptor.durability=replicated'], 'or use mode distributed'],
  [['minio.enabled=true', 'config.acceptor.durability=replicated', 'acceptor.replicas=1'], 'acceptor.replicas to 2'],
  [
    [
      'minio.enabled=true',
      'config.acceptor.durability=replicated',
      'acceptor.autoscaling.enabled=true',
      'acceptor.autoscaling.minReplicas=1',
    ],
    'acceptor.autoscaling.minReplicas to 2',
  ],
  [['minio.enabled=true', 'config.acceptor.logBytesMax=50000000000'], 'raise acceptor.persistence.size'],
  [['minio.enabled=true', 'config.querier.cacheBytesMax=1TB'], 'raise querier.persistence.size'],
  [['mode=single', 'config.acceptor.logBytesMax=30Gi', 'config.writer.hotBytesMax=30Gi'], 'single.persistence.size'],
  [['minio.enabled=true', 'ingress.enabled=true'], 'set at least one of ingress.hosts'],
  [['minio.enabled=true', 'gateway.enabled=true'], 'set gateway.parentRefs'],
  [
    [
      'minio.enabled=true',
      'tls.enabled=true',
      'tls.existingSecret=certificate',
      'gateway.enabled=true',
      'gateway.parentRefs[0].name=gateway',
      'gateway.hosts.tempo=tempo.example.com',
    ],
    'set gateway.authorityConfigMap',
  ],
  [
    ['minio.enabled=true', 'writer.autoscaling.enabled=true', 'writer.autoscaling.minReplicas=9'],
    'more than maxReplicas',
  ],
];
