// The alternatives `label(…)` of line filters. They are evaluated for a whole row group before its lines are read. If no
// label passes them, the side file can still exclude lines by the other alternatives.
import type { RowGroup, RowRange } from '@signaldb/columns';
import { isSearchedLabel, joinNeeds, type LineFilter, type LineTest } from '@signaldb/logql';
import { levelLabel } from '@signaldb/loki-streams';
import { cached, type LabelColumn, readLabel } from '../../labels/index.ts';
import { readOverflow } from '../../labels/overflow.ts';
import { readSource, scopes, sourcesOf } from '../../labels/sources.ts';
import type { LogGroup } from '../log-group.ts';
import type { Plan } from '../plan.ts';
import { firstRows, type Rows, sliceOf } from '../rows.ts';
import type { Run } from '../run.ts';
import { hasOnlyTraceColumn } from '../select-rows.ts';
import { ruledOutLabels } from '../streams/summarized-labels.ts';
import { filterLines } from './line-filter.ts';

async function markColumn(marks: Uint8Array, { codes, count, text, values }: LabelColumn, test: LineTest, run: Run) {
  const passes = new Uint8Array(count + 1);
  const allCodes = firstRows(count + 1);
  if (values) {
    // The values are searched as if each were a line.
    const { label: _, ...ofText } = test;
    const filter = { type: 'line-filter', operator: '|=', tests: [ofText] } as const;
    const found = await filterLines({ codes: allCodes, values }, allCodes.subarray(1), filter, run);
    if (found.length === 0) return;
    for (const code of found) passes[code] = 1;
  } else
    await run.inChunks(count, 2048, (from, to) => {
      for (let code = from + 1; code <= to; code++) passes[code] = Number(test.matches(text(code)));
    });
  for (let row = 0; row < marks.length; row++) marks[row]! |= passes[codes[row]!]!;
}

async function markOverflow(marks: Uint8Array, rows: RowGroup, { matches }: LineTest, run: Run) {
  for (const scope of scopes) {
    const overflow = await readOverflow(rows, scope, run.signal);
    if (!overflow) continue;
    const { offsets, numbers, labels } = overflow;
    const passes = new Uint8Array(labels.length);
    await run.inChunks(labels.length, 2048, (from, to) => {
      for (let i = from; i < to; i++) passes[i] = Number(isSearchedLabel(labels[i]!.name) && matches(labels[i]!.value));
    });
    for (let row = 0; row < marks.length; row++)
      for (let i = offsets[row]!; i < offsets[row + 1]!; i++) marks[row]! |= passes[numbers[i]!]!;
  }
}

/** If the test asks for a whole trace id, the rows that may have it according to the side file. */
async function rowsOfTrace({ rows, rowsWith }: LogGroup, { label, needs }: LineTest, run: Run) {
  if (label?.name !== 'trace_id' || needs?.type !== 'text' || !/^[0-9a-f]{32}$/i.test(needs.text)) return undefined;
  if (!rowsWith || !(await hasOnlyTraceColumn(rows, run.signal))) return undefined;
  return rowsWith({ type: 'trace', id: needs.text.toLowerCase() });
}

/** For each row of a group, 1 if its labels pass the test. Undefined if no row's do. The result is cached. */
function marksOf(group: LogGroup, test: LineTest, run: Run): Promise<Uint8Array | undefined> {
  const { rows } = group;
  const { name } = test.label!;
  return cached(rows, `label test ${JSON.stringify([name, test.kind, test.text])}`, async () => {
    const bytes = 200 + 2 * test.text.length;
    const ranges = (await rowsOfTrace(group, test, run)) ?? [{ from: 0, to: rows.rows }];
    if (ranges.length === 0) return { value: undefined, bytes };
    const isRuledOut = await ruledOutLabels(group, test);
    const isTested = (one: string) => (name === undefined ? isSearchedLabel(one) : one === name) && !isRuledOut(one);
    const sources = name === undefined ? sourcesOf(rows).filter((source) => isTested(source.name)) : [];
    // These two have a value also in rows that were sent without one.
    const names = (name === undefined ? [levelLabel, 'service_name'] : [name]).filter(isTested);
    if (names.length + sources.length === 0) return { value: undefined, bytes };
    const marks = new Uint8Array(rows.rows);
    async function markRange(range: RowRange): Promise<void> {
      const slice = sliceOf(rows, range);
      const columns = await Promise.all([
        ...names.map((one) => readLabel(slice, one, run.signal)),
        ...sources.map((source) => readSource(slice, source, run.signal)),
      ]);
      for (const column of columns)
        if (column) await markColumn(marks.subarray(range.from, range.to), column, test, run);
    }
    for (const range of ranges) if (range.from < range.to) await markRange(range);
    if (name === undefined) await markOverflow(marks, rows, test, run);
    return marks.includes(1) ? { value: marks, bytes: bytes + marks.length } : { value: undefined, bytes };
  });
}

/** The marks of those tests of labels that some row of the group passes. They are cached, and must not be changed. */
export async function marksOfFilter(
  group: LogGroup,
  { tests }: Pick<LineFilter, 'tests'>,
  run: Run,
): Promise<Uint8Array[]> {
  const found: Uint8Array[] = [];
  for (const test of tests) {
    const marks = test.label && (await marksOf(group, test, run));
    if (marks) found.push(marks);
  }
  return found;
}

/** For each of the rows, which count from `first` in their group, 1 if its labels pass an alternative of the filter. */
export async function markByLabels(group: LogGroup, first: number, rows: Rows, filter: LineFilter, run: Run) {
  const matched = new Uint8Array(rows.length);
  for (const marks of await marksOfFilter(group, filter, run))
    for (let i = 0; i < rows.length; i++) matched[i]! |= marks[first + rows[i]!]!;
  return matched;
}

/** Adds what the lines of a group need to pass the filters that none of its labels pass. */
export async function planForGroup(plan: Plan, group: LogGroup, run: Run): Promise<Plan> {
  let { textNeeds } = plan;
  for (const filter of plan.lineFilters) {
    const ofLine = filter.tests.filter(({ label }) => !label);
    if (filter.operator[0] === '!' || ofLine.length === filter.tests.length) continue;
    if ((await marksOfFilter(group, filter, run)).length > 0) continue;
    const needs = ofLine.map((test) => test.needs);
    textNeeds = joinNeeds('and', [textNeeds, joinNeeds('or', needs)]);
  }
  return { ...plan, textNeeds };
}
