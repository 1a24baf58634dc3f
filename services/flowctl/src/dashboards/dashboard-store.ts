// Several sources may have a dashboard with the same uid. All are kept, so that none overwrites another, and one is
// served. See services/flowctl/docs/dashboards-format.md.
import { GrpcError, type ServiceImplementation, Status } from '@signaldb/grpc';
import {
  type DashboardEntry,
  type DashboardRecord,
  type DashboardStore,
  dashboardId,
  dashboardStoreMethods,
} from '@signaldb/protocol';
import type { Command } from '../state/command.ts';
import { entryOf } from '../state/dashboards.ts';
import { type Machine, proposeOrThrow } from '../state/machine.ts';
import { reduce } from '../state/reduce.ts';
import type { FlowState } from '../state/state.ts';

export interface DashboardStoreOptions {
  readonly machine: Pick<Machine, 'read' | 'propose'>;
  /** Unix time in milliseconds. */
  readonly now: () => number;
}

/** For one uid, a later source is served in place of an earlier one. Within a source, the oldest record is served. */
const sources = ['api', 'kubernetes', 'file'];

function servedIn({ dashboards }: FlowState, tenant: string): Map<string, DashboardRecord> {
  const served = new Map<string, DashboardRecord>();
  for (const dashboard of dashboards.values()) {
    if (dashboard.tenant !== tenant) continue;
    const other = served.get(dashboard.uid);
    if (!other || sources.indexOf(dashboard.source) > sources.indexOf(other.source))
      served.set(dashboard.uid, dashboard);
  }
  return served;
}

/** A command that would be rejected or change nothing stays out of the journal. It may be large. */
export async function proposeChecked<T>(
  { machine }: DashboardStoreOptions,
  state: FlowState,
  command: Command,
): Promise<T> {
  const [next, outcome] = reduce(state, command);
  if (!outcome.ok) throw new GrpcError(Status[outcome.code], outcome.message);
  if (next === state) return outcome.value as T;
  return proposeOrThrow<T>(machine, command);
}

/** The dashboards in the state. The control plane doesn't read their content. */
export function createDashboardStore(options: DashboardStoreOptions): DashboardStore {
  const { machine, now } = options;
  return {
    async list(tenant) {
      const state = await machine.read();
      if (tenant !== undefined) return Array.from(servedIn(state, tenant).values(), entryOf);
      const loaded = [...state.dashboards.values()].filter(({ source }) => source !== 'api');
      return loaded.map((dashboard) => ({ ...entryOf(dashboard), title: '', tags: [] }));
    },
    get: async (tenant, uid) => servedIn(await machine.read(), tenant).get(uid) ?? null,
    async put(given) {
      // In the single process, nothing else checks the fields.
      const { requestSerialize, requestDeserialize } = dashboardStoreMethods.put;
      const dashboard = requestDeserialize(requestSerialize(given));
      const state = await machine.read();
      const before = state.dashboards.get(dashboardId(dashboard));
      // Each runner stores the same files.
      if (dashboard.source !== 'api' && before?.digest === dashboard.digest) return entryOf(before);
      const type = dashboard.source === 'api' ? 'save-dashboard' : 'put-dashboard';
      return proposeChecked<DashboardEntry>(options, state, { type, dashboard, atMs: Math.floor(now()) });
    },
    async remove(key) {
      const { source, origin } = 'source' in key ? key : { source: undefined, origin: undefined };
      const { tenant } = key;
      const command: Command =
        source === 'api' && origin !== undefined
          ? { type: 'bin-dashboard', tenant, uid: origin, atMs: Math.floor(now()) }
          : { type: 'remove-dashboards', tenant, source, origin };
      return proposeChecked<number>(options, await machine.read(), command);
    },
  };
}

/** `signaldb.Dashboards` over gRPC. */
export function dashboardStoreService(store: DashboardStore): ServiceImplementation<typeof dashboardStoreMethods> {
  return {
    list: ({ tenant }) => store.list(tenant),
    get: ({ tenant, uid }) => store.get(tenant, uid),
    put: (dashboard) => store.put(dashboard),
    remove: (key) => store.remove(key),
  };
}
