import { useState } from 'preact/hooks';
import { download } from '../../client/download.ts';
import { type LogPages, withMoreLines } from '../../client/log-pages.ts';
import { type LogLine, requestLinesMax } from '../../client/loki.ts';
import { requireComplete } from '../../client/partial.ts';
import { useLoad } from '../../client/use-load.ts';
import { visit } from '../../client/view.ts';
import { formatCount, formatTime, msOfNs } from '../../model/format.ts';
import { Button, Select } from '../../ui/controls.tsx';
import { Notice, Progress } from '../../ui/states.tsx';
import { refine } from './columns.ts';
import type { FoundLines } from './fields.tsx';
import { Lines, ShapeTabs } from './lines.tsx';

const [linesAtFirst, pageLinesMax, linesMax] = [500, 2000, 50_000];

/** After the back button, the list is as long as it was. */
export const linesToLoad = (): number => visit.get('lines') ?? linesAtFirst;

const timeOf = (ns: bigint) =>
  `${new Date(Number(ns / 1_000_000n)).toISOString().slice(0, 19)}.${String(ns % 1_000_000_000n).padStart(9, '0')}Z`;
const formats = {
  log: ({ timeNs, fields, stored }: LogLine) => `${timeOf(timeNs)} ${fields.service_name ?? '-'} ${stored.trimEnd()}\n`,
  jsonl: ({ timeNs, fields, stored }: LogLine) => `${JSON.stringify({ time: timeOf(timeNs), line: stored, fields })}\n`,
};
const downloads = [
  ['', 'Download'],
  ['log', 'As text'],
  ['jsonl', 'As JSON lines, with all fields'],
] as const;

/** The lines of the time range. Further ones are added to `first` when the user reaches the end, or downloads them. */
export function StoredLines({ query, fields, first }: Pick<FoundLines, 'query' | 'fields'> & { first: LogPages }) {
  const [longer, setLonger] = useState<{ first: LogPages; pages: LogPages }>();
  const [task, setTask] = useState<{ first: LogPages; count: number; format?: keyof typeof formats; atMs: number }>();
  const pages = longer?.first === first ? longer.pages : first;
  const { startNs, endNs, isForward } = pages;
  const own = task?.first === first ? task : undefined;
  const loading = useLoad(
    async (signal) => {
      if (!own) return false;
      if (own.format) requireComplete(signal);
      // The lines that are shown may be from a partial result.
      const known = own.format ? { startNs, endNs, isForward, lines: [], isComplete: false } : pages;
      const found = await withMoreLines(query, known, own.count, signal);
      if (own.format) {
        download(
          `logs.${own.format}`,
          new Blob((isForward ? found.lines : found.lines.toReversed()).map(formats[own.format])),
        );
        return !found.isComplete || found.crowdedNs !== undefined;
      }
      visit.set('lines', found.lines.length);
      setLonger({ first, pages: found });
      return false;
    },
    [own?.atMs],
    { isTimeless: true },
  );
  const { lines, isComplete, crowdedNs } = pages;
  const isBusy = own !== undefined && loading.isLoading;
  const start = (count: number, format?: keyof typeof formats) =>
    setTask({ first, count, ...(format && { format }), atMs: performance.now() });
  const hasMore = !isComplete && lines.length < linesMax;
  const loadMore = () => isBusy || start(lines.length + Math.min(pageLinesMax, lines.length));
  const [end, further] = isForward ? ['oldest', 'Newer'] : ['newest', 'Older'];
  const actions = (
    <>
      {isBusy && <Progress onCancel={loading.cancel} />}
      <span class="optional">
        {hasMore && <Button onClick={loadMore}>{further} lines</Button>}
        <ShapeTabs />
        <Button isPressed={isForward} onClick={() => refine({ order: isForward ? '' : 'oldest' })}>
          Oldest first
        </Button>
        <span class="menu">
          <Select
            label="Download"
            value=""
            options={downloads}
            onChange={(to) => start(linesMax, to as keyof typeof formats)}
          />
        </span>
      </span>
    </>
  );
  return (
    <>
      {loading.error && (
        <Notice tone="bad">
          {further} lines could not be loaded: {loading.error}
        </Notice>
      )}
      {(loading.data || (!isComplete && !hasMore)) && (
        <Notice>
          Some lines are missing: the list and a download have at most the {end} {formatCount(linesMax, 'line')}, and{' '}
          {requestLinesMax.toLocaleString('en')} of one time. Narrow the search, or use SQL.
        </Notice>
      )}
      {crowdedNs !== undefined && (
        <Notice>
          Too many lines have the time {formatTime(msOfNs(crowdedNs))}, so some of them are missing. Narrow the search,
          or use SQL.
        </Notice>
      )}
      <Lines
        {...{ query, lines, fields, actions }}
        extent={isComplete ? 'all' : 'some'}
        note={`${isComplete ? '' : `the ${end} `}${formatCount(lines.length, 'line')}`}
        onEnd={hasMore ? loadMore : undefined}
      />
    </>
  );
}
