// Compares the files that a position knows with those that exist, and keeps the position small.
import { PermanentError } from '@signaldb/pipeline';
import type { FilePosition, OlderFiles, TrackedFile } from './file-position.ts';
import { compareNames, type ListedFile, type Listing, shortHash } from './listing.ts';
import { isCompressed } from './text/file-bytes.ts';

/** Each round stores its position twice. */
export const trackedFilesMax = 500;

export interface Tracking {
  /** By their present names. */
  readonly tracked: Map<string, TrackedFile>;
  readonly older: OlderFiles | undefined;
  /** The files that exist, without the older ones. Those that aren't tracked are new. */
  readonly present: readonly ListedFile[];
  readonly olderFiles: readonly ListedFile[];
}

/** @throws PermanentError if rows would be lost or read twice */
export async function trackFiles(listing: Listing, position: FilePosition, path: string): Promise<Tracking> {
  const listed = new Map((await listing.files()).map((file) => [file.name, file]));
  const tracked = new Map<string, TrackedFile>();
  const missing: TrackedFile[] = [];
  for (const known of position.files) {
    const file = listed.get(known.name) ?? (known.state === 'gone' ? undefined : await listing.file(known.name));
    const isSame = file !== undefined && (await continues(listing, file, known));
    if (isSame) {
      listed.set(file.name, file);
      tracked.set(file.name, known.state === 'gone' ? { ...known, state: 'done' } : known);
    } else if (known.state !== 'gone' || (await isRewritten(listing, file, known))) missing.push(known);
    else if (!file) tracked.set(known.name, known);
  }
  const besides = new Map<string, ListedFile[]>();
  const unmoved: TrackedFile[] = [];
  for (const known of missing) {
    const directory = known.name.replace(/[^/]*$/, '');
    if (!besides.has(directory)) besides.set(directory, await listing.beside(known.name));
    const candidates = [...listed.values(), ...besides.get(directory)!].filter(
      ({ name }) => (tracked.get(name)?.state ?? 'gone') === 'gone',
    );
    const moved = await findMoved(listing, known, candidates, { isReplaced: listed.has(known.name) });
    if (moved) {
      listed.set(moved.name, moved);
      tracked.set(moved.name, { ...known, name: moved.name });
    } else unmoved.push(known);
  }
  // Rotation deletes its oldest file and gives that name to the next one, so all moves have to be known first.
  for (const known of unmoved) {
    if (listed.has(known.name) && !tracked.has(known.name))
      throw new (isBeingWritten(listed.get(known.name)!) ? Error : PermanentError)(
        `${known.name} has changed since it was read, so its new rows can't be told from the old ones. Restore it, or rename it to have all of it read`,
      );
    if (known.state === 'more')
      throw new PermanentError(
        `${known.name} is gone before it was read to its end. Restore it, or reset the pipeline`,
      );
    if (!tracked.has(known.name)) tracked.set(known.name, { ...known, state: 'gone' });
  }
  const all = [...listed.values()].sort((a, b) => compareNames(a.name, b.name));
  const { older, olderFiles } = checkOlder(
    position.older,
    all.filter(({ name }) => !tracked.has(name)),
    path,
  );
  const isOlder = new Set(olderFiles);
  return { tracked, older, olderFiles, present: all.filter((file) => !isOlder.has(file)) };
}

/** A file that is written anew may still get the content that it had. */
const isBeingWritten = ({ modifiedMs }: ListedFile): boolean => Math.abs(Date.now() - modifiedMs) < 5000;

/** An export that replaces its file leaves it empty for a while, which looks like a deletion. Its beginning gives it away. */
const isRewritten = async (listing: Listing, file: ListedFile | undefined, known: TrackedFile): Promise<boolean> =>
  file !== undefined && known.startHash !== undefined && (await listing.startHashOf(file)) === known.startHash;

