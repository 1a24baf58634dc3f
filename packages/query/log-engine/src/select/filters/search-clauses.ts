// Decides as much of a search as it can without lines. A label hides the field of its name, so a term on a label selects
// streams as a matcher does. Only the rows that lack the label, and that the word index leaves, are parsed.
import { hasOnlyFields, type SearchFilter, type SearchTerm } from '@signaldb/logql';
import { and, isEmpty, type Mask, or } from '@signaldb/query-kit';
import { readLabel } from '../../labels/index.ts';
import { hasZero } from '../../labels/label-column.ts';
import type { LogGroup } from '../log-group.ts';
import { optionalLabelsOf, type Plan } from '../plan.ts';
import type { Part } from '../rows.ts';
import type { Run } from '../run.ts';
import { type Selection, selectStreams } from '../streams/summarized-streams.ts';
import { marksOfFilter } from './label-tests.ts';

/** Whether the plan's conditions have decided a clause, because all selected streams have its labels. */
export function isDecidedByStreams(clause: SearchFilter, { table, streams }: Selection): boolean {
  const isInAll = (name: string) => {
    const codes = table.label(name)?.codes;
    return codes !== undefined && streams.every((stream) => codes[stream] !== 0);
  };
  return streams.length === 0 || (hasOnlyFields(clause) && optionalLabelsOf(clause).every(isInAll));
}

/** The clauses that the summary of a group doesn't decide. */
export async function clausesForGroup(plan: Plan, group: LogGroup): Promise<readonly SearchFilter[]> {
  const summary = plan.clauses.length > 0 && group.isByStream ? await group.summary?.() : undefined;
  const selection = summary && (await selectStreams(summary, plan.conditions));
  return selection ? plan.clauses.filter((clause) => !isDecidedByStreams(clause, selection)) : plan.clauses;
}

/** Whether some rows that have met the plan's conditions need their lines for these clauses. */
export async function searchesLines(clauses: readonly SearchFilter[], part: Part, run: Run): Promise<boolean> {
  if (!clauses.every(hasOnlyFields)) return true;
  for (const name of clauses.flatMap(optionalLabelsOf)) {
    const codes = (await readLabel(part.slice, name, run.signal))?.codes;
    if (!codes || (hasZero(codes) && part.rows.some((row) => codes[row] === 0))) return true;
  }
  return false;
}

async function candidatesOfTerm(term: SearchTerm, group: LogGroup, run: Run): Promise<Mask | boolean> {
  const { isNegated, indexNeeds, labelTests } = term;
  const ranges = indexNeeds && !isNegated ? await group.rowsWith?.(indexNeeds) : undefined;
  if (!ranges) return true;
  const marks = await marksOfFilter(group, { tests: labelTests }, run);
  if (ranges.length + marks.length === 0) return false;
  const mask = new Uint8Array(group.rows.rows);
  for (const { from, to } of ranges) mask.fill(1, from, to);
  return marks.reduce(or, mask);
}

/** The rows of a group that may pass a search, by their labels and the word index. A boolean stands for all or none. */
export async function candidatesOf(filter: SearchFilter, group: LogGroup, run: Run): Promise<Mask | boolean> {
  if (filter.type === 'term') return candidatesOfTerm(filter, group, run);
  const decisive = filter.type === 'or';
  let found: Mask | undefined;
  for (const part of filter.parts) {
    const own = await candidatesOf(part, group, run);
    if (own === decisive) return own;
    if (typeof own !== 'boolean') found = found ? (decisive ? or : and)(found, own) : own;
  }
  return found ? !isEmpty(found) && found : !decisive;
}
