// The queries B, C and so on of the page Metrics. The URL has each as `also`.
import { useLayoutEffect, useState } from 'preact/hooks';
import { useLoad } from '../../client/use-load.ts';
import { change, view } from '../../client/view.ts';
import { Editor } from '../../editor/editor.tsx';
import { unitOfQuery } from '../../model/promql-text.ts';
import type { Series } from '../../model/series.ts';
import { Button } from '../../ui/controls.tsx';
import { Notice } from '../../ui/states.tsx';
import { loadPeaks, loadSeries } from './query-series.ts';

const letters = 'BCDEFGHIJ';

/** Puts a query's letter before the names of its series, because two queries may give the same labels. */
export const lettered = (letter: string, series: readonly Series[]): Series[] =>
  series.map((one) => ({ ...one, labels: { ...one.labels, __name__: `${letter} ${one.labels.__name__ ?? ''}` } }));

/** One query that fails doesn't hide the results of the others. */
async function loadOne(query: string, letter: string, signal: AbortSignal) {
  try {
    const found = await loadSeries(query, signal);
    const series = lettered(letter, await loadPeaks(found, signal));
    return { series, warnings: found.warnings, unit: await unitOfQuery(found.text) };
  } catch (error) {
    return { series: [], warnings: [], error: (error as Error).message };
  }
}

/** Their results, their editors, and the texts in those. `run` has to apply the `drafts` with the first query. */
export function useFurtherQueries(run: (drafts: readonly string[]) => void) {
  const queries = view.params.getAll('also').filter(Boolean).slice(0, letters.length);
  const [drafts, setDrafts] = useState(queries);
  useLayoutEffect(() => setDrafts(queries), [JSON.stringify(queries)]);
  const load = useLoad(
    (signal) => Promise.all(queries.map((query, i) => loadOne(query, letters[i]!, signal))),
    queries,
  );
  const remove = (index: number) => {
    setDrafts(drafts.toSpliced(index, 1));
    if (index < queries.length) change({ also: drafts.toSpliced(index, 1) });
  };
  const editors = drafts.map((draft, i) => {
    const [letter, error] = [letters[i], load.data?.[i]?.error];
    return (
      <div key={letter} class="stack">
        <div class="toolbar">
          <Editor
            language="promql"
            label={`Query ${letter}`}
            hint={`Query ${letter}`}
            value={draft}
            error={error}
            onChange={(text) => setDrafts((before) => before.with(i, text))}
            onRun={(text) => run(drafts.with(i, text))}
          />
          <Button icon="close" label={`Remove query ${letter}`} onClick={() => remove(i)}>
            {letter}
          </Button>
        </div>
        {error && <Notice tone="bad">{error}</Notice>}
      </div>
    );
  });
  const add = drafts.length < letters.length ? () => setDrafts([...drafts, '']) : undefined;
  return { queries, drafts, load, editors, add };
}
