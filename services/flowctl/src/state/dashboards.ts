import { type DashboardEntry, type DashboardRecord, dashboardId, dashboardLimits } from '@signaldb/protocol';
import { type CommandOf, done, refused, type Step } from './command.ts';
import { type FlowState, withEntry } from './state.ts';

export const entryOf = ({ format: _, content: __, ...entry }: DashboardRecord): DashboardEntry => entry;

/** The size of a dashboard, as limits count it. */
export const charsOf = ({ content, origin, title, tags }: DashboardRecord): number =>
  content.length + origin.length + title.length + tags.join().length;

function excessOf(all: readonly DashboardRecord[], { tenant, owner }: DashboardRecord): string | undefined {
  const own = all.filter((dashboard) => dashboard.tenant === tenant);
  const ofTeam = own.filter((dashboard) => owner && dashboard.owner === owner);
  const { teamShare } = dashboardLimits;
  const total = (dashboards: readonly DashboardRecord[]) => dashboards.reduce((sum, one) => sum + charsOf(one), 0);
  const amounts = [
    ['the team', ofTeam.length, teamShare * dashboardLimits.tenantDashboards, 'dashboards'],
    ['the team', total(ofTeam), teamShare * dashboardLimits.tenantChars, 'bytes of compressed dashboards'],
    ['the tenant', own.length, dashboardLimits.tenantDashboards, 'dashboards'],
    ['the tenant', total(own), dashboardLimits.tenantChars, 'bytes of compressed dashboards'],
    ['all tenants', all.length, dashboardLimits.allDashboards, 'dashboards'],
    ['all tenants', total(all), dashboardLimits.allChars, 'bytes of compressed dashboards'],
  ] as const;
  const [who, amount, limit, what] = amounts.find(([, amount, limit]) => amount > limit) ?? [];
  return who && `${who} would have ${amount} ${what}, and the limit is ${limit}. Delete some`;
}

/**
 * Adds or replaces a dashboard. The revision stays, so services that watch the state get no message.
 * @param previous a deleted dashboard whose id and versions it continues
 */
export function putDashboard(
  state: FlowState,
  { dashboard, atMs }: CommandOf<'put-dashboard'>,
  previous?: DashboardRecord,
): Step<DashboardEntry> {
  const { expectedVersion, ...given } = dashboard;
  const key = dashboardId(given);
  const before = state.dashboards.get(key);
  if (before && expectedVersion !== undefined && expectedVersion !== before.version)
    return [state, refused('ABORTED', `the stored dashboard has version ${before.version}`)];
  const { id = state.nextEpoch, version = 0, createdAtMs = atMs } = before ?? previous ?? {};
  const after = { ...given, id, version: version + 1, createdAtMs, updatedAtMs: atMs };
  const dashboards = withEntry(state.dashboards, key, after);
  const excess = excessOf([...dashboards.values()], after);
  if (excess) return [state, refused('FAILED_PRECONDITION', excess)];
  return [{ ...state, dashboards, nextEpoch: state.nextEpoch + 1 }, done(entryOf(after))];
}

/** The outcome is the number of removed dashboards. */
export function removeDashboards(state: FlowState, command: CommandOf<'remove-dashboards'>): Step<number> {
  const { tenant, source, origin } = command;
  const isNamed = (one: DashboardRecord) =>
    one.tenant === tenant && one.source === (source ?? one.source) && one.origin === (origin ?? one.origin);
  const dashboards = new Map([...state.dashboards].filter(([, dashboard]) => !isNamed(dashboard)));
  const removed = state.dashboards.size - dashboards.size;
  const dashboardLibraries = new Map(state.dashboardLibraries);
  const removesLibrary = source === undefined && origin === undefined && dashboardLibraries.delete(tenant);
  return [removed > 0 || removesLibrary ? { ...state, dashboards, dashboardLibraries } : state, done(removed)];
}
