// Finds the level in the bytes of a line. It runs for every received line, so it creates strings only in rare cases.

import { type Level, levelNames, levelOfText, levelSpellings } from './level.ts';
import { Words } from './words.ts';

const [space, quote, colon, equals, backslash, esc] = [0x20, 0x22, 0x3a, 0x3d, 0x5c, 0x1b];
const [openBrace, closeBrace, openBracket, closeBracket] = [0x7b, 0x7d, 0x5b, 0x5d];

/** Keys of a JSON line count up to this depth. */
const depthMax = 2;

const jsonKeys = new Words(
  [...levelNames, 'log.level'].map((name) => [name, true] as const),
  false,
);
/** With their ranks. Of several keys, the one with the least counts. */
const logfmtKeys = new Words(
  ['level', 'log.level', 'severity', 'severitytext', 'lvl', 'severity_text'].map((name, rank) => [name, rank] as const),
  true,
);
const values = new Words(levelSpellings, true);

const plainWords = 'trace debug info warn warning error err critical fatal'
  .split(' ')
  .map((word) => [word, levelOfText(word)!] as const);
const wordsInText = new Words(plainWords, true);
/** The abbreviations of logrus and zerolog, which count only in colour. */
const abbreviations: Readonly<Record<string, Level>> = {
  ...({ trac: 'trace', debu: 'debug', erro: 'error', fata: 'fatal' } as const),
  ...({ trc: 'trace', dbg: 'debug', inf: 'info', wrn: 'warn', ftl: 'fatal' } as const),
};
const colouredWords = new Words<Level>([...plainWords, ...Object.entries(abbreviations)], true);

/**
 * The level of the line from `start` to `end`: that of klog's header, or of a key such as `level` in a JSON or logfmt
 * line, otherwise the first word that is a level.
 */
export function levelOfLine(bytes: Uint8Array, start: number, end: number): Level {
  return statedLevelOfLine(bytes, start, end) ?? firstLevelWord(bytes, skipSpace(bytes, start, end), end) ?? 'unknown';
}

/** As `levelOfLine`, but without a guess from the line's words. */
export function statedLevelOfLine(bytes: Uint8Array, start: number, end: number): Level | undefined {
  const first = skipSpace(bytes, start, end);
  if (bytes[first] === openBrace) return levelOfJson(bytes, first, end);
  return levelOfKlog(bytes, first, end) ?? levelOfLogfmt(bytes, first, end);
}

function skipSpace(bytes: Uint8Array, start: number, end: number): number {
  let at = start;
  while (at < end && bytes[at]! <= space && bytes[at] !== esc) at++;
  return at;
}

/** The position of the quote that closes the string whose content begins at `start`, or `end`. */
function stringEnd(bytes: Uint8Array, start: number, end: number): number {
  let at = start;
  while (at < end && bytes[at] !== quote) at += bytes[at] === backslash ? 2 : 1;
  return Math.min(at, end);
}

const isDigit = (byte: number): boolean => byte >= 0x30 && byte <= 0x39;

/** Up to 40 bytes as a string, for the rare checks. */
const excerpt = (bytes: Uint8Array, start: number, end: number): string =>
  String.fromCharCode(...bytes.subarray(start, Math.min(end, start + 40)));

/** The level that the value of a key names. A coloured value has ESC, which JSON writes as `\u001b`. */
export function levelOfValue(bytes: Uint8Array, start: number, end: number): Level | undefined {
  if (bytes[start] !== esc && bytes[start] !== backslash) return values.find(bytes, start, end);
  return levelOfText(excerpt(bytes, start, end).replace(/\\u001b|\\x1b/gi, '\x1b'));
}

const klogLevels: Readonly<Record<string, Level>> = { I: 'info', W: 'warn', E: 'error', F: 'fatal' };
const klogHeader = /^[IWEF]\d{4}(?:\d{4})? \d\d:\d\d:\d\d\.\d/;

/** The header of klog and glog, such as `E0102 15:04:05.123456`. */
function levelOfKlog(bytes: Uint8Array, start: number, end: number): Level | undefined {
  if (isDigit(bytes[start]!) || !isDigit(bytes[start + 1]!)) return undefined;
  const header = excerpt(bytes, start, Math.min(end, start + 20));
  return klogHeader.test(header) ? klogLevels[header[0]!] : undefined;
}

