// Divides a table's files, in the order of time, into those of current bundles and those that get new ones.
import { hash } from 'node:crypto';
import type { Bundle } from '@signaldb/side-files/bundle';

/** A data file that may be in a bundle. */
export interface BundledFile {
  /** See `sortKeyOf`. */
  readonly key: string;
  readonly uri: string;
  readonly bytes: number;
  /** The names of the side files that it may have, and of those that queries have asked for. */
  readonly sideFiles: readonly string[];
  readonly wanted: readonly string[];
  /** Whether it is so old that compaction will probably leave it alone. */
  readonly isSettled: boolean;
}

/** Fewer files between two bundles get none. After the last bundle, files wait until they fill one. */
const [filesMin, filesMax] = [16, 64];

/** See `Bundle.digest`. */
export const digestOf = (files: readonly BundledFile[]): string =>
  hash('sha256', files.map(({ uri }) => `${uri} `).join('\n')).slice(0, 16);

/** See `Bundle.wanted`. */
export const countWanted = (files: readonly BundledFile[]): number => files.flatMap(({ wanted }) => wanted).length;

/**
 * Both lists have to be sorted. Returns the bundles that stay, and the files of each new one. A bundle that only lacks side
 * files is in both, so that it serves queries until it is replaced.
 */
export function chooseBundles(
  files: readonly BundledFile[],
  bundles: readonly Bundle[],
): { readonly current: Bundle[]; readonly missing: BundledFile[][] } {
  const current: Bundle[] = [];
  const missing: BundledFile[][] = [];
  let [covered, to] = [0, 0];
  for (const bundle of bundles) {
    let from = to;
    while (from < files.length && files[from]!.key < bundle.first) from++;
    for (to = from; to < files.length && files[to]!.key <= bundle.last; ) to++;
    if (digestOf(files.slice(from, to)) !== bundle.digest) continue;
    if (from - covered >= filesMin) missing.push(...divided(files.slice(covered, from)));
    if (countWanted(files.slice(from, to)) > bundle.wanted) missing.push(files.slice(from, to));
    current.push(bundle);
    covered = to;
  }
  const newest = files.slice(covered).filter(({ isSettled }) => isSettled);
  if (newest.length >= filesMax) missing.push(...divided(newest.slice(0, newest.length - (newest.length % filesMax))));
  return { current, missing };
}

function divided(files: readonly BundledFile[]): BundledFile[][] {
  const length = Math.ceil(files.length / filesMax);
  const borderOf = (i: number): number => Math.round((i * files.length) / length);
  return Array.from({ length }, (_, i) => files.slice(borderOf(i), borderOf(i + 1)));
}
