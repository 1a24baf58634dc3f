// The search box of the logs, as LogQL.
import { allLogs } from './queries.ts';
import { parseSearch, readingOf, type Search, type Term } from './search-syntax.ts';
import { aliases, colorTests, termProblem, testsOf } from './term-tests.ts';

/** A line has to meet one of these conditions. */
type Clause = readonly { readonly term: Term; readonly isExcluded: boolean }[];

const clausesMax = 64;

/** The conjunctive normal form, because each line filter has alternatives. Undefined if it has too many clauses. */
function clausesOf(search: Search, isExcluded = false): Clause[] | undefined {
  if (search.type === 'term') return [[{ term: search, isExcluded }]];
  if (search.type === 'not') return clausesOf(search.of, !isExcluded);
  const needsAll = (search.type === 'and') !== isExcluded || search.parts.length === 0;
  let clauses: Clause[] = needsAll ? [] : [[]];
  for (const part of search.parts) {
    const own = clausesOf(part, isExcluded);
    if (!own) return undefined;
    clauses = needsAll ? [...clauses, ...own] : clauses.flatMap((clause) => own.map((other) => [...clause, ...other]));
    if (clauses.length > clausesMax) return undefined;
  }
  return clauses;
}

/** Why a search can't be run, if it can't. */
export function searchProblem(search: string): string | undefined {
  const clauses = clausesOf(parseSearch(search));
  if (!clauses)
    return `The search has more than ${clausesMax} conditions when its parentheses are resolved. Shorten it.`;
  if (clauses.some((clause) => clause.length > 1 && clause.some(({ isExcluded }) => isExcluded)))
    return 'OR cannot join a term that is excluded, and only alternatives can be excluded together. Write -first -second, or -(first OR second).';
  return clauses.flatMap((clause) => clause.flatMap(({ term }) => termProblem(term) ?? []))[0];
}

/** How a search was read, and whether it is more than the words that were typed. */
export function searchReading(search: string): { readonly text: string; readonly isPlain: boolean } {
  const parsed = parseSearch(search);
  const isWord = (part: Search) => part.type === 'term' && !part.field && (part.isPhrase || !part.text.includes('*'));
  const hint = /\S\s+or\s+\S/.test(search.replace(/"[^"]*"/g, '_')) ? '. For alternatives, write OR in capitals' : '';
  return {
    text: readingOf(parsed) + hint,
    isPlain: !hint && (parsed.type === 'and' ? parsed.parts : [parsed]).every(isWord),
  };
}

/** The strings to mark in the lines that a search finds. */
export const searchedStrings = (search: string): string[] =>
  (clausesOf(parseSearch(search)) ?? [])
    .flat()
    .flatMap(({ isExcluded, term: { text, isPhrase, field } }) => {
      if (isExcluded || (field && field.operator !== ':')) return [];
      return field?.value.split('*') ?? (isPhrase ? text : text.split('*'));
    })
    .filter(Boolean);

const quoted = (text: string): string => `"${text.replace(/["\\]/g, '\\$&')}"`;

/** The term that finds a field's value. */
export const fieldTerm = (name: string, value: string): string =>
  `${/^[a-zA-Z_@][\w.@-]*$/.test(name) ? name : quoted(name)}:${/^(?![<>[])[^\s"()]+$/.test(value) ? value : quoted(value)}`;

function lineFiltersOf(clause: Clause): string[] {
  const testsWith = (allowsColors: boolean) => clause.flatMap(({ term }) => testsOf(term, allowsColors)).join(' or ');
  const [plain, colored] = [testsWith(false), testsWith(true)];
  if (clause[0]!.isExcluded) return [`!~ ${colored}`];
  // Whole phrases are found much faster, so the first filter leaves few lines for the second.
  return plain === colored ? [`|~ ${plain}`] : [`|~ ${[plain, ...colorTests].join(' or ')}`, `|~ ${colored}`];
}

/** A filter on a label with such a name needs parentheses. */
const namedLikeStage = /^(json|logfmt|pattern|regexp|unpack|unwrap|keep|drop|decolorize|(line|label)_format)!?=/;

/** A filter is a condition on a label, or a pattern with its operator. */
const stageOf = (filter: string): string =>
  /^[|!]> /.test(filter) ? filter : namedLikeStage.test(filter) ? `| (${filter})` : `| ${filter}`;

/** Adds a search and filters to a log query. Each is on its own line, so no comment can hide it. */
export function logQuery(base: string, search: string, filters: readonly string[]): string {
  const service = base ? undefined : filters.find((filter) => /^service_name=".+"$/.test(filter));
  return [
    base || (service ? `{${service}}` : allLogs),
    ...(clausesOf(parseSearch(search)) ?? []).flatMap(lineFiltersOf),
    ...filters.filter((filter) => filter !== service).map(stageOf),
  ].join('\n');
}

/** Completes the last term of a search with names of fields, or with the values of its field. */
export function completionsOf(search: string, names: readonly string[], valuesOf: (name: string) => readonly string[]) {
  const [, before = '', name = '', value] = /^(.*?)([\w.@]*)(?::([^\s"]*))?$/s.exec(search) ?? [];
  const options =
    value === undefined ? names.map((one) => `${one}:`) : valuesOf(name).map((one) => fieldTerm(name, one));
  const typed = search.slice(before.length).toLowerCase();
  return options
    .filter((option) => option.toLowerCase().startsWith(typed))
    .slice(0, 50)
    .map((option) => before + option);
}

/** The label of the field whose value is being typed at the end of a search. */
export function completedLabel(search: string): string | undefined {
  const name = /([a-zA-Z_][\w.]*):[^\s"]*$/.exec(search)?.[1];
  return name && (aliases.get(name) ?? name.replace(/\W/g, '_'));
}
