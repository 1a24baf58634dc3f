import { isNode, nodesOf, type TreeNode } from '@signaldb/duckdb/syntax';
import { signalTableOf } from '@signaldb/tables';
import { tableFunctionOf } from '../builtins/builtins.ts';
import type { CheckedStatement, TableMeaning } from '../statement/checked-statement.ts';

/**
 * What a constant expression is compared with: the table's time in nanoseconds, the same as a TIMESTAMP, or a trace id.
 */
export type Comparand = 'ns' | 'timestamp' | 'trace';

/** A condition that holds for all rows of a table that a statement can use. */
export type RowCondition =
  | { readonly kind: 'min' | 'max'; readonly as: 'ns' | 'timestamp'; readonly value: TreeNode }
  /** The trace id is one of these. */
  | { readonly kind: 'trace'; readonly values: readonly TreeNode[]; readonly isFolded: boolean }
  /** The body of a log record has each of the words in this text, in any case. */
  | { readonly kind: 'words'; readonly value: TreeNode };

/** For each table that a statement reads, the conditions of each place that uses it. */
export type RowConditions = ReadonlyMap<string, readonly (readonly RowCondition[])[]>;

/**
 * Finds conditions that all usable rows meet, in the WHERE of the statement and in those of the catalog's views that it
 * reads. It considers top-level conditions that compare a table's time or trace id with expressions without columns. A
 * table that is read in a more complicated way has no conditions.
 */
export function rowConditionsOf(statement: CheckedStatement): RowConditions {
  const places = new Map<string, (readonly RowCondition[])[]>();
  const add = (table: string, conditions: readonly RowCondition[]): void => {
    const known = places.get(table);
    if (known === undefined) places.set(table, [conditions]);
    else known.push(conditions);
  };
  for (const part of [statement, ...statement.storedViews.map(({ query }) => query)]) {
    const filtered = conditionsByPlace(part);
    for (const [node, meaning] of part.meanings) {
      const table = tableOf(meaning);
      if (table !== undefined) add(table, filtered.get(node) ?? []);
    }
    for (const { name, node } of part.references.tableFunctions) {
      const found = tableFunctionOf(name);
      if (found !== undefined) add(found.reads, conditionsOfCall(node));
    }
  }
  return places;
}

/** Whether a SELECT from one table has a WHERE that does nothing but compare the table's time with something. */
export function hasOnlyTimeConditions(statement: CheckedStatement): boolean {
  const { where_clause: where, from_table: from } = statement.tree;
  const [place] = namesIn(from as TreeNode);
  if (!isNode(where) || place === undefined || !isKnown(place, statement)) return false;
  return conjuncts(where).every((condition) =>
    conditionsAbout(condition, (column) => comparand(column, place, true, statement)).some((found) => 'as' in found),
  );
}

/** The table that a name reads itself, or as a built-in view. */
export function tableOf(meaning: TableMeaning): string | undefined {
  if (meaning.kind === 'table') return meaning.name;
  return meaning.kind === 'view' ? meaning.view.reads : undefined;
}

/** The conditions for each name in FROM, by its node. */
function conditionsByPlace(statement: CheckedStatement): Map<TreeNode, RowCondition[]> {
  const found = new Map<TreeNode, RowCondition[]>();
  for (const select of nodesOf(statement.tree)) {
    // A sample is taken before rows are filtered, so it would change if there were fewer rows.
    if (select.type !== 'SELECT_NODE' || !isNode(select.where_clause) || isNode(select.sample)) continue;
    const from = select.from_table as TreeNode | undefined;
    const places = namesIn(from).filter((node) => isKnown(node, statement));
    const isOnly = from?.type === 'BASE_TABLE';
    for (const condition of conjuncts(select.where_clause)) {
      for (const node of places) {
        const about = conditionsAbout(condition, (column) => comparand(column, node, isOnly, statement));
        if (about.length > 0) found.set(node, [...(found.get(node) ?? []), ...about]);
      }
    }
  }
  return found;
}

/** A name that WITH defines may stand for other rows. */
export function isKnown(node: TreeNode, { meanings, references }: CheckedStatement): boolean {
  return meanings.has(node) && !references.withNames.has(String(node.table_name).toLowerCase());
}

/** Joins for which it doesn't matter whether the rows that WHERE drops are read. */
const joins = new Set(['INNER', 'LEFT', 'RIGHT', 'OUTER', 'FULL']);
const joinKinds = new Set(['REGULAR', 'CROSS', 'NATURAL']);

/** The tables and views that a FROM clause names plainly, alone or in joins. */
export function namesIn(from: TreeNode | undefined): TreeNode[] {
  if (from?.type === 'BASE_TABLE') {
    const isPlain = !isNode(from.sample) && !isNode(from.at_clause) && (from.column_name_alias ?? []).length === 0;
    return isPlain ? [from] : [];
  }
  if (from?.type !== 'JOIN' || isNode(from.sample)) return [];
  if (!joins.has(String(from.join_type)) || !joinKinds.has(String(from.ref_type))) return [];
  return [...namesIn(from.left as TreeNode), ...namesIn(from.right as TreeNode)];
}

