import { RemainingRows } from '@signaldb/columns';
import { type LogGroup, logGroup } from '@signaldb/log-engine';
import { wordIndexKind } from '@signaldb/side-files/word-index';
import { fileId } from '../files/table-file.ts';
import { bytesOfRows, type GroupOpener, type ScanContext } from '../row-groups/scan-tables.ts';

/** Opens the rows of `logs` for the log engine. */
export const logOpener = ({ rowGroups, sideFiles }: ScanContext): GroupOpener<LogGroup> => ({
  ofBatch: (file, batch) => [logGroup(fileId(file.source), rowGroups.ofBatch(file, batch), file)],
  async ofFile(file, open) {
    const { key, groups } = await open();
    const all = groups.map((rows, i) =>
      logGroup(`${key} ${i}`, rows, {
        times: file.times,
        bytes: bytesOfRows(file, rows.rows),
        async rowsWith(needs) {
          const ranges = (await sideFiles.get(file, wordIndexKind))?.rowsOf(i, needs);
          return rows instanceof RemainingRows ? ranges?.map((range) => rows.rangeOf(range)) : ranges;
        },
      }),
    );
    return all.filter(({ rows }) => rows.rows > 0);
  },
});
