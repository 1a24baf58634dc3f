// Reads a regular expression before it is compiled, to estimate its cost and to find its long lists of values.
import { ArgumentError } from '../errors/index.ts';

/** Compiling takes about 3 µs for each unit of cost. */
const costMax = 20_000;
const queryCostMax = 50_000;
/** From this many values on, a list is looked up and not compiled. */
export const listLengthMin = 50;
const listCost = 100;
/** What even the shortest expression takes of a query's limit. */
const expressionCost = 20;

/** Is told the cost of an expression before it is compiled. @throws if the cost is too high */
export type Spend = (cost: number) => void;

/** The limit for all regular expressions of one query. */
export function patternBudget(): Spend {
  let total = 0;
  return (cost) => {
    total += expressionCost + cost;
    if (total > queryCostMax)
      throw new ArgumentError('the regular expressions are too large; shorten them, or use fewer counted repetitions');
  };
}

export interface Flags {
  readonly ignoresCase: boolean;
  readonly dotAll: boolean;
}

/** Consecutive alternatives that consist of plain characters, escaped punctuation and `.`. */
export interface ListSpan {
  readonly start: number;
  end: number;
  readonly values: string[];
  readonly flags: Flags;
}

/** A group that isn't closed yet, or the whole expression. */
interface Group {
  flags: Flags;
  cost: number;
  /** The cost of the last element, which a repetition multiplies. */
  lastCost: number;
  /** Where the current alternative starts, whether it is plain so far, and the cost before it. */
  alternative: { start: number; isPlain: boolean; costBefore: number };
  list?: (ListSpan & { costBefore: number }) | undefined;
}

// Users write the expression, so no part of it may match in two ways. One without an end extends to the end.
const elements = new RegExp(
  [
    /(?<plain>[^\\.+*?()|[\]{}^$]+|\.|\\[ -/:-@[-`{-~])/,
    /\\Q.*?(?:\\E|$)|\\[pPx]\{[^}]*\}?|\\[pP]?./,
    /\[\^?\]?(?:\[:\^?[a-z]{1,9}:\]|\\.|[^\\\]])*\]?/,
    /\{(?<min>\d+)(?:,(?<max>\d*))?\}/,
    /\((?:\?P?<\w*>|\?(?<flags>[a-zA-Z-]*)[:)])?|./,
  ]
    .map(({ source }) => source)
    .join('|'),
  'gs',
);

function withFlags({ ignoresCase, dotAll }: Flags, letters: string): Flags {
  const [on = '', off = ''] = letters.split('-');
  const isSet = (letter: string, before: boolean) => !off.includes(letter) && (before || on.includes(letter));
  return { ignoresCase: isSet('i', ignoresCase), dotAll: isSet('s', dotAll) };
}

function costOf(element: string): number {
  if (/^\\[pP]/.test(element)) return 20;
  if (element.startsWith('[')) return 1 + element.length / 4;
  return element.startsWith('\\Q') || !/^[\\(]/.test(element) ? element.length : 1;
}

const groupAt = (start: number, flags: Flags): Group => ({
  ...{ flags, cost: 0, lastCost: 0 },
  alternative: { start, isPlain: true, costBefore: 0 },
});

/**
 * Returns the long lists of an expression, in their order, and spends its cost. The cost is the approximate size of the
 * compiled program: the characters outside of these lists, multiplied by counted repetitions such as `(ab){50}`.
 * @throws ArgumentError if the expression is too large
 */
export function scan(source: string, dotAll: boolean, spend: Spend | undefined, lengthMin = listLengthMin): ListSpan[] {
  const lists: ListSpan[] = [];
  const groups = [groupAt(0, { ignoresCase: false, dotAll })];

  function endAlternative(group: Group, end: number): void {
    const { start, isPlain, costBefore } = group.alternative;
    if (isPlain) {
      group.list ??= { start, end, values: [], flags: group.flags, costBefore };
      group.list.end = end;
      const length = group.list.values.push(source.slice(start, end));
      if (length === lengthMin) lists.push(group.list);
      if (length >= lengthMin) group.cost = group.list.costBefore + listCost;
    } else group.list = undefined;
    group.alternative = { start: end + 1, isPlain: true, costBefore: ++group.cost };
  }

  for (const { 0: element, index, groups: parts } of source.matchAll(elements)) {
    const { plain, min, max, flags } = parts!;
    const group = groups.at(-1)!;
    if (groups.length > costMax) break;
    if (element === '|') endAlternative(group, index);
    else if (element === ')' && groups.length > 1) {
      endAlternative(groups.pop()!, index);
      groups.at(-1)!.cost += group.cost;
      groups.at(-1)!.lastCost = group.cost;
    } else if (min !== undefined) {
      const times = Math.max(Number(min), Number(max ?? 0), 1);
      group.cost += group.lastCost * (times - 1);
      group.lastCost *= times;
    } else {
      const cost = costOf(element);
      group.cost += cost;
      group.lastCost = plain === undefined ? cost : 1;
      const inner = flags === undefined ? group.flags : withFlags(group.flags, flags);
      if (flags !== undefined && element.endsWith(')')) group.flags = inner;
      else if (element.startsWith('(')) groups.push(groupAt(index + element.length, inner));
    }
    if (plain === undefined && element !== '|') group.alternative.isPlain = false;
  }
  endAlternative(groups.at(-1)!, source.length);
  const cost = groups.reduce((sum, group) => sum + group.cost, 0);
  if (!(cost <= costMax))
    throw new ArgumentError('the regular expression is too large; shorten it, or use fewer counted repetitions');
  spend?.(cost);
  return lists;
}

/** Spends the cost of an expression that is compiled later. @throws ArgumentError if it is too large */
export const checkCost = (source: string, spend: Spend): void => void scan(source, true, spend);
