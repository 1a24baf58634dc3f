// https://grafana.com/docs/grafana/latest/developers/http_api/folder_dashboard_search/
import type { DashboardEntry, DashboardFolder } from '@signaldb/protocol';
import { count, flag, one } from '../http/params.ts';
import { usefulBuiltIns } from './built-in.ts';
import { type Call, pageOf, slugOf, valuesOf } from './call.ts';
import { addressOf } from './dashboards.ts';
import { folderJson, folderOf, foldersOf, placeJson } from './folders.ts';

function hitsOf(entries: readonly DashboardEntry[], folders: readonly DashboardFolder[]) {
  return entries
    .toSorted((a, b) => a.title.localeCompare(b.title, 'en') || a.id - b.id)
    .map((entry) => {
      const { id, uid, title, tags, folder: folderTitle, version, source, origin, owner, deletedAtMs } = entry;
      return {
        ...{ id, uid, title, url: addressOf(entry).url, type: 'dash-db', tags, version, source, origin, owner },
        ...{ folderTitle, ...placeJson(folderOf(entry, folders)) },
        updated: new Date(entry.updatedAtMs).toISOString(),
        ...(deletedAtMs !== undefined && { isDeleted: true, deleted: new Date(deletedAtMs).toISOString() }),
      };
    });
}

/** All dashboards, with the built-in ones that have data. */
export async function list(call: Call) {
  const [stored, builtIn] = await Promise.all([call.store.list(call.tenant), usefulBuiltIns(call.reply)]);
  const all = [...stored, ...builtIn.filter((entry) => !stored.some(({ uid }) => uid === entry.uid))];
  return hitsOf(all, await foldersOf(call, stored));
}

/** Finds folders and dashboards. It leaves out the built-in ones, which a script could neither restore nor delete. */
export async function search(call: Call) {
  const { tenant, query } = call;
  const inBin = flag(query, 'deleted');
  const entries = await (inBin ? call.library.archive({ tenant }) : call.store.list(tenant));
  const folders = await foldersOf(call, entries);
  const folderHits = (inBin ? [] : folders).map((folder) => {
    const parent = folders.find(({ uid }) => uid === folder.parentUid);
    return {
      ...folderJson(folder),
      type: 'dash-folder',
      tags: [] as string[],
      folderTitle: parent?.title,
      ...placeJson(parent),
    };
  });
  const words = (one(query, 'query') ?? '').toLowerCase().split(/[\s%*]+/);
  function allows(name: string, value: string | number): boolean {
    const wanted = valuesOf(query, name)
      .flatMap((text) => text.split(','))
      .filter(Boolean);
    return wanted.length === 0 || wanted.includes(String(value));
  }
  const found = [...folderHits, ...hitsOf(entries, folders)].filter(
    (hit) =>
      words.every((word) => hit.title.toLowerCase().includes(word)) &&
      valuesOf(query, 'tag').every((tag) => !tag || hit.tags.includes(tag)) &&
      allows('type', hit.type) &&
      allows('dashboardIds', hit.id) &&
      allows('dashboardUIDs', hit.uid) &&
      allows('dashboardUID', hit.uid) &&
      allows('folderIds', hit.folderId) &&
      allows('folderUIDs', hit.folderUid || 'general') &&
      // Stars are kept by the browser.
      one(query, 'starred') !== 'true',
  );
  if (one(query, 'sort') === 'alpha-desc') found.reverse();
  const page = pageOf(found, count(query, 'limit') || 1000, count(query, 'page'));
  return page.map((hit) => ({ ...hit, uri: `db/${slugOf(hit)}`, isStarred: false }));
}

/** The tags of the stored dashboards, each with its count. */
export async function listTags({ tenant, store }: Call) {
  const tags = (await store.list(tenant)).flatMap((entry) => entry.tags).sort();
  return Array.from(Map.groupBy(tags, String), ([term, all]) => ({ term, count: all.length }));
}
