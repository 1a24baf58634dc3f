// Reads the summary of a file of spans. The groups of a grouping set look like spans with a few columns, so conditions
// and `by()` run over them as over any row group.
import type { Column } from '@signaldb/columns';
import { allRows, and, type Mask, or, textOf } from '@signaldb/query-kit';
import { type Policy, permittedRows, resourceColumnOf } from '@signaldb/query-kit/policy';
import type { BoundedRange } from '@signaldb/query-kit/time';
import type { Block, Part } from '@signaldb/side-files/summary';
import { type FieldExpression, isField } from '@signaldb/traceql';
import { selectSpans } from '../filter/select-spans.ts';
import {
  type BlockContent,
  type BlockInfo,
  countedSets,
  namesColumn,
  overflowColumns,
  partNames,
  type SetName,
  type SpanSummary,
} from '../run/summary-format.ts';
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

/** How a query sees the blocks of a file or a roll-up. */
export type SummaryView = Pick<SpanSummary, 'isUnchanged' | 'policy' | 'onLeftOut'>;

const keysOf = (policy: Policy | undefined): string[] =>
  policy?.selectors.flat().flatMap(({ resourceKeys }) => resourceKeys) ?? [];

/**
 * The grouping sets of a block that have what is needed, those with fewer groups first. If none has it for all its groups,
 * those that have it for some.
 */
export function setsFor(
  { isUnchanged, policy }: SummaryView,
  { info }: Block<BlockContent>,
  needs: Needs,
  among: readonly SetName[] = countedSets,
): SetName[] {
  const paths: string[] = [];
  for (const key of keysOf(policy)) {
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
  const lacked = (set: SetName) => paths.filter((path) => !info.sets[set]!.columns.includes(path));
  const some = among.filter(
    (set) => info.sets[set] && lacked(set).every((path) => info.sets[set]!.partial?.includes(path)),
  );
  const whole = some.filter((set) => lacked(set).length === 0);
  return whole.length > 0 ? whole : some;
}

export const timesOf = ({ info: { times } }: SpanBlock): BoundedRange => ({
  min: BigInt(times[0]),
  max: BigInt(times[1]),
});

/** Whether a block summarizes the row group with this number. */
export const covers = ({ firstRowGroup, rowGroups }: SpanBlock, rowGroup: number): boolean =>
  rowGroup >= firstRowGroup && rowGroup < firstRowGroup + rowGroups;

/** A column of a set's groups, as if each were a span. Undefined if none has a value. */
export function columnOfGroups(groups: Part, path: string): Column | undefined {
  const column = path.includes('\0') ? eventsOfGroups(groups, path) : groups.column(path);
  return column?.values.count === 0 ? undefined : column;
}

/** The operands of the outermost `&&`. */
export const conjunctsOf = (condition: FieldExpression): readonly FieldExpression[] =>
  condition.node === 'logical' && condition.operator === '&&' ? condition.operands.flatMap(conjunctsOf) : [condition];

/** A grouping set of a block, as a query sees it. */
export interface UsedSet {
  readonly summary: SummaryView;
  readonly block: Block<BlockContent>;
  readonly set: SetName;
}

/** The groups of a set, as one span each, and those that a query selects. They have no ids, times or durations. */
export interface SelectedGroups {
  readonly groups: Spans;
  readonly selected: Mask;
}

const columnsOf = (needs: Needs): string[] =>
  needs.flatMap((source) => eventColumnOf(source) ?? (source.place === 'column' ? source.path : []));

/** Selects the groups that are permitted and meet a condition. A test of a column that a group has left out counts as met. */
export function selectPossibleGroups(
  { summary: { policy }, block, set }: UsedSet,
  part: Part,
  condition: FieldExpression | undefined,
): SelectedGroups {
  const { groups: rows, partial = [] } = block.info.sets[set]!;
  const groups = new Spans({ rows, epoch: 0n, columns: (path) => [columnOfGroups(part, path) ?? []].flat() });
  const selected = allRows(rows);
  const narrow = (mask: Mask, tested: readonly string[]): void => {
    const lacking = tested.filter((path) => partial.includes(path)).map((path) => leftOutIn(part, path));
    and(selected, lacking.reduce(or, mask.slice()));
  };
  for (const one of condition ? conjunctsOf(condition) : [])
    narrow(selectSpans(groups, one), columnsOf(needsOf([one])!));
  if (policy)
    narrow(
      permittedRows(policy, rows, (path) => part.column(path)),
      keysOf(policy).map(resourceColumnOf),
    );
  return { groups, selected };
}

/** The groups that have left out one of a set's `partial` columns. It must not be changed. */
export const leftOutIn = (groups: Part, path: string): Mask => groups.numbers(partNames.leftOut(path)) as Mask;

/** What a query selects, and all that it reads of the groups. */
export interface GroupQuery {
  readonly condition: FieldExpression | undefined;
  readonly needs: Needs;
}

/** Like `selectPossibleGroups`. Undefined if one of these groups has left out a column that the query needs. */
export function selectGroups(use: UsedSet, part: Part, { condition, needs }: GroupQuery): SelectedGroups | undefined {
  const { summary, block, set } = use;
  const found = selectPossibleGroups(use, part, condition);
  const needed = [namesColumn, ...columnsOf(needs), ...keysOf(summary.policy).map(resourceColumnOf)];
  for (const path of block.info.sets[set]!.partial ?? []) {
    const row = needed.includes(path) ? and(found.selected.slice(), leftOutIn(part, path)).indexOf(1) : -1;
    if (row < 0) continue;
    const { values, codes } = part.column('service_name')!;
    summary.onLeftOut?.(path, values.kind === 'text' ? textOf(values, codes[row]!) : '');
    return undefined;
  }
  return found;
}
