// Actions for operators on the Flight endpoint for clients.

import { accountOf, callerFields, checkOperator, checkWrite, isOperator } from '@signaldb/access';
import type { ClusterKey, ControlPlane, JoinedService } from '@signaldb/cluster';
import type { CallContext } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { type ActionHandler, actionHandler, callAction } from '@signaldb/protocol';
import { maintenanceAction, purgeCopiesAction, statusAction } from '@signaldb/protocol/admin-actions';
import { recordErasure } from '@signaldb/protocol/audit-actions';
import type { QuerierSource } from '../querier-pool.ts';
import { sealedQuerier } from '../sealed-querier.ts';
import { purgeCopies } from './purge-copies.ts';
import { tables } from './querier-sql.ts';

export interface AdminOptions {
  readonly controlPlane: ControlPlane;
  readonly cluster: Pick<JoinedService, 'membership' | 'clients'>;
  readonly source: QuerierSource;
  readonly version: string;
}

/** The actions `Status`, `Maintenance`, `PurgeCopies` and `RecordErasure`, for the calls of one tenant. */
export function adminActions(
  tenant: string,
  { controlPlane, cluster, clusterKey, source, version }: AdminOptions & { readonly clusterKey: ClusterKey },
): ActionHandler[] {
  async function status(context: CallContext): Promise<object> {
    const [listed, services] = await Promise.allSettled([
      tables(source, tenant, context.signal),
      isOperator(accountOf(context))
        ? import('@signaldb/operations').then(({ servicesStatus }) => servicesStatus(controlPlane))
        : {},
    ]);
    // The status matters most while a part is down, so it has what could be read.
    const problems = [listed, services].flatMap((part) => {
      if (part.status === 'fulfilled') return [];
      if (part.reason instanceof GrpcError) return [part.reason.details];
      throw part.reason;
    });
    const own = listed.status === 'fulfilled' ? listed.value.filter(({ type }) => type === 'TABLE') : [];
    return {
      version,
      tenant,
      problems,
      tables: own.map(({ name, rows, bytes }) => ({ name, rows, bytes })),
      ...(services.status === 'fulfilled' && services.value),
    };
  }

  async function maintain(context: CallContext): Promise<string[]> {
    checkMaintainer(context);
    const writers = cluster.membership.services('writer');
    if (writers.length === 0) throw new GrpcError(Status.UNAVAILABLE, 'no writer is registered; try again in a moment');
    const { signal } = context;
    await Promise.all(
      writers.map(({ location }) => callAction(cluster.clients.get(location), maintenanceAction, {}, { signal })),
    );
    return writers.map(({ serviceId }) => serviceId);
  }

  return [
    actionHandler(statusAction, (_request, context) => status(context)),
    actionHandler({ ...maintenanceAction, clients: 'writers' }, async (_request, context) => ({
      status: 'done' as const,
      writers: await maintain(context),
    })),
    actionHandler({ ...purgeCopiesAction, clients: 'writers' }, async (request, context) => {
      checkMaintainer(context);
      const services = cluster.membership.state.services
        .filter(({ role }) => ['acceptor', 'writer', 'querier'].includes(role))
        .map(({ serviceId, role, location }) => {
          const client = cluster.clients.get(location);
          return { serviceId, role, client: role === 'querier' ? sealedQuerier(client, clusterKey) : client };
        });
      return { left: await purgeCopies({ ...request, tenant }, { services, signal: context.signal }) };
    }),
    actionHandler(recordErasure, async ({ table, rows, outcome, proof = '' }, context) => {
      const account = accountOf(context);
      if (!clusterKey.proves(proof)) checkOperator(account, 'erase rows');
      source.recorder?.audit.record({
        event: 'erasure',
        ...callerFields(account),
        action: 'erase',
        outcome,
        tenant,
        target: table,
        rows,
      });
      return undefined;
    }),
  ];
}

function checkMaintainer(context: CallContext): void {
  const account = accountOf(context);
  checkWrite(account);
  checkOperator(account, 'start maintenance');
}
