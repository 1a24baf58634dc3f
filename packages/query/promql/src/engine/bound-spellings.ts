// Gives each bound one spelling within a query, so that `by (le)` and operators find its series. A query that reads only one
// spelling returns that. One that reads both returns the plain one, whichever it has read first.
import { isBoundName, plainBound } from '../bounds.ts';
import { compareLabels, type Labels } from '../vector/labels.ts';
import type { QueryResult } from './query.ts';
import type { SeriesSource } from './source.ts';

interface Labelled {
  readonly labels: Labels;
}

/** Returns the same series if none of its bounds changes. */
function respell<T extends Labelled>(series: T, spell: (bound: string) => string): T {
  let { labels } = series;
  for (let i = 0; i < labels.length; i += 2) {
    if (!isBoundName(labels[i]!)) continue;
    const bound = spell(labels[i + 1]!);
    if (bound !== labels[i + 1]) labels = labels.with(i + 1, bound);
  }
  return labels === series.labels ? series : { ...series, labels };
}

function boundsIn(series: readonly Labelled[]): Set<string> {
  const bounds = new Set<string>();
  for (const { labels } of series)
    for (let i = 0; i < labels.length; i += 2) if (isBoundName(labels[i]!)) bounds.add(labels[i + 1]!);
  return bounds;
}

/** Uses the plain spellings that are among `known`. Series stay apart if the query itself has written both spellings. */
function preferPlain<T extends Labelled>(series: readonly T[], known: ReadonlySet<string>): readonly T[] {
  const changed = [...known].filter((bound) => plainBound(bound) !== bound && known.has(plainBound(bound)));
  if (changed.length === 0) return series;
  const own = boundsIn(series);
  const replaced = new Set(changed.filter((bound) => !own.has(plainBound(bound))));
  return series.map((one) => respell(one, (bound) => (replaced.has(bound) ? plainBound(bound) : bound)));
}

/** Gives the parts of a divided query the same spellings. The order of their series stays. */
export function alignSpellings<T extends Labelled>(parts: readonly (readonly T[])[]): (readonly T[])[] {
  const known = new Set(parts.flatMap((series) => [...boundsIn(series)]));
  return parts.map((series) => preferPlain(series, known));
}

/** Runs a query. The source must already have merged the series that differ only in a spelling. */
export async function withOneSpelling(
  source: SeriesSource,
  run: (source: SeriesSource) => Promise<QueryResult>,
): Promise<QueryResult> {
  const firstByPlain = new Map<string, string>();
  const firstByStored = new Map<string, string>();
  function firstSpelling(bound: string): string {
    if (!firstByStored.has(bound)) {
      const plain = plainBound(bound);
      if (!firstByPlain.has(plain)) firstByPlain.set(plain, bound);
      firstByStored.set(bound, firstByPlain.get(plain)!);
    }
    return firstByStored.get(bound)!;
  }
  const result = await run({
    walk:
      source.walk &&
      ((walk) =>
        source.walk!({ ...walk, groupOf: (labels) => walk.groupOf(respell({ labels }, firstSpelling).labels) })),
    async *select(selection) {
      for await (const batch of source.select(selection)) yield batch.map((series) => respell(series, firstSpelling));
    },
  });
  if (!('series' in result) || firstByStored.size === firstByPlain.size) return result;
  const series = preferPlain(result.series, new Set(firstByStored.keys()));
  return {
    ...result,
    series: result.type === 'matrix' ? series.toSorted((a, b) => compareLabels(a.labels, b.labels)) : series,
  };
}
