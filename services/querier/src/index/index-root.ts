import { type IndexRoot, indexObjectOf, parseRoot, rootNameOf } from '@signaldb/side-files/trace-index';
import type { SideFiles } from '../files/side-files.ts';
import type { TableSnapshot } from '../tables/table-snapshot.ts';

/** Enough for the roll-ups of 20 years. */
const rootBytesMax = 16 << 20;
/** A parsed root takes about this many times the memory of its text. */
const growth = 3;

/**
 * The root of a table's day index. It is empty if the table has none that can be used.
 * @param isOptional see `SideFiles.getOfIndex`
 */
export async function readIndexRoot(
  sideFiles: Pick<SideFiles, 'getOfIndex'>,
  { metadata }: Pick<TableSnapshot, 'metadata'>,
  isOptional = true,
): Promise<IndexRoot> {
  const name = metadata && rootNameOf(metadata.properties);
  const opened =
    name &&
    (await sideFiles.getOfIndex(
      indexObjectOf(metadata.location, name),
      'root',
      (read) => read(0, rootBytesMax).then((bytes) => ({ root: parseRoot(bytes), bytes: bytes.length })),
      ({ bytes }) => growth * bytes,
      isOptional,
    ));
  return opened ? opened.root : { segments: [], manifests: {} };
}
