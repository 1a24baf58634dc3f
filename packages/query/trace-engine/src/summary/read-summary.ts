// Reads the summary of a file of spans. The groups of a grouping set look like spans with a few columns, so conditions
// and `by()` run over them as over any row group.
import { and, type Mask } from '@signaldb/query-kit';
import { type Policy, permittedRows, resourceColumnOf } from '@signaldb/query-kit/policy';
import type { BoundedRange } from '@signaldb/query-kit/time';
import type { Block, Part } from '@signaldb/side-files/summary';
import { type FieldExpression, isField } from '@signaldb/traceql';
import { selectSpans } from '../filter/select-spans.ts';
import { type BlockInfo, overflowColumns, type SetName, type SpanSummary, setNames } from '../run/summary-format.ts';
import { type Source, sourcesOf } from '../spans/sources.ts';
import { Spans } from '../spans/spans.ts';
import { eventColumnOf, eventsOfGroups } from './event-columns.ts';

export type SpanBlock = Block<BlockInfo>;

/** What a grouping set must have to evaluate some expressions. */
export type Needs = readonly Exclude<Source, { place: 'computed' }>[];

/** These have another value in nearly every span. */
const ungrouped = ['trace_id', 'span_id', 'parent_span_id', 'duration_ns'];

/** Undefined if no summary has the fields of these expressions. */
export function needsOf(expressions: readonly (FieldExpression | undefined)[]): Needs | undefined {
  const sources = expressions.flatMap(sourcesIn);
  return sources.every(canBeGrouped) ? sources : undefined;
}

function canBeGrouped(source: Source | undefined): source is Needs[number] {
  if (source === undefined || source.place === 'computed') return false;
  if (eventColumnOf(source) !== undefined) return true;
  if (source.place === 'list') return overflowColumns.includes(listOf(source.keys));
  return !source.path.includes('\0') && !ungrouped.includes(source.path);
}

const listOf = (keys: string): string => keys.slice(0, keys.indexOf('\0'));

/** Undefined stands for a field of another span. */
function sourcesIn(expression: FieldExpression | undefined): readonly (Source | undefined)[] {
  if (expression === undefined || expression.node === 'literal') return [];
  if (isField(expression)) return expression.node === 'parent' ? [undefined] : sourcesOf(expression).flat();
  if (expression.node === 'logical') return expression.operands.flatMap(sourcesIn);
  if ('left' in expression) return [expression.left, expression.right].flatMap(sourcesIn);
  const { node, operand } = expression;
  // All sets group by whether a span has a parent.
  if (node === 'exists' && operand.node === 'intrinsic' && operand.intrinsic === 'span:parentID') return [];
  return sourcesIn(operand);
}

/** The grouping sets of a block that have what is needed, those with fewer groups first. */
export function setsFor({ isUnchanged, policy }: SpanSummary, { info }: SpanBlock, needs: Needs): SetName[] {
  const paths: string[] = [];
  for (const key of policy?.selectors.flat().flatMap(({ resourceKeys }) => resourceKeys) ?? []) {
    const [path, overflow] = [resourceColumnOf(key), info.overflow.resource_overflow];
    if (isUnchanged?.(path, info.columns) === false || overflow === null || overflow?.includes(key)) return [];
    if (Object.hasOwn(info.columns, path)) paths.push(path);
  }
  for (const source of needs) {
    const ofEvents = eventColumnOf(source);
    if (ofEvents !== undefined) {
      if (isUnchanged?.('events', info.columns) === false) return [];
      paths.push(ofEvents);
      continue;
    }
    if (source.place === 'column') {
      if (isUnchanged?.(source.path, info.columns) === false) return [];
      if (Object.hasOwn(info.columns, source.path)) paths.push(source.path);
      continue;
    }
    const keys = info.overflow[listOf(source.keys)];
    if (keys === null || keys?.includes(source.key)) return [];
  }
  return setNames.filter((set) => info.sets[set] && paths.every((path) => info.sets[set]!.columns.includes(path)));
}

export const timesOf = ({ info: { times } }: SpanBlock): BoundedRange => ({
  min: BigInt(times[0]),
  max: BigInt(times[1]),
});

/** Whether a block summarizes the row group with this number. */
export const covers = ({ firstRowGroup, rowGroups }: SpanBlock, rowGroup: number): boolean =>
  rowGroup >= firstRowGroup && rowGroup < firstRowGroup + rowGroups;

/** The groups of a set, as one span each. They have no ids, times or durations. */
function spansOfGroups({ info }: SpanBlock, set: SetName, groups: Part): Spans {
  return new Spans({
    rows: info.sets[set]!.groups,
    epoch: 0n,
    columns(path) {
      const column = path.includes('\0') ? eventsOfGroups(groups, path) : groups.column(path);
      return column === undefined || column.values.count === 0 ? [] : [column];
    },
  });
}

/** A block, with the policy of the query that reads it. */
export interface PermittedBlock {
  readonly block: SpanBlock;
  readonly policy: Policy | undefined;
}

/** The groups of a set, and those of them that are permitted and meet a condition. */
export function selectGroups(
  { block, policy, set }: PermittedBlock & { readonly set: SetName },
  part: Part,
  condition: FieldExpression | undefined,
): { readonly groups: Spans; readonly selected: Mask } {
  const groups = spansOfGroups(block, set, part);
  const selected = selectSpans(groups, condition);
  if (!policy) return { groups, selected };
  return {
    groups,
    selected: and(
      permittedRows(policy, groups.rows, (path) => part.column(path)),
      selected,
    ),
  };
}
