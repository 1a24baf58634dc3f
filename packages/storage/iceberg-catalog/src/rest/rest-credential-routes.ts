import type { Catalog, LoadTableResult, Properties, StorageCredential } from '@signaldb/iceberg';
import { CatalogError, hasOwnFolder } from '@signaldb/iceberg';
import { ObjectStoreError, type RequestSigner } from '@signaldb/object-store';
import type { Route } from './rest-route.ts';

/** Gives clients temporary keys for the files of a table. */
export interface TableKeys {
  readonly issueKeys: NonNullable<RequestSigner['issueKeys']>;
  /** Says where the object store is. */
  readonly signer: RequestSigner;
  /** Whether the client may change tables. */
  readonly canWrite: boolean | ((namespace: string) => boolean);
}

/** The route by which clients renew their keys. */
export const credentialRoutes = (keys: TableKeys): Readonly<Record<string, Route>> => ({
  'GET /v1/{prefix}/namespaces/{namespace}/tables/{table}/credentials': async ({ catalog, namespace, table }) => {
    const { metadata } = await catalog.loadTable(namespace, table);
    return { json: { 'storage-credentials': [await credentialFor(keys, namespace, table, metadata.location)] } };
  },
});

/** A catalog whose answers contain keys for the table's files. */
export function withKeys(catalog: Catalog, keys: TableKeys): Catalog {
  const keyed = async (namespace: string, table: string, result: LoadTableResult): Promise<LoadTableResult> => {
    if (!hasOwnFolder(namespace)) return result;
    const credential = await credentialFor(keys, namespace, table, result.metadata.location);
    return { ...result, config: { ...result.config, ...credential.config }, 'storage-credentials': [credential] };
  };
  return {
    ...catalog,
    loadTable: async (namespace, table) => keyed(namespace, table, await catalog.loadTable(namespace, table)),
    createTable: async (namespace, request) =>
      keyed(namespace, request.name, await catalog.createTable(namespace, request)),
    registerTable: async (namespace, name, ...more) =>
      keyed(namespace, name, await catalog.registerTable(namespace, name, ...more)),
  };
}

async function credentialFor(
  { issueKeys, signer, canWrite }: TableKeys,
  namespace: string,
  table: string,
  location: string,
): Promise<StorageCredential> {
  const write = typeof canWrite === 'boolean' ? canWrite : canWrite(namespace);
  const keys = await issueKeys(location, delegatedPrefix(namespace), { write }).catch((error) => {
    throw asSignerError(error);
  });
  const path = `v1/namespaces/${encodeURIComponent(namespace)}/tables/${encodeURIComponent(table)}/credentials`;
  const config = {
    ...placeConfig(signer),
    's3.access-key-id': keys.accessKey,
    's3.secret-access-key': keys.secretKey,
    's3.session-token': keys.sessionToken,
    's3.session-token-expires-at-ms': String(keys.expiresAtMs),
    'client.refresh-credentials-endpoint': path,
  };
  return { prefix: location, config };
}

/** The beginning of the keys that clients of a namespace may reach. Throws ForbiddenException if there is none. */
export function delegatedPrefix(namespace: string): string {
  if (hasOwnFolder(namespace)) return `${namespace}/`;
  throw new CatalogError(
    'ForbiddenException',
    `The directory of the namespace ${namespace} also has files of other tenants, so the catalog gives no access to it: use keys of the object store`,
  );
}

/** Where clients reach the object store. */
export const placeConfig = ({ endpoint, region, pathStyle }: RequestSigner): Properties => ({
  's3.endpoint': endpoint,
  's3.region': region,
  'client.region': region,
  's3.path-style-access': String(pathStyle),
});

/** An error of the object store, as clients of the catalog see it. */
export function asSignerError(error: unknown): unknown {
  if (!(error instanceof ObjectStoreError)) return error;
  const code = error.code === 'ACCESS_DENIED' ? 'ForbiddenException' : 'ServiceUnavailableException';
  return new CatalogError(code, error.message, { cause: error });
}
