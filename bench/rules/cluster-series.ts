// The series of a healthy Kubernetes cluster, with the names and labels that kube-prometheus' rules read. Each node has
// about 1,100 series, most of them of its 25 pods, and adds about 300 to those of the API servers.
type Labels = Readonly<Record<string, string>>;
type Value = (seconds: number) => number;

export interface ClusterSeries {
  readonly labels: Labels;
  /** The value at a time since the cluster's start. */
  readonly valueAt: Value;
}

const counter =
  (perSecond: number): Value =>
  (seconds) =>
    Math.floor(perSecond * (seconds + 20 * Math.sin(seconds / 60)));
const gauge =
  (mean: number): Value =>
  (seconds) =>
    Math.round(mean * (100 + Math.sin(seconds / 45 + mean))) / 100;
const bounds =
  '0.005 0.025 0.05 0.1 0.2 0.4 0.6 0.8 1.0 1.25 1.5 2.0 3.0 4.0 5.0 8.0 10.0 15.0 30.0 45.0 60.0 +Inf'.split(' ');
const [podsPerNode, podsPerDeployment, namespaces] = [25, 3, 20];

/** A series for each name in the keys. Names have a common prefix, and are separated by spaces. */
function* family(
  prefix: string,
  labels: Labels,
  values: Readonly<Record<string, number | Value>>,
): Iterable<ClusterSeries> {
  for (const [names, value] of Object.entries(values))
    for (const name of names.split(' '))
      yield {
        labels: { __name__: prefix + name, ...labels },
        valueAt: typeof value === 'number' ? () => value : value,
      };
}

function* histogram(name: string, labels: Labels, perSecond: number): Iterable<ClusterSeries> {
  for (const [i, le] of bounds.entries())
    yield* family(name, { ...labels, le }, { _bucket: counter(perSecond * Math.min(1, (i + 1) / 6)) });
  yield* family(name, labels, { _count: counter(perSecond) });
}

/** A series for each state. That of the first state is 1. */
function* states(name: string, labels: Labels, label: string, values: string): Iterable<ClusterSeries> {
  for (const [i, value] of values.split(' ').entries())
    yield* family('', { ...labels, [label]: value }, { [name]: Number(i === 0) });
}

const kubeState = { job: 'kube-state-metrics', instance: '10.0.0.2:8443' };

function* podSeries(index: number, node: string): Iterable<ClusterSeries> {
  const owner = Math.floor(index / podsPerDeployment);
  const [namespace, deployment] = [`team-${owner % namespaces}`, `service-${owner}`];
  const replicaset = `${deployment}-5d8f7c9b6`;
  const pod = `${replicaset}-${(index * 7919).toString(36)}`;
  const own = { ...kubeState, namespace, pod, uid: `${(index * 104_729).toString(16)}-4b1d-8c3e-0242ac120002` };
  if (index % podsPerDeployment === 0) {
    yield* family(
      'kube_deployment_',
      { ...kubeState, namespace, deployment },
      {
        'metadata_generation status_observed_generation': 4,
        'spec_replicas status_replicas_available status_replicas_updated': podsPerDeployment,
      },
    );
    yield* family(
      'kube_replicaset_',
      { ...kubeState, namespace, replicaset, owner_kind: 'Deployment', owner_name: deployment },
      { owner: 1 },
    );
  }
  yield* family('kube_pod_', { ...own, node }, { info: 1 });
  yield* family('kube_pod_', { ...own, owner_kind: 'ReplicaSet', owner_name: replicaset }, { owner: 1 });
  yield* states('kube_pod_status_phase', own, 'phase', 'Running Pending Succeeded Failed Unknown');
  yield* states('kube_pod_status_ready', own, 'condition', 'true false unknown');
  for (const container of ['app', 'proxy']) {
    for (const [resource, requests] of Object.entries({ cpu: 0.1, memory: 2 ** 28 }))
      yield* family(
        'kube_pod_container_resource_',
        { ...own, node, container, resource },
        { requests, limits: 2 * requests },
      );
    const cadvisor = { job: 'kubelet', metrics_path: '/metrics/cadvisor', instance: `${node}:10250`, node };
    yield* family(
      'container_',
      { ...cadvisor, namespace, pod, container, image: `example.com/${deployment}/${container}:1.4` },
      {
        cpu_usage_seconds_total: counter(0.05 + (index % 10) / 100),
        cpu_cfs_periods_total: counter(10),
        // A few containers are throttled, so that some alerts are active.
        cpu_cfs_throttled_periods_total: counter(index % 50 === 0 ? 5 : 0.1),
        'memory_working_set_bytes memory_rss memory_cache': gauge(1e8 + index * 4096),
        memory_swap: 0,
      },
    );
  }
}

