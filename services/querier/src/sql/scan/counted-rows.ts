// If a statement only counts rows, manifests take the place of the files that lie wholly within its range of time.
import { isNode, isPlainSelect, nodesOf, type TreeNode } from '@signaldb/duckdb/syntax';
import { overlaps, type TimeRange } from '@signaldb/query-kit/time';
import type { TableFile } from '../../files/table-file.ts';
import { filesIn } from '../../tables/lazy-files.ts';
import type { TableSnapshot } from '../../tables/table-snapshot.ts';
import { hasOnlyTimeConditions } from '../bounds/row-conditions.ts';
import type { CheckedStatement } from '../statement/checked-statement.ts';
import type { WantedFiles } from './wanted-files.ts';

/** Whether a statement is `SELECT count(*) FROM table WHERE …`, with nothing but bounds of time as its conditions. */
export function countsRangeOfTime(statement: CheckedStatement): boolean {
  const { tree, references } = statement;
  const isCount = ({ function_name: name, filter }: TreeNode) => name === 'count_star' && !isNode(filter);
  // `system.main.now()` reads the real clock, even if the session's is stopped.
  const isOfSystem = ({ catalog, schema }: TreeNode) => /system/i.test(`${catalog} ${schema}`);
  return (
    isPlainSelect(tree) &&
    references.tables.length === 1 &&
    (tree.select_list as TreeNode[]).every(isCount) &&
    hasOnlyTimeConditions(statement) &&
    ![...nodesOf(tree)].some(isOfSystem)
  );
}

const isWithin = ({ min, max }: TimeRange, outer: TimeRange): boolean =>
  (outer.min === undefined || (min !== undefined && min >= outer.min)) &&
  (outer.max === undefined || (max !== undefined && max <= outer.max));

/**
 * Counts the rows of committed files, and lists the files that still have to be read.
 * @param certain the part of `times` in which the statement treats all rows alike
 */
export async function countedRows(table: TableSnapshot, times: TimeRange, certain: TimeRange): Promise<WantedFiles> {
  const all = table.manifests.filter((manifest) => overlaps(manifest.times, times));
  // A list of manifests from Iceberg's format 1 may lack their numbers of rows.
  const whole = new Set(
    all.filter((manifest) => !table.hasDeletes && manifest.rows > 0 && isWithin(manifest.times, certain)),
  );
  const listed = await filesIn({ ...table, manifests: all.filter((manifest) => !whole.has(manifest)) }, times);
  const isCounted = (file: TableFile): boolean =>
    file.source.kind === 'object' && file.deletes === undefined && isWithin(file.times, certain);
  const rows = [...whole, ...listed.filter(isCounted)].reduce((sum, part) => sum + part.rows, 0);
  return {
    files: listed.filter((file) => !isCounted(file)),
    times,
    counted: { rows, time: certain.min ?? certain.max },
  };
}
