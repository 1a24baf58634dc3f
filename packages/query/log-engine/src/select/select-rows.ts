// Selects rows by the side file and by conditions on stored labels, which are evaluated once for each distinct value.
import { pathOf, type RowGroup } from '@signaldb/columns';
import { joinNeeds, type Matcher } from '@signaldb/logql';
import { and, elementsWith, isEmpty, type Mask, markEqual, not, or, rowsIn, textOf } from '@signaldb/query-kit';
import { cached, GroupLabels } from '../labels/index.ts';
import { hasZero } from '../labels/label-column.ts';
import { scopes, sourcesOf } from '../labels/sources.ts';
import type { LogGroup } from './log-group.ts';
import type { Condition, Plan } from './plan.ts';
import { byPages, firstRows, type Part, type Rows, sliceOf } from './rows.ts';
import type { Run } from './run.ts';

/** Up to this number, all values of a column are decoded and tested, even if some repeat. */
const fewValues = 256;

/** The rows that match. A boolean stands for all rows or none. */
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
async function matchingRows(
  group: RowGroup,
  conditions: readonly Condition[],
  signal: AbortSignal | undefined,
): Promise<Rows> {
  const labels = new GroupLabels(group, signal);
  let found: Mask | boolean = true;
  for (const condition of conditions) found = await join('and', found, () => match(labels, condition));
  return typeof found === 'boolean' ? firstRows(found ? group.rows : 0) : rowsIn(found);
}

/** The side file knows the column `trace_id`, but an attribute can give the same label. */
async function mayHaveTraceAttribute(rows: RowGroup, signal: AbortSignal | undefined): Promise<boolean> {
  if (sourcesOf(rows).some(({ name, scope }) => name === 'trace_id' && scope !== 'field')) return true;
  for (const { values } of (
    await rows.read(
      scopes.map((scope) => pathOf(`${scope}_overflow`, 'key')),
      signal,
    )
  ).values())
    for (let code = 1; values.kind === 'text' && code <= values.count; code++)
      if (/^trace(?:.+id)?$/s.test(textOf(values, code))) return true;
  return false;
}

const hasOnlyTraceColumn = (rows: RowGroup, signal: AbortSignal | undefined): Promise<boolean> =>
  cached(rows, 'has only the column trace_id', async () => ({
    value: !(await mayHaveTraceAttribute(rows, signal)),
    bytes: 200,
  }));

/** The parts of a group with the rows that meet a plan's conditions. Undefined if the side file excludes the group. */
export async function matchingParts(group: LogGroup, plan: Plan, { signal }: Run): Promise<Part[] | undefined> {
  const asksForTrace = plan.traceNeeds && group.rowsWith && (await hasOnlyTraceColumn(group.rows, signal));
  const needs = joinNeeds('and', [plan.textNeeds, asksForTrace ? plan.traceNeeds : undefined]);
  const whole = [{ from: 0, to: group.rows.rows }];
  const ranges = ((needs && (await group.rowsWith?.(needs))) ?? whole).filter(({ from, to }) => from < to);
  if (ranges.length === 0) return undefined;
  const isMost = ranges.reduce((sum, { from, to }) => sum + to - from, 0) > 0.75 * group.rows.rows;
  const partsOf = async (range: (typeof ranges)[number]) => {
    const slice = sliceOf(group.rows, range);
    return byPages({ slice, first: range.from, rows: await matchingRows(slice, plan.conditions, signal) });
  };
  return (await Promise.all((isMost ? whole : ranges).map(partsOf))).flat();
}
