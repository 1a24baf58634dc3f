// Selects rows by the side file and by conditions on stored labels, which are evaluated once for each distinct value.

import { type Codes, countBelow, pathOf, type RowGroup, type RowRange } from '@signaldb/columns';
import { joinNeeds, type Matcher } from '@signaldb/logql';
import { and, isEmpty, type Mask, markEqual, not, or, textOf } from '@signaldb/query-kit';
import { readPermittedRows } from '@signaldb/query-kit/policy';
import { type BoundedRange, isWithin } from '@signaldb/query-kit/time';
import { cached, distinctLabel, readLabel } from '../labels/index.ts';
import { hasZero, type LabelColumn } from '../labels/label-column.ts';
import { readWithDerivedIds, scopes, sourcesOf } from '../labels/sources.ts';
import type { LogGroup } from './log-group.ts';
import type { Condition, Plan } from './plan.ts';
import { firstRows, narrowed, type Part, sliceOf } from './rows.ts';
import type { Run } from './run.ts';
import { rowsOfStreams, selectStreams, streamsWithin } from './streams/summarized-streams.ts';

/** Up to this number, all values of a column are decoded and tested, even if some repeat. */
const fewValues = 256;
/** Up to this number, the values of a matcher are searched in a column's bytes. */
const searchedValuesMax = 8;

/** The rows that match. A boolean stands for all rows or none. */
async function matchLabel(
  rows: RowGroup,
  { matcher, ignoresDerivedIds }: Extract<Condition, { type: 'matcher' }>,
  signal?: AbortSignal,
): Promise<Mask | boolean> {
  const { name, matches } = matcher;
  const [label, ids] = await Promise.all([
    readLabel(rows, name, signal),
    !ignoresDerivedIds && readWithDerivedIds(rows, name, signal),
  ]);
  const ofLabel = label
    ? await matchColumn(label, matcher, async () => (await distinctLabel(rows, name, signal))!)
    : matches('');
  if (!ids) return ofLabel;
  // A row without the label is tested by the id that was derived from its line.
  const ofIds = await matchColumn(ids, matcher, async () => ids);
  const mask = new Uint8Array(rows.rows);
  for (let row = 0; row < mask.length; row++) {
    const result = label?.codes[row] ? ofLabel : ofIds;
    mask[row] = typeof result === 'boolean' ? Number(result) : result[row]!;
  }
  return isEmpty(mask) ? false : mask;
}

async function matchColumn(
  label: LabelColumn,
  matcher: Matcher,
  readDistinct: () => Promise<LabelColumn>,
): Promise<Mask | boolean> {
  const { operator, matches } = matcher;
  let column = label;
  const values = operator === '!=' ? [matcher.value] : [...(matcher.values ?? [''])];
  const stored = values.length <= searchedValuesMax && !values.includes('') ? column.values : undefined;
  if (!stored && column.count > Math.max(fewValues, column.codes.length / 16)) column = await readDistinct();
  const { count } = column;
  const hits = new Uint8Array(Math.max(count, stored?.count ?? 0) + 1);
  if (stored) for (const value of values) markEqual(stored, value, hits);
  else for (let code = 0; code <= count; code++) hits[code] = Number(matches(column.text(code)));
  if (stored && operator === '!=') not(hits);
  if (!hits.includes(1 - hits[count]!, 1) && (hits[0] === hits[count] || !hasZero(column.codes)))
    return hits[count] === 1;
  return maskOfHits(column.codes, hits);
}

/** Rows are sorted by their labels, so most of them lie before the first hit or after the last. */
function maskOfHits(codes: Codes, hits: Uint8Array): Mask | false {
  let [from, to] = [0, codes.length];
  const only = hits.indexOf(1);
  if (only === hits.lastIndexOf(1)) {
    const searched = codes instanceof Uint8Array && only < 256 ? bytesOf(codes) : codes;
    [from, to] = [searched.indexOf(only), searched.lastIndexOf(only) + 1];
    if (from < 0) return false;
  }
  const mask = new Uint8Array(codes.length);
  for (let row = from; row < to; row++) mask[row] = hits[codes[row]!]!;
  return isEmpty(mask) ? false : mask;
}

/** Its searches are much faster than those of other arrays. */
const bytesOf = ({ buffer, byteOffset, length }: Uint8Array): Buffer => Buffer.from(buffer, byteOffset, length);

