// Finds the level in the bytes of a line. It runs for every pushed line, so it creates no strings.

import { type Level, levelNames, levelOfText } from './level.ts';
import { Words } from './words.ts';

const [space, quote, colon, equals, backslash] = [0x20, 0x22, 0x3a, 0x3d, 0x5c];
const [openBrace, closeBrace, openBracket, closeBracket] = [0x7b, 0x7d, 0x5b, 0x5d];

/** Keys of a JSON line count up to this depth. */
const depthMax = 2;

const levelWords = (words: string) =>
  new Words(
    words.split(' ').map((word) => [word, levelOfText(word)!] as const),
    true,
  );

const jsonKeys = new Words(
  [...levelNames, 'log.level'].map((name) => [name, true] as const),
  false,
);
/** With their ranks. Of several keys, the one with the least counts. */
const logfmtKeys = new Words(
  ['level', 'log.level', 'severity', 'severitytext', 'lvl', 'severity_text'].map((name, rank) => [name, rank] as const),
  true,
);
const values = levelWords('trace trc debug dbg info inf information warn wrn warning error err critical fatal');
const wordsInText = levelWords('trace debug info warn warning error err critical fatal');

/**
 * The level of the line from `start` to `end`: that of a key such as `level` in a JSON or logfmt line, otherwise the
 * first word that is a level.
 */
export function levelOfLine(bytes: Uint8Array, start: number, end: number): Level {
  let first = start;
  while (first < end && bytes[first]! <= space) first++;
  const named = bytes[first] === openBrace ? levelOfJson(bytes, first, end) : levelOfLogfmt(bytes, first, end);
  return named ?? firstLevelWord(bytes, first, end) ?? 'unknown';
}

/** The position of the quote that closes the string whose content begins at `start`, or `end`. */
function stringEnd(bytes: Uint8Array, start: number, end: number): number {
  let at = start;
  while (at < end && bytes[at] !== quote) at += bytes[at] === backslash ? 2 : 1;
  return Math.min(at, end);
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
      let value = at + 1;
      while (value < end && bytes[value]! <= space) value++;
      if (bytes[value++] !== colon) continue;
      while (value < end && bytes[value]! <= space) value++;
      if (value < end && bytes[value] === quote) return values.find(bytes, value + 1, stringEnd(bytes, value + 1, end));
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
    else while (at < end && bytes[at]! > space) at++;
    if (rank === undefined || rank >= rankOfLevel) continue;
    level = values.find(bytes, value, at);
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
for (const character of ' \t\n\r[({"=') separators[character.charCodeAt(0)] = mayPrecedeWord;

function firstLevelWord(bytes: Uint8Array, start: number, end: number): Level | undefined {
  let mayBeLevel = true;
  for (let at = start; at < end; at++) {
    const word = at;
    while (at < end && separators[bytes[at]!] === 0) at++;
    const level = mayBeLevel && at - word >= 3 ? wordsInText.find(bytes, word, at) : undefined;
    if (level !== undefined) return level;
    mayBeLevel = at < end && separators[bytes[at]!] === mayPrecedeWord;
  }
  return undefined;
}
