// Selects groups in the roll-ups of a tenant.
import { allRows, and, type Mask, noRows, type Task } from '@signaldb/query-kit';
import type { Block, Part } from '@signaldb/side-files/summary';
import type { RollUpInfo, SpanRollUp } from '../run/span-roll-up.ts';
import type { SetName } from '../run/summary-format.ts';
import { fetchBlocks } from '../summary/find-blocks.ts';
import type { GroupQuery, SelectedGroups } from '../summary/read-summary.ts';
import { outside, runsOf } from '../summary/runs.ts';
import { pagesOf, tablesOf } from '../summary/tables.ts';
import { intervalsPerHour } from './intervals.ts';

/** Fetches a part. Undefined if the segment is damaged or gone. */
export const partOf = async ({ summary }: SpanRollUp, name: string): Promise<Part | undefined> =>
  (await summary.read(name, summary.blocks))?.[0];

/** Selects among the groups that have spans in the hours that count. Undefined if the query can't use the segment. */
export async function selectPresent(
  rollUp: SpanRollUp,
  set: SetName,
  query: GroupQuery,
  slice: Task,
): Promise<SelectedGroups | undefined> {
  const block = rollUp.summary.blocks[0]!;
  const [[found], present] = await Promise.all([
    fetchBlocks(rollUp.summary, [{ block, set, parts: [] }], query, slice),
    groupsInHours(block, set, rollUp.hours, (name) => partOf(rollUp, name)),
  ]);
  return found && present && { groups: found.groups, selected: and(present, found.selected) };
}

/** The groups of a set that have spans in some hours. Undefined if a part can't be read. */
export async function groupsInHours(
  block: Block<RollUpInfo>,
  set: SetName,
  hours: readonly number[],
  read: (name: string) => Promise<Part | undefined>,
): Promise<Mask | undefined> {
  const { rows, sets } = block.info;
  const all = allRows(sets[set]!.groups);
  if (rows.every((count, hour) => count === 0 || hours.includes(hour))) return all;
  const pages = pagesOf(tablesOf(block, [set], ['counts']).find(({ seconds }) => seconds === 3600)!);
  const perHour = intervalsPerHour(3600);
  const steps = new Int32Array(perHour * rows.length).map((_, i) =>
    hours.includes(Math.floor(i / perHour)) ? 0 : outside,
  );
  const present = noRows(all.length);
  for (const [i, cells] of (await Promise.all(pages.map((page) => read(page.cells)))).entries()) {
    if (cells === undefined) return undefined;
    for (const row of runsOf([{ ...pages[i]!, cells, durations: cells }], 'counts', all, steps).rows) present[row] = 1;
  }
  return present;
}
