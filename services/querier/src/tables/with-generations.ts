import type { Tail } from '../barrier/ask-logs.ts';
import type { TableFile } from '../files/table-file.ts';
import { uriOf } from './current-rows.ts';
import type { LazyFiles } from './lazy-files.ts';

/** Whether a file has the rows that its writer has committed. */
const isWhole = ({ source, deletes }: TableFile): boolean =>
  source.kind === 'object' && source.stamp === undefined && deletes === undefined;

/**
 * Notes in committed files the generations that have their rows. A generation stands for all of its files or for none,
 * so erasure, retention, compaction and other engines need not tell the writers about their changes.
 */
export function withGenerations(files: TableFile[], table: string, { generations = [] }: Tail): TableFile[] {
  const own = generations.filter((generation) => generation.table === table);
  if (own.length === 0) return files;
  const revisions = new Map(files.filter(isWhole).map((file) => [uriOf(file), file.projection?.revision]));
  const byUri = new Map<string, TableFile['generation']>();
  for (const { name, location, files: its, revision } of own)
    if (its.every((uri) => revisions.get(uri) === revision)) for (const uri of its) byUri.set(uri, { name, location });
  return files.map((file) => {
    const generation = byUri.get(uriOf(file));
    return generation ? { ...file, generation } : file;
  });
}

/** The same for a lazy listing. A generation whose files are in several manifests stands for none of them. */
export function manifestsWithGenerations<T extends Pick<LazyFiles, 'manifests'>>(
  listing: T,
  table: string,
  tail: Tail,
): T {
  if (!tail.generations?.some((generation) => generation.table === table)) return listing;
  const manifests = listing.manifests.map((manifest) => ({
    ...manifest,
    files: async () => withGenerations([...(await manifest.files())], table, tail),
  }));
  return { ...listing, manifests };
}
