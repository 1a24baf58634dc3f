// Rules out a test of labels by the summary of a row group, which lists the values of its stream labels and levels. A
// search for a word in all labels then reads no column of these.
import { isSearchedLabel, type LineTest } from '@signaldb/logql';
import { levelLabel } from '@signaldb/loki-streams';
import { scopes, sourcesOf } from '../labels/sources.ts';
import type { LogGroup } from './log-group.ts';

/** For each test, whether a set of labels in JSON passes it. Row groups mostly have the same ones. */
const known = new WeakMap<LineTest, Map<string, boolean>>();
const knownMax = 20_000;

/** Returns a function that says whether no value with this label's name can pass the test, as far as the summary shows. */
export async function ruledOutLabels(
  { rows, summary: open }: LogGroup,
  test: LineTest,
): Promise<(name: string) => boolean> {
  const summary = await open?.();
  // If several columns give one label, a summary has only the value that counts.
  const hasOverflow = [...rows.leaves.keys()].some((path) =>
    scopes.some((scope) => path.startsWith(`${scope}_overflow`)),
  );
  const part = hasOverflow ? undefined : await summary?.read('groups');
  if (!part || [...part.strings('streams'), ...part.strings('levels')].some((json) => json && passes(json, test)))
    return () => false;
  const sources = Map.groupBy(sourcesOf(rows), ({ name }) => name);
  // A stored `detected_level` is summarized in its standard spelling.
  const sourcesMax = (name: string) => (name === levelLabel ? 0 : 1);
  return (name) => !summary!.info.otherNames.includes(name) && (sources.get(name)?.length ?? 0) <= sourcesMax(name);
}

function passes(json: string, test: LineTest): boolean {
  if (!known.has(test) || known.get(test)!.size > knownMax) known.set(test, new Map());
  const results = known.get(test)!;
  if (!results.has(json)) {
    const { name: wanted } = test.label!;
    const isTested = (name: string) => (wanted === undefined ? isSearchedLabel(name) : name === wanted);
    const labels = JSON.parse(json) as [string, string][];
    results.set(
      json,
      labels.some(([name, value]) => isTested(name) && test.matches(value)),
    );
  }
  return results.get(json)!;
}
