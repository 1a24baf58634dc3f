import { RemainingRows } from '@signaldb/columns';
import { type LogGroup, logGroup } from '@signaldb/log-engine';
import { logSummaries, type SummaryInfo, summarizedLinesMin } from '@signaldb/log-engine/log-summary';
import type { Selector } from '@signaldb/log-engine/selector';
import { openSummary } from '@signaldb/side-files/summary';
import type { Needs } from '@signaldb/side-files/word-index';
import { isSortedFile } from '@signaldb/tables';
import { localPathOf } from '../files/fetch-file.ts';
import { findWords } from '../files/find-words.ts';
import { selectorKey } from '../files/read-batches.ts';
import { sourceOf } from '../row-groups/row-groups.ts';
import { bytesOfRows, type GroupOpener, type ScanContext } from '../row-groups/scan-tables.ts';
import { currentSummary } from './current-summary.ts';

interface Narrowing {
  /** If a file's word index has no such line, not even its footer is read. */
  readonly needed?: Needs | undefined;
  /** The writers leave out the lines in their memory that don't match it. */
  readonly selector?: Selector | undefined;
}

/** Opens the rows of `logs` for the log engine. */
export const logOpener = (
  { rowGroups, sideFiles }: ScanContext,
  tenant: string,
  { needed, selector }: Narrowing = {},
): GroupOpener<LogGroup> => ({
  // The engine tests streams in summaries, and reads only the pages of the permitted ones.
  appliesPolicy: true,
  batchRows: { selector },
  ofBatch: (file, rows) => (rows.rows > 0 ? [logGroup(sourceOf(file).key + selectorKey(selector), rows, file)] : []),
  async ofFile(file, open) {
    const found = new Map<string, ReturnType<typeof findWords>>();
    function find(needs: Needs): ReturnType<typeof findWords> {
      const text = JSON.stringify(needs);
      return found.get(text) ?? found.set(text, findWords(sideFiles, file, needs)).get(text)!;
    }
    if (needed && (await find(needed))?.every(({ ranges }) => ranges.length === 0)) return [];
    const { key, groups, isAltered } = await open();
    const summaryOf = logSummaries(async () => {
      const name = 'logSummary';
      const summary = await sideFiles.getInParts(file, { name, key }, (read, onDamaged) =>
        openSummary<SummaryInfo>(read, { cache: rowGroups.cache, key }, onDamaged),
      );
      if (summary === undefined) sideFiles.noteMissing(file, { tenant, name });
      return summary;
    });
    const mayHaveChanged = Boolean(isAltered || file.projection?.revision);
    // A summary has deleted rows too, and the names that the columns had when it was built.
    const currentSummaryOf = async (i: number) => {
      const summary = await summaryOf(i);
      return summary && currentSummary(summary, groups[i]!, mayHaveChanged);
    };
    const maySummarize = file.source.kind === 'object' && file.rows >= summarizedLinesMin;
    const isRemote = file.source.kind === 'object' && localPathOf(file.source) === undefined;
    const isByStream = file.source.kind === 'object' && isSortedFile(file.source.uri);
    const { key: ownKey } = sourceOf(file);
    const all = groups.map((rows, i) =>
      logGroup(`${ownKey} ${i}`, rows, {
        policy: file.policy,
        times: file.times,
        bytes: bytesOfRows(file, rows.rows),
        isRemote,
        isByStream,
        summary: maySummarize && !(rows instanceof RemainingRows) ? () => currentSummaryOf(i) : undefined,
        // Rows may have differed only in a column that was dropped.
        ignoresMark: mayHaveChanged,
        async rowsWith(needs) {
          const ranges = (await find(needs))?.[i]?.ranges;
          return rows instanceof RemainingRows ? ranges?.map((range) => rows.rangeOf(range)) : ranges;
        },
      }),
    );
    return all.filter(({ rows }) => rows.rows > 0);
  },
});
