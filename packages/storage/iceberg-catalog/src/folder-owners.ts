import type { ObjectStore } from '@signaldb/object-store';
import type { PointerStore } from './pointers.ts';

/** Tells which table a file belongs to. Maintenance deletes files that their table no longer needs, so two tables can't share one. */
export interface FolderOwners {
  /** The table whose folder contains a file or folder, or is inside it; undefined if there is none. */
  ownerOf(location: string): string | undefined;
}

/**
 * The folders of the tables of a namespace, except for one table. The pointers tell them: a table's metadata files are in
 * `<folder>/metadata/`.
 */
export async function findFolderOwners(
  { store, pointers }: { readonly store: Pick<ObjectStore, 'keyOf'>; readonly pointers: PointerStore },
  namespace: string,
  except: string,
): Promise<FolderOwners> {
  /** The table of each folder, and of all folders above it. */
  const owners = new Map<string, string>();
  const folders = new Set<string>();
  for (const [name, location] of await pointers.entries(namespace)) {
    if (name === except) continue;
    const folder = store.keyOf(location).replace(/\/metadata\/[^/]*$|\/[^/]*$/, '');
    folders.add(folder);
    for (const above of withParents(folder)) if (above === folder || !owners.has(above)) owners.set(above, name);
  }
  return {
    ownerOf(location) {
      const key = store.keyOf(location).replace(/(?<!\/)\/+$/, '');
      if (owners.has(key)) return owners.get(key);
      const folder = withParents(key).find((above) => folders.has(above));
      return folder === undefined ? undefined : owners.get(folder);
    },
  };
}

/** A folder and those that contain it, the innermost first. */
function withParents(folder: string): string[] {
  const all = [folder];
  for (let end = folder.lastIndexOf('/'); end > 0; end = folder.lastIndexOf('/', end - 1))
    all.push(folder.slice(0, end));
  return all;
}
