// The columns, the order and the filters of the list of lines. The URL has those that the user has chosen.
import { type Params, param, select, view } from '../../client/view.ts';
import type { LogField } from '../../model/log-metrics.ts';
import { exactTerm } from '../../model/log-search.ts';
import { matcher } from '../../model/queries.ts';
import { filters } from '../../ui/controls.tsx';

/** No field has these names. */
export const [timeColumn, levelColumn] = ['(time)', '(level)'];
const noColumn = '(none)';
export const defaultColumns = [timeColumn, levelColumn, 'service_name'];

export function columns(): string[] {
  const chosen = view.params.getAll('column');
  return chosen.length === 0 ? defaultColumns : chosen.filter((name) => name !== noColumn);
}

export function toggleColumn(name: string): void {
  const chosen = columns().includes(name) ? columns().filter((other) => other !== name) : [...columns(), name];
  select({ column: chosen.length > 0 ? chosen : noColumn });
}

/** Whether lines are listed in the order of their times. */
export const isOldestFirst = (): boolean => param('order') === 'oldest' && !param('live');

/** Changes the view, and keeps its times. So a click on a count finds that many lines, also while more arrive. */
export function refine(params: Params): void {
  history.pushState(null, '');
  select({ line: '', ...params });
}

/** A label is filtered by a matcher. A field within lines becomes a term of the search. */
export function filterBy({ name, isLabel }: LogField, value: string, isExcluded = false): void {
  const shape = isExcluded ? param('shape') : '';
  if (isLabel) refine({ shape, filter: [...new Set([...filters(), matcher(name, value, isExcluded ? '!=' : '=')])] });
  else refine({ shape, text: `${param('text')} ${isExcluded ? '-' : ''}${exactTerm(name, value)}`.trim() });
}
