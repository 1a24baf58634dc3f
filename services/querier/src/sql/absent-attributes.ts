// An attribute gets its column when it first occurs. A rule about errors is written before that, so it reads such an
// attribute as NULL. The NULL has no type, and thus fits every comparison and function.
import { quoteLiteral } from '@signaldb/duckdb';
import { foldedName, nodesOf } from '@signaldb/duckdb/syntax';
import { signalTableOf } from '@signaldb/tables';
import type { CheckedStatement } from './statement/checked-statement.ts';
import { namedColumns } from './statement/find-used-columns.ts';
import { shownOf, type TableView } from './table-view.ts';

/** Its values are in `service_name`. As NULL, it would keep a rule from ever firing, so it stays an unknown column. */
const serviceName = 'resource.service.name';

/** Those of some names that are attributes of a signal's table, and that none of these columns has. */
export function attributesWithoutColumn(
  table: string,
  columns: readonly { readonly name: string }[],
  names: readonly string[],
): string[] {
  if (!names.some((name) => name.includes('.'))) return [];
  const prefixes = Object.keys(signalTableOf(table)?.attributes ?? {});
  const known = new Set([serviceName, ...columns.map(({ name }) => name)].map(foldedName));
  const unknown = names.filter(
    (name) => prefixes.some((prefix) => name.startsWith(`${prefix}.`)) && !known.has(foldedName(name)),
  );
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
  const parts = [statement, ...statement.storedViews.map(({ query }) => query)];
  const aliases = parts.flatMap(({ tree }) => Array.from(nodesOf(tree), ({ alias: name = '' }) => ({ name })));
  const defined = [...aliases, ...views.flatMap(shownOf)];
  return views.map((view) => {
    const names = attributesWithoutColumn(view.name, defined, namedColumns(statement));
    const columns = names.map((name) => ({ name, fieldId: undefined, type: 'VARCHAR', expression: 'NULL' }));
    return { ...view, shown: [...shownOf(view), ...columns], checks: names.map(isNotInOverflow) };
  });
}
