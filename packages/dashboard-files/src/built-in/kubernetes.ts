// Kubernetes, from kube-state-metrics and the kubelet's cAdvisor. The queries name no job and need no recording rules.
// Each series is first reduced with `max`, because two jobs or two replicas may scrape the same target.
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Grafana's variables
import { chart, dashboard, figure, labelVariable, logs, rate, table } from './build.ts';

/** The queries for the pods that these matchers select. Each sums by the labels that it is given. */
function queriesOf(matchers: string) {
  const of = (name: string, more = '') => `${name}{${matchers}${more}}`;
  const sum = (by: string, each: string, values: string) =>
    `sum by (${by}) (max by (namespace, pod, ${each}) (${values}))`;
  // cAdvisor also has series for whole pods, and for their sandboxes.
  const containers = (name: string) => of(`container_${name}`, ', container!="", container!="POD"');
  // With Docker as the runtime, it has only those for whole pods.
  const usage = (by: string, name: string, read: (selector: string) => string = String) =>
    sum(
      by,
      'container',
      `${read(containers(name))} or on (namespace, pod) ${read(of(`container_${name}`, ', container="", pod!=""'))}`,
    );
  const isActive = `(${of('kube_pod_status_phase', ', phase=~"Pending|Running"')} == 1)`;
  const wanted = (kind: string) => (by: string, resource: string) =>
    sum(
      by,
      'container',
      `${of(`kube_pod_container_resource_${kind}`, `, resource="${resource}"`)} and on (namespace, pod) ${isActive}`,
    );
  const periods = (by: string, name: string) => sum(by, 'container', rate(containers(`cpu_cfs_${name}_total`)));
  return {
    of,
    cpu: (by: string) => usage(by, 'cpu_usage_seconds_total', rate),
    memory: (by: string) => usage(by, 'memory_working_set_bytes'),
    throttled: (by: string) => `${periods(by, 'throttled_periods')} / ${periods(by, 'periods')}`,
    network: (by: string, direction: string) =>
      sum(by, 'interface', rate(of(`container_network_${direction}_bytes_total`, ', pod!=""'))),
    requests: wanted('requests'),
    limits: wanted('limits'),
    pods: (by: string, phases: string) => sum(by, 'phase', of('kube_pod_status_phase', `, phase=~"${phases}"`)),
    waiting: (by: string) => `${sum(by, 'container, reason', of('kube_pod_container_status_waiting_reason'))} > 0`,
    restarts: (by: string, range = '$__range') =>
      `round(${sum(by, 'container', `increase(${of('kube_pod_container_status_restarts_total')}[${range}])`)})`,
  };
}

type Queries = ReturnType<typeof queriesOf>;

const resourceColumns = (q: Queries, by: string) =>
  ({
    CPU: ['short', q.cpu(by)],
    'CPU requests': ['short', q.requests(by, 'cpu')],
    Memory: ['bytes', q.memory(by)],
    'Memory requests': ['bytes', q.requests(by, 'memory')],
    'Memory limits': ['bytes', q.limits(by, 'memory')],
    Restarts: ['short', q.restarts(by)],
  }) as const;

const usageCharts = (q: Queries, by: string) => [
  chart('CPU, in cores', 'short', { [`{{${by}}}`]: q.cpu(by) }, { isStacked: true }),
  chart('Memory', 'bytes', { [`{{${by}}}`]: q.memory(by) }, { isStacked: true }),
];

const problemCharts = (q: Queries, by: string) => [
  chart('Restarts in 10 minutes', 'short', { [`{{${by}}}`]: q.restarts(by, '10m') }),
  chart('Waiting containers', 'short', { [`{{${by}}} {{reason}}`]: q.waiting(`${by}, reason`) }, { noValue: 'None' }),
  chart('Network', 'Bps', { received: q.network('', 'receive'), sent: q.network('', 'transmit') }),
];