export async function match(rows: RowGroup, condition: Condition, signal?: AbortSignal): Promise<Mask | boolean> {
  if (condition.type === 'matcher') return matchLabel(rows, condition, signal);
  const decisive = condition.type === 'or';
  const left = await match(rows, condition.left, signal);
  if (left === decisive) return left;
  const right = await match(rows, condition.right, signal);
  if (typeof left === 'boolean' || right === decisive) return right;
  return typeof right === 'boolean' ? left : (decisive ? or : and)(left, right);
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

/** The rows that the summary leaves, if it excludes any, and the conditions that these rows still have to be tested for. */
async function selectBySummary(group: LogGroup, conditions: readonly Condition[], range: BoundedRange) {
  const isCut = !isWithin(group.times, range);
  const summary =
    group.isByStream && (isCut || conditions.length > 0 || group.policy) ? await group.summary?.() : undefined;
  const selection = summary && (await selectStreams(summary, conditions));
  if (!selection) return { conditions };
  if (!isCut && selection.streams.length === selection.table.count)
    return { conditions: selection.rest, arePermitted: true };
  const found = await rowsOfStreams(selection, streamsWithin(selection, range));
  return {
    ranges: found?.ranges,
    conditions: found?.isExact ? selection.rest : conditions,
    arePermitted: found?.isExact,
  };
}

/** Narrows a part that has all rows of its slice to some ranges of its group. */
export function partsIn(part: Part, ranges: readonly RowRange[]): Part[] {
  const pieces = ranges.map(({ from, to }) =>
    part.rows.subarray(Math.max(0, from - part.first), Math.max(0, to - part.first)),
  );
  const rows = new Uint32Array(pieces.reduce((sum, { length }) => sum + length, 0));
  for (let i = 0, at = 0; i < pieces.length; at += pieces[i++]!.length) rows.set(pieces[i]!, at);
  return narrowed({ ...part, rows });
}

/**
 * The parts of a group with the rows that are permitted and meet a plan's conditions. Undefined if the side file excludes the group.
 * @param range rows of other times may be left out
 * @param candidates marks the only rows of the group that may be selected
 */
export async function matchingParts(
  group: LogGroup,
  plan: Plan,
  { signal }: Run,
  range = group.times,
  candidates?: Mask,
): Promise<Part[] | undefined> {
  const { ranges: ofStreams, conditions, arePermitted } = await selectBySummary(group, plan.conditions, range);
  if (ofStreams?.length === 0) return [];
  const asksForTrace = plan.traceNeeds && group.rowsWith && (await hasOnlyTraceColumn(group.rows, signal));
  const needs = joinNeeds('and', [plan.textNeeds, asksForTrace ? plan.traceNeeds : undefined]);
  const whole = [{ from: 0, to: group.rows.rows }];
  const ranges = ((needs && (await group.rowsWith?.(needs))) ?? whole).filter(({ from, to }) => from < to);
  if (ranges.length === 0) return undefined;
  const isMost = ranges.reduce((sum, { from, to }) => sum + to - from, 0) > 0.75 * group.rows.rows;
  let parts = (isMost ? whole : ranges).map(
    (range): Part => ({ slice: sliceOf(group.rows, range), first: range.from, rows: firstRows(range.to - range.from) }),
  );
  if (ofStreams) parts = parts.flatMap((part) => partsIn(part, ofStreams));
  if (candidates && hasZero(candidates))
    parts = parts.flatMap((part) => meeting(part, candidates.subarray(part.first, part.first + part.slice.rows)));
  const { policy } = group;
  if (policy && !arePermitted) parts = await meetingAll(parts, (slice) => readPermittedRows(policy, slice, signal));
  // Each condition reads its label only where the earlier ones have left rows. A level may have to be found in the lines.
  for (const condition of conditions) parts = await meetingAll(parts, (slice) => match(slice, condition, signal));
  return parts;
}

const meetingAll = async (
  parts: readonly Part[],
  test: (slice: RowGroup) => Promise<Mask | boolean>,
): Promise<Part[]> => (await Promise.all(parts.map(async (part) => meeting(part, await test(part.slice))))).flat();

function meeting(part: Part, found: Mask | boolean): Part[] {
  if (typeof found === 'boolean') return found ? [part] : [];
  const [first, last] = [bytesOf(found).indexOf(1), bytesOf(found).lastIndexOf(1)];
  const rows = part.rows.slice(countBelow(part.rows, first), countBelow(part.rows, last + 1));
  let count = 0;
  // Without a branch, because selected rows are unpredictable.
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    rows[count] = row;
    count += found[row]!;
  }
  return narrowed({ ...part, rows: rows.subarray(0, count) });
}
