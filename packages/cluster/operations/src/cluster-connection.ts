import { type ControlPlane, clusterFetch, connectControlPlane, connectionFailure } from '@signaldb/cluster';
import { GrpcError, Status } from '@signaldb/grpc';
import { type Catalog, CatalogError, createRestCatalogClient, isCatalogError } from '@signaldb/iceberg';
import { defineConfig, z } from '@signaldb/runtime';
import { type Credentials, clientConfig, clientTls, credentialsOf, notAuthenticated } from './client-config.ts';
import { diagnose, isTlsUrl, serverUrl } from './server-address.ts';

/** Settings of a command that connects to a running cluster or single process. */
export const clusterCommandConfig = {
  ...clientConfig,
  controlPlane: defineConfig({
    address: z
      .string()
      .optional()
      .describe('Control plane, such as grpc://host:8080. Default: that of the server’s settings'),
    catalogUri: z
      .string()
      .optional()
      .describe('Iceberg catalog, such as http://host:8181. Default: on the control plane’s host'),
  }),
};
const connectionConfig = defineConfig(clusterCommandConfig);

/** A command has the settings of its program too. */
type ConnectionConfig = z.output<typeof connectionConfig> & {
  readonly flowctl?: { readonly host: string; readonly grpcPort: number; readonly httpPort: number };
};

/** Connects to the control plane and the catalog, runs `use`, and closes the connection. Errors name the setting to correct. */
export async function withCluster<T>(
  config: ConnectionConfig,
  use: (plane: ControlPlane, catalog: Catalog) => Promise<T>,
  credentials: Credentials = credentialsOf(config),
): Promise<T> {
  const { address, catalogUri } = addressesOf(config);
  const own = clientTls(config);
  const plane = connectControlPlane(address, { clusterKey: credentials.key, ...own });
  const catalog = createRestCatalogClient({ uri: catalogUri, fetch: clusterFetch(credentials.key, own.tls) });
  const unreachable = async (subject: string, url: string, setting: string, reason: string, cause: unknown) =>
    new Error(`${subject}: ${(await diagnose({ url, setting: `controlPlane.${setting}`, ...own, reason })).text}`, {
      cause,
    });
  try {
    // Only the control plane refuses an account with too few rights. The catalog would show it fewer tables.
    if (credentials.source && !credentials.key.known) await plane.listServices();
    return await use(plane, catalog);
  } catch (error) {
    const grpc = error instanceof GrpcError ? error : undefined;
    const reason =
      connectionFailure(error) ?? (grpc?.code === Status.DEADLINE_EXCEEDED ? 'no response in time' : undefined);
    if (reason !== undefined)
      throw await unreachable(`The control plane at ${address} can't be reached`, address, 'address', reason, error);
    if (isUnanswered(error)) {
      const cause = error.message.replace(/^No answer from the catalog at \S+ /, '');
      throw await unreachable(`No answer from the catalog at ${catalogUri}`, catalogUri, 'catalogUri', cause, error);
    }
    if (grpc?.code === Status.UNAUTHENTICATED || isCatalogError(error, 'NotAuthorizedException'))
      throw notAuthenticated(credentials);
    if (grpc?.code === Status.UNIMPLEMENTED && /Service \S+ isn't served/.test(grpc.details))
      throw new Error(
        `The server at ${address} is not a control plane. Set --control-plane-address; its usual port is 8080.`,
      );
    if (error instanceof CatalogError && error.status !== 403 && !(await isCatalog(catalog)))
      throw new Error(
        `The server at ${catalogUri} is not an Iceberg catalog. Set --control-plane-catalog-uri; its usual port is 8181.`,
      );
    throw error;
  } finally {
    await plane.close();
  }
}

/** If only one of the two addresses is given, the other is on the same host. If none is, they are those of the server's settings. */
function addressesOf({ controlPlane, flowctl, tls }: ConnectionConfig): { address: string; catalogUri: string } {
  const given = (controlPlane.address ?? controlPlane.catalogUri)?.split(',', 1)[0]?.trim();
  const hasScheme = given?.includes('://');
  const named = given && URL.parse(hasScheme ? given : `grpc://${given}`)?.hostname;
  const host = named || (flowctl?.host ?? '127.0.0.1');
  const hasTls = hasScheme ? isTlsUrl(given!) : Boolean(tls.certFile ?? tls.caFile);
  return {
    address: serverUrl(controlPlane.address, { protocol: 'grpc', host, port: flowctl?.grpcPort || 8080, hasTls }),
    catalogUri: serverUrl(controlPlane.catalogUri, { protocol: 'http', host, port: flowctl?.httpPort || 8181, hasTls }),
  };
}

/** Other servers don't know the first request of the protocol. */
const isCatalog = (catalog: Catalog): Promise<boolean> =>
  catalog.config().then(
    () => true,
    (error: CatalogError) => error.status === 503,
  );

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
