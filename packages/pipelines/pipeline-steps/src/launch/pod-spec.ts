import type { V1EnvVar, V1PodSpec, V1Volume, V1VolumeMount } from '@kubernetes/client-node';
import { PermanentError, type StepSpec } from '@signaldb/pipeline';
import { containerPortOf, defaultHealthPort } from './launched.ts';

/** A step may use only the Secrets and claims that are meant for pipelines. The cluster's own are in the same namespace. */
const sharedPrefix = 'pipeline-';

/** A name that Kubernetes and Compose accept. */
export const dnsLabel = (text: string, charsMax = 63): string =>
  text
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, charsMax)
    .replace(/^-|-$/g, '');

/** Kubernetes replaces `$(NAME)` in values and arguments, unless the dollar sign is doubled. */
const verbatim = (text: string): string => text.replace(/\$(?=[$(])/g, '$$$$');

export const podSecurity = {
  runAsNonRoot: true,
  runAsUser: 1000,
  runAsGroup: 1000,
  fsGroup: 1000,
  seccompProfile: { type: 'RuntimeDefault' },
};

/** The pod of a step with an `image`. It meets the Pod Security Standard "restricted", and has no access to the API. */
export function podSpecOf(step: StepSpec, env: Readonly<Record<string, string>>): V1PodSpec {
  const port = containerPortOf(step);
  const mounts = mountsOf(step);
  const values = { PORT: `:${port}`, HEALTH_PORT: String(step.healthPort ?? defaultHealthPort), ...env };
  const variables: V1EnvVar[] = [
    { name: 'COMPONENT_ID', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
    ...Object.entries(values).map(([name, value]) => ({ name, value: verbatim(value) })),
    ...step.secrets.flatMap(({ name, key, env }) =>
      env ? [{ name: env, valueFrom: { secretKeyRef: { name: shared(name, 'Secret'), key: key ?? env } } }] : [],
    ),
  ];
  return {
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: 5,
    securityContext: podSecurity,
    containers: [
      {
        name: 'component',
        image: step.image ?? '',
        ...(step.command.length > 0 && { command: [...step.command] }),
        ...(step.args.length > 0 && { args: [...step.args] }),
        env: variables,
        ports: [...new Set([port, ...step.ports.map(({ containerPort }) => containerPort)])].map((containerPort) => ({
          containerPort,
        })),
        ...(step.healthCheck && {
          livenessProbe: {
            httpGet: { path: step.healthCheck, port: step.healthPort ?? defaultHealthPort },
            initialDelaySeconds: 30,
            timeoutSeconds: 5,
          },
        }),
        resources: { requests: { ...step.resources.requests }, limits: { ...step.resources.limits } },
        securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
        volumeMounts: mounts.map(({ mount }) => mount),
      },
    ],
    volumes: mounts.map(({ volume }) => volume),
  };
}

function mountsOf({ volumes, secrets }: StepSpec): { volume: V1Volume; mount: V1VolumeMount }[] {
  const ofVolumes = volumes.map(({ name: claim, hostPath, mountPath, readOnly }, i) => {
    if (hostPath)
      throw new PermanentError(
        `a pod can't mount ${hostPath} of its node. Name a claim that begins with "${sharedPrefix}"`,
      );
    const source = claim ? { persistentVolumeClaim: { claimName: shared(claim, 'claim') } } : { emptyDir: {} };
    return { volume: { name: `volume-${i}`, ...source }, mount: { name: `volume-${i}`, mountPath, readOnly } };
  });
  const ofSecrets = secrets.flatMap(({ name, key, mountPath }, i) => {
    if (!mountPath) return [];
    const volume = { name: `secret-${i}`, secret: { secretName: shared(name, 'Secret') } };
    return [{ volume, mount: { name: volume.name, mountPath, readOnly: true, ...(key && { subPath: key }) } }];
  });
  return [...ofVolumes, ...ofSecrets];
}

function shared(name: string, kind: string): string {
  if (name.startsWith(sharedPrefix)) return name;
  throw new PermanentError(`a step can't use the ${kind} "${name}". Its name has to begin with "${sharedPrefix}"`);
}