/** The operands of a condition's top-level ANDs. */
export function conjuncts(condition: TreeNode): TreeNode[] {
  return condition.type === 'CONJUNCTION_AND' ? (condition.children ?? []).flatMap(conjuncts) : [condition];
}

/** What an expression over a column stands for. Undefined if it doesn't help to choose files. */
function comparand(
  expression: TreeNode,
  place: TreeNode,
  isOnly: boolean,
  statement: CheckedStatement,
): Comparand | undefined {
  const meaning = statement.meanings.get(place)!;
  const table = tableOf(meaning);
  const signal = table === undefined ? undefined : signalTableOf(table);
  if (signal === undefined) return undefined;
  const unwrapped = unwrap(expression);
  const path = (unwrapped ?? expression).column_names;
  if (path === undefined) return undefined;
  const isOfPlace =
    path.length === 2
      ? path[0]!.toLowerCase() === (place.alias || String(place.table_name)).toLowerCase()
      : path.length === 1 && isOnly;
  if (!isOfPlace) return undefined;
  const column = path.at(-1)!.toLowerCase();
  if (column === 'trace_id') return unwrapped === undefined ? 'trace' : undefined;
  const isView = meaning.kind === 'view';
  if (column !== (isView ? meaning.view.timeColumn : signal.timeColumn)) return undefined;
  if (isView) return unwrapped === undefined ? 'timestamp' : undefined;
  return unwrapped === undefined ? 'ns' : 'timestamp';
}

/** The functions that turn nanoseconds into a timestamp in UTC. */
export const conversions = new Set(['from_ns', 'make_timestamp_ns']);

/** The column within a conversion to a timestamp. */
function unwrap(expression: TreeNode): TreeNode | undefined {
  const [only, ...others] = expression.arguments ?? [];
  const isConversion =
    expression.class === 'FUNCTION' && conversions.has(String(expression.function_name).toLowerCase());
  return isConversion && others.length === 0 ? only?.expression : undefined;
}

type ComparandOf = (expression: TreeNode) => Comparand | undefined;

const sides: Readonly<Record<string, readonly ('min' | 'max')[]>> = {
  COMPARE_EQUAL: ['min', 'max'],
  COMPARE_GREATERTHAN: ['min'],
  COMPARE_GREATERTHANOREQUALTO: ['min'],
  COMPARE_LESSTHAN: ['max'],
  COMPARE_LESSTHANOREQUALTO: ['max'],
};
const opposite = { min: 'max', max: 'min' } as const;

function conditionsAbout(node: TreeNode, comparandOf: ComparandOf): RowCondition[] {
  if (node.class === 'BETWEEN') {
    const as = comparandOf(node.input as TreeNode);
    if (as !== 'ns' && as !== 'timestamp') return [];
    return [
      { kind: 'min', as, value: node.lower as TreeNode },
      { kind: 'max', as, value: node.upper as TreeNode },
    ];
  }
  if (node.type === 'COMPARE_IN') {
    const [input, ...values] = node.children ?? [];
    return input && comparandOf(input) === 'trace' ? [{ kind: 'trace', values, isFolded: false }] : [];
  }
  if (node.class !== 'COMPARISON') return [];
  const [left, right] = [node.left as TreeNode, node.right as TreeNode];
  return [
    ...compared(comparandOf(left), String(node.type), right, false),
    ...compared(comparandOf(right), String(node.type), left, true),
  ];
}

function compared(as: Comparand | undefined, type: string, value: TreeNode, isSwapped: boolean): RowCondition[] {
  if (as === undefined) return [];
  if (as === 'trace') return type === 'COMPARE_EQUAL' ? [{ kind: 'trace', values: [value], isFolded: false }] : [];
  return (sides[type] ?? []).map((side) => ({ kind: isSwapped ? opposite[side] : side, as, value }));
}

/** What the arguments of SignalDB's own functions say about the rows. */
function conditionsOfCall(call: TreeNode): RowCondition[] {
  const found = tableFunctionOf(String(call.function?.function_name))!;
  const given = call.function?.arguments ?? [];
  return found.arguments.flatMap(({ position, name, meaning }): RowCondition[] => {
    const named = given.find((argument) => argument.name.toLowerCase() === name);
    const value = (named ?? (given[position]?.name ? undefined : given[position]))?.expression;
    if (value === undefined) return [];
    if (meaning === 'trace') return [{ kind: 'trace', values: [value], isFolded: true }];
    if (meaning === 'words') return [{ kind: 'words', value }];
    return [{ kind: meaning === 'since' ? 'min' : 'max', as: 'ns', value }];
  });
}
