// Follows Kubernetes objects. A watch only says when to list the objects again, and only a complete list changes the
// state. So a lost event or an unavailable API deletes nothing, and runners that race each other end with the same state.
import { resolve } from 'node:path';
import { defaultTenant, isTenant } from '@signaldb/access';
import { callerDir, type Logger, type Metrics } from '@signaldb/runtime';
import { aborted, createBackoff, orAborted, pause, succeeds } from '@signaldb/runtime/async';
import type { RunnerHost } from '../host.ts';
import type { KubernetesObject, ObjectKind } from './kubernetes-api.ts';

interface WatchSettings {
  readonly kubernetesNamespaces: readonly string[];
  readonly kubernetesSelector?: string | undefined;
  readonly kubernetesTenants: Readonly<Record<string, string>>;
  readonly kubeconfig?: string | undefined;
}

/** `Stored` is what objects bring into the control plane's state. A scope is a namespace, or `*` for all. */
export interface ObjectWatch<Stored> {
  readonly kind: ObjectKind;
  readonly config: WatchSettings;
  readonly membership: RunnerHost['membership'];
  readonly logger: Logger;
  /** Logged when attempts begin to fail, or fail for another reason. */
  readonly failureMessage: string;
  readonly failures: ReturnType<Metrics['counter']>;
  /** Returns a test for the objects to leave out. Its result may change without an event of these objects. */
  readonly findSkipped?: (kubeconfig: string | undefined) => Promise<(object: KubernetesObject) => boolean>;
  /** Describes what else the stored entries depend on. The objects are listed again when it changes. */
  readonly inputs?: () => string;
  stored(): Promise<readonly Stored[]>;
  /** A name that begins with the key of the entry's object. */
  originOf(entry: Stored): string;
  remove(entries: readonly Stored[]): Promise<void>;
  /** Creates the function that brings a scope's entries in line with its objects. */
  synchroniser(scope: string): (stored: readonly Stored[], objects: readonly KubernetesObject[]) => Promise<void>;
}

const tenantAnnotation = 'signaldb/tenant';
/** A release changes many objects at once. The pause gathers their events. */
const gatherMs = 1000;
/** Objects are listed this often without an event, in case a watch hangs or the state was restored from a backup. */
const listEveryMs = 300_000;
const findSkippedEveryMs = 20_000;

export const keyOf = ({ metadata }: KubernetesObject): string => `${metadata.namespace}/${metadata.name}`;

/** Whether a name that begins with an object's key belongs to a scope. */
const isInScope = (scope: string, key: string): boolean => scope === '*' || key.startsWith(`${scope}/`);

/**
 * The operator chooses the tenant of a namespace, which is `allowed`, or leaves it to its objects with `*`. `problem` is
 * set if the object asks for a tenant that it can't have.
 */
export function tenantOf({ metadata }: KubernetesObject, { kubernetesTenants }: WatchSettings, section: string) {
  const { namespace, annotations } = metadata;
  const allowed = kubernetesTenants[Object.hasOwn(kubernetesTenants, namespace) ? namespace : '*'] ?? defaultTenant;
  const tenant = annotations?.[tenantAnnotation] ?? (allowed === '*' ? defaultTenant : allowed);
  let problem: string | undefined;
  if (!isTenant(tenant)) problem = `the annotation ${tenantAnnotation} is not a valid name of a tenant`;
  else if (allowed !== '*' && tenant !== allowed)
    problem = `its namespace belongs to the tenant "${allowed}", not "${tenant}"; remove the annotation ${tenantAnnotation}, or change ${section}.kubernetesTenants`;
  return { allowed, tenant, problem };
}

async function follow<Stored>(scope: string, watch: ObjectWatch<Stored>, closing: AbortSignal): Promise<void> {
  const { kind, config, logger, failures } = watch;
  const kubeconfig = config.kubeconfig && resolve(callerDir(), config.kubeconfig);
  const backoff = createBackoff({ firstMs: 1000, maxMs: 30_000 });
  const store = watch.synchroniser(scope);
  let failure: string | undefined;
  failures.inc({ scope }, 0);

  async function synchronise(): Promise<void> {
    const api = (await import('./kubernetes-api.ts')).objectsApi(kind, kubeconfig, scope, config.kubernetesSelector);
    const inputs = watch.inputs?.();
    // The state is read first, so that an entry that another runner adds meanwhile doesn't seem deleted.
    const stored = (await watch.stored()).filter((entry) => isInScope(scope, watch.originOf(entry)));
    const { items, resourceVersion } = await api.list();
    const isSkipped = await watch.findSkipped?.(kubeconfig);
    await store(
      stored,
      items.filter((object) => !isSkipped?.(object)),
    );
    const timeout = AbortSignal.timeout(isSkipped ? findSkippedEveryMs : listEveryMs);
    const outdated = new AbortController();
    using _ = setInterval(() => watch.inputs?.() !== inputs && outdated.abort(), gatherMs).unref();
    await api.changed(resourceVersion, AbortSignal.any([closing, timeout, outdated.signal]));
  }

  while (!closing.aborted) {
    try {
      await orAborted(synchronise(), closing);
      failure = undefined;
      backoff.reset();
      await pause(gatherMs, closing);
    } catch (error) {
      if (closing.aborted) return;
      const { message: reason } = error as Error;
      if (reason !== failure) logger.warn({ scope, reason }, watch.failureMessage);
      failures.inc({ scope });
      failure = reason;
      await backoff.wait(closing);
    }
  }
}

/** Also removes the entries of other namespaces. If the settings name one, this resolves after `closing` has aborted. */
export async function watchObjects<Stored>(watch: ObjectWatch<Stored>, closing: AbortSignal): Promise<void> {
  const { kubernetesNamespaces } = watch.config;
  const scopes = kubernetesNamespaces.includes('*') ? ['*'] : [...new Set(kubernetesNamespaces)];
  const isUnwatched = (entry: Stored) => !scopes.some((scope) => isInScope(scope, watch.originOf(entry)));
  const removeUnwatched = async () => watch.remove((await watch.stored()).filter(isUnwatched));
  await Promise.race([watch.membership.ready, aborted(closing)]);
  while (!closing.aborted && !(await succeeds(orAborted(removeUnwatched(), closing)))) await pause(1000, closing);
  await Promise.all(scopes.map((scope) => follow(scope, watch, closing)));
}