/** Whether a file begins with the bytes that were read. */
export async function continues(listing: Listing, file: ListedFile, known: TrackedFile): Promise<boolean> {
  if (file.bytes === known.bytes && file.modifiedMs === known.modifiedMs && file.inode === known.inode) return true;
  if (file.bytes >= known.bytes && (await listing.hashOf(file.name, known.bytes)) === known.hash) return true;
  if (!isCompressed(file.name)) return false;
  // Until a file that rotation has compressed is read again, its hash is that of the plain one. It may be incomplete yet.
  return (await listing.hashOf(file.name, known.bytes, { decompress: true }).catch(() => '')) === known.hash;
}

/** Where rotation has moved, copied or compressed a file. Another file that only has the same content is a new one. */
export async function findMoved(
  listing: Listing,
  known: TrackedFile,
  candidates: readonly ListedFile[],
  { isReplaced }: { readonly isReplaced: boolean },
): Promise<ListedFile | undefined> {
  const stem = known.name.replace(/\.[^./]*$/, '');
  for (const file of candidates) {
    const isCopy = file.name.startsWith(stem) && /^\D/.test(file.name.slice(stem.length));
    if (file.name === known.name || !(isReplaced || isCopy || file.inode === known.inode)) continue;
    if (await continues(listing, file, known)) return file;
  }
  return undefined;
}

function summaryOf(files: readonly ListedFile[], name: string, path: string): OlderFiles {
  const digest = shortHash(files.map((file) => `${file.name} ${file.bytes}`).join('\n'));
  const changedMs = files.reduce((latest, file) => Math.max(latest, file.changedMs), 0);
  return { name, count: files.length, digest, changedMs, path };
}

/** Tells the older files from late ones with names among theirs, by the times of their last changes. */
function checkOlder(
  older: OlderFiles | undefined,
  untracked: readonly ListedFile[],
  path: string,
): Pick<Tracking, 'older' | 'olderFiles'> {
  const within = untracked.filter(({ name }) => older && compareNames(name, older.name) <= 0);
  if (!older?.count) return { older: undefined, olderFiles: [] };
  // Their volume may be unavailable for a while, so the summary stays.
  if (within.length === 0) return { older: older.digest ? older : undefined, olderFiles: [] };
  const unchanged = within.filter(({ changedMs }) => changedMs <= older.changedMs);
  for (const files of [within, unchanged])
    if (summaryOf(files, older.name, path).digest === older.digest) return { older, olderFiles: files };
  const wereDeleted = unchanged.length === within.length && within.length <= older.count && older.path === path;
  if (wereDeleted) return { older: summaryOf(within, older.name, path), olderFiles: within };
  const { name } = within.reduce((a, b) => (b.changedMs > a.changedMs ? b : a));
  throw new PermanentError(
    `${name} is new or has changed, and the files up to ${older.name} have been read. Give it a later name, or move it away`,
  );
}

/** Forgets deleted files, and then sums up those with the first names, until few enough are left. */
export function compacted(
  tracking: Tracking,
  keep: ReadonlySet<string>,
  path: string,
): Pick<FilePosition, 'files' | 'older'> {
  const tracked = new Map(tracking.tracked);
  for (const { name, state } of tracking.tracked.values())
    if (tracked.size > trackedFilesMax && state === 'gone') tracked.delete(name);
  const folded: ListedFile[] = [];
  for (const file of tracking.present) {
    const known = tracked.get(file.name);
    // The summary must not cover the name of a file that waits to be read.
    if (tracked.size <= trackedFilesMax || !known) break;
    if (known.state !== 'done' || known.bytes !== file.bytes || keep.has(file.name)) continue;
    tracked.delete(file.name);
    folded.push(file);
  }
  const files = [...tracked.values()];
  if (folded.length === 0) return { files, older: tracking.older };
  const all = [...tracking.olderFiles, ...folded].sort((a, b) => compareNames(a.name, b.name));
  return { files, older: summaryOf(all, all.at(-1)!.name, path) };
}
