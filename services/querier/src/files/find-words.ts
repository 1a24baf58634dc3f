import { type GroupMatches, type Needs, openWordIndex, wordIndexKind } from '@signaldb/side-files/word-index';
import type { SideFiles } from './side-files.ts';
import { fileId, type TableFile } from './table-file.ts';

/** For each row group of a file of logs, the rows that may match. Undefined if it has no usable word index. */
export async function findWords(
  sideFiles: SideFiles,
  file: TableFile,
  needs: Needs,
): Promise<readonly GroupMatches[] | undefined> {
  const index =
    file.source.kind === 'object'
      ? await sideFiles.getInParts(file, { name: wordIndexKind.name, key: fileId(file.source) }, openWordIndex)
      : await sideFiles.get(file, wordIndexKind);
  return index?.find(needs);
}
