// DuckDB's `ago` returns a TIMESTAMPTZ, and SignalDB's returns nanoseconds. They take the same argument, so only the
// place of a call tells which one is meant. A call that needs DuckDB's gets another name of the same length.

import { ByteText, isNode, type Named, nodesOf, type TextEdit, type TreeNode } from '@signaldb/duckdb/syntax';
import { rowConditionsOf } from '../bounds/row-conditions.ts';
import { timestampAgo } from '../builtins/scalar-functions.ts';
import type { CheckedStatement } from '../statement/checked-statement.ts';

/** Finds the first of several texts for a statement whose types fit together. Undefined if there is none. */
export type FirstValid = (texts: readonly string[]) => Promise<number | undefined>;

type Call = Named<string>;

/** Up to this many calls, all combinations are tried. More calls all get the same meaning. */
const combinedMax = 4;

/** The edits that give DuckDB's meaning to the calls of `ago` that need it. */
export async function agoEdits(statement: CheckedStatement, firstValid: FirstValid): Promise<TextEdit[]> {
  if (!statement.functions.includes('ago')) return [];
  const bytes = Buffer.from(statement.sql);
  const calls = statement.references.functions.filter(
    ({ name, offset }) => name === 'ago' && bytes.toString('latin1', offset, offset + 3).toLowerCase() === 'ago',
  );
  if (calls.length === 0) return [];
  const known = new Map([...comparedWithTime(statement), ...castToTimes(statement.tree)]);
  const timestamps = calls.filter(({ node }) => known.get(node) === 'timestamp');
  const open = calls.filter(({ node }) => !known.has(node));
  if (open.length === 0) return timestamps.map(editOf);
  const choices = subsetsOf(open).map((chosen) => [...timestamps, ...chosen].map(editOf));
  const text = new ByteText(statement.sql);
  return choices[(await firstValid(choices.map((edits) => text.edited(edits)))) ?? 0]!;
}

const editOf = ({ offset }: Call): TextEdit => ({ offset, length: timestampAgo.length, text: timestampAgo });

/** Most calls are compared with the time of a signal's table, whose type is known without trying. */
function* comparedWithTime(statement: CheckedStatement): Generator<[TreeNode, 'ns' | 'timestamp']> {
  for (const condition of [...rowConditionsOf(statement).values()].flat(2))
    if ('as' in condition) yield [condition.value, condition.as];
}

/** A cast of nanoseconds to a time fails only when it runs, so trying wouldn't find it. */
function* castToTimes(tree: TreeNode): Generator<[TreeNode, 'timestamp']> {
  for (const { class: kind, type_expr: type, child } of nodesOf(tree)) {
    if (kind === 'CAST' && isNode(type) && isNode(child) && /^(DATE|TIME)/i.test(String(type.type_name)))
      yield [child, 'timestamp'];
  }
}

/** The sets of calls to try, from the smallest to the largest. */
function subsetsOf(calls: readonly Call[]): Call[][] {
  if (calls.length > combinedMax) return [[], [...calls]];
  const all = Array.from({ length: 2 ** calls.length }, (_, bits) => calls.filter((_, i) => (bits >> i) & 1));
  return all.sort((a, b) => a.length - b.length);
}
