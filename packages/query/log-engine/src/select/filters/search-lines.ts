// Evaluates a search on a page of lines. Words are line filters, and all terms on fields share one pass of the kernel.
import { hasOnlyFields, joinNeeds, type Needs, type SearchFilter, termsOf } from '@signaldb/logql';
import type { Selected } from '../row-pipeline.ts';
import { type Rows, rowsWithout } from '../rows.ts';
import type { Run } from '../run.ts';
import { markByLabels } from './label-tests.ts';
import { filterLines, openImplied } from './line-filter.ts';
import { RowFilter } from './row-filter.ts';

/** Returns those of the rows that pass. They must have their lines. */
export type LineSearch = (part: Selected) => Promise<Rows>;

function scanNeedsOf(filter: SearchFilter): Needs | undefined {
  if (filter.type !== 'term') return joinNeeds(filter.type, filter.parts.map(scanNeedsOf));
  return filter.isNegated ? undefined : filter.test.needs;
}

/** Each takes a search through the lines. */
const impliedMax = 4;

function fieldSearch(filter: SearchFilter, run: Run): LineSearch {
  const rowFilter = new RowFilter([{ type: 'search', text: '', filter }], run);
  const implied = (filter.type === 'and' ? filter.parts : [filter])
    .flatMap((part) => {
      const needs = scanNeedsOf(part);
      return needs ? { needs, names: [...new Set(termsOf(part).map(({ field }) => field!.label))] } : [];
    })
    .slice(0, impliedMax);
  let last: { slice: Selected['slice']; keeps: Awaited<ReturnType<typeof openImplied>>[] } | undefined;
  return async (part) => {
    let { rows, slice } = part;
    if (last?.slice !== slice)
      last = { slice, keeps: await Promise.all(implied.map((one) => openImplied(slice, one, run))) };
    for (const keep of last.keeps) if (rows.length > 0) rows = keep(part.lines!, rows);
    return rows.length > 0 ? rowFilter.keep({ ...part, rows }) : rows;
  };
}

/** Prepares a search for one scan. Each part of it tests only the rows that the earlier parts have left undecided. */
export function compileLineSearch(filter: SearchFilter, run: Run): LineSearch {
  if (hasOnlyFields(filter)) return fieldSearch(filter, run);
  if (filter.type === 'term') {
    const tests = [filter.test, ...filter.labelTests];
    const own = { type: 'line-filter', operator: filter.isNegated ? '!=' : '|=', tests } as const;
    return async ({ group, first, rows, lines }) =>
      filterLines(lines!, rows, own, run, await markByLabels(group, first, rows, own, run));
  }
  const { type, parts } = filter;
  const fields = parts.filter(hasOnlyFields);
  const steps = parts.filter((part) => !hasOnlyFields(part)).map((part) => compileLineSearch(part, run));
  if (fields.length > 0) steps.push(fieldSearch({ type, parts: fields }, run));
  return async (part) => {
    let { rows } = part;
    for (const step of steps) {
      if (rows.length === 0) break;
      const passing = await step({ ...part, rows });
      rows = type === 'and' ? passing : rowsWithout(rows, passing);
    }
    return type === 'and' ? rows : rowsWithout(part.rows, rows);
  };
}
