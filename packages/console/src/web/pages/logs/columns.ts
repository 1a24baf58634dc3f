// The columns of the list of lines. The URL has those that the user has chosen.
import type { LogLine } from '../../client/loki.ts';
import { change, param, select, view } from '../../client/view.ts';
import { fieldTerm } from '../../model/log-search.ts';
import { matcher } from '../../model/queries.ts';
import { addFilter } from '../../ui/controls.tsx';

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

/** The labels of a line, and the members of its JSON. */
export const allFields = ({ members, fields }: LogLine): [string, string][] =>
  Object.entries({ ...members, ...fields });

export const fieldOf = ({ fields, members }: LogLine, name: string): string =>
  [fields, members].find((own) => Object.hasOwn(own, name))?.[name] ?? '';

/** A label is filtered by a matcher. A member of JSON is no label, so it becomes a term of the search. */
export function filterBy(name: string, value: string, how: { isLabel: boolean; isExcluded?: boolean }): void {
  if (how.isLabel) addFilter(matcher(name, value, how.isExcluded ? '!=' : '='));
  else change({ text: `${param('text')} ${how.isExcluded ? '-' : ''}${fieldTerm(name, value)}`.trim(), line: '' });
}
