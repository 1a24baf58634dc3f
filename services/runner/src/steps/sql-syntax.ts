// Judges users' SQL with DuckDB's parser and binder. They run in the tenant's sandbox, like the SQL itself.
import {
  isPlainSelect,
  nodesOf,
  quoteIdentifier,
  quoteLiteral,
  type TreeNode,
  tokensOf,
} from '@signaldb/duckdb/syntax';
import { isQueryFault, type Queries, type Query } from '../tables/query.ts';

/** The classes of expressions that look at other rows, or at the whole batch. */
const beyondRow = ['SUBQUERY', 'WINDOW', 'PARAMETER'];

type Asker = Pick<Queries, 'all'>;

/** The syntax tree of each `SELECT … FROM input WHERE …`. Undefined for any other SQL. */
export async function plainSelectsOf(queries: Asker, texts: readonly string[]): Promise<(TreeNode | undefined)[]> {
  const trees = texts.map((sql, i) => `json_serialize_sql(${quoteLiteral(sql)})::VARCHAR AS tree_${i}`);
  const { batches } = await queries.all({ sql: `SELECT ${trees.join(', ')}` });
  return texts.map((_, i) => plainSelectIn(batches[0]!.getChildAt(i)!.get(0)));
}

function plainSelectIn(json: string): TreeNode | undefined {
  const { statements = [] } = JSON.parse(json);
  const tree: TreeNode | undefined = statements.length === 1 ? statements[0].node : undefined;
  if (!tree || !isPlainSelect(tree)) return undefined;
  const { table_name: table, schema_name: schema } = tree.from_table as TreeNode;
  return table?.toLowerCase() === 'input' && !schema ? tree : undefined;
}

/** A query with other SQL in the place of its table `input`. */
export const withInput = (query: string, input: string): string =>
  `WITH input AS NOT MATERIALIZED (${input}\n)\n${query}`;

/**
 * Whether a query's result for each row of `input` depends on that row alone.
 * @param empty gives the table `input` without rows. `column` is one of its columns
 */
export async function isRowWise(queries: Asker, query: string, empty: Query, column: string): Promise<boolean> {
  const end = [...tokensOf(query)].findLast(({ text }) => text !== ';')?.end;
  try {
    const [tree] = await plainSelectsOf(queries, [query]);
    if (!tree || [...nodesOf(tree)].some((node) => beyondRow.includes(node.class ?? ''))) return false;
    const from = tree.from_table as TreeNode;
    // The binder looks each function up in DuckDB's catalog, also within macros. It rejects this order beside an aggregate.
    const ordered = `${query.slice(0, end)} ORDER BY ${quoteIdentifier(from.alias || 'input')}.${quoteIdentifier(column)}`;
    await queries.all({ ...empty, sql: withInput(ordered, empty.sql) });
    return true;
  } catch (error) {
    if (isQueryFault(error)) return false;
    throw error;
  }
}
