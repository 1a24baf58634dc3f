// JSON objects as rows: one on each line, or in an array, or spread over several lines.
import type { Parsed, RecordParser, TextWindow } from './records.ts';

export type JsonRow = Readonly<Record<string, unknown>>;

/** JSON.parse would round some numbers. They become strings that begin with this noncharacter. */
const numberMark = '\ufdd0';
const mayHaveOtherNumber = /[:,[]\s*(?:-?\d+[.eE]|-?\d{16}|NaN|-?Infinity)/;
const stringsAndNumbers = /"[^"\\]*(?:\\.[^"\\]*)*"?|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?|NaN|-?Infinity/g;
const markNumber = (token: string) => (/^"|^-?\d{1,15}$/.test(token) ? token : `"${numberMark}${token}"`);

/** A number of a row as it was written. Undefined for other values. */
export function numberText(value: unknown): string | undefined {
  if (typeof value === 'number') return String(value);
  return typeof value === 'string' && /^\ufdd0[-\dNI][\w.+-]*$/.test(value) ? value.slice(1) : undefined;
}

/** A value of a row as a string. Objects and arrays are JSON, with the numbers as they were written. */
export function jsonText(value: unknown): string | undefined {
  if (value === null || value === undefined) return undefined;
  if (typeof value !== 'object') return numberText(value) ?? String(value);
  // DuckDB would round a long fraction, unless it is a string.
  const unmarked = (_: string, number: string) => (/\.\d/.test(number) && number.length > 20 ? `"${number}"` : number);
  return JSON.stringify(value).replace(/"\ufdd0([-\dNI][\w.+-]*)"/g, unmarked);
}

function parseObject(given: string): Parsed<JsonRow> {
  const text = given.trim();
  if (text === '') return { kind: 'blank', text };
  try {
    const row = JSON.parse(mayHaveOtherNumber.test(text) ? text.replace(stringsAndNumbers, markNumber) : text);
    return text.startsWith('{') ? { kind: 'row', row, text } : { kind: 'bad', text, reason: 'it is not a JSON object' };
  } catch {
    return { kind: 'bad', text, reason: 'it is not valid JSON' };
  }
}

function nextLine(window: TextWindow): Parsed<JsonRow> | undefined {
  const line = window.nextLine();
  return line && parseObject(line.text);
}

const between = /[\s,[\]]*/y;
const stringsAndBraces = /"[^"\\\n]*(?:\\.[^"\\\n]*)*"?|[{}]/g;
const otherValue = /"[^"\\\n]*(?:\\.[^"\\\n]*)*"|[^,\n{]+/y;

/** Finds the end of an object by counting its braces. */
function nextObject(window: TextWindow): Parsed<JsonRow> | undefined {
  const { raw, at } = window;
  const take = (end: number) => {
    const taken = raw.slice(at, end);
    window.at = end;
    window.line += taken.split('\n').length - 1;
    return window.decode(taken);
  };
  between.lastIndex = at;
  if (between.exec(raw)![0] !== '') return { kind: 'blank', text: take(between.lastIndex) };
  if (at === raw.length) return undefined;
  if (raw[at] !== '{') {
    otherValue.lastIndex = at;
    otherValue.test(raw);
    return otherValue.lastIndex < raw.length || window.isLast ? parseObject(take(otherValue.lastIndex)) : undefined;
  }
  stringsAndBraces.lastIndex = at;
  for (let depth = 0, token = stringsAndBraces.exec(raw); token; token = stringsAndBraces.exec(raw)) {
    if (token[0] === '{') depth++;
    if (token[0] === '}' && --depth === 0) return parseObject(take(stringsAndBraces.lastIndex));
  }
  return window.isLast ? parseObject(take(raw.length)) : undefined;
}

/** An array of objects, an object that goes on in the next line, or several objects on the first line. */
const notLines = /^\s*(?:\[\s*[{\]]|\{(?:[^\r\n]*[,{[])?[ \t]*[\r\n]\s*"|\{[^\r\n]*\}[ \t]*\{")/;

/** @param head the file's beginning, as a raw string */
export const jsonParser = (head: string): RecordParser<JsonRow> => (notLines.test(head) ? nextObject : nextLine);
