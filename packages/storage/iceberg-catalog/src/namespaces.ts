import type { Catalog, Properties } from '@signaldb/iceberg';
import { badRequest, CatalogError, checkName, isViewFile, type TableFolders } from '@signaldb/iceberg';
import { noSuchNamespace } from './catalog-names.ts';
import type { PointerStore } from './pointers.ts';

type NamespaceCalls = Pick<
  Catalog,
  | 'listNamespaces'
  | 'createNamespace'
  | 'loadNamespace'
  | 'namespaceExists'
  | 'dropNamespace'
  | 'updateNamespaceProperties'
  | 'listTables'
>;

/** The properties of namespaces are part of the control plane's state, which is always in memory. */
const charactersMax = 65_536;

function checkSize(namespace: string, properties: Properties): void {
  const characters = Object.entries(properties).reduce((sum, [key, value]) => sum + key.length + value.length, 0);
  if (characters <= charactersMax) return;
  throw badRequest(
    `The properties of the namespace ${namespace} would have ${characters} characters, of at most ${charactersMax}`,
  );
}

/** The catalog's calls for namespaces. `beforeDrop` is called before a namespace is dropped. */
export function namespaceCalls(
  pointers: PointerStore,
  folders: Pick<TableFolders, 'homeOf' | 'holds'>,
  beforeDrop: (namespace: string) => Promise<void>,
): NamespaceCalls {
  const load = async (namespace: string): Promise<Properties> => {
    const properties = await pointers.namespaceProperties(namespace);
    if (properties === undefined) throw noSuchNamespace(namespace);
    return properties;
  };
  return {
    listNamespaces: () => pointers.listNamespaces(),
    async createNamespace(namespace, properties = {}) {
      checkName(namespace, 'namespace');
      checkSize(namespace, properties);
      if (await pointers.createNamespace(namespace, properties)) return properties;
      throw new CatalogError('AlreadyExistsException', `Namespace already exists: ${namespace}`);
    },
    // Trino can create tables only if the namespace has a location. A stored one is outdated if the store was moved.
    async loadNamespace(namespace) {
      const { location, ...properties } = await load(namespace);
      const isOwn = location !== undefined && folders.holds(namespace, location);
      return { ...properties, location: isOwn ? location : folders.homeOf(namespace) };
    },
    namespaceExists: async (namespace) => (await pointers.namespaceProperties(namespace)) !== undefined,
    async dropNamespace(namespace) {
      await load(namespace);
      if ((await pointers.entries(namespace)).size === 0) await beforeDrop(namespace);
      const outcome = await pointers.dropNamespace(namespace);
      if (outcome === 'missing') throw noSuchNamespace(namespace);
      if (outcome === 'dropped') return;
      throw new CatalogError('NamespaceNotEmptyException', `Namespace ${namespace} is not empty`);
    },
    async updateNamespaceProperties(namespace, { removals = [], updates = {} }) {
      const both = removals.find((key) => Object.hasOwn(updates, key));
      if (both !== undefined) {
        throw new CatalogError('UnprocessableEntityException', `Property ${both} is both set and removed`);
      }
      const properties = await load(namespace);
      const removed = new Set(removals);
      const kept = Object.entries(properties).filter(([key]) => !removed.has(key));
      const changed = { ...Object.fromEntries(kept), ...updates };
      // A namespace that is too large already can still be made smaller.
      if (Object.keys(updates).length > 0) checkSize(namespace, changed);
      if (!(await pointers.setNamespaceProperties(namespace, changed))) throw noSuchNamespace(namespace);
      return {
        updated: Object.keys(updates),
        removed: removals.filter((key) => Object.hasOwn(properties, key)),
        missing: removals.filter((key) => !Object.hasOwn(properties, key)),
      };
    },
    async listTables(namespace) {
      await load(namespace);
      const entries = [...(await pointers.entries(namespace))];
      return entries.flatMap(([name, location]) => (isViewFile(location) ? [] : [name])).sort();
    },
  };
}
