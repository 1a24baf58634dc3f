// Divides a query into the filters that work on whole columns, and the stages that have to run line by line.
import {
  changesLine,
  hasOnlyFields,
  isFilter,
  joinNeeds,
  type LabelFilter,
  type LineFilter,
  type Matcher,
  mayChange,
  type Needs,
  namesInFilter,
  type SearchFilter,
  type Stage,
  storedSearches,
  termsOf,
} from '@signaldb/logql';
import { levelLabel } from '@signaldb/loki-streams';
import { type ImpliedFilter, impliedFilters } from './filters/implied-filters.ts';

/** Matchers of stored labels, joined by `and` and `or`. */
export type Condition =
  | {
      readonly type: 'matcher';
      readonly matcher: Matcher;
      readonly ignoresDerivedIds?: boolean;
      readonly isOfSelector?: boolean;
    }
  | { readonly type: 'and' | 'or'; readonly left: Condition; readonly right: Condition };

export interface Plan {
  /** The selector, and the label filters whose labels no earlier stage can change. */
  readonly conditions: readonly Condition[];
  /** The line filters that see the line as it is stored. */
  readonly lineFilters: readonly LineFilter[];
  /** The parts of searches that may need lines. Each has to pass. What they ask of labels is among the conditions. */
  readonly clauses: readonly SearchFilter[];
  /** The other stages, in their order. */
  readonly stages: readonly Stage[];
  /** They exclude lines that these stages would exclude. */
  readonly implied: readonly ImpliedFilter[];
  /** What the side file is asked for. */
  readonly textNeeds: Needs | undefined;
  readonly traceNeeds: Needs | undefined;
}

const isCondition = (filter: LabelFilter): filter is Condition =>
  filter.type === 'matcher' ||
  ((filter.type === 'and' || filter.type === 'or') && isCondition(filter.left) && isCondition(filter.right));

function traceNeedsOf(condition: Condition): Needs | undefined {
  if (condition.type !== 'matcher')
    return joinNeeds(condition.type, [condition.left, condition.right].map(traceNeedsOf));
  const { name, operator, value } = condition.matcher;
  return name === 'trace_id' && operator === '=' && value !== '' ? { type: 'trace', id: value } : undefined;
}

/** Every line has a service. Grafana selects all lines in this way, and the column needn't be read for it. */
const selectsAll = ({ name, operator, value }: Matcher): boolean =>
  name === 'service_name' && ((operator === '=~' && value === '.+') || (operator === '!=' && value === ''));

/** Grafana's query builder begins with such a filter, and so does a dashboard whose search field is empty. */
const passesAll = ({ operator, tests }: LineFilter): boolean =>
  tests.some(
    ({ text, label }) =>
      !label && (operator === '|~' ? /^(?:\(\?i\))?(?:\.\*)*$/.test(text) : operator === '|=' && text === ''),
  );

/** The labels of a clause's fields that a row may lack. */
export const optionalLabelsOf = (clause: SearchFilter): string[] =>
  termsOf(clause)
    .flatMap(({ field }) => field?.label ?? [])
    .filter((name) => name !== 'service_name' && name !== levelLabel);

/** What a search asks of labels. A row that lacks a label meets it, because its line may have the field. */
function conditionOf(filter: SearchFilter): Condition | undefined {
  if (filter.type !== 'term') {
    const { type, parts } = filter;
    const conditions = parts.flatMap((part) => conditionOf(part) ?? []);
    if (conditions.length === 0 || (type === 'or' && conditions.length < parts.length)) return undefined;
    return conditions.reduce((left, right) => ({ type, left, right }));
  }
  const {
    field,
    isNegated,
    labelTests: [test],
  } = filter;
  if (!field) return undefined;
  const matches = (value: string) => value === '' || test!.matches(value) !== isNegated;
  // Caches know a matcher by its value, and no regular expression begins like this one.
  const matcher: Matcher = { name: field.label, operator: '!~', value: `) ${isNegated} ${test!.text}`, matches };
  return { type: 'matcher', matcher, ignoresDerivedIds: true };
}

export function planOf(matchers: readonly Matcher[], all: readonly Stage[]): Plan {
  const conditions = matchers
    .filter((matcher) => !selectsAll(matcher))
    .map((matcher): Condition => ({ type: 'matcher', matcher, isOfSelector: true }));
  const lineFilters: LineFilter[] = [];
  const stages: Stage[] = [];
  const isStored = (name: string) => !stages.some((stage) => mayChange(stage, name));
  const seesStored = ({ tests }: LineFilter) =>
    tests.some(({ label }) => label) ? stages.every(isFilter) : !stages.some(changesLine);
  const clauses: SearchFilter[] = [];
  function addSearch(filter: SearchFilter): void {
    for (const clause of filter.type === 'and' ? filter.parts : [filter]) {
      const condition = conditionOf(clause);
      if (condition) conditions.push(condition);
      if (!condition || !hasOnlyFields(clause) || optionalLabelsOf(clause).length > 0) clauses.push(clause);
    }
  }
  const searches = storedSearches(all);
  for (const stage of all) {
    if (stage.type === 'line-filter' && passesAll(stage)) continue;
    if (stage.type === 'search' && searches.includes(stage)) addSearch(stage.filter);
    else if (stage.type === 'line-filter' && seesStored(stage)) lineFilters.push(stage);
    else if (stage.type === 'label-filter' && isCondition(stage.filter) && namesInFilter(stage.filter).every(isStored))
      conditions.push(stage.filter);
    else stages.push(stage);
  }
  const positive = lineFilters.filter(({ operator }) => operator[0] === '|');
  return {
    conditions,
    lineFilters,
    clauses,
    stages,
    implied: impliedFilters(stages),
    textNeeds: joinNeeds(
      'and',
      positive.map(({ tests }) =>
        joinNeeds(
          'or',
          tests.map(({ needs, label }) => (label ? undefined : needs)),
        ),
      ),
    ),
    traceNeeds: joinNeeds('and', conditions.map(traceNeedsOf)),
  };
}
