// A query's selector, as a writer applies it to the lines in its memory.
import type { RowGroup, RowRange } from '@signaldb/columns';
import { levelLabel } from '@signaldb/loki-streams';
import { and, type Mask } from '@signaldb/query-kit';
import { createMatcher, type Matcher } from '@signaldb/query-kit/patterns';
import { tenantLabel } from '../labels/sources.ts';
import type { Plan } from './plan.ts';
import { match } from './select-rows.ts';

export type Selector = readonly Pick<Matcher, 'name' | 'operator' | 'value'>[];

/** Copying so few rows costs less than another range. */
const gapRowsMax = 64;

/** A text, a list, or a text with up to two wildcards. Other patterns could hold up the writer. */
const isCheap = ({ operator, value, values }: Matcher): boolean =>
  !operator.endsWith('~') || values !== undefined || /^[\w/:.-]*(?:[*+][\w/:.-]*){0,2}$/.test(value);

/** Leaves out the level, for which a writer would read the lines, and the tenant, which its rows lack. */
export const selectorOf = ({ conditions }: Plan): Selector =>
  conditions
    .flatMap((condition) => (condition.type === 'matcher' && condition.isOfSelector ? [condition.matcher] : []))
    .filter(({ name }) => name !== levelLabel && !name.includes(tenantLabel))
    .filter(isCheap)
    .map(({ name, operator, value }) => ({ name, operator, value }));

/** Returns a function that finds ranges with all matching rows, and with few others. */
export function selectorRanges(selector: Selector): (rows: RowGroup) => Promise<RowRange[]> {
  const matchers = selector.map(({ name, operator, value }) => createMatcher(name, operator, value));
  return async (rows) => {
    let mask: Mask | undefined;
    for (const matcher of matchers) {
      const found = await match(rows, { type: 'matcher', matcher });
      if (found === false) return [];
      if (found !== true) mask = mask ? and(mask, found) : found;
    }
    if (!mask) return [{ from: 0, to: rows.rows }];
    const ranges: { from: number; to: number }[] = [];
    for (let row = mask.indexOf(1); row >= 0; row = mask.indexOf(1, row + 1)) {
      const last = ranges.at(-1);
      if (last && row - last.to <= gapRowsMax) last.to = row + 1;
      else ranges.push({ from: row, to: row + 1 });
    }
    return ranges;
  };
}
