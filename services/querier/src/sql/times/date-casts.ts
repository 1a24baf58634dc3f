// DuckDB rounds a TIMESTAMP_NS to microseconds before it takes its date. No macro can hide a cast, so the cast of such a
// column becomes a call, which is never longer.
import { isNode, nodesOf, offsetOf, type TextEdit, type TreeNode } from '@signaldb/duckdb/syntax';
import { signalTableOf } from '@signaldb/tables';
import { namesNanoseconds } from '../builtins/nanosecond-functions.ts';
import { dateOfNanoseconds } from '../builtins/scalar-functions.ts';
import type { CheckedStatement } from '../statement/checked-statement.ts';
import { shownOf, type TableView } from '../table-view.ts';

/** The columns of a table that have a TIMESTAMP_NS. No signal has any. */
export const nanosecondColumns = (view: TableView): string[] =>
  signalTableOf(view.name) ? [] : shownOf(view).flatMap(({ name, type }) => (namesNanoseconds(type) ? [name] : []));

/** The edits that make a statement's casts of TIMESTAMP_NS columns to DATE truncate. */
export async function dateCastEdits(
  statement: CheckedStatement,
  describe: () => Promise<readonly TableView[]>,
): Promise<TextEdit[]> {
  const { tables, nanosecondInputs = [] } = statement;
  const readsOwnTable = tables.some((name) => signalTableOf(name) === undefined);
  if (!readsOwnTable && nanosecondInputs.length === 0) return [];
  const casts = [...nodesOf(statement.tree)].filter(isColumnAsDate);
  if (casts.length === 0) return [];
  const columns = readsOwnTable ? (await describe()).flatMap(nanosecondColumns) : [];
  const names = new Set([...columns, ...nanosecondInputs].map((name) => name.toLowerCase()));
  const bytes = Buffer.from(statement.sql);
  return casts.flatMap((cast) => {
    const column = cast.child as TreeNode;
    if (!column.column_names?.some((name) => names.has(name.toLowerCase()))) return [];
    const [whole, inner] = [spanOf(cast), spanOf(column)];
    if (whole === undefined || inner === undefined) return [];
    // The place of `t::DATE` begins at the colons. Brackets before them are kept.
    const brackets = bytes.toString('latin1', inner.end, whole.start);
    const [offset, text] = [Math.min(whole.start, inner.start), bytes.toString('utf8', inner.start, inner.end)];
    return [{ offset, length: whole.end - offset, text: `${dateOfNanoseconds}(${text})${brackets}` }];
  });
}

const isColumnAsDate = ({ class: kind, child, type_expr: type, try_cast: isTried }: TreeNode): boolean =>
  kind === 'CAST' &&
  !isTried &&
  isNode(child) &&
  child.class === 'COLUMN_REF' &&
  isNode(type) &&
  String(type.type_name).toLowerCase() === 'date';

function spanOf(node: TreeNode): { readonly start: number; readonly end: number } | undefined {
  const [start, length] = [offsetOf(node), node.query_location_length];
  return start === undefined || typeof length !== 'number' ? undefined : { start, end: start + length };
}
