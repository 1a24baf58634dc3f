// The search box of the logs, as LogQL.
import { aliases, labelOfField, parseSearch, type Search, type Term } from '@signaldb/logql/search';
import { allLogs, quote } from './queries.ts';

/** A search in words, so that users see how it was read. */
function readingOf(search: Search, isNested = false): string {
  if (search.type === 'not') {
    const text = readingOf(search.of, true);
    return search.of.type === 'term' && search.of.field ? `not (${text})` : `not ${text}`;
  }
  if (search.type !== 'term') {
    const text = search.parts.map((part) => readingOf(part, true)).join(` ${search.type} `);
    return isNested ? `(${text})` : text;
  }
  const { text, isPhrase, field } = search;
  const shown = (value: string) => `“${value.replace(/\*+/g, '…')}”`;
  if (!field) return isPhrase ? `“${text}”` : shown(text);
  if (field.operator === '==') return `${field.name} is exactly “${field.value}”`;
  if (field.operator !== ':') return `${field.name} ${field.operator} ${field.value}`;
  if (field.name === 'body' && !field.isQuoted) return `the text has ${shown(field.value)}`;
  return field.value === '*' ? `${field.name} exists` : `${field.name} is ${shown(field.value)}`;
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

/** The terms that aren't excluded. */
function wantedTerms(search: Search, isExcluded = false): Term[] {
  if (search.type === 'term') return isExcluded ? [] : [search];
  if (search.type === 'not') return wantedTerms(search.of, !isExcluded);
  return search.parts.flatMap((part) => wantedTerms(part, isExcluded));
}

/** The strings to mark in the lines that a search finds. */
export const searchedStrings = (search: string): string[] =>
  wantedTerms(parseSearch(search))
    .flatMap(({ text, isPhrase, field }) => {
      if (field && /[<>]/.test(field.operator)) return [];
      return field?.value.split('*') ?? (isPhrase ? text : text.split('*'));
    })
    .filter(Boolean);

const quoted = (text: string): string => `"${text.replace(/["\\]/g, '\\$&')}"`;
const nameInTerm = (name: string): string => (/^[a-zA-Z_@][\w.@-]*$/.test(name) ? name : quoted(name));
const valueInTerm = (value: string): string => (/^(?![<>[:\\]|\/\/)[^\s"()]+$/.test(value) ? value : quoted(value));

/** The term that finds a field's value, as a user would type it. */
export const fieldTerm = (name: string, value: string): string => `${nameInTerm(name)}:${valueInTerm(value)}`;

/** The term that finds exactly the lines that are counted for a field's value. */
export const exactTerm = (name: string, value: string): string =>
  `${aliases.has(name) ? quoted(name) : nameInTerm(name)}==${valueInTerm(value)}`;

/** A pasted message such as `NOT NULL constraint failed` as a phrase. Terms such as `level:error` around it stay. */
function asPhrase(search: string): string[] {
  const [, before, text = '', after] = /^((?:\w+[:=<>]\S+\s+)*)(.*?)((?:\s+\w+[:=<>]\S+)*)$/s.exec(search.trim()) ?? [];
  return /(^|\s)((NOT|AND|OR)\s|[-!]\S)/.test(text) && !/^".*"$/s.test(text) ? [before + quoted(text) + after] : [];
}

/**
 * What may have been meant if nothing is found: a term such as `db:5432` as text, a part of the field's value, or a message
 * with operators as a phrase. An attribute that is a map has one of the `labels` for each member, and none of its own.
 */
export const looserSearches = (search: string, labels: readonly string[] = []): string[] =>
  wantedTerms(parseSearch(search))
    .flatMap(({ text, field }) => {
      if (field?.operator !== ':' || aliases.has(field.name)) return [];
      const { name, value } = field;
      const typed = search.includes(text) ? text : fieldTerm(name, value);
      const members = labels.filter((label) => label.startsWith(`${labelOfField(name)}_`)).slice(0, 4);
      const terms = [
        ...(members.length > 0 ? [`(${members.map((label) => fieldTerm(label, value)).join(' OR ')})`] : []),
        ...(/^(msg|message)$/.test(name) ? [fieldTerm('body', value)] : []),
        ...(value.includes('*') ? [] : [quoted(text), fieldTerm(name, `*${value}*`)]),
      ];
      return terms.map((term) => search.replace(typed, () => term));
    })
    .concat(asPhrase(search))
    .filter((other) => other !== search)
    .slice(0, 4);

/** If an excluded term such as `-db:5432` names no field, the searches that exclude its text. */
export const stricterSearches = (search: string, isField: (name: string) => boolean): string[] =>
  wantedTerms(parseSearch(search), true)
    .filter(({ text, field }) => field && /^[^=]*:\d/.test(text) && search.includes(text) && !isField(field.name))
    .slice(0, 4)
    .map(({ text }) => search.replace(text, () => quoted(text)));

/** The stage for a search. In backticks, its quotes need no escapes. */
export const searchStage = (search: string): string =>
  `search ${/["\\]/.test(search) && !/[`\r\n]/.test(search) ? `\`${search}\`` : quote(search)}`;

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
    ...(search.trim() ? [`| ${searchStage(search.trim())}`] : []),
    ...filters.filter((filter) => filter !== service).map(stageOf),
  ].join('\n');
}

const string = String.raw`"(?:\\["\\nrtbf]|\\u[\da-f]{4}|[^"\\\p{Cc}])*"`;
const condition = String.raw`\w+(?:=~?|![=~])${string}`;
const selector = new RegExp(String.raw`^\s*\{\s*((?:${condition}[\s,]*)+)\}`, 'u');
const stage = new RegExp(
  String.raw`\s*(?:\|\s*(?:search\s*(?:(${string})|\x60([^\x60]*)\x60)|\(?(${condition}|decolorize)\)?)|([|!]> ${string}))`,
  'guy',
);

/** The inverse of `logQuery`: the search and the filters of a query. Undefined if it has other stages. */
export function searchIn(query: string): { text: string; filter: string[] } | undefined {
  const [head, matchers] = selector.exec(query) ?? [];
  const rest = query.slice(head?.length);
  if (!head || rest.replace(stage, '').trim()) return undefined;
  const stages = [...rest.matchAll(stage)];
  const selected = matchers!.match(new RegExp(condition, 'gu'))!.filter((one) => `{${one}}` !== allLogs);
  return {
    text: stages.flatMap(([, escaped, raw]) => (escaped ? JSON.parse(escaped) : (raw ?? []))).join(' '),
    filter: [...selected, ...stages.flatMap((match) => match[3] ?? match[4] ?? [])],
  };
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
  return name && (aliases.get(name) ?? labelOfField(name));
}