const restarts = (q: Queries) => figure('Restarts', 'short', q.restarts(''), { limits: [1, 10] });
const stuckPods = (q: Queries) =>
  figure('Pending or failed', 'short', q.pods('', 'Pending|Failed|Unknown'), { limits: [1, 10] });

const common = { tags: ['kubernetes'], needs: { series: 'kube_pod_info' } };
// Without the label, this variable is empty, and `cluster=""` matches all series.
const clusterVariable = labelVariable('cluster', 'kube_pod_info');
const namespaceVariable = labelVariable('namespace', 'kube_pod_info{cluster="$cluster"}');

/** A silent cluster stays in the table while the range has one of its samples. */
function allClusters() {
  const count = (each: string, values: string) => `sum by (cluster) (max by (cluster, ${each}) (${values}))`;
  const pods = (phases: string) => count('namespace, pod', `kube_pod_status_phase{phase=~"${phases}"}`);
  const newest = 'max by (cluster) (timestamp(kube_node_info))';
  const columns = {
    'Since the last sample': ['s', `time() - (${newest} or max_over_time(${newest}[$__range:4m]))`],
    Nodes: ['short', count('node', 'kube_node_info')],
    'Nodes not ready': ['short', count('node', '1 - kube_node_status_condition{condition="Ready", status="true"}')],
    'Running pods': ['short', pods('Running')],
    'Pending or failed': ['short', pods('Pending|Failed|Unknown')],
  } as const;
  return dashboard({
    ...{ ...common, uid: 'builtin-kubernetes-all-clusters', title: 'Kubernetes: all clusters' },
    needs: { series: 'kube_node_info{cluster!=""}' },
    variables: [],
    lines: [
      [table('Clusters', 'cluster', columns, '/d/builtin-kubernetes-cluster?var-cluster=${__value.text}')],
      [
        chart('Targets that are up', 'short', { '{{cluster}}': 'sum by (cluster) (up)' }),
        chart(
          'Firing alerts',
          'short',
          { '{{cluster}}': 'count by (cluster) (ALERTS{alertstate="firing", cluster!=""})' },
          { noValue: 'None' },
        ),
      ],
    ],
  });
}

function cluster() {
  const q = queriesOf('cluster="$cluster"');
  const ready = `max by (node) (${q.of('kube_node_status_condition', ', condition="Ready", status="true"')})`;
  const requested = (resource: string) =>
    `${q.requests('', resource)} / sum(max by (node) (${q.of('kube_node_status_allocatable', `, resource="${resource}"`)}))`;
  const link = '/d/builtin-kubernetes-namespace?var-cluster=${cluster}&var-namespace=${__value.text}';
  return dashboard({
    ...{ ...common, uid: 'builtin-kubernetes-cluster', title: 'Kubernetes: cluster' },
    variables: [clusterVariable],
    lines: [
      [
        figure('Nodes not ready', 'short', `sum(1 - ${ready})`, { limits: [1, 1] }),
        figure('Running pods', 'short', q.pods('', 'Running')),
        stuckPods(q),
        restarts(q),
        figure('CPU requested', 'percentunit', requested('cpu'), { limits: [0.8, 0.95] }),
        figure('Memory requested', 'percentunit', requested('memory'), { limits: [0.8, 0.95] }),
      ],
      usageCharts(q, 'namespace'),
      [
        table(
          'Namespaces',
          'namespace',
          { Pods: ['short', q.pods('namespace', 'Running')], ...resourceColumns(q, 'namespace') },
          link,
        ),
      ],
      problemCharts(q, 'namespace'),
    ],
  });
}

/** The Collector names these labels after OpenTelemetry's attributes, and other shippers of logs as Prometheus does. */
const linesOf = (...labels: readonly (readonly [string, string])[]) =>
  ['{service_name=~".+"}', ...labels.map(([name, value]) => `k8s_${name}_name="${value}" or ${name}="${value}"`)].join(
    ' | ',
  );

