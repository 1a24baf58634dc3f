// Finds the tables of a block, and the pages that have some of its groups.
import { isEmpty, type Mask } from '@signaldb/query-kit';
import type { Block } from '@signaldb/side-files/summary';
import { type BlockContent, type CellTable, type Measure, partNames, type SetName } from '../run/summary-format.ts';

/** A table with the name of its grouping set. */
export interface SetTable extends CellTable {
  readonly set: SetName;
  /** Up to version 0.5, durations had a part of their own. */
  readonly durationsPart?: string;
}

/** The tables of some sets and measures, in their order, and then with the longest intervals first. */
export function tablesOf(
  block: Block<BlockContent>,
  sets: readonly SetName[],
  measures: readonly Measure[],
): SetTable[] {
  function find(set: SetName, measure: Measure): SetTable[] {
    const { tables, groups, seconds: lengths } = block.info.sets[set]!;
    if (tables) return tables.filter((table) => table.measure === measure).map((table) => ({ ...table, set }));
    const all = lengths.map((seconds) => ({ set, measure, seconds, pages: [groups] }));
    if (measure === 'counts') return all;
    const durationsPart = partNames.durations(set, measure);
    return durationsPart in block.parts ? [{ ...all[0]!, durationsPart }] : [];
  }
  return sets.flatMap((set) => measures.flatMap((measure) => find(set, measure).reverse()));
}

/** The parts that have the cells of a page and their durations. */
export interface PageNames {
  readonly firstGroup: number;
  readonly cells: string;
  readonly durations: string;
}

/** The pages that have a selected group. Default: all. */
export function pagesOf(table: SetTable, selected?: Mask): PageNames[] {
  const { set, seconds, pages, durationsPart } = table;
  const found: PageNames[] = [];
  for (let page = 0, firstGroup = 0; page < pages.length; firstGroup += pages[page++]!) {
    if (selected && isEmpty(selected.subarray(firstGroup, firstGroup + pages[page]!))) continue;
    const cells = durationsPart ? partNames.cells(set, seconds) : partNames.page(set, table, page);
    found.push({ firstGroup, cells, durations: durationsPart ?? cells });
  }
  return found;
}

/** The names of the parts of some pages. */
export const partsOf = (pages: readonly PageNames[]): string[] => [
  ...new Set(pages.flatMap(({ cells, durations }) => [cells, durations])),
];
