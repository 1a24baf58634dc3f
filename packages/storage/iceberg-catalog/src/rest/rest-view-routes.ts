import { CatalogError } from '@signaldb/iceberg';
import { expectCreateView, expectText, expectViewCommit } from './rest-requests.ts';
import { identifierOf, identifiers, noContent, type Route } from './rest-route.ts';

/** The routes for views, by the names in the configuration's `endpoints`. */
export const viewRoutes: Readonly<Record<string, Route>> = {
  'GET /v1/{prefix}/namespaces/{namespace}/views': async ({ catalog, namespace, query }) =>
    identifiers(namespace, await catalog.listViews(namespace), query),
  'POST /v1/{prefix}/namespaces/{namespace}/views': async ({ catalog, namespace, body }) => ({
    json: await catalog.createView(namespace, expectCreateView(body())),
  }),
  'GET /v1/{prefix}/namespaces/{namespace}/views/{view}': async ({ catalog, namespace, view }) => ({
    json: await catalog.loadView(namespace, view),
  }),
  'POST /v1/{prefix}/namespaces/{namespace}/views/{view}': async ({ catalog, namespace, view, body }) => ({
    json: await catalog.commitView(namespace, view, expectViewCommit(body())),
  }),
  'DELETE /v1/{prefix}/namespaces/{namespace}/views/{view}': async ({ catalog, namespace, view }) => {
    await catalog.dropView(namespace, view);
    return noContent;
  },
  'HEAD /v1/{prefix}/namespaces/{namespace}/views/{view}': async ({ catalog, namespace, view }) => {
    if (await catalog.viewExists(namespace, view)) return noContent;
    throw new CatalogError('NoSuchViewException', `View does not exist: ${namespace}.${view}`);
  },
  'POST /v1/{prefix}/views/rename': async ({ catalog, body }) => {
    const { source, destination } = body();
    await catalog.renameView(identifierOf(source), identifierOf(destination));
    return noContent;
  },
  'POST /v1/{prefix}/namespaces/{namespace}/register-view': async ({ catalog, namespace, body }) => {
    const { name, 'metadata-location': location } = body();
    return { json: await catalog.registerView(namespace, expectText(name), expectText(location)) };
  },
};
