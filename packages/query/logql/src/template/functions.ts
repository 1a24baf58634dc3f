// All functions of templates: those that Go has built in, and those of LogQL.
import { numberFunctions } from './number-functions.ts';
import { printf } from './printf.ts';
import { encodeQuery, sliceBytes, textFunctions } from './text-functions.ts';
import { Time } from './time.ts';
import { timeFunctions } from './time-functions.ts';
import {
  define,
  Integer,
  isTrue,
  LabelMap,
  lengthOf,
  show,
  TemplateFailure,
  type TemplateFunction,
  typeOf,
  type Value,
} from './value.ts';

const basic = (value: Value): unknown => (value instanceof Integer ? value.value : (value ?? null));
const incompatible = (a: Value, b: Value) =>
  new TemplateFailure(`incompatible types for comparison: ${typeOf(a)} and ${typeOf(b)}`);

function isEqual(a: Value, b: Value): boolean {
  const [left, right] = [basic(a), basic(b)];
  if (left === null || right === null) return left === right;
  if (typeof left !== typeof right) throw incompatible(a, b);
  if (a instanceof Time && b instanceof Time) return a.ns === b.ns && a.zone === b.zone;
  if (typeof left === 'object') throw new TemplateFailure(`non-comparable type ${show(b)}: ${typeOf(b)}`);
  return left === right;
}

function isLess(a: Value, b: Value): boolean {
  const [left, right] = [basic(a), basic(b)];
  if (typeof left !== 'object' && typeof right !== 'object' && typeof left !== typeof right) throw incompatible(a, b);
  if (typeof left === 'object' || typeof right === 'object' || typeof left === 'boolean')
    throw new TemplateFailure('invalid type for comparison');
  return (left as number) < (right as number);
}

function positionOf(value: Value, max: number): number {
  if (!(value instanceof Integer)) throw new TemplateFailure(`cannot index slice/array with type ${typeOf(value)}`);
  if (value.value < 0n || value.value > max) throw new TemplateFailure(`index out of range: ${value.value}`);
  return Number(value.value);
}

function index(item: Value, key: Value): Value {
  if (item instanceof Map || item instanceof LabelMap) {
    if (typeof key !== 'string') throw new TemplateFailure(`value has type ${typeOf(key)}; should be string`);
    return item.get(key) ?? null;
  }
  if (Array.isArray(item)) return item[positionOf(key, item.length - 1)];
  if (typeof item === 'string') return new Integer(Buffer.from(item)[positionOf(key, lengthOf(item)! - 1)]!, 'uint8');
  throw new TemplateFailure(basic(item) === null ? 'index of untyped nil' : `can't index item of type ${typeOf(item)}`);
}

function slice(item: Value, bounds: readonly Value[]): Value {
  if (typeof item !== 'string' && !Array.isArray(item))
    throw new TemplateFailure(`can't slice item of type ${typeOf(item)}`);
  if (typeof item === 'string' && bounds.length > 2) throw new TemplateFailure('cannot 3-index slice a string');
  const length = lengthOf(item)!;
  const [start = 0, end = length] = bounds.map((bound) => positionOf(bound, length));
  if (start > end) throw new TemplateFailure(`invalid slice index: ${start} > ${end}`);
  return typeof item === 'string' ? sliceBytes(item, start, end) : item.slice(start, end);
}

/** A space separates two values if neither is a text. */
const print = (values: readonly Value[]): string =>
  values
    .map(
      (value, i) => (i > 0 && typeof value !== 'string' && typeof values[i - 1] !== 'string' ? ' ' : '') + show(value),
    )
    .join('');

const entities: Readonly<Record<string, string>> = {
  '"': '&#34;',
  "'": '&#39;',
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '\0': '\ufffd',
};

const escapeScript = (text: string): string =>
  text.replace(/[\\'"<>&=]|[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/gu, (character) =>
    '\\\'"'.includes(character)
      ? `\\${character}`
      : `\\u${character.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')}`,
  );

/** The functions that every Go template has. */
export const builtIn: Readonly<Record<string, TemplateFunction>> = {
  // The executor stops evaluating the arguments of these two at the one that decides.
  and: define('aa*', (_, ...values: Value[]) => values.at(-1)),
  or: define('aa*', (_, ...values: Value[]) => values.at(-1)),
  not: define('a', (_, value: Value) => !isTrue(value)),
  eq: define('aa*', (_, first: Value, ...others: Value[]) => {
    if (others.length === 0) throw new TemplateFailure('missing argument for comparison');
    return others.some((other) => isEqual(first, other));
  }),
  ne: define('aa', (_, a: Value, b: Value) => !isEqual(a, b)),
  lt: define('aa', (_, a: Value, b: Value) => isLess(a, b)),
  le: define('aa', (_, a: Value, b: Value) => isLess(a, b) || isEqual(a, b)),
  gt: define('aa', (_, a: Value, b: Value) => !isLess(a, b) && !isEqual(a, b)),
  ge: define('aa', (_, a: Value, b: Value) => !isLess(a, b)),
  len: define('a', (_, value: Value) => {
    const length = lengthOf(value);
    if (length === undefined)
      throw new TemplateFailure(basic(value) === null ? 'len of nil pointer' : `len of type ${typeOf(value)}`);
    return new Integer(length);
  }),
  index: define('aa*', (_, item: Value, ...keys: Value[]) => keys.reduce(index, item)),
  slice: define('aa*', (_, item: Value, ...bounds: Value[]) => slice(item, bounds)),
  print: define('a*', (_, ...values: Value[]) => print(values)),
  println: define('a*', (_, ...values: Value[]) => `${values.map(show).join(' ')}\n`),
  printf: define('sa*', (context, format: string, ...values: Value[]) => printf(context, format, values)),
  html: define('a*', (_, ...values: Value[]) => print(values).replace(/["'&<>\0]/g, (sign) => entities[sign]!)),
  js: define('a*', (_, ...values: Value[]) => escapeScript(print(values))),
  urlquery: define('a*', (_, ...values: Value[]) => encodeQuery(print(values))),
};

/** The functions by name. */
export const templateFunctions: ReadonlyMap<string, TemplateFunction> = new Map(
  Object.entries({ ...builtIn, ...textFunctions, ...numberFunctions, ...timeFunctions }),
);
