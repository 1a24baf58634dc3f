// Finds the objects of the Prometheus operator that nothing acts on. Their owners would otherwise get no error.
import { resolve } from 'node:path';
import { type IgnoredObject, ignoredObjectFigures } from '@signaldb/protocol';
import type { RuleStorage } from '@signaldb/rules';
import { callerDir, type Metrics } from '@signaldb/runtime';
import { orAborted, pause } from '@signaldb/runtime/async';
import type { RunnerHost } from '../host.ts';
import type { KubernetesObject } from './kubernetes-api.ts';
import { monitorProblems } from './monitor-problems.ts';
import { findRuleEvaluators } from './rule-evaluators.ts';
import { keyOf, tenantOf } from './watch-objects.ts';

interface CheckOptions {
  readonly host: RunnerHost;
  /** The settings of the watch of PrometheusRule objects. */
  readonly rules: Parameters<typeof tenantOf>[1];
  readonly metrics: Metrics;
  /** Reads the tenant to which the chart's Collectors send. */
  openStorage(signal: AbortSignal): Pick<RuleStorage, 'query'>;
}

type Kind = RunnerHost['config']['kubernetesChecks'][number];
type ProblemOf = (object: KubernetesObject) => string | undefined;

const checkEveryMs = 60_000;
/** The time that the watch gets to store the rules of a new object. */
const storingMs = 5000;
/** At most this many objects of each kind are reported, because every heartbeat includes them. */
const reportedMax = 50;

async function ruleProblems({ host, rules }: CheckOptions, kubeconfig: string | undefined): Promise<ProblemOf> {
  const isEvaluatedElsewhere = await findRuleEvaluators(kubeconfig);
  const groups = await host.controlPlane.rules.list();
  const stored = new Set(groups.filter(({ source }) => source === 'kubernetes').map(({ namespace }) => namespace));
  return (object) => {
    const { labels, namespace } = object.metadata;
    const hasRules = (object.spec as { groups?: { rules?: unknown[] }[] } | undefined)?.groups?.some(
      (group) => group.rules?.length,
    );
    if (!hasRules || labels?.['signaldb/evaluate'] === 'false') return undefined;
    if (stored.has(keyOf(object)) || isEvaluatedElsewhere(object)) return undefined;
    return rules.kubernetesNamespaces.some((scope) => scope === '*' || scope === namespace)
      ? 'Nothing evaluates it. Either it is rejected, and the runner’s log says why, or rules.kubernetesSelector excludes it.'
      : 'Nothing evaluates it. Add its namespace to rules.kubernetesNamespaces, or to the chart’s rules.prometheusRules.namespaces.';
  };
}

async function routeProblems(kubeconfig: string | undefined): Promise<ProblemOf> {
  const { hasPods, listAll } = await import('./kubernetes-api.ts');
  for (const {
    metadata: { namespace, name },
  } of await listAll('Alertmanager', kubeconfig))
    if (await hasPods({ namespace, name: `alertmanager-${name}` }, kubeconfig)) return () => undefined;
  return () =>
    'No Alertmanager of the Prometheus operator runs. Move its routes and receivers into your Alertmanager’s configuration, and delete it.';
}

async function findIgnored(kind: Kind, options: CheckOptions, closing: AbortSignal): Promise<IgnoredObject[]> {
  const { host, rules } = options;
  const kubeconfig = rules.kubeconfig && resolve(callerDir(), rules.kubeconfig);
  const objects = await (await import('./kubernetes-api.ts')).listAll(kind, kubeconfig);
  if (objects.length === 0) return [];
  let problemOf: ProblemOf;
  if (kind === 'AlertmanagerConfig') problemOf = await routeProblems(kubeconfig);
  else if (kind === 'PrometheusRule') {
    await pause(storingMs, closing);
    closing.throwIfAborted();
    problemOf = await ruleProblems(options, kubeconfig);
  } else problemOf = await monitorProblems(kind, options.openStorage(closing), host.config);
  return objects.flatMap((object) => {
    const reason = problemOf(object);
    const { tenant, allowed, problem } = tenantOf(object, rules, 'rules');
    return reason ? [{ kind, name: keyOf(object), tenant: problem ? allowed : tenant, reason }] : [];
  });
}

const remark = (kind: Kind, reason: string): IgnoredObject => ({ kind, name: '*', tenant: '', reason });

/** Checks the kinds of `runner.kubernetesChecks` until it is closed. `figures` are for the runner's heartbeat. */
export function checkObjects(options: CheckOptions): { figures(): Record<string, number>; close(): Promise<void> } {
  const closing = new AbortController();
  const { signal } = closing;
  const found = new Map<Kind, readonly IgnoredObject[]>();
  options.metrics.gauge({
    name: 'signaldb_runner_ignored_objects',
    help: 'Kubernetes objects that nothing acts on. A kind that cannot be checked counts as one',
    labels: ['kind'],
    values: () => Array.from(found, ([kind, objects]) => [{ kind }, objects.length] as const),
  });
  const loops = Array.from(new Set(options.host.config.kubernetesChecks), async (kind) => {
    const failed = ({ message }: Error) => [remark(kind, `They cannot be checked: ${message}`)];
    for (; !signal.aborted; await pause(checkEveryMs, signal))
      found.set(kind, await orAborted(findIgnored(kind, options, signal), signal).catch(failed));
  });
  const reported = ([kind, objects]: [Kind, readonly IgnoredObject[]]) =>
    objects.length > reportedMax
      ? [...objects.slice(0, reportedMax), remark(kind, `Only ${reportedMax} of ${objects.length} are listed.`)]
      : objects;
  return {
    figures: () => ignoredObjectFigures([...found].flatMap(reported)),
    async close() {
      closing.abort();
      await Promise.all(loops);
    },
  };
}
