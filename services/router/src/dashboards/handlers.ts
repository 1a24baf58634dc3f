// https://grafana.com/docs/grafana/latest/developers/http_api/dashboard/

import { randomBytes } from 'node:crypto';
import { mayEdit } from '@signaldb/access';
import {
  type DashboardFile,
  dashboardOf,
  isObject,
  type JsonObject,
  packDashboard,
  readDashboard,
  readJson,
  unpackDashboard,
} from '@signaldb/dashboard-files';
import { builtInDashboards } from '@signaldb/dashboard-files/built-in';
import { GrpcError, Status } from '@signaldb/grpc';
import type { DashboardEntry, DashboardStore } from '@signaldb/protocol';
import { decodeText } from '@signaldb/runtime';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { one, reject } from '../http/params.ts';
import { accountOf, queryOf, singleTenant } from '../http/request.ts';
import { builtInOf, entryOfBuiltIn, usefulBuiltIns } from './built-in.ts';

const uidIn = (request: FastifyRequest) => (request.params as { uid: string }).uid;
const bodyOf = (request: FastifyRequest) => (request.body as Buffer | undefined) ?? Buffer.alloc(0);
const notFound = (reply: FastifyReply) => reply.code(404).send({ message: 'Dashboard not found', status: 'not-found' });

function addressOf({ uid, title }: DashboardEntry): { slug: string; url: string } {
  const words = title.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [uid];
  const slug = encodeURIComponent(words.join('-'));
  return { slug, url: `/d/${uid}/${slug}` };
}

function rejectProvisioned({ source, origin }: DashboardEntry, verb: string): void {
  if (source === 'api') return;
  if (source === 'builtin')
    reject(`Cannot ${verb} provisioned dashboard: it is built in. Save a copy with another uid`);
  const place = `${source === 'file' ? 'the file' : 'the ConfigMap'} ${origin}`;
  reject(
    `Cannot ${verb} provisioned dashboard: it comes from ${place}. Change it there, or save a copy with another uid`,
  );
}

/** Stored dashboards come first, because a file may have the uid of a built-in one. */
const entriesOf = async (tenant: string, store: DashboardStore): Promise<DashboardEntry[]> => [
  ...(await store.list(tenant)),
  ...builtInDashboards.map((dashboard) => entryOfBuiltIn(dashboard, tenant)),
];

export async function list(request: FastifyRequest, reply: FastifyReply, store: DashboardStore) {
  const [stored, builtIn] = await Promise.all([store.list(singleTenant(request)), usefulBuiltIns(reply)]);
  return [...stored, ...builtIn.filter((one) => !stored.some(({ uid }) => uid === one.uid))]
    .toSorted((a, b) => a.title.localeCompare(b.title, 'en') || a.id - b.id)
    .map((entry) => {
      const { id, uid, title, tags, folder: folderTitle, version, source, origin } = entry;
      const updated = new Date(entry.updatedAtMs).toISOString();
      const { url } = addressOf(entry);
      return { id, uid, title, url, type: 'dash-db', tags, folderTitle, version, updated, source, origin };
    });
}

/** A client sends these fields back with its edit. */
function withIdentity(json: JsonObject, { id, uid, version }: DashboardEntry): JsonObject {
  const metadata = isObject(json.spec) && { metadata: { ...(isObject(json.metadata) && json.metadata), name: uid } };
  return { ...json, ...metadata, id, uid, version };
}

export async function get(request: FastifyRequest, reply: FastifyReply, store: DashboardStore) {
  const [tenant, account] = [singleTenant(request), accountOf(request)];
  const [stored, builtIn] = [await store.get(tenant, uidIn(request)), builtInOf(uidIn(request))];
  const record = stored ?? (builtIn && entryOfBuiltIn(builtIn, tenant));
  if (!record) return notFound(reply);
  const json = stored ? await unpackDashboard(stored) : builtIn?.json;
  if (!json) throw new GrpcError(Status.UNAVAILABLE, 'a later release has stored this dashboard; upgrade the routers');
  const { version, source, origin, updatedBy, folder } = record;
  const canSave = source === 'api' && mayEdit(account, tenant, 'dashboards');
  const meta = {
    ...{ type: 'db', ...addressOf(record), version, folderTitle: folder || 'General' },
    ...{ canSave, canEdit: canSave, canDelete: canSave, provisioned: source !== 'api', source, origin },
    created: new Date(record.createdAtMs).toISOString(),
    updated: new Date(record.updatedAtMs).toISOString(),
    updatedBy,
  };
  return { dashboard: withIdentity(json, record), meta };
}

interface Saving {
  readonly file: DashboardFile;
  /** Undefined to overwrite any version. */
  readonly expectedVersion: number | undefined;
}

async function put(reply: FastifyReply, store: DashboardStore, { file, expectedVersion }: Saving) {
  const tenant = singleTenant(reply.request);
  const entries = await entriesOf(tenant, store);
  // A script that sends a file without a uid again means the same dashboard.
  const existing = entries.find(({ uid, title, source }) =>
    file.uid ? uid === file.uid : source === 'api' && title === file.title,
  );
  if (existing) rejectProvisioned(existing, 'save');
  if (existing && !file.uid && expectedVersion !== undefined) {
    const message = 'A dashboard with the same name already exists. Choose another title, or set "overwrite"';
    return reply.code(412).send({ message, status: 'name-exists' });
  }
  const uid = file.uid ?? existing?.uid ?? randomBytes(7).toString('hex');
  const updatedBy = accountOf(reply.request).name.slice(0, 255);
  const packed = await packDashboard(file);
  try {
    const saved = await store.put({ tenant, source: 'api', origin: uid, uid, ...packed, updatedBy, expectedVersion });
    return { id: saved.id, uid, ...addressOf(saved), status: 'success', version: saved.version, folderUid: '' };
  } catch (error) {
    if (!(error instanceof GrpcError && error.code === Status.ABORTED)) throw error;
    const message = `The dashboard has been changed by someone else: ${error.details}. Load it again, or set "overwrite"`;
    return reply.code(412).send({ message, status: 'version-mismatch' });
  }
}

/** Takes `{dashboard, overwrite}`. */
export function save(request: FastifyRequest, reply: FastifyReply, store: DashboardStore) {
  const body = readJson(decodeText(bodyOf(request)));
  if (!isObject(body) || !isObject(body.dashboard))
    return reject('the body has no "dashboard". Send {"dashboard": …}, or send the file to POST /api/dashboards');
  const file = dashboardOf(body.dashboard);
  return put(reply, store, { file, expectedVersion: body.overwrite === true ? undefined : file.version });
}

/** Takes a file as it is. Its version is that of another server, so only `?overwrite=true` replaces a dashboard. */
export function load(request: FastifyRequest, reply: FastifyReply, store: DashboardStore) {
  const expectedVersion = one(queryOf(request), 'overwrite') === 'true' ? undefined : 0;
  return put(reply, store, { file: readDashboard(bodyOf(request)), expectedVersion });
}

export async function remove(request: FastifyRequest, reply: FastifyReply, store: DashboardStore) {
  const entry = (await entriesOf(singleTenant(request), store)).find(({ uid }) => uid === uidIn(request));
  if (!entry) return notFound(reply);
  rejectProvisioned(entry, 'delete');
  await store.remove(entry);
  const { id, uid, title } = entry;
  return { id, uid, title, message: `Dashboard ${title} deleted` };
}
