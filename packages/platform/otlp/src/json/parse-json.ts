import { OtlpDecodeError } from '../errors.ts';
import { keepLongIntegers, mayHaveLongInteger, textEnd } from './long-integers.ts';

/**
 * A few bytes of JSON may become an object that takes a hundred bytes. Without this limit, one request of 60 MB could
 * take 1.6 GB and keep the process busy for eight seconds. A typical span has about 120 commas and opening brackets.
 */
const valuesMax = 2_000_000;
/** Each object of a sequence is parsed and converted on its own, which costs as much as many values. */
const documentsMax = 100_000;

/**
 * Parses JSON without rounding integers: `longIntegerOf` reads the long ones. @throws OtlpDecodeError for invalid JSON,
 * and if it has too many values
 */
export function parseJson(body: Uint8Array): unknown {
  return parseText(textOf(body), 'the body');
}

/** One of the JSON values of a body. */
export interface JsonDocument {
  readonly json: unknown;
  /** The line in which it begins. Absent if the body has only one value. */
  readonly line?: number;
}

/**
 * Like `parseJson`, for a body that may have several objects one after the other. They needn't be on lines of their
 * own, because `curl -d @file` removes the line breaks.
 */
export function parseJsonSequence(body: Uint8Array): JsonDocument[] {
  const text = textOf(body);
  try {
    return [{ json: parseText(text, 'the body') }];
  } catch (error) {
    const parts = splitValues(text);
    if (parts.length < 2) throw error;
    return parts.map(({ part, line }) => ({ json: parseText(part, `line ${line}`), line }));
  }
}

function textOf(body: Uint8Array): string {
  if (body.length > valuesMax) checkValues(body);
  return new TextDecoder().decode(body); // U+FFFD replaces what isn't valid UTF-8.
}

function parseText(text: string, what: string): unknown {
  try {
    return JSON.parse(mayHaveLongInteger(text) ? keepLongIntegers(text) : text);
  } catch (error) {
    throw new OtlpDecodeError(`${what} is not JSON: ${(error as Error).message}`);
  }
}

/** Splits a text after each outermost object. What follows the last one is a part too, unless it is white space. */
function splitValues(text: string): { part: string; line: number }[] {
  const parts: { part: string; line: number }[] = [];
  let [start, startLine, line, depth] = [-1, 1, 1, 0];
  for (let at = 0; at < text.length; at++) {
    const char = text[at]!;
    if (char === '\n') line++;
    if (start < 0 && char > ' ') [start, startLine] = [at, line];
    if (char === '"') at = textEnd(text, at);
    else if (char === '{' || char === '[') depth++;
    else if ((char === '}' || char === ']') && --depth === 0) {
      parts.push({ part: text.slice(start, at + 1), line: startLine });
      start = -1;
      if (parts.length > documentsMax)
        throw new OtlpDecodeError(
          `the body has more than ${documentsMax} JSON objects in sequence, which is the limit; send smaller requests`,
          'TOO_LARGE',
        );
    }
  }
  return start < 0 ? parts : [...parts, { part: text.slice(start), line: startLine }];
}

/** Counts commas and opening brackets, including those inside strings. */
function checkValues(body: Uint8Array): void {
  const [comma, bracket, brace] = [0x2c, 0x5b, 0x7b];
  let values = 0;
  for (let i = 0; i < body.length; i++) {
    const byte = body[i];
    if (byte === comma || byte === bracket || byte === brace) values++;
  }
  if (values > valuesMax)
    throw new OtlpDecodeError(
      `the JSON has more than ${valuesMax} values, which is the limit; send smaller requests, or protobuf`,
      'TOO_LARGE',
    );
}
