/** The part of a Kubernetes node that says which program runs its cluster. */
export interface ClusterNode {
  readonly metadata: { readonly labels?: Readonly<Record<string, string>> };
  readonly spec: { readonly providerID?: string };
}

/**
 * The command that loads an image archive, its last argument, into the nodes of kind, minikube, k3d or Docker Desktop.
 * Undefined for other clusters. The node is read, because a context can have any name.
 */
export function loadCommand({ metadata, spec: { providerID = '' } }: ClusterNode): string[] | undefined {
  const kind = /^kind:\/\/[^/]+\/([^/]+)\//.exec(providerID)?.[1];
  if (kind) return ['kind', 'load', 'image-archive', '--name', kind];
  const k3d = /^k3s:\/\/k3d-(.+)-server-\d+$/.exec(providerID)?.[1];
  if (k3d) return ['k3d', 'image', 'import', '--cluster', k3d];
  // Docker Desktop's kubeadm cluster uses the images of its Docker engine.
  if (metadata.labels?.['kubernetes.io/hostname'] === 'docker-desktop') return ['docker', 'load', '--input'];
  const minikube = metadata.labels?.['minikube.k8s.io/name'];
  return minikube ? ['minikube', 'image', 'load', '--profile', minikube] : undefined;
}
