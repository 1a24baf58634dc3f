// A filter such as `| json | level="error"` keeps only lines that have the string `error`. Searching for it is several
// times as fast as parsing the lines.
import {
  changesLine,
  isParser,
  joinNeeds,
  type LabelFilter,
  type Matcher,
  mayChange,
  type Needs,
  needsText,
  type Stage,
} from '@signaldb/logql';

/** What a line needs to pass a label filter, unless its row has one of the labels stored. */
export interface ImpliedFilter {
  readonly names: readonly string[];
  readonly needs: Needs;
}

/** Other characters may be written otherwise in a line: with an escape, or as invalid UTF-8. */
const unescaped = /[!#-&(-.0-[\]-~]+/g;
/** A shorter string is in nearly all lines. */
const lengthMin = 3;

function needsOfValue(value: string): Needs | undefined {
  const longest = value.match(unescaped)?.reduce((a, b) => (b.length > a.length ? b : a)) ?? '';
  return longest.length < lengthMin ? undefined : needsText(longest);
}

function needsOfMatcher({ name, values }: Matcher, before: readonly Stage[]): Needs | undefined {
  const isCopied = (stage: Stage) => isParser(stage) || stage.type === 'drop' || stage.type === 'keep';
  // The labels of errors, and those with the suffix, have other sources.
  if (!values || /^__|_extracted$/.test(name) || !before.every((stage) => isCopied(stage) || !mayChange(stage, name)))
    return undefined;
  return joinNeeds('or', [...values].map(needsOfValue));
}

/** Searching for more strings takes longer than parsing the lines. */
const textsMax = 16;
const textsOf = (needs: Needs): number => ('of' in needs ? needs.of.reduce((sum, one) => sum + textsOf(one), 0) : 1);
const withFewTexts = (names: readonly string[], needs: Needs): ImpliedFilter[] =>
  textsOf(needs) > textsMax ? [] : [{ names, needs }];

/** Each of the filters has to pass. */
function impliedBy(filter: LabelFilter, before: readonly Stage[]): ImpliedFilter[] {
  if (filter.type === 'matcher') {
    const needs = needsOfMatcher(filter.matcher, before);
    return needs ? withFewTexts([filter.matcher.name], needs) : [];
  }
  if (filter.type !== 'and' && filter.type !== 'or') return [];
  const [left, right] = [impliedBy(filter.left, before), impliedBy(filter.right, before)];
  if (filter.type === 'and') return [...left, ...right];
  const [a, b] = [left[0], right[0]];
  return a && b ? withFewTexts([...new Set([...a.names, ...b.names])], { type: 'or', of: [a.needs, b.needs] }) : [];
}

/** JSON and logfmt may write any character as `\u…`. */
export const anyEscape = needsText('\\u');

/** Each filter takes a search through the lines. */
const filtersMax = 4;

/** The filters of stored lines that the label filters among some stages imply. */
export function impliedFilters(stages: readonly Stage[]): ImpliedFilter[] {
  const all = stages.flatMap((stage, i) => {
    const before = stages.slice(0, i);
    if (stage.type !== 'label-filter' || !before.some(isParser) || before.some(changesLine)) return [];
    const escapes = before.some(({ type }) => type === 'json' || type === 'logfmt') ? [anyEscape] : [];
    return impliedBy(stage.filter, before).map(({ names, needs }) => ({
      names,
      needs: joinNeeds('or', [needs, ...escapes])!,
    }));
  });
  return all.slice(0, filtersMax);
}
