// Follows the rows of a SELECT down to their table, through subqueries, WITH and the catalog's views.
import { foldedName, isNode, isPlainSelect, nodesOf, type TreeNode } from '@signaldb/duckdb/syntax';
import { isKnown, tableOf } from '../bounds/row-conditions.ts';
import type { CheckedStatement } from '../statement/checked-statement.ts';

/** A query that WITH names. */
interface Definition {
  readonly name: string;
  readonly query: TreeNode;
  readonly renamesColumns: boolean;
}

/** A SELECT with one source and no groups. */
export interface Layer {
  readonly select: TreeNode;
  /** The statement or the view whose text has it. */
  readonly within: CheckedStatement;
  /** Its name, if WITH defines it. */
  readonly name?: string;
}

/** All that WITH defines anywhere in a statement, by folded name. */
export function definitionsOf({ tree, references }: CheckedStatement): ReadonlyMap<string, readonly Definition[]> {
  const entries = references.withNames.size > 0 ? [...nodesOf(tree)].flatMap((node) => node.cte_map?.map ?? []) : [];
  const definitions = (entries as { key: string; value: { aliases: string[]; query_node: TreeNode } }[]).map(
    ({ key, value }) => ({ name: key, query: value.query_node, renamesColumns: value.aliases.length > 0 }),
  );
  return Map.groupBy(definitions, ({ name }) => foldedName(name));
}

/** A statement and the views of the catalog that it reads. */
export const queriesOf = (statement: CheckedStatement): CheckedStatement[] => [
  statement,
  ...statement.storedViews.map(({ query }) => query),
];

/** The query that a layer selects from, if nothing else reads that. */
function sourceOf({ select, within }: Layer, statement: CheckedStatement): Layer | undefined {
  const from = select.from_table as TreeNode;
  if (from.type === 'SUBQUERY') return { select: (from.subquery as TreeNode).node as TreeNode, within };
  if (from.type !== 'BASE_TABLE') return undefined;
  const name = foldedName(String(from.table_name));
  const uses = queriesOf(statement).flatMap(({ references }) =>
    references.tables.filter((one) => foldedName(one.name) === name),
  );
  const meaning = within.meanings.get(from);
  const [definition, ...others] = definitionsOf(within).get(name) ?? [];
  if (uses.length > 1 || others.length > 0) return undefined;
  if (meaning?.kind === 'stored' && !definition) return { select: meaning.view.query.tree, within: meaning.view.query };
  return meaning || !definition || definition.renamesColumns
    ? undefined
    : { select: definition.query, within, name: definition.name };
}

/** The layers from `top` down to a table. Undefined if it has other rows, or if another SELECT reads a layer below it. */
export function layersOf(top: Layer, statement: CheckedStatement, table: string): Layer[] | undefined {
  const layers: Layer[] = [];
  for (let layer: Layer | undefined = top; layer; layer = sourceOf(layer, statement)) {
    const { select, within } = layer;
    const from = select.from_table;
    if (!isNode(from) || from.column_name_alias?.length) return undefined;
    const source = { ...from, type: 'BASE_TABLE' };
    if (!isPlainSelect({ ...select, modifiers: [], cte_map: {}, from_table: source })) return undefined;
    layers.push(layer);
    const meaning = isKnown(from, within) ? within.meanings.get(from) : undefined;
    if (meaning && tableOf(meaning) === table)
      return meaning.kind === 'view' && !meaning.view.timeColumn ? undefined : layers;
  }
  return undefined;
}
