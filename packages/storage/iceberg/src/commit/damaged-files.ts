// A process that finds a damaged file records it in a property of its table, which `signaldb status` reads.
import { hash } from 'node:crypto';
import type { Catalog } from '../catalog/catalog.ts';
import type { Properties } from '../metadata/table-metadata.ts';

/** The table properties with this prefix each have the URI of a damaged or missing file. */
export const damagedFilePrefix = 'signaldb.damaged-file.';
/** Properties are part of every commit. */
const notesMax = 10;

const propertyOf = (uri: string): string => damagedFilePrefix + hash('sha256', uri).slice(0, 12);

/** The URIs of the files that are noted as damaged. */
export const damagedFilesOf = (properties: Properties): string[] =>
  Object.entries(properties).flatMap(([name, uri]) => (name.startsWith(damagedFilePrefix) ? [uri] : []));

/**
 * Notes some damaged files of a table. It commits only if that changes the notes. Throws CatalogError.
 * @param areAll whether the notes of all other files are removed
 */
export async function noteDamagedFiles(
  catalog: Pick<Catalog, 'loadTable' | 'commitTable'>,
  { tenant, name }: { readonly tenant: string; readonly name: string },
  uris: readonly string[],
  { areAll = false } = {},
): Promise<void> {
  const noted = damagedFilesOf((await catalog.loadTable(tenant, name)).metadata.properties);
  const removals = areAll ? noted.filter((uri) => !uris.includes(uri)).map(propertyOf) : [];
  const room = Math.max(0, notesMax - noted.length + removals.length);
  const added = uris.filter((uri) => !noted.includes(uri)).slice(0, room);
  if (added.length + removals.length === 0) return;
  await catalog.commitTable(tenant, name, {
    requirements: [],
    updates: [
      { action: 'remove-properties', removals },
      { action: 'set-properties', updates: Object.fromEntries(added.map((uri) => [propertyOf(uri), uri])) },
    ],
  });
}
