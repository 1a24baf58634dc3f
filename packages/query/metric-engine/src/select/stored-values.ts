// Takes the values of a label from the postings of stored series indexes, so that a list opens few row groups.
import { boundLabels } from '../rows/metric.ts';
import type { GroupSummary } from '../series-index/group-index.ts';
import type { SeriesIndexFile } from '../series-index/index-file.ts';
import type { GroupChoice } from './point-groups.ts';

/** What a list of values knows so far, and which row groups it is about. */
export interface ValueList {
  readonly label: string;
  readonly entries: Set<string>;
  /** The groups that may have listed series. Absent if all may. */
  readonly choose: GroupChoice | undefined;
  /** Whether a row group has points within the list's times. */
  readonly overlaps: (summary: GroupSummary) => boolean;
  /** Whether all labels of a row group belong to listed series. */
  readonly takesAll: (summary: GroupSummary) => boolean;
}

const [unknown, excluded, undecided, complete] = [0, 1, 2, 3];

/**
 * Adds the values of a file that need no look at streams. Returns the row groups that have other missing values.
 * @param tried if given, only one group is returned for each value that it lacks, and the value is added to it
 */
export async function groupsWithNewValues(
  file: SeriesIndexFile,
  { label, entries, choose, overlaps, takesAll }: ValueList,
  tried?: Set<string>,
): Promise<readonly number[]> {
  const chosen = await choose?.(file);
  // The section of one group costs about as much as the postings. They lack the bounds of histograms and summaries.
  const skipsPostings = (chosen && chosen.length <= 1) || Object.values(boundLabels).includes(label);
  const postings = skipsPostings ? undefined : await file.postings(label);
  if (!postings) return chosen ?? file.groupsWith(() => true);
  const states = new Uint8Array(file.count).fill(chosen ? excluded : unknown);
  for (const ordinal of chosen ?? []) states[ordinal] = unknown;
  const stateOf = (ordinal: number): number => {
    if (states[ordinal] !== unknown) return states[ordinal]!;
    const summary = file.group(ordinal)?.summary;
    if (summary && takesAll(summary)) states[ordinal] = complete;
    else states[ordinal] = !summary || overlaps(summary) ? undecided : excluded;
    return states[ordinal]!;
  };
  const needed = new Set<number>();
  const { values, starts, groups } = postings;
  for (let i = 0; i < values.length; i++) {
    let at = starts[i]!;
    const end = starts[i + 1]!;
    while (at < end && states[groups[at]!] === excluded) at++;
    if (at === end || entries.has(values[i]!) || tried?.has(values[i]!)) continue;
    for (; at < end; at++) {
      const state = stateOf(groups[at]!);
      if (state === excluded) continue;
      if (state === complete) entries.add(values[i]!);
      else {
        needed.add(groups[at]!);
        tried?.add(values[i]!);
      }
      if (state === complete || tried) break;
    }
  }
  return [...needed].sort((a, b) => a - b);
}
