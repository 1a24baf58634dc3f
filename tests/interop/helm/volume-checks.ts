import type { Manifest } from './manifest.ts';

/** The settings that limit the files of a service, in bytes. */
export interface FileLimits {
  readonly acceptor: { readonly logBytesMax: number; readonly copiesBytesMax: number };
  readonly writer: { readonly hotBytesMax: number };
  readonly querier: { readonly cacheBytesMax: number; readonly sqlSpillBytesMax: number };
}

/**
 * Finds volumes that are smaller than the files that a service may have, with a tenth more for other files. Kubernetes
 * evicts a pod whose files exceed the limit of an `emptyDir`.
 */
export function volumeFaults(manifests: readonly Manifest[], { acceptor, writer, querier }: FileLimits): string[] {
  const querierBytes = querier.cacheBytesMax + querier.sqlSpillBytesMax;
  const bytesMax: Readonly<Record<string, number>> = {
    acceptor: acceptor.logBytesMax + acceptor.copiesBytesMax,
    writer: writer.hotBytesMax,
    querier: querierBytes,
    single: acceptor.logBytesMax + writer.hotBytesMax + querierBytes,
  };
  return manifests.flatMap(({ kind, metadata, spec }) => {
    const needed = 1.1 * (bytesMax[metadata.labels?.['app.kubernetes.io/component'] ?? ''] ?? 0);
    if (kind !== 'StatefulSet' || needed === 0) return [];
    const isData = ({ name }: { readonly name: string }) => name === 'data';
    const size: string =
      spec.template.spec.volumes.find(isData)?.emptyDir.sizeLimit ??
      spec.volumeClaimTemplates[0].spec.resources.requests.storage;
    const isEnough = Number.parseInt(size, 10) * 2 ** 30 >= needed;
    return isEnough ? [] : [`${metadata.name} has a volume of ${size}, but its files may need ${needed} bytes`];
  });
}
