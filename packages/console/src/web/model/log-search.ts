// The search box of the logs: words, "a phrase", -word, OR and field:value, as LogQL.
import { traceIdIn } from './pasted.ts';
import { allLogs, literalPattern, quote } from './queries.ts';

interface Term {
  readonly isExcluded: boolean;
  /** The whole term without its quotes. For `field:value` this is searched too, because it may be a URL or a time. */
  readonly text: string;
  readonly field?: { readonly name: string; readonly value: string };
}

const token =
  /(-(?=[^\s-]))?(?:([a-zA-Z_@][\w.@-]*|"(?:\\.|[^"\\])+")([:=])(?=\S))?(?:"((?:\\.|[^"\\])+)"(?=\s|$)|(\S+))/g;

const unescaped = (text: string): string => text.replace(/\\(["\\])/g, '$1');
const quoted = (text: string): string => `"${text.replace(/["\\]/g, '\\$&')}"`;

/** A line has to match one term of each group. */
function groupsOf(search: string): Term[][] {
  const groups: Term[][] = [];
  const tokens = [...search.matchAll(token)];
  let operators: string[] = [];
  for (const [i, [whole, minus, name, separator, phrase, word]] of tokens.entries()) {
    if (i < tokens.length - 1 && (whole === 'NOT' || (i > 0 && (whole === 'OR' || whole === 'AND')))) {
      operators.push(whole);
      continue;
    }
    const value = phrase === undefined ? word! : unescaped(phrase);
    const isTraceparent = /^00-[0-9a-f]{32}-/.test(value);
    const term = {
      isExcluded: minus !== undefined || operators.includes('NOT'),
      ...(name
        ? {
            text: name + separator + value,
            field: { name: name[0] === '"' ? unescaped(name.slice(1, -1)) : name, value },
          }
        : { text: isTraceparent ? traceIdIn(value)!.id : value }),
    };
    if (operators.includes('OR') && groups.length > 0) groups.at(-1)!.push(term);
    else groups.push([term]);
    operators = [];
  }
  return groups;
}

/** The strings to mark in the lines that a search finds. */
export const searchedStrings = (search: string): string[] =>
  groupsOf(search)
    .flat()
    .flatMap(({ isExcluded, text, field }) => (isExcluded ? [] : (field?.value.split('*') ?? text)))
    .filter(Boolean);

/** The term that finds a field's value. */
export const fieldTerm = (name: string, value: string): string =>
  `${/^[a-zA-Z_@][\w.@-]*$/.test(name) ? name : quoted(name)}:${/^[^\s"]+$/.test(value) ? value : quoted(value)}`;

/** A string as it is, and as JSON has it with and without escapes for characters beyond ASCII. */
function storedForms(text: string): string[] {
  const json = quote(text).slice(1, -1);
  const ascii = json.replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
  return [...new Set([text, json, ascii])];
}

const anyCase = (pattern: string): string => quote(`(?i)${pattern}`);

function textTests(text: string): string[] {
  const pattern = anyCase(literalPattern(text));
  const idLabels = /^[0-9a-f]{8,32}$/i.test(text) ? ['trace_id', ...(text.length <= 16 ? ['span_id'] : [])] : [];
  return [
    ...storedForms(text).map((form) => anyCase(literalPattern(form))),
    `label(${pattern})`,
    ...idLabels.map((name) => `label("${name}", ${pattern})`),
  ];
}

const aliases = new Map([
  ['service', 'service_name'],
  ['level', 'detected_level'],
]);

/** The value has to be whole, or whole words of a sentence. It is found in a label, in JSON and in logfmt. */
function fieldTests(name: string, value: string): string[] {
  const wild = (form: string, any: string) => form.split('*').map(literalPattern).join(any);
  const labels = [name.replace(/\W/g, '_'), aliases.get(name) ?? []].flat();
  const inLabel = anyCase(String.raw`(^|\s)${wild(value, '.*')}([.,:;]?\s|$)`);
  // A dot stands for itself, or for a nested object.
  const key = name.split('.').map(literalPattern).join(String.raw`(\.|"\s*:\s*\{(.*[\s,])?")`);
  const inLine = storedForms(value).map((form) => {
    const [inString, bare] = [wild(form, '[^"]*'), wild(form, String.raw`[^\s",}]*`)];
    return String.raw`("${key}"\s*:\s*|(^|\W)${literalPattern(name)}=)("([^"]*\s)?${inString}("|[.,:;]?\s)|${bare}([\s,;)}\]]|$))`;
  });
  return [...labels.map((label) => `label(${quote(label)}, ${inLabel})`), ...inLine.map(anyCase)];
}

/** Why a search can't be run, if it can't. */
export const searchProblem = (search: string): string | undefined =>
  groupsOf(search).some((terms) => terms.length > 1 && terms.some(({ isExcluded }) => isExcluded))
    ? 'OR cannot join a term that is excluded. To exclude several, write -first -second.'
    : undefined;

function lineFilterOf(terms: readonly Term[]): string {
  const tests = terms.flatMap(({ text, field }) => [
    ...textTests(text),
    ...(field ? fieldTests(field.name, field.value) : []),
  ]);
  return `${terms[0]!.isExcluded ? '!~' : '|~'} ${tests.join(' or ')}`;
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
    ...groupsOf(search).map(lineFilterOf),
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
