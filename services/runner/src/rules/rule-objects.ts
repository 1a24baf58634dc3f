// Keeps the groups of Kubernetes' PrometheusRule objects in the control plane's state. A watch only says when to list
// the objects again, and only a complete list changes rules. So a lost event or an unavailable API deletes nothing, and
// runners that race each other end with the same state.
import { resolve } from 'node:path';
import { defaultTenant, isTenant } from '@signaldb/access';
import { GrpcError, Status } from '@signaldb/grpc';
import type { RuleGroupRecord, RuleGroupsChange, RuleStore } from '@signaldb/protocol';
import { callerDir } from '@signaldb/runtime';
import { aborted, createBackoff, orAborted, pause } from '@signaldb/runtime/async';
import type { RulesConfig } from './config.ts';
import type { RuleObject } from './kubernetes-api.ts';
import type { RulesHost } from './rules-host.ts';

const source = 'kubernetes';
const tenantAnnotation = 'signaldb/tenant';
/** A release changes many objects at once. The pause gathers their events. */
const gatherMs = 1000;
/** Objects are listed this often without an event, in case a watch hangs or the state was restored from a backup. */
const listEveryMs = 300_000;
const beyondLimits: readonly number[] = [
  Status.FAILED_PRECONDITION,
  Status.INVALID_ARGUMENT,
  Status.RESOURCE_EXHAUSTED,
];

/** The namespace of a stored group is the object's `namespace/name`. */
const keyOf = ({ metadata }: RuleObject) => `${metadata.namespace}/${metadata.name}`;
const isIn = (scope: string, group: RuleGroupRecord) => scope === '*' || group.namespace.startsWith(`${scope}/`);
const storedGroups = async (store: RuleStore) => (await store.list()).filter((group) => group.source === source);

async function remove(store: RuleStore, groups: readonly RuleGroupRecord[]): Promise<void> {
  for (const [tenant, own] of Map.groupBy(groups, (group) => group.tenant))
    await store.change({ tenant, remove: own, put: [] });
}

/** Rules read their tenant's data. So the operator chooses it, or leaves it to the objects of a namespace with `*`. */
function allowedTenant({ kubernetesTenants: tenants }: RulesConfig, { metadata: { namespace } }: RuleObject): string {
  return tenants[Object.hasOwn(tenants, namespace) ? namespace : '*'] ?? defaultTenant;
}

/** Returns an object's groups, or why it is rejected. */
async function readObject(object: RuleObject, allowed: string): Promise<Omit<RuleGroupsChange, 'remove'> | string> {
  const tenant = object.metadata.annotations?.[tenantAnnotation] ?? (allowed === '*' ? defaultTenant : allowed);
  if (!isTenant(tenant)) return `the annotation ${tenantAnnotation} is not a valid name of a tenant`;
  if (allowed !== '*' && tenant !== allowed)
    return `its namespace belongs to the tenant "${allowed}", not "${tenant}"; remove the annotation ${tenantAnnotation}, or change rules.kubernetesTenants`;
  const { readRules, RuleFileError } = await import('@signaldb/rules');
  const text = JSON.stringify({ kind: 'PrometheusRule', spec: object.spec }, null, 1);
  try {
    const put = readRules(text).map(({ definition }) => ({
      source,
      namespace: keyOf(object),
      name: definition.written.name,
      definition: JSON.stringify(definition),
      rules: definition.languages.length,
    }));
    return { tenant, put };
  } catch (error) {
    if (!(error instanceof RuleFileError)) throw error;
    // The author has never seen these lines, so their content says more than their number.
    const lines = text.split('\n');
    return error.problems
      .map(({ message, line = 1 }) => `${message} (${lines[line - 1]?.trim().slice(0, 200)})`)
      .join('\n');
  }
}

