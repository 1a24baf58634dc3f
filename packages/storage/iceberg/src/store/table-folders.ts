import type { ObjectStore } from '@signaldb/object-store';
import { keyInStore } from '@signaldb/object-store';
import { badRequest, CatalogError } from '../catalog-error.ts';

/** The folders of tables in the object store: `<namespace>/<table>-<8 hex digits>`. */
export interface TableFolders {
  /** The location of the folder with all files of a namespace. */
  homeOf(namespace: string): string;
  /** The location for a new table: `wanted` if it is in the namespace's folder, or else a unique one. */
  locationOf(namespace: string, table: string, uuid: string, wanted?: string): string;
  /** Throws ForbiddenException for a location outside the namespace's folder, because tenants don't share files. */
  checkLocation(namespace: string, location: string): void;
  /** Whether a URI is in the namespace's folder. */
  holds(namespace: string, location: string): boolean;
  /**
   * Deletes everything below a location, in batches. `mayDelete` is called when the files of a batch are known, before they
   * are deleted. If it says no, the rest stays, and the result is false.
   */
  purge(namespace: string, location: string, mayDelete: () => Promise<boolean>): Promise<boolean>;
}

const nameBytesMax = 255;
const purgeBatch = 500;
/** Clients resolve these in URLs: to drop the table `..`, they would ask to drop its namespace. */
const pathNames = ['.', '..'];

/** Throws BadRequestException if a name isn't valid for a namespace or table. */
export function checkName(name: unknown, what: 'namespace' | 'table'): asserts name is string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the expression has to find control characters
  const hostile = /[\x00-\x1f\x7f]/;
  const isValid =
    typeof name === 'string' &&
    name !== '' &&
    Buffer.byteLength(name) <= nameBytesMax &&
    !hostile.test(name) &&
    !pathNames.includes(name);
  if (!isValid) {
    throw badRequest(`Invalid ${what} name: ${JSON.stringify(name)}`);
  }
  if (what !== 'namespace') return;
  if (!/^[A-Za-z0-9_-][A-Za-z0-9_.-]{0,63}$/.test(name)) {
    throw badRequest(
      `Invalid namespace name: ${name} (1 to 64 of the characters A-Z a-z 0-9 _ . -, not beginning with a dot, with a single level)`,
    );
  }
}

/**
 * The keys of files that the cluster keeps about any tenant: notes about dropped tables and their folders, and rows that
 * were set aside. Their folders are also those of the namespaces `dropped` and `set-aside`, which must not reach them.
 */
const clusterKey =
  /^(dropped\/[^/]+\/(namespace|(table|folder|uuid)-[0-9a-f]*)\.json|set-aside\/[^/]+\/[^/]+\/[^/]+-\d+-\d+\.arrow)(\/|$)/;

/** Whether a key of the object store belongs to a namespace. */
export const isKeyOf = (namespace: string, key: string): boolean =>
  key.startsWith(`${namespace}/`) && !clusterKey.test(key);

/** Whether all keys in the folder of a namespace belong to it. */
export const hasOwnFolder = (namespace: string): boolean => namespace !== 'dropped' && namespace !== 'set-aside';

/** The keys of a table's files begin with this, unless the table was renamed or its client chose another folder. */
export function folderPrefix(namespace: string, table: string): string {
  return `${namespace}/${table.replace(/[^A-Za-z0-9_-]/g, '_').slice(0, 64)}-`;
}

export function createTableFolders(store: ObjectStore): TableFolders {
  const homeOf = (namespace: string): string => store.uri(namespace);
  const findKey = (namespace: string, location: string): string | undefined => {
    const key = keyInStore(store, location);
    return key !== undefined && isKeyOf(namespace, key) ? key : undefined;
  };
  const keyIn = (namespace: string, location: string): string => {
    const key = findKey(namespace, location);
    if (key !== undefined) return key;
    const home = homeOf(namespace);
    throw new CatalogError(
      'ForbiddenException',
      `Location ${location} lies outside of the namespace's directory ${home}`,
    );
  };
  return {
    homeOf,
    locationOf(namespace, table, uuid, wanted) {
      if (wanted === undefined || wanted === null) {
        return store.uri(`${folderPrefix(namespace, table)}${uuid.slice(0, 8)}`);
      }
      let end = wanted.length;
      while (wanted[end - 1] === '/') end--;
      const location = wanted.slice(0, end);
      keyIn(namespace, location);
      return location;
    },
    checkLocation: (namespace, location) => void keyIn(namespace, location),
    holds: (namespace, location) => findKey(namespace, location) !== undefined,
    async purge(namespace, location, mayDelete) {
      const keys: string[] = [];
      for await (const { key } of store.list(`${keyIn(namespace, location)}/`, { includeForeign: true })) {
        if (isKeyOf(namespace, key)) keys.push(key);
        if (keys.length < purgeBatch) continue;
        if (!(await mayDelete())) return false;
        await store.delete(keys.splice(0));
      }
      if (!(await mayDelete())) return false;
      if (keys.length > 0) await store.delete(keys);
      return true;
    },
  };
}
