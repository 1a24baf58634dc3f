import type { ClusterKey } from '@signaldb/cluster';
import type { CallContext, FlightService } from '@signaldb/flight';
import { alterTable, createView, dropView, tableActions } from '@signaldb/protocol';
import { maintenanceAction, purgeCopiesAction } from '@signaldb/protocol/admin-actions';
import { accountOf } from '../account.ts';
import { clientOf } from '../caller.ts';
import { notedTenants } from '../grant.ts';
import { tenantInHeader } from '../tenant.ts';
import { type AuditDetails, type AuditLog, changedProperties } from './audit-log.ts';

const changes = [...tableActions, createView, dropView, maintenanceAction, purgeCopiesAction]
  .filter(({ clients }) => clients !== 'all')
  .map(({ type }) => type);

/** Records the Flight actions by which clients change tables. What a router forwards, it has recorded itself. */
export function withRecordedActions(
  service: Partial<FlightService>,
  { audit, clusterKey }: { readonly audit: AuditLog; readonly clusterKey: ClusterKey },
): Partial<FlightService> {
  if (!service.doAction) return service;
  const isForwarded = ({ transport, metadata }: CallContext) =>
    transport === 'inproc' || clusterKey.proves((metadata.get('authorization') ?? '').replace(/^Bearer /, ''));
  async function* recorded(type: string, ...[action, context]: Parameters<FlightService['doAction']>) {
    const account = accountOf(context);
    const about = { account: account.name, ...clientOf(context), action: type, ...detailsOf(action.body) };
    yield* await audit.change(about, async (details) => {
      try {
        const results: Uint8Array[] = [];
        for await (const result of service.doAction!(action, context)) results.push(result);
        return results;
      } finally {
        details.tenant = account.internal ? tenantInHeader(context.metadata) : notedTenants(account)[0];
      }
    });
  }
  return {
    ...service,
    doAction(action, context) {
      const type = changes.find((known) => known.toLowerCase() === action.type.toLowerCase());
      return type && !isForwarded(context) ? recorded(type, action, context) : service.doAction!(action, context);
    },
  };
}

/** Every request about a table or view has the name that `AlterTable` requires. */
function detailsOf(body: Uint8Array): AuditDetails {
  try {
    const { name, properties } =
      body.length > 1 << 20 ? { name: undefined, properties: {} } : alterTable.request.parse(body);
    return { target: name, ...changedProperties(properties) };
  } catch {
    return {};
  }
}
