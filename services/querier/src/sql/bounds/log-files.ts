import type { RowRange } from '@signaldb/columns';
import { type Needs, rowsOfFile } from '@signaldb/side-files/word-index';
import pMap from 'p-map';
import type { OpenFiles } from '../../files/file-access.ts';
import type { TableFile } from '../../files/table-file.ts';

const fetchesAtOnce = 48;
/** A file with ranges needs a scan of its own. Beyond these limits, planning them takes longer than it saves. */
const scansMax = 32;
const rangesMax = 64;

/** The files of logs that may have some records, according to their word indexes, and for some of them the rows. */
export async function filesOfLogs(
  open: OpenFiles,
  all: readonly TableFile[],
  needs: Needs,
): Promise<{ files: TableFile[]; ranges: Map<TableFile, RowRange[]> }> {
  const rowsOf = async (file: TableFile) => {
    const groups = await open.words(file, needs);
    return groups && rowsOfFile(groups);
  };
  const found = await pMap(all, async (file) => ({ file, rows: await rowsOf(file) }), { concurrency: fetchesAtOnce });
  const wanted = found.filter(({ rows }) => rows?.length !== 0);
  const narrow = wanted.flatMap(({ file, rows }) => {
    const skipped = rows?.reduce((left, { from, to }) => left - (to - from), file.rows) ?? 0;
    return rows && rows.length <= rangesMax && skipped > 0 ? [{ file, rows, skipped }] : [];
  });
  const best = narrow.sort((a, b) => b.skipped - a.skipped).slice(0, scansMax);
  return { files: wanted.map(({ file }) => file), ranges: new Map(best.map(({ file, rows }) => [file, rows])) };
}
