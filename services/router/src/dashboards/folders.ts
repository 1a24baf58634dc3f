// https://grafana.com/docs/grafana/latest/developers/http_api/folder/
import { hash, randomBytes } from 'node:crypto';
import type { DashboardEntry, DashboardFolder } from '@signaldb/protocol';
import { z } from 'zod';
import { count, one, reject } from '../http/params.ts';
import { noteChange } from '../http/record-requests.ts';
import { bodyOf, type Call, checked, notFound, pageOf, slugOf } from './call.ts';
import { changedOwner, checkOwners } from './owners.ts';

/** Older scripts name a folder by a number. The top level has 0. */
export const folderId = (uid: string): number => (uid ? hash('sha256', uid, 'buffer').readUIntBE(0, 6) : 0);

/** Files and ConfigMaps name their folder only by its title. */
export const folderOf = (entry: DashboardEntry, folders: readonly DashboardFolder[]): DashboardFolder | undefined =>
  folders.find(({ uid, title, parentUid }) =>
    entry.source === 'api' ? uid === entry.folderUid : !parentUid && title === entry.folder,
  );

/** The saved folders, and with version 0 those that only the files or ConfigMaps among `entries` name. */
export async function foldersOf(
  { tenant, library, store }: Call,
  entries?: readonly DashboardEntry[],
): Promise<DashboardFolder[]> {
  const saved = await library.folders({ tenant });
  const folders = [...saved];
  for (const entry of entries ?? (await store.list(tenant))) {
    if (!entry.folder || entry.source === 'api' || entry.source === 'builtin' || folderOf(entry, folders)) continue;
    let uid = hash('sha256', entry.folder).slice(0, 14);
    // Such a folder may have been saved and then renamed.
    while (folders.some((other) => other.uid === uid)) uid = hash('sha256', uid).slice(0, 14);
    folders.push({ uid, title: entry.folder, parentUid: '', version: 0 });
  }
  return folders.sort((a, b) => a.title.localeCompare(b.title, 'en'));
}

/** A folder as Grafana's responses have it. */
export function folderJson(folder: DashboardFolder) {
  const { uid, title, version, parentUid, owner } = folder;
  return {
    id: folderId(uid),
    uid,
    title,
    url: `/dashboards/f/${uid}/${slugOf(folder)}`,
    version,
    owner,
    ...(parentUid && { parentUid }),
  };
}

/** The fields that name the folder of a dashboard or of a subfolder. */
export function placeJson(folder: DashboardFolder | undefined) {
  const { id = 0, uid = '', url = '' } = folder ? folderJson(folder) : {};
  return { folderId: id, folderUid: uid, folderUrl: url };
}

const uidField = z
  .string()
  .regex(/^[\w-]{0,40}$/, 'a uid has at most 40 of the characters A-Z a-z 0-9 _ -')
  .transform((uid) => (uid === 'general' ? '' : uid))
  .nullish();
const titleField = z.string().trim().min(1).max(255);

/**
 * The folder that a request to save a dashboard names, if any. An unknown one is created with the dashboard, because
 * scripts bring the uids and ids of another server.
 */
export async function wantedFolder(
  call: Call,
  json: unknown,
  entries: readonly DashboardEntry[],
): Promise<Pick<DashboardFolder, 'uid' | 'title' | 'owner'> | undefined> {
  const { folderUid, folderId: id } = checked(z.object({ folderUid: uidField, folderId: z.int().nullish() }), json);
  if (!folderUid && !id) return folderUid === '' || id === 0 ? { uid: '', title: '' } : undefined;
  const known = (await foldersOf(call, entries)).find(({ uid }) =>
    folderUid ? uid === folderUid : folderId(uid) === id,
  );
  return known ?? { uid: folderUid || `folder-${id}`, title: folderUid || `Folder ${id}` };
}

function namedFolder({ params }: Call, folders: readonly DashboardFolder[]): DashboardFolder {
  return folders.find(({ uid }) => uid === params.uid || String(folderId(uid)) === params.id) ?? notFound('Folder');
}

function changedFolder(call: Call, folders: readonly DashboardFolder[]): DashboardFolder {
  const folder = namedFolder(call, folders);
  checkOwners(call, 'the folder', [folder]);
  return folder.version > 0 ? folder : reject('the folder comes from files or ConfigMaps. Change it there');
}