function levelOfJson(bytes: Uint8Array, start: number, end: number): Level | undefined {
  let depth = 0;
  for (let at = start; at < end; at++) {
    const byte = bytes[at];
    // Nothing in an array counts.
    if (byte === openBrace || byte === openBracket) depth += byte === openBrace ? 1 : depthMax;
    else if (byte === closeBrace || byte === closeBracket) depth -= byte === closeBrace ? 1 : depthMax;
    else if (byte === quote) {
      const key = at + 1;
      at = stringEnd(bytes, key, end);
      if (depth > depthMax || !jsonKeys.find(bytes, key, at)) continue;
      const separator = skipSpace(bytes, at + 1, end);
      const value = skipSpace(bytes, separator + 1, end);
      if (bytes[separator] !== colon || value >= end) continue;
      if (bytes[value] === quote) return levelOfValue(bytes, value + 1, stringEnd(bytes, value + 1, end));
      let numberEnd = value;
      while (numberEnd < end && isDigit(bytes[numberEnd]!)) numberEnd++;
      const level = values.find(bytes, value, numberEnd);
      if (level !== undefined) return level;
    }
  }
  return undefined;
}

function levelOfLogfmt(bytes: Uint8Array, start: number, end: number): Level | undefined {
  let level: Level | undefined;
  let rankOfLevel = Number.POSITIVE_INFINITY;
  for (let at = start; at < end && rankOfLevel > 0; at++) {
    const first = at;
    while (at < end && bytes[at] !== equals) at++;
    if (at === end) break;
    let key = at;
    while (key > first && bytes[key - 1]! > space) key--;
    const rank = logfmtKeys.find(bytes, key, at);
    const isQuoted = bytes[at + 1] === quote;
    const value = Math.min(end, at + (isQuoted ? 2 : 1));
    if (isQuoted) at = stringEnd(bytes, value, end);
    else while (at < end && (bytes[at]! > space || bytes[at] === esc)) at++;
    // In a sentence, `level=50` is rather a measurement than pino's level.
    if (rank === undefined || rank >= rankOfLevel || isDigit(bytes[value]!)) continue;
    level = levelOfValue(bytes, value, at);
    rankOfLevel = rank;
  }
  return level;
}

/**
 * The characters around a word, as Loki has them. A word in a path or a name, such as `/debug/vars` or `trace_id`, is no
 * level.
 */
const [endsWord, mayPrecedeWord] = [1, 2];
const separators = new Uint8Array(256);
for (const character of ')]}:,!') separators[character.charCodeAt(0)] = endsWord;
for (const character of ' \t\n\r[({"=\x1b') separators[character.charCodeAt(0)] = mayPrecedeWord;

function firstLevelWord(bytes: Uint8Array, start: number, end: number): Level | undefined {
  let mayBeLevel = true;
  let words = wordsInText;
  for (let at = start; at < end; at++) {
    const word = at;
    while (at < end && separators[bytes[at]!] === 0) at++;
    const level = mayBeLevel && at - word >= 3 ? words.find(bytes, word, at) : undefined;
    if (level !== undefined && !isUrlParameter(bytes, start, word) && !isOtherKey(level, bytes, word, at, end))
      return level;
    mayBeLevel = at < end && separators[bytes[at]!] === mayPrecedeWord;
    words = bytes[at] === esc ? colouredWords : wordsInText;
    // A colour, such as `ESC[1;31m`, ends with a letter.
    if (bytes[at] === esc) for (at += 2; at < end && bytes[at]! < 0x40; ) at++;
  }
  return undefined;
}

/** Whether a word is the value of a parameter in a URL, as in `GET /logs?level=error`. */
const isUrlParameter = (bytes: Uint8Array, start: number, word: number): boolean =>
  bytes[word - 1] === equals && /[?&][^\s"]*$/.test(excerpt(bytes, Math.max(start, word - 40), word));

const afterKey = /^(?:"\s*:\s*|=)/;
const noValue = /^(?:null|nil|<nil>|none|undefined|false|0|""|\[\]|\{\}|"(?:null|nil|<nil>|none)")?(?:[\s,}]|$)/i;
/** As Node's `console.log` and Go's `%v` write it. */
const noValueInText = /^: ?(?:null|nil|<nil>|undefined)\s*(?:[,}]|$)/;

/**
 * Whether a level word is a key that says nothing about the line: `"debug":true`, `"error":null`, `err=<nil>`. An `error`
 * with a value is a level.
 */
function isOtherKey(level: Level, bytes: Uint8Array, word: number, wordEnd: number, end: number): boolean {
  if (bytes[wordEnd] !== quote && bytes[wordEnd] !== equals && bytes[wordEnd] !== colon) return false;
  const following = excerpt(bytes, wordEnd, end);
  const separator = afterKey.exec(following)?.[0];
  if (separator !== undefined) return level !== 'error' || noValue.test(following.slice(separator.length));
  // `ERROR: null` is the level and the message of a line.
  const isLowerCase = bytes[word]! >= 0x61;
  return isLowerCase && noValueInText.test(following);
}
