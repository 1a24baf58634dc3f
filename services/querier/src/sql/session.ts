import { nodesOf } from '@signaldb/duckdb/syntax';
import type { SessionStep } from '@signaldb/sql-sandbox';
import { withAbsentAttributes } from './absent-attributes.ts';
import { createFunctions } from './builtins/builtins.ts';
import { createClock } from './builtins/clock.ts';
import { createPlaceFunctions } from './builtins/current-place.ts';
import { namesNanoseconds } from './builtins/nanosecond-functions.ts';
import { createBuiltinView } from './builtins/views.ts';
import { createSchemaView } from './metadata/information-schema.ts';
import type { ListedTable } from './metadata/table-list.ts';
import type { CheckedStatement } from './statement/checked-statement.ts';
import { createCheckedView } from './statement/checked-view.ts';
import { createDescribedView, createView, shownOf, type TableView } from './table-view.ts';
import { nanosecondColumns } from './times/date-casts.ts';

/** SQL that creates everything that a statement names in its session. */
export function sessionSql(
  statement: CheckedStatement,
  tables: readonly TableView[],
  information: { readonly tenant: string; readonly tables: readonly ListedTable[] },
): string[] {
  const views = statement.ruleTimeMs === undefined ? tables : withAbsentAttributes(statement, tables);
  const texts = [statement, ...statement.storedViews.map(({ query }) => query)].map(({ sql }) => sql);
  const byName = new Map<string, TableView>(views.map((view) => [view.name, view]));
  const hasNanoseconds =
    texts.some(namesNanoseconds) ||
    [...(statement.nanosecondInputs ?? []), ...views.flatMap(nanosecondColumns)].length > 0;
  return [
    ...(describesOnly(statement) ? views.flatMap(createDescribedView) : views.map(createView)),
    ...statement.views.flatMap((view) => {
      const table = byName.get(view.reads);
      return table === undefined ? [] : [createBuiltinView(view, shownOf(table), table.read?.isUsed)];
    }),
    ...createClock(statement.ruleTimeMs ?? statement.nowMs),
    ...createFunctions(statement.functions, hasNanoseconds),
    ...createPlaceFunctions(texts, information.tenant),
    ...statement.schemaViews.map((view) => createSchemaView(view, information.tenant, information.tables)),
    ...statement.storedViews.map(createCheckedView),
  ];
}

/** Adds the windowed tables to the SQL of a session, for a statement that runs. */
export const withWindows = (sql: readonly string[], tables: readonly TableView[]): SessionStep[] => [
  ...tables.flatMap(({ windows }) => windows ?? []),
  ...sql,
];

/** Whether a statement only describes tables and queries, so that it needs no rows. */
export function describesOnly({ references }: CheckedStatement): boolean {
  const { described, tables, tableFunctions } = references;
  const inside = new Set(nodesOf(described.filter(({ show_type: type }) => type === 'DESCRIBE')));
  return inside.size > 0 && [...tables, ...tableFunctions].every(({ node }) => inside.has(node));
}

/** The names of all columns that a statement can use. */
export function shownNames(statement: CheckedStatement, views: readonly TableView[]): string[] {
  const shown = views.map((view) => ({ name: view.name, columns: shownOf(view) }));
  const own = statement.views.flatMap((view) =>
    shown.filter(({ name }) => name === view.reads).flatMap(({ columns }) => view.columns(columns)),
  );
  const named = new Set([...statement.meanings.values()].map((meaning) => meaning.kind === 'table' && meaning.name));
  const ofTables = shown.filter(({ name }) => named.has(name)).flatMap(({ columns }) => columns);
  return [...new Set([...ofTables, ...own].map(({ name }) => name))];
}
