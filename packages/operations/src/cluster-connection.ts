import {
  ClusterKey,
  type ControlPlane,
  clusterFetch,
  connectControlPlane,
  connectionFailure,
  ownCertificate,
} from '@signaldb/cluster';
import { type Catalog, type CatalogError, createRestCatalogClient, isCatalogError } from '@signaldb/iceberg';
import {
  authConfig,
  commonConfig,
  controlPlaneConfig,
  defineConfig,
  loadTlsMaterial,
  path,
  tlsConfig,
  z,
} from '@signaldb/runtime';
import { readOwnClusterKey } from './own-cluster-key.ts';

/** Settings of a command that connects to a running cluster or single process. */
export const clusterCommandConfig = {
  ...commonConfig,
  dataDir: path().default('./data').describe('Data folder of the single process, which may contain the cluster’s key'),
  controlPlane: controlPlaneConfig,
  auth: authConfig,
  tls: tlsConfig,
};
const connectionConfig = defineConfig(clusterCommandConfig);

/** Connects to the control plane and the catalog, runs `work`, and closes the connection. */
export async function withCluster<T>(
  { controlPlane: { address, catalogUri }, auth, tls, dataDir }: z.output<typeof connectionConfig>,
  use: (plane: ControlPlane, catalog: Catalog) => Promise<T>,
): Promise<T> {
  const clusterKey = new ClusterKey(auth.clusterKey ?? readOwnClusterKey(dataDir));
  const own = ownCertificate(loadTlsMaterial(tls));
  const plane = connectControlPlane(address, { clusterKey, ...own });
  const catalog = createRestCatalogClient({ uri: catalogUri, fetch: clusterFetch(clusterKey, own.tls) });
  try {
    return await use(plane, catalog);
  } catch (error) {
    const reason = connectionFailure(error);
    if (reason !== undefined)
      throw unreachable(`The control plane at ${address} can't be reached: ${reason}`, 'address');
    if (isUnanswered(error)) throw unreachable(error.message, 'catalogUri');
    throw error;
  } finally {
    await plane.close();
  }
}

const unreachable = (what: string, setting: 'address' | 'catalogUri'): Error =>
  new Error(`${what}. Start SignalDB, or set controlPlane.${setting} to the address that it has.`);

/** Whether the catalog's client got no answer at all. */
const isUnanswered = (error: unknown): error is CatalogError =>
  isCatalogError(error, 'ServiceUnavailableException') && error.cause !== undefined;

/**
 * The control plane's clock, which doesn't follow a change of any machine's clock. It is as of the latest heartbeat that the
 * control plane received, so a few seconds behind. Throws an Error if no service has ever sent one.
 */
export async function clusterTime(plane: ControlPlane): Promise<() => number> {
  const askedMs = performance.now();
  const heardMs = Math.max(0, ...(await plane.listServices()).map(({ lastHeartbeatMs }) => lastHeartbeatMs));
  if (heardMs === 0) throw new Error('no service is registered at the control plane, so its time isn’t known');
  return () => heardMs + Math.floor(performance.now() - askedMs);
}

/** A flag that turns something on. */
export function flag(description: string): z.ZodDefault<z.ZodBoolean> {
  return z.boolean().default(false).describe(description);
}
