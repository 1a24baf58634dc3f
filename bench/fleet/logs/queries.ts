// What people ask of a cluster's logs. Each round asks for another pod, workload or namespace, or with another filter.
import type { LogRequest } from '../../logs/ask.ts';
import { cluster, rareWord, workloads } from './lines.ts';

function namesAt(rank: number) {
  const { firstSlot, container } = workloads[rank]!;
  return { ...cluster.namesOf(firstSlot + 3, 0), container };
}

/** A selector in both languages. The keys are the X of `k8s.X.name`. */
function selectorOf(labels: Readonly<Record<string, string>>): [logql: string, logsql: string] {
  const logsql = `{${Object.entries(labels).map(([name, value]) => `k8s.${name}.name="${value}"`)}}`;
  return [logsql.replace(/k8s\.(\w+)\.name/g, 'k8s_$1_name'), logsql];
}

/** The selected streams, with `$` for their selector. */
function of(labels: Readonly<Record<string, string>>, kind: LogRequest['kind'], logql = '$', logsql = '$'): LogRequest {
  const [own, peer] = selectorOf(labels);
  const selector = /\$(?!\w)/g;
  return { kind, logql: logql.replace(selector, own), logsql: logsql.replace(selector, peer), limit: 100 };
}

const all = { cluster: 'production' };

export function queriesOf(round: number): Record<string, LogRequest> {
  // All three have lines in JSON.
  const [loud, middling, quiet] = [namesAt(3 + 3 * round), namesAt(30 + 3 * round), namesAt(150 + 3 * round)];
  const namespace = { namespace: loud.namespace };
  const word = [rareWord, 'was quarantined', 'quarantined after', 'message was'][round % 4]!;
  const common = ['deadline exceeded', 'connection refused', 'slow query', 'retrying'][round % 4]!;
  return {
    "a loud pod's newest lines": of({ namespace: loud.namespace, pod: loud.pod }, 'lines'),
    "a quiet pod's newest lines": of({ pod: quiet.pod }, 'lines'),
    "a deployment's newest errors": of({ deployment: middling.job }, 'lines', '$ |= "error"', '$ error'),
    "a namespace's newest 1,000 lines": { ...of({ namespace: middling.namespace }, 'lines'), limit: 1000 },
    'the newest lines of all': { ...of(all, 'lines'), limit: 100 + round },
    "a namespace's errors by workload": of(
      namespace,
      'steps',
      'sum by (k8s_deployment_name) (count_over_time($ |~ "(?i)error" [$step]))',
      '$ i(error) | stats by (k8s.deployment.name) count()',
    ),
    'the same by detected level': of(
      { namespace: middling.namespace },
      'steps',
      'sum by (k8s_deployment_name) (count_over_time($ | detected_level="error" [$step]))',
      '$ error | stats by (k8s.deployment.name) count()',
    ),
    "a workload's lines by status after `json`": of(
      { deployment: middling.job, container: middling.container },
      'steps',
      'sum by (status) (count_over_time($ | json | status != "" [$step]))',
      '$ | unpack_json fields (status) | status:* | stats by (status) count()',
    ),
    "a namespace's lines by pod": of(
      namespace,
      'steps',
      'sum by (k8s_pod_name) (count_over_time($ [$step]))',
      '$ | stats by (k8s.pod.name) count()',
    ),
    'a rare word in all namespaces': of(all, 'lines', `$ |= "${word}"`, `$ "${word}"`),
    'a common phrase in all namespaces': of(all, 'lines', `$ |= "${common}"`, `$ "${common}"`),
    'lines by namespace': of(
      all,
      'steps',
      'sum by (k8s_namespace_name) (count_over_time($ [$step]))',
      '$ | stats by (k8s.namespace.name) count()',
    ),
    'the loudest pods': of(
      all,
      'top',
      `topk(${10 + round}, sum by (k8s_pod_name) (count_over_time($ [$range])))`,
      `$ | stats by (k8s.pod.name) count() n | first ${10 + round} by (n desc)`,
    ),
    'the values of `namespace`': { kind: 'values', logql: '', logsql: '*', label: 'k8s.namespace.name' },
    'the values of `pod`': { kind: 'values', logql: '', logsql: '*', label: 'k8s.pod.name' },
    'the values of `pod` in a namespace': { ...of({ namespace: quiet.namespace }, 'values'), label: 'k8s.pod.name' },
    "a namespace's streams": of({ namespace: middling.namespace }, 'streams'),
  };
}

/** The namespace that a tail follows. */
export const tailed = namesAt(20).namespace;
export const tailSelectors = selectorOf({ namespace: tailed });
