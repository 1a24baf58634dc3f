// Finds the ids of a trace and a span in the bytes of a line. An id has at least 16 hexadecimal digits, so the search
// tests every 16th byte, and reads a key only before a run of digits that has the length of an id.

/** The position of an id's hexadecimal digits. Its length is 0 if there is none. */
export interface IdDigits {
  start: number;
  length: number;
}

function byteSet(pattern: RegExp): Uint8Array {
  return Uint8Array.from({ length: 256 }, (_, byte) => Number(pattern.test(String.fromCharCode(byte))));
}

const hexDigits = byteSet(/[0-9a-f]/i);
const wordCharacters = byteSet(/\w/);
/** What may stand between a key, its separator and its value. JSON within a string has backslashes. */
const padding = byteSet(/[ \t"'\\]/);
const separators = byteSet(/[:=]/);
const joiners = byteSet(/[_. -]/);
const [zero, hyphen] = [0x30, 0x2d];
const [shortLength, longLength] = [16, 32];

function skipBack(bytes: Uint8Array, start: number, end: number, skipped: Uint8Array): number {
  let at = end;
  while (at > start && skipped[bytes[at - 1]!] === 1) at--;
  return at;
}

function digitsEnd(bytes: Uint8Array, start: number, end: number): number {
  let at = start;
  while (at < end && hexDigits[bytes[at]!] === 1) at++;
  return at;
}

/** Ignores case. `word` is in lower case. */
function endsWith(bytes: Uint8Array, start: number, end: number, word: string): boolean {
  const first = end - word.length;
  if (first < start) return false;
  for (let i = 0; i < word.length; i++) if ((bytes[first + i]! | 0x20) !== word.charCodeAt(i)) return false;
  return true;
}

/** Whether a key is like `trace`, `trace_id` or `otelTraceID`, and not like `parent_trace_id`. */
function isKeyOf(kind: 'trace' | 'span', bytes: Uint8Array, start: number, end: number): boolean {
  const kindEnd = endsWith(bytes, start, end, 'id') ? skipBack(bytes, start, end - 2, joiners) : end;
  if (!endsWith(bytes, start, kindEnd, kind)) return false;
  const kindStart = kindEnd - kind.length;
  return bytes[kindStart - 1] === 0x20 || !endsWith(bytes, start, skipBack(bytes, start, kindStart, joiners), 'parent');
}

/** Keeps the first id. One of only zeros means that there is none. */
function keep(id: IdDigits, bytes: Uint8Array, start: number, length: number): void {
  if (id.length > 0) return;
  let zeros = 0;
  while (zeros < length && bytes[start + zeros] === zero) zeros++;
  if (zeros === length) return;
  id.start = start;
  id.length = length;
}

/** The first trace id and span id since `clear`. A trace id has 32 digits, or 16 as in Zipkin and Jaeger. */
export class LineIds {
  readonly trace: IdDigits = { start: 0, length: 0 };
  readonly span: IdDigits = { start: 0, length: 0 };

  clear(): void {
    this.trace.length = 0;
    this.span.length = 0;
  }

  /** Takes an attribute's value if its key names an id. */
  addPair(bytes: Uint8Array, keyStart: number, keyEnd: number, start: number, end: number): void {
    const length = end - start;
    if (length !== shortLength && length !== longLength) {
      if (endsWith(bytes, keyStart, keyEnd, 'traceparent')) this.addLine(bytes, start, end);
    } else if (digitsEnd(bytes, start, end) === end) this.#addDigits(bytes, keyStart, keyEnd, start, length);
  }

  /** Takes the ids after keys such as `trace_id=` and `"spanId":`, or those of a W3C `traceparent`. */
  addLine(bytes: Uint8Array, start: number, end: number): void {
    let header = -1;
    for (let at = start + shortLength - 1; at < end; at += shortLength) {
      if (hexDigits[bytes[at]!] === 0) continue;
      const first = skipBack(bytes, start, at, hexDigits);
      at = digitsEnd(bytes, at, end);
      const length = at - first;
      if ((length !== shortLength && length !== longLength) || (at < end && wordCharacters[bytes[at]!] === 1)) continue;
      const valueStart = endsWith(bytes, start, first, '0x') ? first - 2 : first;
      const separator = skipBack(bytes, start, valueStart, padding) - 1;
      if (separator > start && separators[bytes[separator]!] === 1) {
        this.#addDigits(bytes, start, skipBack(bytes, start, separator, padding), first, length);
        if (this.trace.length > 0 && this.span.length > 0) return;
      } else if (header < 0 && length === longLength && isTraceparent(bytes, start, first, end)) header = first;
    }
    if (header < 0 || this.trace.length > 0) return;
    keep(this.trace, bytes, header, longLength);
    keep(this.span, bytes, header + longLength + 1, shortLength);
  }

  #addDigits(bytes: Uint8Array, keyStart: number, keyEnd: number, start: number, length: number): void {
    if (isKeyOf('trace', bytes, keyStart, keyEnd)) keep(this.trace, bytes, start, length);
    else if (length === shortLength && isKeyOf('span', bytes, keyStart, keyEnd)) keep(this.span, bytes, start, length);
  }
}

/** Whether the 32 digits at `trace` are part of `00-<trace>-<span>-<flags>`. */
function isTraceparent(bytes: Uint8Array, start: number, trace: number, end: number): boolean {
  const span = trace + longLength + 1;
  const spanEnd = span + shortLength;
  if (spanEnd + 3 > end || !endsWith(bytes, start, trace, '00-')) return false;
  return bytes[span - 1] === hyphen && digitsEnd(bytes, span, end) === spanEnd && bytes[spanEnd] === hyphen;
}
