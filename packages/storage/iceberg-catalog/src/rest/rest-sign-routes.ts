import type { Catalog, LoadTableResult } from '@signaldb/iceberg';
import { CatalogError, hasOwnFolder } from '@signaldb/iceberg';
import type { RequestSigner } from '@signaldb/object-store';
import { asSignerError, delegatedPrefix, placeConfig } from './rest-credential-routes.ts';
import { expectArray, expectObject, expectText } from './rest-requests.ts';
import type { Route } from './rest-route.ts';

/** The route for clients without keys of the object store: it signs what reads the files of a tenant. */
export const signRoutes = (signer: RequestSigner): Readonly<Record<string, Route>> => ({
  'POST /v1/{prefix}/namespaces/{namespace}/tables/{table}/sign': async ({ catalog, namespace, table, body }) => {
    if (!(await catalog.tableExists(namespace, table)))
      throw new CatalogError('NoSuchTableException', `Table does not exist: ${namespace}.${table}`);
    const { method, uri, headers } = body();
    const given = Object.entries(expectObject(headers ?? {})).map(
      ([name, values]) => [name, expectArray(values).map(expectText)] as const,
    );
    const request = { method: expectText(method), uri: expectText(uri), headers: Object.fromEntries(given) };
    try {
      return { json: await signer.signRead(request, delegatedPrefix(namespace)) };
    } catch (error) {
      throw asSignerError(error);
    }
  },
});

/** A catalog whose answers tell clients to have their requests to the object store signed. */
export function withSigning(catalog: Catalog, signer: RequestSigner): Catalog {
  const signed = (namespace: string, table: string, result: LoadTableResult): LoadTableResult => {
    if (!hasOwnFolder(namespace)) return result;
    const path = `v1/namespaces/${encodeURIComponent(namespace)}/tables/${encodeURIComponent(table)}/sign`;
    const config = {
      's3.remote-signing-enabled': 'true',
      's3.signer': 'S3V4RestSigner',
      's3.signer.endpoint': path,
      'signer.endpoint': path,
      ...placeConfig(signer),
    };
    return { ...result, config: { ...result.config, ...config } };
  };
  return {
    ...catalog,
    loadTable: async (namespace, table) => signed(namespace, table, await catalog.loadTable(namespace, table)),
    registerTable: async (namespace, name, ...more) =>
      signed(namespace, name, await catalog.registerTable(namespace, name, ...more)),
  };
}
