import { allTime } from '@signaldb/query-kit/time';
import type { LocalFile, OpenFiles } from './file-access.ts';
import type { DeletedRows, TableFile } from './table-file.ts';

/** Local copies of the delete files of data files. */
export async function localDeletes(
  open: Pick<OpenFiles, 'local'>,
  files: readonly TableFile[],
): Promise<Map<DeletedRows, LocalFile>> {
  const deletes = [...new Set(files.flatMap((file) => file.deletes ?? []))];
  const local = await open.local(
    deletes.map(({ uri, bytes, vector }) => ({
      source: { kind: 'object', uri, ...(vector && { vector }) },
      rows: 0,
      bytes,
      times: allTime,
      hasTraceFilter: false,
    })),
  );
  return new Map(deletes.map((file, i) => [file, local[i]!]));
}
