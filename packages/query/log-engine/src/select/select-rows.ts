// Evaluates conditions on stored labels, once for each distinct value.
import type { RowGroup } from '@signaldb/columns';
import type { Matcher } from '@signaldb/logql';
import { and, elementsWith, isEmpty, type Mask, markEqual, not, or, rowsIn } from '@signaldb/query-kit';
import { GroupLabels } from '../labels/index.ts';
import { hasZero } from '../labels/label-column.ts';
import type { Condition } from './plan.ts';
import { firstRows, type Rows } from './rows.ts';

/** Up to this number, all values of a column are decoded and tested, even if some repeat. */
const fewValues = 256;

/** The rows that match. A truth value stands for all rows or none. */
async function matchLabel(labels: GroupLabels, { name, operator, value, matches }: Matcher): Promise<Mask | boolean> {
  let column = await labels.label(name);
  if (!column) return matches('');
  const stored = operator.endsWith('=') && value !== '' ? column.values : undefined;
  if (!stored && column.count > fewValues) column = (await labels.distinctLabel(name))!;
  const { codes, count } = column;
  const hits = new Uint8Array(Math.max(count, stored?.count ?? 0) + 1);
  if (stored) markEqual(stored, value, hits);
  else for (let code = 0; code <= count; code++) hits[code] = Number(matches(column.text(code)));
  if (stored && operator === '!=') not(hits);
  if (!hits.includes(1 - hits[count]!, 1) && (hits[0] === hits[count] || !hasZero(codes))) return hits[count] === 1;
  const mask = elementsWith({ codes, length: codes.length, isIdentity: false }, hits);
  return isEmpty(mask) ? false : mask;
}

async function match(labels: GroupLabels, condition: Condition): Promise<Mask | boolean> {
  if (condition.type === 'matcher') return matchLabel(labels, condition.matcher);
  return join(condition.type, await match(labels, condition.left), () => match(labels, condition.right));
}

async function join(
  type: 'and' | 'or',
  left: Mask | boolean,
  other: () => Promise<Mask | boolean>,
): Promise<Mask | boolean> {
  const decisive = type === 'or';
  if (left === decisive) return left;
  const right = await other();
  if (typeof left === 'boolean' || right === decisive) return right;
  return typeof right === 'boolean' ? left : (type === 'and' ? and : or)(left, right);
}

/** The rows that meet all conditions. */
export async function matchingRows(
  group: RowGroup,
  conditions: readonly Condition[],
  signal: AbortSignal | undefined,
): Promise<Rows> {
  const labels = new GroupLabels(group, signal);
  let found: Mask | boolean = true;
  for (const condition of conditions) found = await join('and', found, () => match(labels, condition));
  return typeof found === 'boolean' ? firstRows(found ? group.rows : 0) : rowsIn(found);
}
