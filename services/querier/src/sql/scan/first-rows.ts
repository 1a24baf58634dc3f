// A statement such as `SELECT … WHERE … ORDER BY time DESC LIMIT 10` is tried on a growing number of the newest files.
// Once it returns all of its rows, the other files can't change the result, and aren't even listed. The same holds for
// a subquery, if nothing else reads its table.
import { isNode, nodesOf, type TreeNode } from '@signaldb/duckdb/syntax';
import { intersection, overlaps, type TimeRange } from '@signaldb/query-kit/time';
import { signalTableOf } from '@signaldb/tables';
import type { TableFile } from '../../files/table-file.ts';
import { filesByTime } from '../../tables/lazy-files.ts';
import type { TableSnapshot } from '../../tables/table-snapshot.ts';
import { type FunctionFacts, factsFor, integerOf } from '../bounds/constants.ts';
import { isOfOneRow } from '../bounds/one-row.ts';
import { rowConditionsOf } from '../bounds/row-conditions.ts';
import { scalarFunctionOf } from '../builtins/builtins.ts';
import type { CheckedStatement } from '../statement/checked-statement.ts';
import { type Layer, layersOf, queriesOf } from './select-layers.ts';
import type { WantedFiles } from './wanted-files.ts';

/** A SELECT that returns the first rows of one table. */
export interface FirstRows {
  /** From the SELECT with the limit down to the one that names the table. */
  readonly layers: readonly Layer[];
  readonly limit: number;
  readonly isFiltered: boolean;
  readonly offset: number;
  /** Undefined if any rows will do. */
  readonly order: 'backward' | 'forward' | undefined;
}

/** Tables within both limits are read at once. */
const small = { files: 16, rows: 100_000 };
const limitMax = 100_000;
const triedRowsMin = 1024;
const growth = 16;
/** An attempt reads at most this part of a table, so that attempts in vain add little. */
const triedShareMax = 1 / 8;
const nsPerUs = 1000n;
/** Bounds the work for a statement with very many subqueries. */
const limitsMax = 16;

const modifiersOf = ({ modifiers = [] }: TreeNode) => modifiers as TreeNode[];

function isSource(name: unknown, select: TreeNode): boolean {
  const { alias, table_name: table } = select.from_table as TreeNode;
  return String(name).toLowerCase() === (alias || table)?.toLowerCase();
}

/** Whether an expression is a certain column of what a SELECT reads. */
const isColumn = ({ column_names: path = [] }: TreeNode, name: string, select: TreeNode): boolean =>
  path.at(-1)?.toLowerCase() === name && (path.length === 1 || (path.length === 2 && isSource(path[0], select)));

/** The direction of the first layer's ORDER BY, if it begins with the table's time. */
function orderOf({ orders }: TreeNode, layers: readonly Layer[], time: string | undefined): FirstRows['order'] {
  const { type, expression } = (orders as TreeNode[])[0]!;
  if (time === undefined || !isColumn(expression as TreeNode, time, layers[0]!.select)) return undefined;
  const mayRedefine = (node: TreeNode, select: TreeNode): boolean =>
    ((node.alias || node.column_names?.at(-1))?.toLowerCase() === time && !isColumn(node, time, select)) ||
    (Boolean(node.relation_name) && !isSource(node.relation_name, select)) ||
    node.columns === true ||
    [node.replace_list ?? [], node.rename_list ?? []].flat().length > 0;
  const isAmbiguous = ({ select }: Layer): boolean =>
    isSource(time, select) || [...nodesOf(select.select_list)].some((node) => mayRedefine(node, select));
  if (layers.some(isAmbiguous)) return undefined;
  return type === 'DESCENDING' ? 'backward' : 'forward';
}

/**
 * A subquery that uses a column of an outer query fails when it is tried by itself. These names wouldn't, because they
 * are also functions.
 */
function mayHideOuterColumn({ select, within }: Layer): boolean {
  const isFunction = ({ column_names: path }: TreeNode) =>
    /^(current_|localtime|(session_)?user$)/i.test(path?.at(-1) ?? '');
  if (![...nodesOf(select)].some(isFunction)) return false;
  return ![...nodesOf(within.tree, (node) => node.type !== 'JOIN' && node.class !== 'SUBQUERY')].includes(select);
}

