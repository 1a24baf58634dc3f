// DuckDB ignores the offset of a text that is compared with a TIMESTAMP, because it doesn't know the zone of the
// TIMESTAMP. The built-in views and `from_ns` are in UTC, so texts that are compared with them are converted to UTC.
import type { Parameter } from '@signaldb/duckdb';
import { nodesOf, offsetOf, type TextEdit, type TreeNode } from '@signaldb/duckdb/syntax';
import { textOf } from '../bounds/constants.ts';
import { conversions, namesIn } from '../bounds/row-conditions.ts';
import type { CheckedStatement } from '../statement/checked-statement.ts';

/** The edits that convert the texts in a statement. */
export function offsetEdits(statement: CheckedStatement): TextEdit[] {
  const operands = comparedWithUtc(statement);
  const bytes = Buffer.from(operands.length > 0 ? statement.sql : '');
  return operands.flatMap((node) => {
    const [text, offset] = [textOf(node), offsetOf(node)];
    const utc = text === undefined ? undefined : inUtc(text);
    if (utc === undefined || offset === undefined) return [];
    const length = text!.length + 2;
    return bytes.toString('latin1', offset, offset + length) === `'${text}'`
      ? [{ offset, length, text: `'${utc}'` }]
      : [];
  });
}

/** Converts the texts among a statement's parameters. */
export function withUtcParameters(statement: CheckedStatement, params: readonly Parameter[]): readonly Parameter[] {
  if (!params.some((value) => typeof value === 'string' && withOffset.test(value))) return params;
  const operands = new Set(comparedWithUtc(statement));
  const uses = [...nodesOf(statement.tree)]
    .filter((node) => node.class === 'PARAMETER')
    .sort((a, b) => (offsetOf(a) ?? 0) - (offsetOf(b) ?? 0));
  const converted = [...params];
  // Parameters with names are numbered in the order of the text.
  for (const [i, [name, own]] of [...Map.groupBy(uses, ({ identifier }) => String(identifier))].entries()) {
    const place = /^\d+$/.test(name) ? Number(name) - 1 : i;
    const value = params[place];
    if (typeof value === 'string' && own.every((node) => operands.has(node))) converted[place] = inUtc(value) ?? value;
  }
  return converted;
}

const withOffset = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(\.\d+)?([+-]\d\d)(?::?(\d\d))?$/;

/** The same time without an offset, in fewer characters. Undefined for other texts, and for days that don't exist. */
function inUtc(text: string): string | undefined {
  const [, day, time, fraction = '', hours, minutes = '00'] = withOffset.exec(text) ?? [];
  if (day === undefined) return undefined;
  const utc = new Date(`${day}T${time}${hours}:${minutes}`).toJSON();
  if (utc?.length !== '2026-01-01T00:00:00.000Z'.length || !new Date(day).toJSON().startsWith(day)) return undefined;
  return `${utc.slice(0, 10)} ${utc.slice(11, 19)}${fraction}`;
}

/** The expressions that are compared with a TIMESTAMP in UTC. */
function comparedWithUtc(statement: CheckedStatement): TreeNode[] {
  if (statement.views.length === 0 && !statement.functions.some((name) => conversions.has(name))) return [];
  const found = new Set<TreeNode>();
  for (const select of nodesOf(statement.tree)) {
    if (select.type !== 'SELECT_NODE') continue;
    const columns = utcColumnsOf(select, statement);
    const isUtc = ({ function_name: name, column_names: path }: TreeNode): boolean =>
      conversions.has(String(name)) || columns.has(path?.join('.').toLowerCase() ?? '');
    for (const node of ownNodesOf(select)) {
      const operands = operandsOf(node);
      if (operands.some(isUtc)) for (const operand of operands) found.add(operand);
    }
  }
  return [...found];
}

/** The TIMESTAMP columns of the built-in views in a FROM clause, with and without the name of their view. */
function utcColumnsOf(select: TreeNode, { meanings, references }: CheckedStatement): Set<string> {
  const names = namesIn(select.from_table as TreeNode | undefined).flatMap((place) => {
    const meaning = meanings.get(place);
    if (meaning?.kind !== 'view' || references.withNames.has(meaning.view.name)) return [];
    const view = (place.alias || meaning.view.name).toLowerCase();
    const columns = meaning.view.columns([]).filter(({ type }) => type === 'TIMESTAMP');
    return columns.flatMap(({ name }) => [name, `${view}.${name}`]);
  });
  return new Set(names);
}

/** The nodes of a SELECT without those of the queries within it. */
const ownNodesOf = (select: TreeNode): Iterable<TreeNode> =>
  nodesOf(Object.values(select), (node) => node.type !== 'SELECT_NODE');

function operandsOf(node: TreeNode): readonly TreeNode[] {
  if (node.class === 'COMPARISON') return [node.left, node.right] as TreeNode[];
  if (node.class === 'BETWEEN') return [node.input, node.lower, node.upper] as TreeNode[];
  return node.type === 'COMPARE_IN' ? (node.children ?? []) : [];
}
