// DuckDB's grammar grows, and a SELECT can contain statements that write, as in `WITH a AS (COPY …)`. So a query may
// have only the kinds of nodes that the checks and the pruning of files were written for.
import { nodesOf, offsetOf, statementStarts, type TreeNode } from '@signaldb/duckdb/syntax';
import { invalidAt, invalidAtByte } from '../errors/sql-errors.ts';

/** Expressions are listed by their class, and all other nodes by their type. */
const knownKinds = new Set([
  'SELECT_NODE', 'SET_OPERATION_NODE', 'RECURSIVE_CTE_NODE',
  'DISTINCT_MODIFIER', 'LIMIT_MODIFIER', 'ORDER_MODIFIER', 'ASCENDING', 'DESCENDING', 'ORDER_DEFAULT',
  'BASE_TABLE', 'EMPTY', 'EXPRESSION_LIST', 'JOIN', 'PIVOT', 'SHOW_REF', 'SUBQUERY', 'TABLE_FUNCTION',
  'BETWEEN', 'CASE', 'CAST', 'COLLATE', 'COLUMN_REF', 'COMPARISON', 'CONJUNCTION', 'CONSTANT', 'DEFAULT', 'FUNCTION',
  'LAMBDA', 'OPERATOR', 'PARAMETER', 'POSITIONAL_REFERENCE', 'STAR', 'TYPE', 'WINDOW',
]); // biome-ignore format: a table

/** @throws GrpcError INVALID_ARGUMENT if a query has a node of another kind, or if its `?` would get the wrong values */
export function checkNodes(sql: string, tree: TreeNode): void {
  const marks: TreeNode[] = [];
  for (const node of nodesOf(tree)) {
    if (node.class === 'PARAMETER' && node.query_location_length === 1) marks.push(node);
    const kind = node.class ?? node.type;
    if (typeof kind !== 'string' || knownKinds.has(kind)) continue;
    const verb = /^(\w+)_QUERY_NODE$/.exec(kind)?.[1];
    const message = verb
      ? `${verb} can’t be part of a query; WITH supports only queries (SELECT)`
      : `this syntax (${kind}) isn’t supported; write the statement in another way`;
    const offset = offsetOf(node);
    throw offset === undefined
      ? invalidAt(sql, statementStarts(sql)[0]!, message)
      : invalidAtByte(sql, offset, message);
  }
  checkOrder(sql, marks);
}

/** Clients bind `?` in the order of the text, but DuckDB numbers those of a WINDOW clause first. */
function checkOrder(sql: string, marks: readonly TreeNode[]): void {
  const sorted = marks.toSorted((a, b) => a.query_location! - b.query_location!);
  const early = sorted.find(({ identifier }, i) => Number(identifier) < Number(sorted[i - 1]?.identifier));
  if (early)
    throw invalidAtByte(
      sql,
      early.query_location!,
      'this ? would get the value of another one; write $1, $2 and so on',
    );
}
