// Finds the ids of a trace and a span in the bytes of a line. An id has at least 16 hexadecimal digits, so the search
// tests every 16th byte, and reads a key only before a run of digits that has the length of an id.

import { Nesting } from './nesting.ts';
import { byteSet, Words } from './words.ts';

/** The position of an id's hexadecimal digits. Its length is 0 if there is none. */
export interface IdDigits {
  start: number;
  length: number;
}

const hexDigits = byteSet(/[0-9a-f]/i);
const wordCharacters = byteSet(/\w/);
/** What may stand between a key, its separator and its value. JSON within a string has backslashes. */
const padding = byteSet(/[ \t"'\\]/);
const separators = byteSet(/[:=]/);
const joiners = byteSet(/[_. -]/);
const keyCharacters = byteSet(/[\w.@-]/);
const colourParameters = byteSet(/[[\d;]/);
const [esc, colourEnd] = [0x1b, 0x6d];
const zeros = byteSet(/0/);
const [hyphen, comma, colon] = [0x2d, 0x2c, 0x3a];
const [openBracket, closeBracket, openBrace] = [0x5b, 0x5d, 0x7b];
const [shortLength, longLength] = [16, 32];

function skipBack(bytes: Uint8Array, start: number, end: number, skipped: Uint8Array): number {
  let at = end;
  while (at > start && skipped[bytes[at - 1]!] === 1) at--;
  return at;
}

/** The start of a colour such as `ESC[0m` that ends at `end`, or else `end`. */
function skipColour(bytes: Uint8Array, start: number, end: number): number {
  if (bytes[end - 1] !== colourEnd) return end;
  const at = skipBack(bytes, start, end - 1, colourParameters) - 1;
  return at >= start && bytes[at] === esc ? at : end;
}

function digitsEnd(bytes: Uint8Array, start: number, end: number): number {
  let at = start;
  while (at < end && hexDigits[bytes[at]!] === 1) at++;
  return at;
}

/** Ignores case. */
function endsWith(bytes: Uint8Array, start: number, end: number, word: string): boolean {
  const first = end - word.length;
  if (first < start) return false;
  for (let i = 0; i < word.length; i++) if ((bytes[first + i]! | 0x20) !== (word.charCodeAt(i) | 0x20)) return false;
  return true;
}

/** How an id is marked, from the most certain on: `trace_id`, `trace`, a `traceparent`, `producer_trace_id`. */
const [exactKey, bareKey, traceparent, similarKey, noKey] = [0, 1, 2, 3, 4];

/** What libraries put before the keys of a line's own ids. */
const ownPrefixes = new Words(
  ['_', '@', 'otel', 'otel.', 'otel_', 'dd.', 'mdc.', 'x-b3-'].map((prefix) => [prefix, true] as const),
  true,
);
const serilogKeys = { trace: '@tr', span: '@sp' };

/** The rank of the key that ends at `end`. One like `parent_trace_id` has `noKey`. */
function rankOfKey(kind: 'trace' | 'span', bytes: Uint8Array, start: number, end: number): number {
  const kindEnd = endsWith(bytes, start, end, 'id') ? skipBack(bytes, start, end - 2, joiners) : end;
  if (!endsWith(bytes, start, kindEnd, kind)) return endsWith(bytes, start, end, serilogKeys[kind]) ? exactKey : noKey;
  const kindStart = kindEnd - kind.length;
  const keyStart = skipBack(bytes, start, kindStart, keyCharacters);
  const isWholeKey = keyStart === kindStart || skipColour(bytes, start, kindStart) < kindStart;
  if (isWholeKey || ownPrefixes.find(bytes, keyStart, kindStart)) return kindEnd < end ? exactKey : bareKey;
  return endsWith(bytes, start, skipBack(bytes, start, kindStart, joiners), 'parent') ? noKey : similarKey;
}

/** The best id so far. Its depth in a line is measured only if there is a second one. */
class Candidate implements IdDigits {
  start = 0;
  length = 0;
  rank = noKey;
  depth = 0;
  /** The start of its line, or -1 if `depth` is final. */
  line = -1;
  separator = 0;
}

/**
 * The ids of a record's own trace and span, among all since `clear`, which must be in the same bytes. The most exact key
 * wins, then the least nested, then the first. A trace id has 32 digits, or 16 as in Zipkin and Jaeger.
 */
export class LineIds {
  readonly trace = new Candidate();
  readonly span = new Candidate();
  /** The id that is being added. */
  readonly #next = new Candidate();
  readonly #nesting = new Nesting();
  #hasSeveralTraces = false;

  clear(): void {
    this.trace.length = 0;
    this.span.length = 0;
    this.#hasSeveralTraces = false;
    this.#nesting.clear();
  }

  /** Whether the span belongs to the trace, and not to another one that the record mentions. */
  isSpanOfTrace(bytes: Uint8Array): boolean {
    const { trace, span } = this;
    if (span.length === 0 || (span.rank === similarKey && trace.rank !== similarKey)) return false;
    if (!this.#hasSeveralTraces) return true;
    return span.rank <= Math.max(trace.rank, bareKey) && this.#depthOf(span, bytes) <= this.#depthOf(trace, bytes);
  }

  /** Takes a value if its key names an id. @param depth 0 for an attribute, otherwise its depth in the body */
  addPair(bytes: Uint8Array, keyStart: number, keyEnd: number, start: number, end: number, depth = 0): void {
    const length = end - start;
    if (length !== shortLength && length !== longLength) {
      if (endsWith(bytes, keyStart, keyEnd, 'traceparent')) this.addLine(bytes, start, end, depth);
    } else if (digitsEnd(bytes, start, end) === end) {
      this.#locate(depth, -1, 0);
      this.#addDigits(bytes, keyStart, keyEnd, start, length, false);
    }
  }

  /** Takes the ids after keys such as `trace_id=` and `"spanId":`, and those of a W3C `traceparent` or of Spring. */
  addLine(bytes: Uint8Array, start: number, end: number, depth = 0): void {
    for (let at = start + shortLength - 1; at < end; at += shortLength) {
      if (hexDigits[bytes[at]!] === 0) continue;
      const first = skipBack(bytes, start, at, hexDigits);
      at = digitsEnd(bytes, at, end);
      const length = at - first;
      if ((length !== shortLength && length !== longLength) || (at < end && wordCharacters[bytes[at]!] === 1)) continue;
      const valueStart = endsWith(bytes, start, first, '0x') ? first - 2 : skipColour(bytes, start, first);
      const separator = skipBack(bytes, start, valueStart, padding) - 1;
      if (separator > start && separators[bytes[separator]!] === 1) {
        const outer = separatorOfObject(bytes, start, separator);
        this.#locate(depth, start, outer);
        const keyEnd = skipColour(bytes, start, skipBack(bytes, start, outer, padding));
        this.#addDigits(bytes, start, keyEnd, first, length, outer < separator);
      } else {
        const rank = rankOfPair(bytes, start, first, at, end);
        this.#locate(depth, start, first);
        this.#offer(this.trace, rank, bytes, first, length);
        this.#offer(this.span, rank, bytes, at + 1, shortLength);
      }
    }
  }

  #locate(depth: number, line: number, separator: number): void {
    this.#next.depth = depth;
    this.#next.line = line;
    this.#next.separator = separator;
  }

  #addDigits(
    bytes: Uint8Array,
    keyStart: number,
    keyEnd: number,
    start: number,
    length: number,
    isObject: boolean,
  ): void {
    let rank = rankOfKey('trace', bytes, keyStart, keyEnd);
    const isSpan = rank === noKey && length === shortLength;
    if (isSpan) rank = rankOfKey('span', bytes, keyStart, keyEnd);
    this.#offer(isSpan ? this.span : this.trace, isObject && rank === bareKey ? exactKey : rank, bytes, start, length);
  }

  /** An id of only zeros means that there is none. */
  #offer(best: Candidate, rank: number, bytes: Uint8Array, start: number, length: number): void {
    if (rank === noKey || skipBack(bytes, start, start + length, zeros) === start) return;
    const next = this.#next;
    if (best.length > 0) {
      if (best === this.trace && !hasDigits(best, bytes, start, length)) this.#hasSeveralTraces = true;
      if (rank > best.rank) return;
      if (rank === best.rank) {
        const depth = this.#depthOf(best, bytes);
        if (depth === 0 || depth <= this.#depthOf(next, bytes)) return;
      }
    }
    best.start = start;
    best.length = length;
    best.rank = rank;
    best.depth = next.depth;
    best.line = next.line;
    best.separator = next.separator;
  }

  #depthOf(id: Candidate, bytes: Uint8Array): number {
    if (id.line >= 0) id.depth += this.#nesting.depthAt(bytes, id.line, id.separator);
    id.line = -1;
    return id.depth;
  }
}

function hasDigits(id: IdDigits, bytes: Uint8Array, start: number, length: number): boolean {
  for (let i = 0; i < length; i++) if (bytes[id.start + i] !== bytes[start + i]) return false;
  return id.length === length;
}

/** For the second colon of `"trace":{"id":`, returns the first. Any other separator is returned as it is. */
function separatorOfObject(bytes: Uint8Array, start: number, separator: number): number {
  const keyEnd = skipBack(bytes, start, separator, padding);
  const brace = skipBack(bytes, start, keyEnd - 2, padding) - 1;
  if (brace <= start || bytes[brace] !== openBrace || !endsWith(bytes, start, keyEnd, 'id')) return separator;
  const outer = skipBack(bytes, start, brace, padding) - 1;
  return outer > start && bytes[outer] === colon ? outer : separator;
}

/** The rank of a trace id in `00-<trace>-<span>-<flags>`, or in Spring's `[<trace>-<span>]` and `[app,<trace>,<span>]`. */
function rankOfPair(bytes: Uint8Array, start: number, trace: number, traceEnd: number, end: number): number {
  const spanEnd = traceEnd + 1 + shortLength;
  if (trace === start || spanEnd >= end || digitsEnd(bytes, traceEnd + 1, end) !== spanEnd) return noKey;
  const before = bytes[trace - 1];
  const between = bytes[traceEnd];
  const after = bytes[spanEnd];
  if (after === closeBracket && before === openBracket && between === hyphen) return exactKey;
  // After a third id, these two are only the end of a list.
  if (after === closeBracket && before === comma && between === comma)
    return trace - skipBack(bytes, start, trace - 1, hexDigits) > shortLength ? noKey : exactKey;
  const hasHyphens = between === hyphen && after === hyphen && endsWith(bytes, start, trace, '00-');
  return hasHyphens && traceEnd - trace === longLength && spanEnd + 3 <= end ? traceparent : noKey;
}