/** Moving or deleting a folder does the same to everything in it. Returns the dashboards in it. */
async function checkContent(call: Call, uid: string, folders: readonly DashboardFolder[]): Promise<DashboardEntry[]> {
  const uids = new Set([uid]);
  for (const parent of uids) for (const folder of folders) if (folder.parentUid === parent) uids.add(folder.uid);
  const subfolders = folders.filter((folder) => uids.has(folder.uid));
  const dashboards = (await call.store.list(call.tenant)).filter(({ folderUid = '' }) => uids.has(folderUid));
  checkOwners(call, 'a folder within this folder', subfolders);
  checkOwners(call, 'a dashboard in this folder', dashboards);
  return dashboards;
}

async function put(call: Call, folder: DashboardFolder, folders: readonly DashboardFolder[]) {
  const { tenant, library, reply } = call;
  const stored = folders.find(({ uid }) => uid === folder.uid);
  const parent = folders.find(({ uid }) => uid === folder.parentUid);
  if (folder.parentUid !== stored?.parentUid) checkOwners(call, 'the parent folder', [parent]);
  const owner = changedOwner(call, stored, parent);
  const siblings = folders.filter(
    ({ uid, parentUid, version }) => version > 0 && uid !== folder.uid && parentUid === folder.parentUid,
  );
  if (siblings.some(({ title }) => title === folder.title))
    return reply.code(409).send({ message: 'A folder with the same name already exists. Choose another title' });
  await library.change({ tenant, change: { kind: 'put-folder', folder: { ...folder, owner } } });
  const saved = { ...folder, owner: (owner ?? stored?.owner) || undefined };
  noteChange(reply.request, { title: saved.title, owner: saved.owner });
  return folderJson(saved);
}

/** Lists the folders at the top level, or those in `parentUid`. */
export async function listFolders(call: Call) {
  const { query } = call;
  const found = (await foldersOf(call)).filter(({ parentUid }) => parentUid === (one(query, 'parentUid') ?? ''));
  return pageOf(found, count(query, 'limit') || 1000, count(query, 'page')).map(folderJson);
}

/** Finds a folder by its uid or its id. */
export const getFolder = async (call: Call) => folderJson(namedFolder(call, await foldersOf(call)));

/** Takes `{title, uid, parentUid}`. */
export async function createFolder(call: Call) {
  const { uid, title, parentUid } = bodyOf(call, z.object({ uid: uidField, title: titleField, parentUid: uidField }));
  const folders = await foldersOf(call, []);
  if (folders.some((other) => other.uid === uid))
    return call.reply.code(409).send({ message: 'A folder with the same uid already exists' });
  return put(
    call,
    { uid: uid || randomBytes(7).toString('hex'), title, parentUid: parentUid ?? '', version: 1 },
    folders,
  );
}

/** Takes `{title, version, overwrite}`. */
export async function renameFolder(call: Call) {
  const body = bodyOf(
    call,
    z.object({ title: titleField, version: z.int().min(0).nullish(), overwrite: z.boolean().nullish() }),
  );
  const folders = await foldersOf(call);
  const folder = changedFolder(call, folders);
  const version = body.overwrite ? folder.version : body.version || folder.version;
  return put(call, { ...folder, title: body.title, version: version + 1 }, folders);
}

/** Takes `{parentUid}`. */
export async function moveFolder(call: Call) {
  const { parentUid } = bodyOf(call, z.object({ parentUid: uidField }));
  const folders = await foldersOf(call);
  const folder = changedFolder(call, folders);
  await checkContent(call, folder.uid, folders);
  return put(call, { ...folder, parentUid: parentUid ?? '', version: folder.version + 1 }, folders);
}

/** Its dashboards, and those of its subfolders, move to the bin. */
export async function removeFolder(call: Call) {
  const folders = await foldersOf(call);
  const { uid, title } = changedFolder(call, folders);
  const names = (await checkContent(call, uid, folders)).map((one) => `${one.uid} (${one.title})`);
  noteChange(call.reply.request, { title, dashboards: names.join(', '), dashboard_count: names.length });
  await call.library.change({ tenant: call.tenant, change: { kind: 'remove-folder', uid } });
  return { id: folderId(uid), title, message: 'Folder deleted' };
}
