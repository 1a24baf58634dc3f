/** Metadata of a registration: the SignalDB version of the service. Components that users wrote don't send it. */
export const versionMetadata = 'signaldb_version';

/** A part of the cluster, such as `control plane` or `writer "w-1"`, and its version. */
interface VersionedService {
  readonly name: string;
  readonly version: string;
}

/**
 * Why a service can't join a cluster with such a part; undefined if it can. Neighbouring minor versions work together, so that a rolling
 * upgrade may go from one minor version to the next.
 */
export function versionConflict(joining: string, { name, version }: VersionedService): string | undefined {
  const [own, theirs] = [numbersOf(joining), numbersOf(version)];
  if (!own || !theirs) return undefined;
  const isNeighbour = own.major === theirs.major && Math.abs(own.minor - theirs.minor) <= 1;
  if (isNeighbour) return undefined;
  return `SignalDB ${joining} can't join a cluster whose ${name} is SignalDB ${version}: only neighbouring minor versions work together. Upgrade one minor version at a time`;
}

/** Undefined for a version that isn't a release, such as a development build. */
function numbersOf(version: string): { readonly major: number; readonly minor: number } | undefined {
  const [major, minor] = version.split('.', 2).map(Number);
  return Number.isInteger(major) && Number.isInteger(minor) ? { major: major!, minor: minor! } : undefined;
}