/** Lines may lack the cluster's name although series have it. Without a name in the series, all lines match. */
const inCluster = 'k8s_cluster_name="$cluster" or cluster="$cluster" or k8s_cluster_name=""';

function namespace() {
  const q = queriesOf('cluster="$cluster", namespace="$namespace"');
  const missing = (kind: string, wanted: string, ready: string) =>
    `max by (${kind}) (${q.of(`kube_${kind}_${wanted}`)}) - max by (${kind}) (${q.of(`kube_${kind}_${ready}`)})`;
  const link = '/d/builtin-kubernetes-pod?var-cluster=${cluster}&var-namespace=${namespace}&var-pod=${__value.text}';
  return dashboard({
    ...{ ...common, uid: 'builtin-kubernetes-namespace', title: 'Kubernetes: namespace' },
    variables: [clusterVariable, namespaceVariable],
    lines: [
      [
        figure('Running pods', 'short', q.pods('', 'Running')),
        stuckPods(q),
        restarts(q),
        figure('CPU, in cores', 'short', q.cpu('')),
        figure('Memory', 'bytes', q.memory('')),
        figure('Memory requests', 'bytes', q.requests('', 'memory')),
      ],
      usageCharts(q, 'pod'),
      [table('Pods', 'pod', resourceColumns(q, 'pod'), link)],
      problemCharts(q, 'pod'),
      [
        chart('Replicas not ready', 'short', {
          '{{deployment}}': missing('deployment', 'spec_replicas', 'status_replicas_available'),
          '{{statefulset}}': missing('statefulset', 'replicas', 'status_replicas_ready'),
          '{{daemonset}}': missing('daemonset', 'status_desired_number_scheduled', 'status_number_ready'),
        }),
        chart(
          'Volumes in use',
          'percentunit',
          {
            '{{persistentvolumeclaim}}': `max by (persistentvolumeclaim) (${q.of('kubelet_volume_stats_used_bytes')} / ${q.of('kubelet_volume_stats_capacity_bytes')})`,
          },
          { noValue: 'No volumes' },
        ),
      ],
    ],
  });
}

function pod() {
  const q = queriesOf('cluster="$cluster", namespace="$namespace", pod="$pod"');
  const withBounds = (used: string, resource: string) => ({
    '{{container}}': used,
    '{{container}} request': q.requests('container', resource),
    '{{container}} limit': q.limits('container', resource),
  });
  return dashboard({
    ...{ ...common, uid: 'builtin-kubernetes-pod', title: 'Kubernetes: pod' },
    variables: [
      clusterVariable,
      namespaceVariable,
      labelVariable('pod', 'kube_pod_info{cluster="$cluster", namespace="$namespace"}'),
    ],
    lines: [
      [
        figure(
          'Containers not ready',
          'short',
          `sum(1 - max by (container) (${q.of('kube_pod_container_status_ready')}))`,
          { limits: [1, 1] },
        ),
        restarts(q),
        figure(
          'Memory, of its limit',
          'percentunit',
          `max(${q.memory('container')} / ${q.limits('container', 'memory')})`,
          { limits: [0.8, 0.95], noValue: 'No limit' },
        ),
        figure('Age', 's', `time() - max(${q.of('kube_pod_start_time')})`),
      ],
      [
        chart('CPU, in cores', 'short', withBounds(q.cpu('container'), 'cpu')),
        chart(
          'Throttled periods',
          'percentunit',
          { '{{container}}': q.throttled('container') },
          { noValue: 'No CPU limit' },
        ),
        chart('Memory', 'bytes', withBounds(q.memory('container'), 'memory')),
      ],
      problemCharts(q, 'container'),
      [logs('Logs', `${linesOf(['namespace', '$namespace'], ['pod', '$pod'])} | ${inCluster}`)],
    ],
  });
}

export const kubernetes = [allClusters(), cluster(), namespace(), pod()];
