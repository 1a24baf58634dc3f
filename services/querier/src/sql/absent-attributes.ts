// An attribute gets its column when it first occurs. A rule about errors is written before that, so it reads such an
// attribute as NULL. The NULL has no type, and thus fits every comparison and function.
import { quoteLiteral } from '@signaldb/duckdb';
import { foldedName, nodesOf } from '@signaldb/duckdb/syntax';
import { signalTableOf } from '@signaldb/tables';
import type { CheckedStatement } from './statement/checked-statement.ts';
import { shownOf, type TableView } from './table-view.ts';

/** Its values are in `service_name`. As NULL, it would keep a rule from ever firing, so it stays an unknown column. */
const serviceName = 'resource.service.name';

/** The names with a dot that a statement uses as columns, and that neither a table nor the statement defines. */
function unknownNames(statement: CheckedStatement, views: readonly TableView[]): string[] {
  const parts = [statement, ...statement.storedViews.map(({ query }) => query)];
  const aliases = parts.flatMap(({ tree }) => Array.from(nodesOf(tree), ({ alias = '' }) => alias));
  const known = new Set([serviceName, ...aliases, ...views.flatMap(shownOf).map(({ name }) => name)].map(foldedName));
  const used = parts.flatMap(({ references }) => references.columns.map(({ name }) => name.at(-1)!));
  const unknown = used.filter((name) => name.includes('.') && !known.has(foldedName(name)));
  return [...new Map(unknown.map((name) => [foldedName(name), name])).values()];
}

/** A condition that fails the query if a row has the attribute after all, because NULL would hide its value. */
function isNotInOverflow(name: string): string {
  const dot = name.indexOf('.');
  const [overflow, key] = [`${name.slice(0, dot)}_overflow`, quoteLiteral(name.slice(dot + 1))];
  const message = `the attribute ${name} has no column; read it from its table with attribute(${overflow}, ${key})`;
  const isFound = `list_contains(list_transform(${overflow}, lambda entry: entry.key), ${key})`;
  return `CASE WHEN ${isFound} THEN error(${quoteLiteral(message)}) ELSE true END`;
}

/** Gives the signals' tables a column for each attribute that the statement names and that hasn't occurred yet. */
export function withAbsentAttributes(statement: CheckedStatement, views: readonly TableView[]): TableView[] {
  const unknown = unknownNames(statement, views);
  return views.map((view) => {
    const prefixes = Object.keys(signalTableOf(view.name)?.attributes ?? {});
    const names = unknown.filter((name) => prefixes.some((prefix) => name.startsWith(`${prefix}.`)));
    const columns = names.map((name) => ({ name, fieldId: undefined, type: 'VARCHAR', expression: 'NULL' }));
    return { ...view, shown: [...shownOf(view), ...columns], checks: names.map(isNotInOverflow) };
  });
}
