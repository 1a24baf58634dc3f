// Groups the spans of a block in three ways. The number of groups is bounded, so a query for a column that a set has left
// out uses another set, or scans.
import type { RowGroup } from '@signaldb/columns';
import type { SetName } from '../run/summary-format.ts';
import { readCodedColumn, readParentColumn } from './coded-column.ts';
import { eventColumns, readEventColumn } from './event-columns.ts';
import { Grouping } from './grouping.ts';

const groupsMax = 8192;
/** If the groups have fewer spans on average, a summary saves too little. */
const spansPerGroupMin = 8;

const commonPaths = ['service_name', 'kind', 'status_code'];
/** What dashboards most often select or group by, in OpenTelemetry's current and former names. They are tried first. */
const preferredPaths = [
  'name',
  ...['http.route', 'http.response.status_code', 'http.status_code', 'http.request.method', 'http.method']
    .concat('rpc.service', 'rpc.method', 'rpc.grpc.status_code', 'error.type', 'peer.service')
    .concat('db.system.name', 'db.system', 'db.operation.name', 'db.operation', 'messaging.destination.name')
    .map((name) => `span.${name}`),
  ...['deployment.environment.name', 'deployment.environment', 'service.namespace', 'k8s.cluster.name']
    .concat('k8s.namespace.name')
    .map((name) => `resource.${name}`),
];
/** By this factor, any other column may increase the groups of `operations`. */
const growthMax = 1.1;
/** The same for a field of events. */
const eventGrowthMax = 2;

const isOptional = (path: string): boolean =>
  /^((span|resource|scope)\.[^\0]*|name|status_message|scope_name|scope_version)$/s.test(path);

/** Undefined if even the common columns make too many groups. */
export async function chooseGroups(
  groups: readonly RowGroup[],
  rows: number,
): Promise<Record<SetName, Grouping> | undefined> {
  const limit = Math.min(groupsMax, rows / spansPerGroupMin);
  const codes = new Uint16Array(rows);
  const services = new Grouping(rows);
  for (const path of commonPaths) {
    const column = await readCodedColumn(groups, path, codes);
    if (column === undefined || !services.divide(column, limit)) return undefined;
  }
  if (!services.divide(await readParentColumn(groups, codes), limit)) return undefined;

  const [resources, operations] = [services.copy(), services.copy()];
  const present = new Set(groups.flatMap(({ leaves }) => [...leaves.keys()].filter(isOptional)));
  for (const path of new Set([...preferredPaths.filter((one) => present.has(one)), ...present])) {
    const column = await readCodedColumn(groups, path, codes);
    if (column === undefined) continue;
    operations.divide(column, preferredPaths.includes(path) ? limit : Math.min(limit, growthMax * operations.count));
    if (!path.startsWith('resource.')) continue;
    services.divide(column, services.count);
    resources.divide(column, limit);
  }
  for (const path of eventColumns) {
    const column = await readEventColumn(groups, path, codes);
    if (column) operations.divide(column, Math.min(limit, eventGrowthMax * operations.count));
  }
  for (const grouping of [services, resources, operations]) grouping.sort();
  return { services, resources, operations };
}
