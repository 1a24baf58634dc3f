// Keeps the bundles of a signal's table up to date. docs/formats/bundles.md has the rules.
//
// Two processes may do so at once, and the later commit wins. Its root may then name bundles that the other one deletes.
// Queries do without these, and the next update builds them again.

import { randomUUID } from 'node:crypto';
import { currentSnapshot, mayDeleteFiles, type TableMetadata, takesRows } from '@signaldb/iceberg';
import { localFolders } from '@signaldb/object-store';
import {
  type Bundle,
  bundleObjectOf,
  bundleRootOf,
  bundlesProperty,
  encodeBundleRoot,
  parseBundlePart,
  parseBundleRoot,
  sortKeyOf,
} from '@signaldb/side-files/bundle';
import { wantedSinceMs } from '@signaldb/tables';
import { isBuiltFromFile } from '../../side-files/kinds.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { listSpanFiles, type SpanFiles } from '../trace-index/span-files.ts';
import { unlessUnreadable } from '../trace-index/stored-index.ts';
import { commitProperty } from '../trace-index/update-index.ts';
import { buildBundle, openingBytes } from './build-bundle.ts';
import { type BundledFile, chooseBundles } from './choose-bundles.ts';

type StoreContext = Pick<MaintenanceContext, 'store' | 'stopping'>;

/** What is remembered about a table's bundles between two updates. */
export class BundleNotes {
  manifests: SpanFiles = new Map();
  /** When the next update is, by `performance.now()`. A trickle of late rows would otherwise rebuild a bundle at each visit. */
  dueMs = 0;
}

/** A query opens fewer files in two rounds of requests. */
const tableFilesMin = 256;
/** The files of a table's last hours are still being compacted. */
const settledMs = 3 * 3_600_000;
/** After this time, an update begins no further bundle, so that other work gets its turn. */
const updateMsMax = 15_000;
const visitsPerUpdate = 5;

function getsBundles({ store }: StoreContext, { state: { metadata, signal } }: MaintainedTable): boolean {
  // Bundles that nobody deletes would outlive their data.
  if (!signal || !mayDeleteFiles(metadata) || !takesRows(metadata) || localFolders(store).length > 0) return false;
  const files = Number(currentSnapshot(metadata)?.summary['total-data-files'] ?? 0);
  return files >= tableFilesMin || bundleRootOf(metadata.properties) !== undefined;
}

/**
 * Replaces outdated bundles, and adds new ones. Returns whether there is more to do. Throws ObjectStoreError, CatalogError.
 * @param isCompact false while files or side files are about to change. Bundles are then only removed
 */
export async function updateBundles(
  context: MaintenanceContext,
  table: MaintainedTable,
  notes: BundleNotes,
  isCompact: boolean,
): Promise<boolean> {
  if (!getsBundles(context, table) || performance.now() < notes.dueMs) return false;
  const filesLeft = await update(context, table, notes, isCompact ? updateMsMax : 0);
  if (filesLeft === 0) notes.dueMs = performance.now() + visitsPerUpdate * context.config.maintenanceIntervalMs;
  return isCompact && filesLeft > 0;
}

/** Returns the number of files that the bundles lack. */
export async function countUnbundled(context: MaintenanceContext, table: MaintainedTable): Promise<number> {
  return getsBundles(context, table) ? (await plan(context, table, new BundleNotes())).missing.flat().length : 0;
}

/** Call it before a side file is stored. It deletes a bundle that has the beginning of a former one of that name. */
export async function forgetSideFile(
  context: StoreContext,
  metadata: TableMetadata,
  { uri, minMs, kind }: { readonly uri: string; readonly minMs: number; readonly kind: string },
): Promise<void> {
  const { store, stopping: signal } = context;
  const sortKey = sortKeyOf(uri, minMs);
  if (sortKey > (bundleRootOf(metadata.properties)?.last ?? '')) return;
  const bundle = (await listedBundles(context, metadata)).find(({ last }) => last >= sortKey);
  const range = bundle?.parts.find((part) => part.kind === kind && part.last >= sortKey);
  if (!bundle || !range) return;
  const key = keyOf(context, metadata, bundle.name);
  const excerpts = await unlessUnreadable(store.get(key, { range, signal }).then(parseBundlePart));
  if (excerpts?.has(uri)) await store.delete([key], { signal });
}

/**
 * Removes all excerpts of files that have left the table from the object store, at once.
 * @param removed the URIs of these files. They may be in a former directory of the table
 */