function* exporterSeries(node: string): Iterable<ClusterSeries> {
  const own = { job: 'node-exporter', instance: node, namespace: 'monitoring', pod: `node-exporter-${node}` };
  yield* family('kube_pod_', { ...kubeState, namespace: own.namespace, pod: own.pod, node }, { info: 1 });
  yield* family('', own, { up: 1 });
  yield* family('node_', own, {
    'memory_MemAvailable_bytes memory_MemFree_bytes memory_Cached_bytes': gauge(2 ** 33),
    'memory_Buffers_bytes memory_Slab_bytes': gauge(2 ** 28),
    memory_MemTotal_bytes: 2 ** 35,
    'load1 nf_conntrack_entries filefd_allocated': gauge(2),
    'nf_conntrack_entries_limit filefd_maximum timex_sync_status': 1e6,
    'timex_offset_seconds timex_maxerror_seconds textfile_scrape_error': 0,
    vmstat_pgmajfault: counter(1),
  });
  const shares = { idle: 0.7, user: 0.2, system: 0.05, iowait: 0.02, softirq: 0.02, irq: 0.01, nice: 0, steal: 0 };
  for (let cpu = 0; cpu < 8; cpu++)
    for (const [mode, share] of Object.entries(shares))
      yield* family('node_', { ...own, cpu: String(cpu), mode }, { cpu_seconds_total: counter(share) });
  for (const device of ['lo', 'eth0', 'cni0']) {
    yield* family('node_network_', { ...own, device }, { up: 1 });
    for (const way of ['receive', 'transmit'])
      yield* family(
        `node_network_${way}_`,
        { ...own, device },
        { 'bytes_total packets_total': counter(1e4), 'errs_total drop_total': 0 },
      );
  }
  for (const [i, mountpoint] of ['/', '/boot', '/var/lib'].entries()) {
    const disk = { ...own, device: `nvme${i}n1` };
    yield* family('node_disk_io_time_', disk, { 'seconds_total weighted_seconds_total': counter(0.1) });
    yield* family(
      'node_filesystem_',
      { ...disk, mountpoint, fstype: 'ext4' },
      { 'size_bytes files': 1e11, 'avail_bytes files_free': gauge(7e10), readonly: 0 },
    );
  }
}

function* nodeSeries(index: number): Iterable<ClusterSeries> {
  const node = `node-${index}`;
  const own = { ...kubeState, node };
  yield* family('kube_node_', own, { info: 1, spec_unschedulable: 0 });
  yield* states('kube_node_status_condition', { ...own, condition: 'Ready' }, 'status', 'true false unknown');
  for (const condition of ['MemoryPressure', 'DiskPressure', 'PIDPressure'])
    yield* states('kube_node_status_condition', { ...own, condition }, 'status', 'false true unknown');
  for (const [resource, amount] of Object.entries({ cpu: 8, memory: 2 ** 35, pods: 110 }))
    yield* family('kube_node_status_', { ...own, resource }, { 'allocatable capacity': amount });
  const kubelet = { job: 'kubelet', metrics_path: '/metrics', instance: `${node}:10250`, node };
  yield* family('', kubelet, { 'up kubelet_node_name': 1, kubelet_running_pods: podsPerNode });
  yield* histogram('kubelet_pleg_relist_duration_seconds', kubelet, 1);
  yield* histogram('kubelet_pod_worker_duration_seconds', { ...kubelet, operation_type: 'sync' }, 1);
  yield* family(
    'kubelet_volume_stats_',
    { ...kubelet, namespace: 'team-0', persistentvolumeclaim: `data-${index}` },
    {
      'capacity_bytes inodes': 1e10,
      'available_bytes used_bytes inodes_free inodes_used': gauge(5e9),
    },
  );
  yield* exporterSeries(node);
  for (let pod = 0; pod < podsPerNode; pod++) yield* podSeries(index * podsPerNode + pod, node);
}

function* apiSeries(resource: string, instance: string): Iterable<ClusterSeries> {
  const scopes = {
    GET: 'resource',
    LIST: 'namespace',
    POST: 'resource',
    PUT: 'resource',
    PATCH: 'resource',
    DELETE: 'resource',
  };
  for (const [verb, scope] of Object.entries(scopes)) {
    const own = { job: 'apiserver', instance, component: 'apiserver', version: 'v1', resource, verb, scope };
    yield* histogram('apiserver_request_sli_duration_seconds', own, 2);
    for (const [code, perSecond] of Object.entries({ 200: 2, 404: 0.05, 500: 0 }))
      yield* family('apiserver_', { ...own, code }, { request_total: counter(perSecond) });
  }
}

function* allSeries(): Iterable<ClusterSeries> {
  const servers = ['10.0.0.11', '10.0.0.12', '10.0.0.13'];
  for (const instance of servers) {
    for (const job of ['apiserver', 'kube-scheduler', 'kube-controller-manager'])
      yield* family('', { job, instance }, { up: 1 });
    for (const what of ['scheduling_attempt', 'scheduling_algorithm', 'pod_scheduling_sli'])
      yield* histogram(`scheduler_${what}_duration_seconds`, { job: 'kube-scheduler', instance }, 1);
  }
  for (let node = 0; ; node++) {
    for (const i of [2 * node, 2 * node + 1])
      yield* apiSeries(`kind${Math.floor(i / servers.length)}s`, servers[i % servers.length]!);
    yield* nodeSeries(node);
  }
}

/** One series for each other metric that the queries select by labels, such as those of Alertmanager. */
function otherSeries(queries: readonly string[], known: ReadonlySet<string | undefined>): ClusterSeries[] {
  const byName = new Map<string, ClusterSeries>();
  for (const [, name = '', matchers = ''] of queries.join('\n').matchAll(/(?<![\w:])([a-z]\w*)\{([^}]*)\}/g)) {
    if (known.has(name)) continue;
    const equal = [...matchers.matchAll(/(\w+)\s*=\s*"([^"]+)"/g)].map(([, label, value]) => [label, value]);
    const labels = { __name__: name, instance: '10.0.0.3:8080', ...Object.fromEntries(equal) };
    byName.set(name, { labels, valueAt: () => Number(/_(successful|ready)$/.test(name)) });
  }
  return [...byName.values()];
}

/** `count` series with sorted labels, as remote write needs them. The same arguments give the same series. */
export function clusterSeries(count: number, queries: readonly string[]): ClusterSeries[] {
  const modelled: ClusterSeries[] = [];
  for (const series of allSeries()) if (modelled.push(series) >= count) break;
  const others = otherSeries(queries, new Set(modelled.map(({ labels }) => labels.__name__)));
  return [...others, ...modelled].slice(0, count).map(({ labels, valueAt }) => ({
    labels: Object.fromEntries(Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1))),
    valueAt,
  }));
}
