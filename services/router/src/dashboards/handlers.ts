// The handlers are loaded at the first request for one.
export {
  addAnnotation,
  addGraphiteAnnotation,
  changeAnnotation,
  findAnnotations,
  getAnnotation,
  removeAnnotation,
} from './annotations.ts';
export { get, importShared, load, remove, save } from './dashboards.ts';
export { createFolder, getFolder, listFolders, moveFolder, removeFolder, renameFolder } from './folders.ts';
export { listOwners } from './owners.ts';
export { listSearches, removeSearch, saveSearch } from './saved-searches.ts';
export { list, listTags, search } from './search.ts';
export { getVersion, listVersions, purge, restoreDeleted, restoreVersion } from './versions.ts';

/** Clients choose their requests by the version, so it is that of the Grafana whose API these routes follow. */
export const health = (): { database: string; version: string } => ({ database: 'ok', version: '11.0.0' });

/** Where some clients look for the version. */
export const settings = (): object => ({ buildInfo: health() });
