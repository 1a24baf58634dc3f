import { ArgumentError } from '@signaldb/query-kit/errors';
import { Regexp } from '@signaldb/query-kit/patterns';
import { Cache } from '@signaldb/runtime/cache';
import { finderOf, splitText } from '../values/find-text.ts';
import { quote } from '../values/quote.ts';
import { type Context, define, Integer, isTrue, TemplateFailure, type TemplateFunction, type Value } from './value.ts';

/** A part of a text between two positions in its bytes. */
export function sliceBytes(text: string, start: number, end?: number): string {
  const length = Buffer.byteLength(text);
  const last = end ?? length;
  if (last < 0) throw new TemplateFailure(`runtime error: slice bounds out of range [:${last}]`);
  if (last > length)
    throw new TemplateFailure(`runtime error: slice bounds out of range [:${last}] with length ${length}`);
  if (start > last) throw new TemplateFailure(`runtime error: slice bounds out of range [${start}:${last}]`);
  if (length === text.length) return text.slice(start, last);
  return Buffer.from(text).toString('utf8', start, last);
}

function substr(start: number, end: number, text: string): string {
  if (start < 0) return sliceBytes(text, 0, end);
  return sliceBytes(text, start, end < 0 || end > Buffer.byteLength(text) ? undefined : end);
}

function trunc(count: number, text: string): string {
  const length = Buffer.byteLength(text);
  if (Math.abs(count) >= length) return text;
  return count < 0 ? sliceBytes(text, length + count) : sliceBytes(text, 0, count);
}

function repeat(context: Context, count: number, text: string): string {
  if (count < 0) throw new TemplateFailure('strings: negative Repeat count');
  context.check(count * text.length);
  return text === '' ? '' : text.repeat(count);
}

function align(context: Context, width: number, text: string, side: 'left' | 'right'): string {
  if (width < 0) return text;
  const characters = [...text];
  const spaces = repeat(context, Math.max(0, width - characters.length), ' ');
  if (side === 'left') return characters.slice(0, width).join('') + spaces;
  return spaces + characters.slice(Math.max(0, characters.length - width)).join('');
}

/** Replaces the first `count` occurrences, or all if it is negative. */
function replace(context: Context, text: string, old: string, replacement: string, count = -1): string {
  const parts = old === '' ? ['', ...text, ''] : splitText(text, old);
  const replaced = count < 0 ? parts.length : Math.min(parts.length, count + 1);
  context.check(replaced * replacement.length);
  return [parts.slice(0, replaced).join(replacement), ...parts.slice(replaced)].join(old);
}

function indent(context: Context, width: number, text: string): string {
  const spaces = repeat(context, width, ' ');
  return spaces + replace(context, text, '\n', `\n${spaces}`);
}

function trim(text: string, cut: string, sides: 'left' | 'right' | 'both'): string {
  const [characters, set] = [[...text], new Set(cut)];
  const start = sides === 'right' ? 0 : characters.findIndex((character) => !set.has(character));
  const end = sides === 'left' ? characters.length : characters.findLastIndex((character) => !set.has(character)) + 1;
  return start < 0 ? '' : characters.slice(start, end).join('');
}

const trimPrefix = (text: string, prefix: string): string =>
  text.startsWith(prefix) ? text.slice(prefix.length) : text;
const trimSuffix = (text: string, suffix: string): string =>
  text.endsWith(suffix) ? text.slice(0, text.length - suffix.length) : text;

/** Go maps each character by itself, so `ß` has no upper case. */
const upper = (text: string): string =>
  text.replace(/[a-z]+|[^\0-\x7f]/gu, (part) =>
    part.toUpperCase().length === part.length ? part.toUpperCase() : part,
  );
const lower = (text: string): string =>
  text.replace(/[A-Z]+|[^\0-\x7f]/gu, (part) => part.toLowerCase().slice(0, part.length));

