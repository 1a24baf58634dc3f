import type { ObjectStore } from './object-store.ts';

/** The folders of this machine that messages about a store may name: none if it is a remote one. */
export function localFolders(store: Pick<ObjectStore, 'uri'>): readonly string[] {
  const path = store.uri('x').replace(/^file:\/\//, '');
  return path.startsWith('/') ? [path.slice(0, -'/x'.length)] : [];
}
