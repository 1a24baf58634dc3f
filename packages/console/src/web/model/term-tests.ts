// A term of the log search as the alternatives of a LogQL line filter.
import { numberPattern } from './number-pattern.ts';
import { literalPattern, quote } from './queries.ts';
import type { Term } from './search-syntax.ts';

type Field = NonNullable<Term['field']>;

export const aliases = new Map([
  ['service', 'service_name'],
  ['level', 'detected_level'],
  ['severity', 'detected_level'],
]);

/** The values of `detected_level` from the least severe on, each with its other spellings. */
const levels = [
  ['trace', 'trc'],
  ['debug', 'dbg'],
  ['info', 'inf', 'information'],
  ['warn', 'wrn', 'warning'],
  ['error', 'err'],
  ['critical', 'crit'],
  ['fatal'],
];

const anyCase = (pattern: string): string => quote(`(?i)${pattern}`);

/** A string as it is, and as JSON has it with and without escapes for characters beyond ASCII. */
function storedForms(text: string): string[] {
  const json = quote(text).slice(1, -1);
  const ascii = json.replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
  return [...new Set([text, json, ascii])];
}

/** A terminal's colour code, as it is or in JSON. */
const color = String.raw`(\x1b|\\u001b)\[[\d;]*m`;
const colors = `(${color})*`;
/** The tests that only lines with colours pass. */
export const colorTests = [quote(String.raw`\x1b\[`), quote(String.raw`\\u001[bB]\[`)];
/** Beyond this, the codes would make a regular expression too large. */
const coloredPartsMax = 100;

/** Colours change next to spaces, brackets and the punctuation of keys. */
function coloredPattern(text: string): string {
  const parts = text.split(/([\s=:,'[\]()])/).filter(Boolean);
  return parts.length > coloredPartsMax ? literalPattern(text) : parts.map(literalPattern).join(colors);
}

function textTests({ text, isPhrase }: Term, allowsColors: boolean): string[] {
  const patternOf = (form: string, literal = literalPattern) =>
    anyCase((isPhrase ? [form] : form.split('*').filter(Boolean)).map(literal).join('.*'));
  const idLabels = /^[0-9a-f]{8,32}$/i.test(text) ? ['trace_id', ...(text.length <= 16 ? ['span_id'] : [])] : [];
  return [
    ...storedForms(text).map((form) => patternOf(form, allowsColors ? coloredPattern : literalPattern)),
    `label(${patternOf(text)})`,
    ...idLabels.map((name) => `label("${name}", ${patternOf(text)})`),
  ];
}

/** The start of a JSON array, and any of its strings and numbers. */
const inArray = String.raw`\[\s*(("(\\.|[^"\\])*"|[^\]",]*)\s*,\s*)*`;

/** What precedes the value of a field in JSON and in logfmt. A dot in its name stands for itself, or for nesting. */
function beforeValue(name: string): string {
  const key = name.split('.').map(literalPattern).join(String.raw`(\.|"\s*:\s*(\[\s*)?\{(.*[\s,{])?")`);
  return String.raw`("${key}"\s*:\s*(${inArray})?|(^|\W|${color})${literalPattern(name)}${colors}=${colors})`;
}
const afterValue = String.raw`([\s,;)}\]\x1b]|$)`;

const labelsOf = (name: string): string[] => [name.replace(/\W/g, '_'), aliases.get(name) ?? []].flat();

/** Empty unless the field is the level, and its value names one. */
function levelTests({ name, operator, value }: Field): string[] {
  const rank = levels.findIndex((spellings) => spellings.includes(value.toLowerCase()));
  if (rank < 0 || !labelsOf(name).includes('detected_level')) return [];
  const holds = (i: number) => (i === rank ? /[:=]/ : i > rank ? />/ : /</).test(operator);
  const names = levels.flatMap(([level], i) => (holds(i) ? level! : []));
  return [`label("detected_level", "^(${names.join('|')})$")`];
}

/** The value has to be whole, whole words of a sentence, or an element of an array. */
function valueTests({ name, value }: Field): string[] {
  const wild = (form: string, any: string) => form.split('*').map(literalPattern).join(any);
  const inLabel = String.raw`(^|\s)${wild(value, '.*')}([.,:;]?\s|$)|^${inArray}"?${wild(value, '[^"]*')}"?\s*[,\]]`;
  const inLine = storedForms(value).map((form) => {
    const [inString, bare] = [wild(form, '[^"]*'), wild(form, String.raw`[^\s",}]*`)];
    return String.raw`${beforeValue(name)}("([^"]*\s)?${inString}("|[.,:;]?\s)|${bare}${afterValue})`;
  });
  return [...labelsOf(name).map((label) => `label(${quote(label)}, ${anyCase(inLabel)})`), ...inLine.map(anyCase)];
}

/** Empty if the field can't be compared with its value. */
function fieldTests(field: Field): string[] {
  const { name, operator, value } = field;
  if (operator === ':') return [...levelTests(field), ...valueTests(field)];
  const number = numberPattern(operator, value);
  if (!number) return levelTests(field);
  const inLabel = quote(String.raw`^(${inArray})?"?${number}"?(\s*[,\]]|$)`);
  return [
    ...labelsOf(name).map((label) => `label(${quote(label)}, ${inLabel})`),
    anyCase(`${beforeValue(name)}("${number}"|${number}${afterValue})`),
  ];
}

/** Why a term can't be searched for, if it can't. */
export const termProblem = ({ field, text }: Term): string | undefined =>
  field && fieldTests(field).length === 0
    ? `${text} compares with neither a plain number nor a level. For units, use LogQL: | logfmt | took > 1s. To find this text, put it in quotes.`
    : undefined;

/** A line has the term if it passes one of these tests. With `allowsColors`, its text may have colour codes in it. */
export const testsOf = (term: Term, allowsColors: boolean): string[] => [
  ...textTests(term, allowsColors && !term.field),
  ...(term.field ? fieldTests(term.field) : []),
];
