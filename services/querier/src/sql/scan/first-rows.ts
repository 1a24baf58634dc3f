// A statement such as `SELECT … WHERE … ORDER BY time DESC LIMIT 10` is tried on a growing number of the newest files.
// Once it returns all of its rows, the other files can't change the result, and aren't even listed.
import { isNode, isPlainSelect, nodesOf, type TreeNode } from '@signaldb/duckdb/syntax';
import { intersection, overlaps, type TimeRange } from '@signaldb/query-kit/time';
import { signalTableOf } from '@signaldb/tables';
import type { TableFile } from '../../files/table-file.ts';
import { filesByTime } from '../../tables/lazy-files.ts';
import type { TableSnapshot } from '../../tables/table-snapshot.ts';
import { type FunctionFacts, factsFor, integerOf } from '../bounds/constants.ts';
import { isOfOneRow } from '../bounds/one-row.ts';
import { scalarFunctionOf } from '../builtins/builtins.ts';
import type { CheckedStatement } from '../statement/checked-statement.ts';
import type { WantedFiles } from './wanted-files.ts';

/** A statement that returns the first rows of one table. */
export interface FirstRows {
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

/** The direction of an ORDER BY that begins with the table's time. */
function orderOf({ orders }: TreeNode, select: TreeNode, time: string | undefined): FirstRows['order'] {
  const { type, expression } = (orders as TreeNode[])[0]!;
  const path = (expression as TreeNode).column_names?.map((name) => name.toLowerCase()) ?? [];
  const { alias, table_name: table } = select.from_table as TreeNode;
  const isOfTable = path.length === 1 || (path.length === 2 && path[0] === (alias || table)?.toLowerCase());
  const mayRedefine = (node: TreeNode): boolean =>
    node.alias?.toLowerCase() === time ||
    node.columns === true ||
    [node.replace_list ?? [], node.rename_list ?? []].flat().length > 0;
  if (!isOfTable || path.at(-1) !== time || [...nodesOf(select.select_list)].some(mayRedefine)) return undefined;
  return type === 'DESCENDING' ? 'backward' : 'forward';
}

/** Undefined if the statement has another form, or if its table is small. */
export async function firstRowsOf(
  { tree, isExplain, references, meanings }: CheckedStatement,
  table: TableSnapshot,
  times: TimeRange,
  factsOf: () => Promise<FunctionFacts>,
): Promise<FirstRows | undefined> {
  const size = sizeOf(table, times);
  if (size.files <= small.files && size.rows <= small.rows) return undefined;
  if (isExplain || references.tables.length !== 1 || !isPlainSelect({ ...tree, modifiers: [] })) return undefined;
  const meaning = meanings.get(tree.from_table as TreeNode);
  const isRenamed = Boolean((tree.from_table as TreeNode).column_name_alias?.length);
  if (isRenamed || !(meaning?.kind === 'table' || (meaning?.kind === 'view' && meaning.view.timeColumn)))
    return undefined;

  const [last, sort, ...others] = (tree.modifiers as TreeNode[]).toReversed();
  if (last?.type !== 'LIMIT_MODIFIER' || !isNode(last.limit) || others.length > 0) return undefined;
  const limit = Number(integerOf(last.limit));
  const offset = isNode(last.offset) ? Number(integerOf(last.offset)) : 0;
  const order =
    sort?.type === 'ORDER_MODIFIER' ? orderOf(sort, tree, signalTableOf(table.name)?.timeColumn) : undefined;
  if (!(limit + offset <= limitMax) || (sort !== undefined && order === undefined)) return undefined;

  // Aggregates and window functions need all rows. With `random()`, an attempt says nothing about the next run.
  const expressions = [tree.select_list, tree.where_clause, sort];
  const nodes = [...nodesOf(expressions)].filter(({ function_name: name = '' }) => !scalarFunctionOf(name));
  const facts = await factsFor(expressions, factsOf);
  if (!nodes.every((node) => isOfOneRow(node, facts) || facts.ofNow.has(String(node.function_name)))) return undefined;
  return { limit, offset, order, isFiltered: isNode(tree.where_clause) || times.max !== undefined };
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
 * @param countRows runs the statement on a part
 */
export async function findFirstRows(
  table: TableSnapshot,
  times: TimeRange,
  first: FirstRows,
  countRows: (part: WantedFiles) => Promise<number>,
): Promise<WantedFiles | undefined> {
  if (first.limit === 0) return { files: [], times };
  for await (const part of partsOf(table, times, first)) {
    const hasEnough = !first.isFiltered && first.order === undefined && part.files.every(({ deletes }) => !deletes);
    if (hasEnough || (await countRows(part)) === first.limit) return part;
  }
  return undefined;
}
