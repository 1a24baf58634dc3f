import { createHash, randomBytes } from 'node:crypto';
import { ApiException, AppsV1Api, CoreV1Api, KubeConfig, type V1Deployment, type V1Pod } from '@kubernetes/client-node';
import { PermanentError, type StepContext, type StepSpec } from '@signaldb/pipeline';
import { pause, within } from '@signaldb/runtime/async';
import {
  type Contact,
  componentEnv,
  containerPortOf,
  defaultHealthPort,
  healthUrlOf,
  hostPort,
  type Instance,
  type Launched,
} from './launched.ts';
import type { OwnPod } from './own-pod.ts';
import { dnsLabel, podSpecOf } from './pod-spec.ts';

const ownerLabel = 'signaldb.io/runner-pod';
const stepLabel = 'signaldb.io/step';
const workloadLabel = 'signaldb.io/workload';
const callTimeoutMs = 10_000;
const listIntervalMs = 2000;

function inCluster(): KubeConfig {
  const config = new KubeConfig();
  config.loadFromCluster();
  return config;
}

const call = <T>(action: () => Promise<T>): Promise<T> =>
  within(callTimeoutMs, 'the Kubernetes API', action).catch((error) => {
    if (!(error instanceof ApiException)) throw error;
    const reason = /"message":\s*"((?:\\.|[^"\\])*)"/.exec(String(error.body))?.[1]?.replaceAll('\\"', '"');
    const message = `Kubernetes answered ${error.code}: ${reason ?? error.message}`;
    throw error.code === 400 || error.code === 422 ? new PermanentError(message) : new Error(message);
  });

/** Removes the workloads that an earlier process in this pod has left. */
export async function removeOwnWorkloads(own: OwnPod, config = inCluster()): Promise<void> {
  const request = { namespace: own.namespace, labelSelector: `${ownerLabel}=${own.uid}` };
  await call(() => config.makeApiClient(AppsV1Api).deleteCollectionNamespacedDeployment(request));
}

interface WorkloadOptions {
  readonly context: StepContext;
  readonly contact: Contact;
  readonly own: OwnPod;
  readonly config?: KubeConfig;
}

/**
 * Runs a step with an `image` as a Deployment. The runner's pod owns it, so Kubernetes removes it with that pod. It
 * needs no Service, since the runner lists the pods and calls each of them.
 */
export async function launchWorkload(step: StepSpec, options: WorkloadOptions): Promise<Launched> {
  const { context, contact, own, config = inCluster() } = options;
  const { namespace } = own;
  const [apps, core] = [config.makeApiClient(AppsV1Api), config.makeApiClient(CoreV1Api)];
  const name = `${dnsLabel(`${context.pipeline.name}-${step.id}`, 36)}-${randomBytes(4).toString('hex')}`;
  const stepKey = JSON.stringify([own.release, context.tenant, context.pipeline.name, step.id]);
  const labels = {
    'app.kubernetes.io/managed-by': 'signaldb-runner',
    'signaldb.io/release': own.release,
    [ownerLabel]: own.uid,
    [stepLabel]: createHash('sha256').update(stepKey).digest('hex').slice(0, 32),
    [workloadLabel]: name,
  };
  const body: V1Deployment = {
    metadata: { name, labels, ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: own.name, uid: own.uid }] },
    spec: {
      replicas: step.replicas,
      selector: { matchLabels: { [workloadLabel]: name } },
      template: { metadata: { labels }, spec: podSpecOf(step, componentEnv(step, contact)) },
    },
  };
  const selecting = (label: typeof stepLabel | typeof workloadLabel) => ({
    namespace,
    labelSelector: `${label}=${labels[label]}`,
  });
  // A runner that has lost the pipeline may have left this step's workload.
  await call(() => apps.deleteCollectionNamespacedDeployment(selecting(stepLabel)));
  await call(() => apps.createNamespacedDeployment({ namespace, body }));
  context.logger.info({ deployment: name }, 'workload created');

  const stop = new AbortController();
  let instances = new Map<string, Instance>();
  let problem: string | undefined;
  let failure: Error | undefined;

  function instanceOf(ip: string): Instance {
    return {
      address: hostPort(ip, containerPortOf(step)),
      healthUrl: healthUrlOf(step, ip, step.healthPort ?? defaultHealthPort),
    };
  }

  async function list(): Promise<void> {
    const { items } = await call(() => core.listNamespacedPod(selecting(workloadLabel)));
    const found = new Map<string, Instance>();
    for (const { metadata, status } of items) {
      const [container] = status?.containerStatuses ?? [];
      if (!metadata || metadata.deletionTimestamp || !status?.podIP || !container?.state?.running) continue;
      const key = `${metadata.uid} ${container.restartCount}`;
      found.set(key, instances.get(key) ?? instanceOf(status.podIP));
    }
    if (step.restartPolicy === 'never' && [...instances.keys()].some((key) => !found.has(key)))
      failure = new Error(`a pod of the Deployment ${name} has ended`);
    instances = found;
    problem =
      items.length === 0
        ? `the Deployment ${name} has no pods; kubectl describe shows why`
        : items.map(problemOf).find(Boolean);
  }

  const listing = (async () => {
    for (; !stop.signal.aborted; await pause(instances.size < step.replicas ? 500 : listIntervalMs, stop.signal))
      await list().catch((error: Error) => {
        problem = error.message;
      });
  })();
  return {
    startMsMax: 300_000,
    instances() {
      if (failure) throw failure;
      return [...instances.values()];
    },
    problem: () => problem,
    async close() {
      stop.abort();
      await listing;
      await call(() => apps.deleteCollectionNamespacedDeployment(selecting(workloadLabel))).catch((error: Error) =>
        context.logger.warn({ deployment: name, reason: error.message }, "a workload couldn't be removed; delete it"),
      );
    },
  };
}

function problemOf({ metadata, status }: V1Pod): string | undefined {
  const cause =
    status?.containerStatuses?.[0]?.state?.waiting ??
    status?.conditions?.find((condition) => condition.status === 'False');
  return cause && `pod ${metadata?.name}: ${[cause.reason, cause.message].filter(Boolean).join(': ')}`;
}