/** Encodes a text for the query of a URL. */
export const encodeQuery = (text: string): string =>
  encodeURIComponent(text.toWellFormed())
    .replace(/[!'()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`)
    .replaceAll('%20', '+');

function decodeQuery(text: string): string {
  const invalid = /%(?![\da-f]{2}).{0,2}/is.exec(text);
  if (invalid) throw new TemplateFailure(`invalid URL escape ${quote(invalid[0])}`);
  return text
    .replaceAll('+', ' ')
    .replace(/(?:%..)+/g, (run) => Buffer.from(run.replaceAll('%', ''), 'hex').toString());
}

/** The result for invalid input is the reason. */
function decodeBase64(text: string): string {
  const digits = /^[A-Za-z\d+/]*/.exec(text)![0].length;
  const rest = text.slice(digits);
  const padding = /^=*/.exec(rest)![0].length;
  const missing = (4 - (digits % 4)) % 4;
  if (missing < 3 && padding === rest.length && padding <= missing) return Buffer.from(text, 'base64').toString();
  return `illegal base64 data at input byte ${missing === 3 && rest === '' ? digits - 1 : digits + (missing < 3 && padding >= missing ? missing : 0)}`;
}

/** Functions of values recurse, so their depth is limited. */
const depthMax = 200;

function fromJson(text: string): Value {
  const convert = (value: unknown, depth: number): Value => {
    if (typeof value !== 'object' || value === null) return value as Value;
    if (depth > depthMax) throw new RangeError('too deep');
    if (Array.isArray(value)) return value.map((item) => convert(item, depth + 1));
    return new Map(Object.entries(value).map(([key, item]) => [key, convert(item, depth + 1)]));
  };
  try {
    return convert(JSON.parse(text), 0);
  } catch {
    return null;
  }
}

const regexpsOfQueries = new WeakMap<Context, Cache<Regexp>>();
/** Compiling a character of an expression takes about as long as copying this many. */
const compileCost = 100;

function regexpOf(context: Context, source: string): Regexp {
  const regexps = regexpsOfQueries.get(context) ?? new Cache<Regexp>({ entriesMax: 16 });
  regexpsOfQueries.set(context, regexps);
  if (regexps.has(source)) return regexps.get(source)!;
  context.spend(10_000 + source.length * compileCost);
  try {
    return regexps.set(source, new Regexp(source, { spend: (cost) => context.spend(cost * compileCost) }));
  } catch (error) {
    throw error instanceof ArgumentError ? new TemplateFailure(((error.cause ?? error) as Error).message) : error;
  }
}

const replaceMatches = (expands: boolean): TemplateFunction =>
  define('sss', (context, source: string, text: string, replacement: string) => {
    const regexp = regexpOf(context, source);
    let result = '';
    let at = 0;
    for (const { start, end, groups } of regexp.all(text)) {
      context.spend(replacement.length);
      result +=
        text.slice(at, start) +
        (expands ? regexp.expand(replacement, groups, (length) => context.check(result.length + length)) : replacement);
      at = end;
    }
    return result + text.slice(at);
  });

const ofText = (call: (text: string) => Value): TemplateFunction => define('s', (_, text: string) => call(text));
const ofTexts = (call: (first: string, second: string) => Value): TemplateFunction =>
  define('ss', (_, first: string, second: string) => call(first, second));

/** The functions for texts. Those with a capital letter are older forms, which take the text first. */
export const textFunctions: Readonly<Record<string, TemplateFunction>> = {
  __line__: define('', (context) => context.line()),
  alignLeft: define('is', (context, width: number, text: string) => align(context, width, text, 'left')),
  alignRight: define('is', (context, width: number, text: string) => align(context, width, text, 'right')),
  b64enc: ofText((text) => Buffer.from(text).toString('base64')),
  b64dec: ofText(decodeBase64),
  contains: ofTexts((part, text) => finderOf<string>(part)(text) >= 0),
  count: define(
    'ss',
    (context, source: string, text: string) => new Integer(regexpOf(context, source).all(text).length),
  ),
  default: define('aa*', (_, otherwise: Value, value: Value) => (isTrue(value) ? value : otherwise)),
  fromJson: ofText(fromJson),
  hasPrefix: ofTexts((prefix, text) => text.startsWith(prefix)),
  hasSuffix: ofTexts((suffix, text) => text.endsWith(suffix)),
  indent: define('is', indent),
  nindent: define('is', (context, width: number, text: string) => `\n${indent(context, width, text)}`),
  lower: ofText(lower),
  upper: ofText(upper),
  title: ofText((text) => text.replace(/(?<!\w|[^\0-\x7f\s])\p{Ll}/gu, upper)),
  regexReplaceAll: replaceMatches(true),
  regexReplaceAllLiteral: replaceMatches(false),
  repeat: define('is', repeat),
  replace: define('sss', (context, old: string, replacement: string, text: string) =>
    replace(context, text, old, replacement),
  ),
  substr: define('iis', (_, start: number, end: number, text: string) => substr(start, end, text)),
  trim: ofText((text) => text.trim()),
  trimAll: ofTexts((cut, text) => trim(text, cut, 'both')),
  trimPrefix: ofTexts((prefix, text) => trimPrefix(text, prefix)),
  trimSuffix: ofTexts((suffix, text) => trimSuffix(text, suffix)),
  trunc: define('is', (_, count: number, text: string) => trunc(count, text)),
  urlencode: ofText(encodeQuery),
  urldecode: ofText(decodeQuery),
  ToLower: ofText(lower),
  ToUpper: ofText(upper),
  Replace: define('sssi', replace),
  Trim: ofTexts((text, cut) => trim(text, cut, 'both')),
  TrimLeft: ofTexts((text, cut) => trim(text, cut, 'left')),
  TrimRight: ofTexts((text, cut) => trim(text, cut, 'right')),
  TrimPrefix: ofTexts(trimPrefix),
  TrimSuffix: ofTexts(trimSuffix),
  TrimSpace: ofText((text) => text.trim()),
};