/** Returns why the object is rejected, if it is. @throws GrpcError if the control plane is unavailable */
async function storeObject({ host, config }: RulesHost, object: RuleObject, stored: readonly RuleGroupRecord[]) {
  const store = host.controlPlane.rules;
  const allowed = allowedTenant(config, object);
  const read = await readObject(object, allowed);
  let problem = typeof read === 'string' ? read : undefined;
  if (typeof read !== 'string') {
    await store.change({ ...read, remove: [{ source, namespace: keyOf(object) }] }).catch((error) => {
      if (!(error instanceof GrpcError && beyondLimits.includes(error.code))) throw error;
      problem = error.details;
    });
  }
  // The previous rules of a rejected object stay, but only in a tenant that its namespace may still use.
  const kept = typeof read === 'string' || problem ? allowed : read.tenant;
  await remove(store, kept === '*' ? [] : stored.filter(({ tenant }) => tenant !== kept));
  return problem;
}

/** Follows the objects of one namespace, or of all for `*`, until `closing` aborts. */
async function follow(scope: string, rules: RulesHost, closing: AbortSignal): Promise<void> {
  const { host, config, logger, metrics } = rules;
  const kubeconfig = config.kubeconfig && resolve(callerDir(), config.kubeconfig);
  const backoff = createBackoff({ firstMs: 1000, maxMs: 30_000 });
  let known = new Map<string, { readonly stamp: string; readonly problem: string | undefined }>();
  let failure: string | undefined;

  async function synchronise(): Promise<void> {
    const api = (await import('./kubernetes-api.ts')).ruleObjectsApi(kubeconfig, scope, config.kubernetesSelector);
    // The state is read first, so that a group that another runner adds meanwhile doesn't seem deleted.
    const groups = (await storedGroups(host.controlPlane.rules)).filter((group) => isIn(scope, group));
    const stored = Map.groupBy(groups, ({ namespace }) => namespace);
    const { items, resourceVersion } = await api.list();
    const listed = new Set(items.map(keyOf));
    const gone = groups.filter(({ namespace }) => !listed.has(namespace));
    await remove(host.controlPlane.rules, gone);
    const next: typeof known = new Map();
    for (const object of items) {
      closing.throwIfAborted();
      const key = keyOf(object);
      const [before, own = []] = [known.get(key), stored.get(key)];
      // The groups' versions show a change by another runner, which may have stored an older copy.
      const stamp = [object.metadata.resourceVersion, ...own.map(({ version }) => version)].join();
      const isStored = before?.stamp === stamp && !before.problem;
      const problem = isStored ? undefined : await storeObject(rules, object, own);
      if (problem && problem !== before?.problem)
        logger.error({ object: key, reason: problem }, 'a PrometheusRule is rejected, and its previous rules go on');
      next.set(key, { stamp, problem });
    }
    if (next.size !== known.size) logger.info({ scope, objects: next.size }, 'loaded PrometheusRule objects');
    known = next;
    metrics.objectErrors.set({ scope }, [...known.values()].filter(({ problem }) => problem).length);
    await api.changed(resourceVersion, AbortSignal.any([closing, AbortSignal.timeout(listEveryMs)]));
  }

  metrics.watchFailures.inc({ scope }, 0);
  while (!closing.aborted) {
    try {
      await orAborted(synchronise(), closing);
      failure = undefined;
      backoff.reset();
      await pause(gatherMs, closing);
    } catch (error) {
      if (closing.aborted) return;
      const { message: reason } = error as Error;
      if (reason !== failure)
        logger.warn({ scope, reason }, 'cannot follow PrometheusRule objects, will keep trying; their rules go on');
      failure = reason;
      metrics.watchFailures.inc({ scope });
      await backoff.wait(closing);
    }
  }
}

/** Also removes the rules of namespaces that the settings don't name. With a watch, resolves after `closing` has aborted. */
export async function watchRuleObjects(rules: RulesHost, closing: AbortSignal): Promise<void> {
  const { host, config } = rules;
  const scopes = config.kubernetesNamespaces.includes('*') ? ['*'] : [...new Set(config.kubernetesNamespaces)];
  async function removeUnwatched(): Promise<boolean> {
    const groups = await storedGroups(host.controlPlane.rules);
    const unwatched = groups.filter((group) => !scopes.some((scope) => isIn(scope, group)));
    await remove(host.controlPlane.rules, unwatched);
    return true;
  }
  await Promise.race([host.membership.ready, aborted(closing)]);
  while (!closing.aborted && !(await orAborted(removeUnwatched(), closing).catch(() => false)))
    await pause(1000, closing);
  await Promise.all(scopes.map((scope) => follow(scope, rules, closing)));
}
