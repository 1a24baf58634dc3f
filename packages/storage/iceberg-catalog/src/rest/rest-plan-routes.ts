import type { ScanPlanner, ScanRequest } from '@signaldb/iceberg';
import { expectText } from './rest-requests.ts';
import type { Route } from './rest-route.ts';

/** The routes for scan planning, by the names in the configuration's `endpoints`. */
export const planRoutes = (planner: ScanPlanner): Readonly<Record<string, Route>> => ({
  'POST /v1/{prefix}/namespaces/{namespace}/tables/{table}/plan': async ({ catalog, namespace, table, body }) => {
    const { metadata } = await catalog.loadTable(namespace, table);
    return { json: await planner.plan(metadata, body() as ScanRequest) };
  },
  'POST /v1/{prefix}/namespaces/{namespace}/tables/{table}/tasks': async ({ catalog, namespace, table, body }) => {
    const { metadata } = await catalog.loadTable(namespace, table);
    return { json: await planner.tasks(metadata, expectText(body()['plan-task'])) };
  },
});
