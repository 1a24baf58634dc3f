import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';

/** The most volumes that the tests claim, since a released one isn't used again. */
const volumeCount = 42;

/**
 * Folders that the cluster binds to claims, and a default storage class for them. All nodes have them, so that a volume
 * can follow its pod to another node, as network storage does. These are `local` volumes, because
 * Kubernetes gives a container's group no rights in `hostPath` ones.
 */
export async function createVolumes(dir: string): Promise<object[]> {
  const volumes: object[] = [];
  for (let number = 1; number <= volumeCount; number++) {
    const path = join(dir, 'volumes', String(number));
    await mkdir(path, { recursive: true });
    volumes.push(localVolume({ name: `local-${number}`, path, storageClassName: 'local' }));
  }
  return [
    {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name: 'local', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
      provisioner: 'kubernetes.io/no-provisioner',
      volumeBindingMode: 'WaitForFirstConsumer',
    },
    ...volumes,
  ];
}

/** A PersistentVolume for a directory. */
export function localVolume({
  name,
  path,
  storageClassName,
}: Record<'name' | 'path' | 'storageClassName', string>): object {
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name },
    spec: {
      capacity: { storage: '100Gi' },
      accessModes: ['ReadWriteOnce'],
      storageClassName,
      local: { path },
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/os', operator: 'In', values: ['linux'] }] }],
        },
      },
    },
  };
}
