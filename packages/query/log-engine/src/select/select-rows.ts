// Selects rows by the side file and by conditions on stored labels, which are evaluated once for each distinct value.
import { pathOf, type RowGroup } from '@signaldb/columns';
import { joinNeeds, type Matcher } from '@signaldb/logql';
import { and, elementsWith, isEmpty, type Mask, markEqual, not, or, rowsIn, textOf } from '@signaldb/query-kit';
import { cached, distinctLabel, readLabel } from '../labels/index.ts';
import { hasZero } from '../labels/label-column.ts';
import { scopes, sourcesOf } from '../labels/sources.ts';
import type { LogGroup } from './log-group.ts';
import type { Condition, Plan } from './plan.ts';
import { byPages, firstRows, type Part, sliceOf } from './rows.ts';
import type { Run } from './run.ts';

/** Up to this number, all values of a column are decoded and tested, even if some repeat. */
const fewValues = 256;

/** The rows that match. A boolean stands for all rows or none. */
async function matchLabel(rows: RowGroup, matcher: Matcher, signal?: AbortSignal): Promise<Mask | boolean> {
  const { name, operator, value, matches } = matcher;
  let column = await readLabel(rows, name, signal);
  if (!column) return matches('');
  const stored = operator.endsWith('=') && value !== '' ? column.values : undefined;
  if (!stored && column.count > fewValues) column = (await distinctLabel(rows, name, signal))!;
  const { codes, count } = column;
  const hits = new Uint8Array(Math.max(count, stored?.count ?? 0) + 1);
  if (stored) markEqual(stored, value, hits);
  else for (let code = 0; code <= count; code++) hits[code] = Number(matches(column.text(code)));
  if (stored && operator === '!=') not(hits);
  if (!hits.includes(1 - hits[count]!, 1) && (hits[0] === hits[count] || !hasZero(codes))) return hits[count] === 1;
  const mask = elementsWith({ codes, length: codes.length, isIdentity: false }, hits);
  return isEmpty(mask) ? false : mask;
}

async function match(rows: RowGroup, condition: Condition, signal?: AbortSignal): Promise<Mask | boolean> {
  if (condition.type === 'matcher') return matchLabel(rows, condition.matcher, signal);
  return matchAll(rows, condition.type, [condition.left, condition.right], signal);
}

/** Joins conditions, and reads no further column once the result is certain. */
async function matchAll(rows: RowGroup, type: 'and' | 'or', conditions: readonly Condition[], signal?: AbortSignal) {
  const decisive = type === 'or';
  let found: Mask | undefined;
  for (const condition of conditions) {
    const own = await match(rows, condition, signal);
    if (own === decisive) return decisive;
    if (typeof own !== 'boolean') found = found ? (type === 'and' ? and : or)(found, own) : own;
  }
  return found ?? !decisive;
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

export const hasOnlyTraceColumn = (rows: RowGroup, signal: AbortSignal | undefined): Promise<boolean> =>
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
    const found = await matchAll(slice, 'and', plan.conditions, signal);
    const rows = typeof found === 'boolean' ? firstRows(found ? slice.rows : 0) : rowsIn(found);
    return byPages({ slice, first: range.from, rows });
  };
  return (await Promise.all((isMost ? whole : ranges).map(partsOf))).flat();
}
