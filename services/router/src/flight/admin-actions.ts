// Actions for operators on the Flight endpoint for clients.
import { accountOf, checkWrite, isOperator } from '@signaldb/access';
import type { ControlPlane, JoinedService } from '@signaldb/cluster';
import type { CallContext } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { type ActionHandler, actionHandler, callAction } from '@signaldb/protocol';
import { maintenanceAction, statusAction } from '@signaldb/protocol/admin-actions';
import type { QuerierSource } from '../querier-pool.ts';
import { tables } from './querier-sql.ts';

export interface AdminOptions {
  readonly controlPlane: ControlPlane;
  readonly cluster: Pick<JoinedService, 'membership' | 'clients'>;
  readonly source: QuerierSource;
  readonly version: string;
}

/** The actions `Status` and `Maintenance`, for the calls of one tenant. */
export function adminActions(
  tenant: string,
  { controlPlane, cluster, source, version }: AdminOptions,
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
    const account = accountOf(context);
    checkWrite(account);
    if (!isOperator(account))
      throw new GrpcError(
        Status.PERMISSION_DENIED,
        `"${account.name}" may not start maintenance: its tenants have to be "*"`,
      );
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
  ];
}