async function firstRowsOfLayers(
  layers: readonly Layer[],
  table: string,
  factsOf: () => Promise<FunctionFacts>,
): Promise<FirstRows | undefined> {
  const [last, sort, ...others] = layers.flatMap(({ select }) => modifiersOf(select).toReversed());
  if (last?.limit_type !== 'ROW_COUNT' || !isNode(last.limit)) return undefined;
  if (others.length > 0 || layers.some(mayHideOuterColumn)) return undefined;
  const limit = Number(integerOf(last.limit));
  const offset = isNode(last.offset) ? Number(integerOf(last.offset)) : 0;
  const sorted = layers.slice(layers.findIndex(({ select }) => modifiersOf(select).includes(sort!)));
  const order = sort?.type === 'ORDER_MODIFIER' ? orderOf(sort, sorted, signalTableOf(table)?.timeColumn) : undefined;
  if (!(limit + offset <= limitMax) || (sort !== undefined && order === undefined)) return undefined;

  // Aggregates and window functions need all rows. With `random()`, an attempt says nothing about the next run.
  const expressions = [sort, ...layers.map(({ select }) => [select.select_list, select.where_clause])];
  const nodes = [...nodesOf(expressions)].filter(({ function_name: name = '' }) => !scalarFunctionOf(name));
  const facts = await factsFor(expressions, factsOf);
  if (!nodes.every((node) => isOfOneRow(node, facts) || facts.ofNow.has(String(node.function_name)))) return undefined;
  return { layers, limit, offset, order, isFiltered: layers.some(({ select }) => isNode(select.where_clause)) };
}

/** Undefined if the statement reads the table in another way too, or if the table is small. */
export async function firstRowsOf(
  statement: CheckedStatement,
  table: TableSnapshot,
  times: TimeRange,
  factsOf: () => Promise<FunctionFacts>,
): Promise<FirstRows | undefined> {
  const size = sizeOf(table, times);
  if (size.files <= small.files && size.rows <= small.rows) return undefined;
  if (rowConditionsOf(statement).get(table.name)?.length !== 1) return undefined;
  const limited = queriesOf(statement).flatMap((within) =>
    [...nodesOf(within.tree)]
      .filter((node) => modifiersOf(node).at(-1)?.type === 'LIMIT_MODIFIER')
      .map((select) => ({ select, within })),
  );
  for (const top of limited.slice(0, limitsMax)) {
    const layers = layersOf(top, statement, table.name);
    const first = layers && (await firstRowsOfLayers(layers, table.name, factsOf));
    if (first) return { ...first, isFiltered: first.isFiltered || times.max !== undefined };
  }
  return undefined;
}

function sizeOf(table: TableSnapshot, times: TimeRange): { readonly files: number; readonly rows: number } {
  const files = table.files.filter((file) => overlaps(file.times, times));
  const manifests = table.manifests.filter((manifest) => overlaps(manifest.times, times));
  return {
    files: manifests.reduce((sum, { fileCount }) => sum + fileCount, files.length),
    rows: [...files, ...manifests].reduce((sum, { rows }) => sum + rows, 0),
  };
}

/** The times that come before all rows of a file. Views show microseconds, and rows with equal times stay together. */
function timesBefore({ times }: TableFile, order: FirstRows['order']): TimeRange | undefined {
  const edge = order === 'backward' ? times.max : times.min;
  if (edge === undefined || edge < nsPerUs) return undefined;
  const microsecond = edge - (edge % nsPerUs);
  return order === 'backward' ? { min: microsecond + nsPerUs } : { max: microsecond - 1n };
}

/** Growing parts from the beginning of a table. */
async function* partsOf(table: TableSnapshot, times: TimeRange, first: FirstRows): AsyncGenerator<WantedFiles> {
  const { order, limit, offset, isFiltered } = first;
  const rowsMax = sizeOf(table, times).rows * triedShareMax;
  const files: TableFile[] = [];
  let rows = 0;
  let wantedRows = Math.max(limit + offset, isFiltered ? triedRowsMin : 1);
  for await (const file of filesByTime(table, order ?? 'backward', times)) {
    const before = order && rows >= wantedRows && timesBefore(file, order);
    if (before) {
      yield { files: files.filter((one) => overlaps(one.times, before)), times: intersection(times, before) };
      wantedRows = rows * growth;
    }
    files.push(file);
    for (; order === undefined && wantedRows <= Math.min(rows + file.rows, rowsMax); wantedRows *= growth)
      yield { files: [...files], times, ranges: new Map([[file, [{ from: 0, to: wantedRows - rows }]]]) };
    rows += file.rows;
    if (wantedRows > rowsMax) return;
  }
}

/**
 * A small part of the table for which the statement has a right result. Undefined if there is none.
 * @param countRows runs the SELECT on a part
 */
export async function findFirstRows(
  table: TableSnapshot,
  times: TimeRange,
  first: FirstRows,
  countRows: (part: WantedFiles) => Promise<number>,
): Promise<WantedFiles | undefined> {
  for await (const part of partsOf(table, times, first)) {
    const hasEnough = !first.isFiltered && first.order === undefined && part.files.every(({ deletes }) => !deletes);
    if (hasEnough || (await countRows(part)) === first.limit) return part;
  }
  return undefined;
}
