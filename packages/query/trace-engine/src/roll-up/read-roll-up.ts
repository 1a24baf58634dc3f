// Selects groups in the roll-ups of a tenant.
import { allRows, and, type Mask, noRows } from '@signaldb/query-kit';
import type { Block, Part } from '@signaldb/side-files/summary';
import type { RollUpInfo, SpanRollUp } from '../run/span-roll-up.ts';
import { partNames, type SetName } from '../run/summary-format.ts';
import type { FetchedBlock } from '../summary/find-blocks.ts';
import { type GroupQuery, type SelectedGroups, selectGroups } from '../summary/read-summary.ts';
import { outside, runsOf } from '../summary/runs.ts';
import { pagesOf, tablesOf } from '../summary/tables.ts';
import { intervalsPerHour } from './intervals.ts';

/** Fetches a part. Undefined if the segment is damaged or gone. */
export const partOf = async ({ summary }: SpanRollUp, name: string): Promise<Part | undefined> =>
  (await summary.read(name, summary.blocks))?.[0];

/** Fetches the groups of a set with further parts, and selects groups. Undefined if the query can't use the segment. */
export async function selectInRollUp(
  rollUp: SpanRollUp,
  set: SetName,
  query: GroupQuery,
  further: readonly string[] = [],
): Promise<FetchedBlock | undefined> {
  const { summary } = rollUp;
  const names = [partNames.groups(set), ...further];
  const parts = await Promise.all(names.map((name) => partOf(rollUp, name)));
  if (parts.includes(undefined)) return undefined;
  const found = selectGroups({ summary, block: summary.blocks[0]!, set }, parts[0]!, query);
  return found && { ...found, parts: new Map(names.map((name, i) => [name, parts[i]!])) };
}

/** Like `selectInRollUp`, without the groups that have no spans in the hours that count. */
export async function selectPresent(
  rollUp: SpanRollUp,
  set: SetName,
  query: GroupQuery,
): Promise<SelectedGroups | undefined> {
  const [found, present] = await Promise.all([
    selectInRollUp(rollUp, set, query),
    groupsInHours(rollUp.summary.blocks[0]!, set, rollUp.hours, (name) => partOf(rollUp, name)),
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
