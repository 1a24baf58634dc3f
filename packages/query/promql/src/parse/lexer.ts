// Splits a query into tokens. See https://prometheus.io/docs/prometheus/latest/querying/basics/#literals.
import { QueryError } from '@signaldb/query-kit/errors';
import { positionIn, quote } from '../errors.ts';

/** A token. Keywords are words, because most of them can also be names. */
export interface Token {
  readonly kind: 'word' | 'number' | 'string' | 'symbol' | 'end';
  /** The text as written. For a string, it is the value, without quotes and escapes. */
  readonly text: string;
  /** The value of a number. A duration is a number of seconds. */
  readonly value: number;
  readonly start: number;
}

/** Creates the error for a fault at an offset in a query. */
export const parseError = (query: string, offset: number, reason: string): QueryError =>
  new QueryError('BAD_QUERY', `${positionIn(query, offset)}: parse error: ${reason}`);

const space = /[ \t\r\n]+|#[^\r\n]*/y;
const symbol = /==|!=|=~|!~|<=|>=|<\/|>\/|[-+*/%^=<>(){}[\],@:]/y;
const metricName = /[a-zA-Z_:][\w:]*/y;
const labelName = /[a-zA-Z_]\w*/y;
const numeric = /0x\w*|(?:\d|\.\d)(?:e[-+]|[\w.])*/iy;

const digits = String.raw`\d+(?:_\d+)*`;
const decimal = new RegExp(String.raw`^(?:${digits}(?:\.(?:${digits})?)?|\.${digits})(?:e[-+]?${digits})?$`, 'i');
const duration = /^(?:(\d+)y)?(?:(\d+)w)?(?:(\d+)d)?(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?(?:(\d+)ms)?$/;
/** The length of each of the units `y w d h m s ms`. */
export const unitsMs = [365 * 86_400_000, 7 * 86_400_000, 86_400_000, 3_600_000, 60_000, 1000, 1];

/** The longest duration, about 292 years. Prometheus counts nanoseconds in 64 bits. */
export const durationMsMax = 2 ** 63 / 1e6;

/** Returns the milliseconds of a duration such as `1m30s`, or `undefined` if the text isn't a duration. */
export function parseDuration(text: string): number | undefined {
  const match = text === '' ? null : duration.exec(text);
  if (!match) return undefined;
  const ms = unitsMs.reduce((sum, unitMs, i) => sum + Number(match[i + 1] ?? 0) * unitMs, 0);
  return ms <= durationMsMax ? ms : undefined;
}

function numberOf(text: string): number | undefined {
  const plain = text.replaceAll('_', '');
  if (/^0x(?:_?[\da-f])+$/i.test(text)) return Number(plain);
  if (/^0(?:_?[0-7])+$/.test(text)) return Number.parseInt(plain, 8);
  if (decimal.test(text)) return Number.isFinite(Number(plain)) ? Number(plain) : undefined;
  const ms = parseDuration(text);
  return ms === undefined ? undefined : ms / 1000;
}

const escapes = /((?:\\x[\da-fA-F]{2}|\\[0-3][0-7]{2})+)|\\(?:u([\da-fA-F]{4})|U([\da-fA-F]{8})|(.))/gs;
const controls: Record<string, string> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };
const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Decodes escapes such as `\xc3\251`. If they aren't UTF-8, they become lone surrogates, which no stored label has. */
function decodeBytes(text: string): string {
  const codes = text.slice(1).split('\\');
  const bytes = codes.map((code) => Number(code.startsWith('x') ? `0${code}` : `0o${code}`));
  try {
    return utf8.decode(Uint8Array.from(bytes));
  } catch {
    return bytes.map((byte) => String.fromCharCode(byte < 0x80 ? byte : 0xdc00 + byte)).join('');
  }
}

function readString(query: string, start: number): { value: string; end: number } {
  const mark = query[start]!;
  const isRaw = mark === '`';
  let end = start + 1;
  while (query[end] !== mark) {
    if (end >= query.length || (query[end] === '\n' && !isRaw))
      throw parseError(query, start, `unterminated string; close it with ${mark}`);
    end += query[end] === '\\' && !isRaw ? 2 : 1;
  }
  const body = query.slice(start + 1, end);
  if (isRaw) return { value: body, end: end + 1 };
  const value = body.replace(escapes, (all, bytes, short, long, letter, offset) => {
    if (bytes) return decodeBytes(bytes);
    if (letter === mark || letter === '\\') return letter;
    if (letter in controls) return controls[letter]!;
    const code = Number.parseInt(short ?? long, 16);
    if (code < 0xd800 || (code > 0xdfff && code <= 0x10ffff)) return String.fromCodePoint(code);
    throw parseError(query, start + 1 + offset, `invalid escape sequence ${all}; write a backslash as \\\\`);
  });
  return { value, end: end + 1 };
}

/**
 * Returns the tokens of a query. The last one has the kind `end`.
 * @throws QueryError
 */
export function tokenize(query: string): Token[] {
  const tokens: Token[] = [];
  let start = 0;
  // A colon belongs to a metric name, except between brackets or braces.
  let isEnclosed = false;
  const read = (pattern: RegExp): string | undefined => {
    pattern.lastIndex = start;
    return pattern.exec(query)?.[0];
  };
  const add = (kind: Token['kind'], text: string, value = 0): void => {
    tokens.push({ kind, text, value, start });
    start += text.length;
  };
  while (start < query.length) {
    const skipped = read(space);
    if (skipped) {
      start += skipped.length;
      continue;
    }
    if ('"\'`'.includes(query[start]!)) {
      const { value, end } = readString(query, start);
      add('string', value);
      start = end;
      continue;
    }
    const word = read(isEnclosed ? labelName : metricName);
    const number = read(numeric);
    const sign = read(symbol);
    if (word) add('word', word);
    else if (number) {
      const value = numberOf(number);
      if (value === undefined) throw parseError(query, start, `invalid number or duration ${quote(number)}`);
      add('number', number, value);
    } else if (sign) {
      if ('[]{}'.includes(sign)) isEnclosed = sign === '[' || sign === '{';
      add('symbol', sign);
    } else {
      throw parseError(query, start, `unexpected character ${quote(String.fromCodePoint(query.codePointAt(start)!))}`);
    }
  }
  add('end', '');
  return tokens;
}
