import { nameOf, tokensOf } from '@signaldb/duckdb/syntax';
import { signalTableOf } from '@signaldb/tables';
import type { ShownColumn } from '../../columns/shown-columns.ts';
import { tableFunctionOf } from '../builtins/builtins.ts';
import type { UsedColumns } from '../schemas/used-columns.ts';
import type { CheckedStatement } from '../statement/checked-statement.ts';
import { type ReadColumns, shownOf, type TableView } from '../table-view.ts';

/** The words and quoted names in SignalDB's own SQL. */
export const namesIn = (sql: string): string[] => [...tokensOf(sql)].flatMap((token) => nameOf(token) ?? []);

const sourcesOf = ({ name, expression }: ShownColumn): string[] => (expression ? namesIn(expression) : [name]);

/** Follows the names in a statement through built-in views, functions and computed columns to a table's stored columns. */
export function readColumnsOf(statement: CheckedStatement, used: UsedColumns, view: TableView): ReadColumns {
  const all = shownOf(view);
  const ofViews = statement.views
    .filter(({ reads }) => reads === view.name)
    .flatMap(({ from, columns }) => [
      ...namesIn(from),
      ...columns(all)
        .filter(({ name }) => used.has(name))
        .flatMap(sourcesOf),
    ]);
  const ofFunctions = statement.functions
    .map(tableFunctionOf)
    .flatMap((found) => (found?.reads === view.name ? namesIn(found.definition) : []));
  const ofBuiltins = new Set([...ofViews, ...ofFunctions]);
  const isNamed = [statement, ...statement.storedViews.map(({ query }) => query)]
    .flatMap(({ meanings }) => [...meanings.values()])
    .some((meaning) => meaning.kind === 'table' && meaning.name === view.name);
  const shown = all.filter(({ name }) => ofBuiltins.has(name) || (isNamed && used.has(name)));
  const stored = new Set([...shown.flatMap(sourcesOf), ...(view.checks ?? []).flatMap(namesIn)]);
  const time = signalTableOf(view.name)?.timeColumn;
  if (time !== undefined && (view.times.min ?? view.times.max) !== undefined) stored.add(time);
  return {
    isUsed: used.has,
    shown: new Set(shown.map(({ name }) => name)),
    stored: view.columns.filter(({ name }) => stored.has(name)),
  };
}