export async function purgeBundles(
  context: MaintenanceContext,
  table: MaintainedTable,
  removed: readonly string[],
): Promise<void> {
  if (!table.state.signal) return;
  await table.catalogTurn.run(() => table.state.refresh());
  if (bundleRootOf(table.state.metadata.properties)) await update(context, table, new BundleNotes(), 0);
  const unused = await storedKeys(context, table.state.metadata);
  const storeUri = context.store.uri('x').slice(0, -1);
  for (const location of new Set(removed.flatMap((uri) => /^(.+)\/data\//.exec(uri)?.[1] ?? [])))
    if (location.startsWith(storeUri) && location !== table.state.metadata.location)
      for (const key of await storedKeys(context, { ...table.state.metadata, location })) unused.add(key);
  for (const key of await usedBundleKeys(context, table.state.metadata)) unused.delete(key);
  if (unused.size > 0) await context.store.delete([...unused], { signal: context.stopping });
}

/** The keys of the root and its bundles. */
export async function usedBundleKeys(context: StoreContext, metadata: TableMetadata): Promise<string[]> {
  const root = bundleRootOf(metadata.properties);
  return root
    ? [root, ...(await listedBundles(context, metadata))].map(({ name }) => keyOf(context, metadata, name))
    : [];
}

const keyOf = ({ store }: StoreContext, { location }: TableMetadata, name: string): string =>
  bundleObjectOf(store.keyOf(location), name);

async function storedKeys(context: StoreContext, metadata: TableMetadata): Promise<Set<string>> {
  const objects = context.store.list(keyOf(context, metadata, ''), { signal: context.stopping });
  const keys = new Set<string>();
  for await (const { key } of objects) if (/\/bundles\/[0-9a-f-]{36}$/.test(key)) keys.add(key);
  return keys;
}

/** Empty if the root is missing or damaged. */
async function listedBundles(context: StoreContext, metadata: TableMetadata): Promise<readonly Bundle[]> {
  const root = bundleRootOf(metadata.properties);
  if (!root) return [];
  const reading = context.store.get(keyOf(context, metadata, root.name), { signal: context.stopping });
  return (await unlessUnreadable(reading.then(parseBundleRoot))) ?? [];
}

async function plan(context: MaintenanceContext, { state: { metadata, signal } }: MaintainedTable, notes: BundleNotes) {
  notes.manifests = await listSpanFiles(context.reader, metadata, notes.manifests, signal!.timeColumn);
  // Another engine may store other bytes under the name of a file.
  const own = [...notes.manifests.values()].flat().filter(({ isOwn }) => isOwn);
  const newestMs = Math.min(
    context.now(),
    own.reduce((newest, { maxMs }) => Math.max(newest, maxMs), 0),
  );
  const names = Object.keys(signal!.sideFiles).filter((name) => name in openingBytes);
  const files = own.map(({ uri, bytes, rows, minMs, maxMs }): BundledFile => {
    const sideFiles = names.filter((name) => isBuiltFromFile(name, rows));
    const wanted = sideFiles.filter((name) => maxMs >= wantedSinceMs(metadata.properties, name));
    return { key: sortKeyOf(uri, minMs), uri, bytes, sideFiles, wanted, isSettled: minMs < newestMs - settledMs };
  });
  files.sort((a, b) => (a.key < b.key ? -1 : 1));
  const [listed, stored] = await Promise.all([listedBundles(context, metadata), storedKeys(context, metadata)]);
  const present = listed.filter(({ name }) => stored.has(keyOf(context, metadata, name)));
  return { metadata, listed, ...chooseBundles(files, present) };
}

/** Builds the newest bundles first. Returns the number of files that still wait for theirs. */
async function update(
  context: MaintenanceContext,
  table: MaintainedTable,
  notes: BundleNotes,
  msMax: number,
): Promise<number> {
  const { store, deletions, stopping: signal } = context;
  const { metadata, listed, current, missing } = await plan(context, table, notes);
  let bundles = current;
  // After a failure, the search for orphans finds what was stored.
  for (const untilMs = performance.now() + msMax; missing.length > 0 && performance.now() < untilMs; ) {
    const { bundle, bytes } = await buildBundle(context, missing.pop()!);
    await store.put(keyOf(context, metadata, bundle.name), bytes, { signal });
    bundles = [...bundles.filter(({ first }) => first !== bundle.first), bundle];
  }
  if (bundles !== current || current.length < listed.length) {
    bundles.sort((a, b) => (a.first < b.first ? -1 : 1));
    const [name, last] = [randomUUID(), bundles.at(-1)?.last];
    if (last) await store.put(keyOf(context, metadata, name), await encodeBundleRoot(bundles), { signal });
    await commitProperty(context, table, bundlesProperty, last && `${name} ${last}`);
    const replaced = [bundleRootOf(metadata.properties), ...listed.filter((one) => !bundles.includes(one))];
    deletions.add(replaced.flatMap((one) => (one ? store.uri(keyOf(context, metadata, one.name)) : [])));
  }
  return missing.flat().length;
}
