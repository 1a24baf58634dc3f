import { nodesOf, type TreeNode } from '@signaldb/duckdb/syntax';
import type { Sandbox } from '@signaldb/sql-sandbox';
import { rowsOfResult } from '../../duckdb/rows.ts';
import { scalarFunctionOf } from '../builtins/builtins.ts';

/** What is known about DuckDB’s functions. */
export interface FunctionFacts {
  /** The names of scalar functions whose value depends only on their arguments. */
  readonly consistent: ReadonlySet<string>;
  /** The names of scalar functions whose value is the same within one statement, such as now(). */
  readonly ofNow: ReadonlySet<string>;
}

/** Enough for expressions that call none of DuckDB's functions. */
const noFacts: FunctionFacts = { consistent: new Set(), ofNow: new Set() };

/** The facts that some expressions need. Loading them would delay a first query. */
export async function factsFor(expressions: unknown, load: () => Promise<FunctionFacts>): Promise<FunctionFacts> {
  const isOfDuckDb = (node: TreeNode) => node.class === 'FUNCTION' && !scalarFunctionOf(String(node.function_name));
  return [...nodesOf(expressions)].some(isOfDuckDb) ? load() : noFacts;
}

/**
 * SQL for the rows from which {@link factsOf} creates the facts. An overload that reads the time zone counts as
 * consistent only within a query, such as `+` for a TIMESTAMPTZ, but sessions can't change their zone. Of the functions
 * that also have consistent overloads, only `age` reads the clock.
 */
const functionFactsSql = `SELECT lower(function_name) AS name,
    bool_and(function_type = 'scalar' AND stability IN ('CONSISTENT', 'CONSISTENT_WITHIN_QUERY')) AS of_now,
    of_now AND bool_or(stability = 'CONSISTENT' AND function_name <> 'age') AS consistent
  FROM duckdb_functions() GROUP BY name`;

export function factsOf(rows: Iterable<(column: string) => unknown>): FunctionFacts {
  const consistent = new Set<string>();
  const ofNow = new Set<string>();
  for (const row of rows) {
    if (row('consistent')) consistent.add(String(row('name')));
    else if (row('of_now')) ofNow.add(String(row('name')));
  }
  return { consistent, ofNow };
}

const factsByProcess = new WeakMap<object, Promise<FunctionFacts>>();

/** Asks a tenant's process once. Its response serves no other tenant, because SQL may have taken control of it. */
export function functionFacts(sandbox: Pick<Sandbox, 'query'>): Promise<FunctionFacts> {
  const known = factsByProcess.get(sandbox);
  if (known) return known;
  const facts = sandbox.query([], functionFactsSql, [], new AbortController().signal).then(rowsOfResult).then(factsOf);
  factsByProcess.set(sandbox, facts);
  facts.catch(() => factsByProcess.delete(sandbox)); // The next statement tries again.
  return facts;
}

const classes = new Set([
  'CONSTANT',
  'CAST',
  'FUNCTION',
  'PARAMETER',
  'OPERATOR',
  'COMPARISON',
  'CONJUNCTION',
  'CASE',
  'TYPE',
]);

/** What the value of an expression depends on: only on itself, on the current time, or on something unknown. */
export function stabilityOf(expression: TreeNode, facts: FunctionFacts): 'constant' | 'of now' | undefined {
  let isOfNow = false;
  for (const node of nodesOf(expression)) {
    if (node.class === undefined) continue;
    if (!classes.has(node.class)) return undefined;
    if (node.class !== 'FUNCTION') continue;
    const name = String(node.function_name).toLowerCase();
    const own = scalarFunctionOf(name);
    if (own?.isOfNow || (own === undefined && facts.ofNow.has(name))) isOfNow = true;
    else if (own === undefined && !facts.consistent.has(name)) return undefined;
  }
  return isOfNow ? 'of now' : 'constant';
}

/** The integer that a node stands for, of any size. Undefined for any other node. */
export function integerOf({ literal }: TreeNode): bigint | undefined {
  const digits = literal?.kind === 'INTEGER' ? literal.text.replaceAll('_', '') : '';
  return /^-?\d+$/.test(digits) ? BigInt(digits) : undefined;
}

/** The text that a node stands for. Undefined for any other node. */
export const textOf = ({ literal }: TreeNode): string | undefined =>
  literal?.kind === 'STRING' ? literal.text : undefined;

/** The syntax tree of a SELECT of one expression, in the form that `json_deserialize_sql` takes. */
export function selectOf(expression: TreeNode): string {
  const select = {
    type: 'SELECT_NODE',
    modifiers: [],
    cte_map: { map: [] },
    select_list: [{ ...expression, alias: '' }],
    from_table: { type: 'EMPTY', alias: '', sample: null, query_location: 0 },
    where_clause: null,
    group_expressions: [],
    group_sets: [],
    aggregate_handling: 'STANDARD_HANDLING',
    having: null,
    sample: null,
    qualify: null,
  };
  // A node without a position has the greatest 64-bit number, which JSON.parse has rounded up.
  return JSON.stringify({ error: false, statements: [{ node: select, named_param_map: [] }] }, (key, value) =>
    key === 'query_location' ? 0 : value,
  );
}
