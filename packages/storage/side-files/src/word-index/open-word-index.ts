// Reads a word index by range: its directory once, and for each search the sections that have its keys.
import { hash } from 'node:crypto';
import { ParquetError } from '@signaldb/parquet/thread';
import { Cache } from '@signaldb/runtime/cache';
import { checkSection, directoryEndOf, firstBytes, parseDirectory, parseGroups } from './format.ts';
import { type GroupMatches, type Needs, sectionsOf, WordIndex } from './word-index.ts';

export interface StoredWordIndex {
  /** The memory that it takes at most. */
  readonly bytes: number;
  /** Undefined if a section is damaged or gone: the caller then reads all rows. */
  find(needs: Needs): Promise<readonly GroupMatches[] | undefined>;
}

/** The results of this many searches are kept. */
const searchesMax = 8;
/** The memory of a directory and of these results: fixed, and for each byte of the layout. */
const [directoryBytes, bytesPerLayoutByte] = [8192, 16];
/** More than any index of version 1 has. It doesn't state its size. */
const wholeBytesMax = 1 << 30;

/**
 * Throws ParquetError if the index is missing, damaged or of an unknown version.
 * @param read returns fewer bytes at the end of the file
 */
export async function openWordIndex(
  read: (start: number, end: number) => Promise<Uint8Array>,
  onDamaged: (error: Error) => void,
): Promise<StoredWordIndex> {
  const first = await read(0, firstBytes);
  const upTo = async (end: number) =>
    first.length < firstBytes || end <= firstBytes ? first : Buffer.concat([first, await read(firstBytes, end)]);
  const directoryEnd = directoryEndOf(first);
  if (directoryEnd === undefined || first.length < firstBytes) {
    const index = new WordIndex(await upTo(wholeBytesMax));
    return { bytes: index.bytes, find: async (needs) => index.find(needs) };
  }
  const { sections, layout } = parseDirectory(await upTo(directoryEnd));
  const searches = new Cache<readonly GroupMatches[]>({ entriesMax: searchesMax });

  async function search(needs: Needs): Promise<readonly GroupMatches[]> {
    const wanted = sectionsOf(needs);
    const reads = sections.map(async (section, number) => {
      if (!wanted.has(number)) return undefined;
      const { start, end } = section;
      return checkSection(
        section,
        start === end || end <= firstBytes ? first.subarray(start, end) : await read(start, end),
      );
    });
    return new WordIndex(parseGroups(layout, await Promise.all(reads))).find(needs);
  }

  return {
    bytes: firstBytes + directoryBytes + bytesPerLayoutByte * layout.length,
    find: (needs) =>
      searches
        .load(hash('sha1', JSON.stringify(needs)), () => search(needs))
        .catch((error) => (error instanceof ParquetError ? void onDamaged(error) : Promise.reject(error))),
  };
}
