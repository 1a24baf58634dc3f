// Rules out a test of labels by the summary of a row group, which lists the values of its stream labels and levels. A
// search for a word in all labels then reads no column of these.
import { isSearchedLabel, type LineTest } from '@signaldb/logql';
import { levelLabel } from '@signaldb/loki-streams';
import { scopes, sourcesOf } from '../../labels/sources.ts';
import type { LogGroup } from '../log-group.ts';
import { readStreamTable, type StreamTable } from './stream-table.ts';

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
  const table = summary && !hasOverflow ? await readStreamTable(summary) : undefined;
  if (!table || hasPassingValue(table, test)) return () => false;
  const sources = Map.groupBy(sourcesOf(rows), ({ name }) => name);
  // A stored `detected_level` is summarized in its standard spelling.
  const sourcesMax = (name: string) => (name === levelLabel ? 0 : 1);
  return (name) => !summary!.info.otherNames.includes(name) && (sources.get(name)?.length ?? 0) <= sourcesMax(name);
}

function hasPassingValue({ names, label, part }: StreamTable, test: LineTest): boolean {
  const { name: wanted } = test.label!;
  const isTested = (name: string) => (wanted === undefined ? isSearchedLabel(name) : name === wanted);
  const passes = (value: string) => value !== '' && test.matches(value);
  const levels = part.strings('levels').flatMap((json) => (json ? (JSON.parse(json) as [string, string][]) : []));
  return (
    names.some((name) => isTested(name) && label(name)!.texts.some(passes)) ||
    levels.some(([name, value]) => isTested(name) && passes(value))
  );
}
