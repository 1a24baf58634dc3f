import {
  type Access,
  type Account,
  callerFields,
  changedProperties,
  outcomeOfResponse,
  theCluster,
} from '@signaldb/access';

interface Exchange {
  readonly method: string;
  readonly path: string;
  readonly query: string;
  readonly body: string;
  readonly status: number;
  /** The route's pattern. */
  readonly endpoint?: string | undefined;
}

interface Identifier {
  readonly namespace?: readonly string[];
  readonly name?: string;
}

/** The parts of Iceberg's requests that say what is changed. */
interface Change extends Identifier {
  readonly source?: Identifier;
  readonly identifier?: Identifier;
  readonly properties?: Record<string, string>;
  readonly updates?: readonly { action: string; updates?: Record<string, string>; removals?: string[] }[];
  readonly 'table-changes'?: readonly Change[];
}

const readingEndpoints = /\{table\}\/(plan|tasks|sign|metrics)\b/;

/** Records every request to the catalog that isn't known to only read. Of the cluster's own, only drops count. */
export function recordChange({ audit }: Access, account: Account, exchange: Exchange): void {
  const { method, path, query, body, status, endpoint } = exchange;
  if (method === 'GET' || method === 'HEAD' || endpoint === undefined || readingEndpoints.test(endpoint)) return;
  if (account === theCluster && method !== 'DELETE') return;
  const [, tenant, table] = /\/namespaces\/([^/]+)(?:\/(?:tables|views)\/([^/]+))?/.exec(path) ?? [];
  for (const change of status < 400 ? changesIn(body) : [{ tenant, target: table }])
    audit.record({
      event: 'change',
      ...callerFields(account),
      action: endpoint.startsWith(method) ? endpoint : `${method} ${endpoint}`,
      ...outcomeOfResponse(status),
      ...change,
      tenant: tenant ?? change.tenant,
      target: table ?? change.target,
      purge: new URLSearchParams(query).get('purgeRequested')?.toLowerCase(),
    });

  function changesIn(json: string) {
    try {
      const request: Change = JSON.parse(json);
      return (endpoint?.endsWith('/transactions/commit') ? request['table-changes']! : [request]).map(detailsOf);
    } catch {
      return [{ tenant, target: table }];
    }
  }
}

function detailsOf(change: Change) {
  const { namespace, name } = change.source ?? change.identifier ?? change;
  const updates: Change['updates'] & {} = Array.isArray(change.updates) ? change.updates : [];
  const properties: Record<string, string | null> = { ...change.properties };
  for (const update of updates) {
    Object.assign(properties, update.updates);
    for (const removed of update.removals ?? []) properties[removed] = null;
  }
  return {
    tenant: namespace?.join('.'),
    target: name?.toString(),
    updates: [...new Set(updates.map(({ action }) => action))].join() || undefined,
    ...changedProperties(properties),
  };
}
