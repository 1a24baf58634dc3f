// Earlier versions and the bin. https://grafana.com/docs/grafana/latest/developers/http_api/dashboard_versions/
import type { DashboardEntry, DashboardRecord } from '@signaldb/protocol';
import { z } from 'zod';
import { count } from '../http/params.ts';
import { noteChange } from '../http/record-requests.ts';
import { bodyOf, type Call, notFound } from './call.ts';
import { contentOf, rejectProvisioned, reportSaved } from './dashboards.ts';
import { changedOwner, checkOwners, mayChange } from './owners.ts';

const versionJson = ({ id, uid, title, version, updatedAtMs, updatedBy, message = '' }: DashboardEntry) => ({
  ...{ id: version, dashboardId: id, uid, title, version, parentVersion: version - 1 },
  ...{ created: new Date(updatedAtMs).toISOString(), createdBy: updatedBy, message },
});

const currentOf = async ({ store, tenant, params }: Call): Promise<DashboardRecord> =>
  (await store.get(tenant, params.uid!)) ?? notFound('Dashboard');

async function versionOf(
  { library, tenant }: Call,
  current: DashboardRecord,
  version: number,
): Promise<DashboardRecord> {
  if (version === current.version) return current;
  const found = current.source === 'api' ? await library.archived({ tenant, uid: current.uid, version }) : null;
  return found ?? notFound('Dashboard version');
}

/** The current version comes first. Files and ConfigMaps have no others. */
export async function listVersions(call: Call) {
  const { tenant, library, query } = call;
  const current = await currentOf(call);
  const earlier = current.source === 'api' ? await library.archive({ tenant, uid: current.uid }) : [];
  return [current, ...earlier]
    .slice(count(query, 'start'))
    .slice(0, count(query, 'limit') || undefined)
    .map(versionJson);
}

/** A version with its JSON. */
export async function getVersion(call: Call) {
  const record = await versionOf(call, await currentOf(call), count(call.params, 'version'));
  return { ...versionJson(record), data: await contentOf(record) };
}

/** Saves the content of `{version}` as the next version. The dashboard keeps its folder and its owner. */
export async function restoreVersion(call: Call) {
  const { version } = bodyOf(call, z.object({ version: z.int().min(0) }));
  const current = await currentOf(call);
  rejectProvisioned(current, 'restore');
  checkOwners(call, 'the dashboard', [current]);
  const record = await versionOf(call, current, version);
  const change = {
    owner: changedOwner(call, current),
    updatedBy: call.author,
    message: `Restored from version ${version}`,
    expectedVersion: current.version,
  };
  return reportSaved(call, await call.store.put({ ...record, folderUid: undefined, ...change }));
}

async function deletedOf(call: Call): Promise<DashboardEntry> {
  const [last] = await call.library.archive({ tenant: call.tenant, uid: call.params.uid! });
  if (last?.deletedAtMs === undefined) return notFound('Deleted dashboard');
  checkOwners(call, 'the dashboard', [last]);
  return last;
}

/** Takes a dashboard out of the bin, with its versions. It returns to its folder, unless that is another team's. */
export async function restoreDeleted(call: Call) {
  const { tenant, library, store, author } = call;
  const record = (await library.archived(await deletedOf(call))) ?? notFound('Deleted dashboard');
  const folder = (await library.folders({ tenant })).find(({ uid }) => uid === record.folderUid);
  const change = {
    folderUid: folder && !mayChange(call, folder) ? '' : record.folderUid,
    owner: changedOwner(call, record),
    updatedBy: author,
    message: 'Restored from the bin',
    expectedVersion: 0,
  };
  return reportSaved(call, await store.put({ ...record, ...change }));
}

/** Removes a dashboard from the bin permanently. */
export async function purge(call: Call) {
  const { tenant, library, params } = call;
  const { title, owner } = await deletedOf(call);
  noteChange(call.reply.request, { title, owner });
  await library.change({ tenant, change: { kind: 'purge', uid: params.uid! } });
  return { uid: params.uid, message: 'Dashboard deleted permanently' };
}
