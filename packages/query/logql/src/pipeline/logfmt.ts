// The parser `logfmt`, for lines such as `level=info msg="cart saved" cached`.
import type { Stage } from '../ast.ts';
import { unescapeJson } from './json-reader.ts';
import type { Line, Step } from './line.ts';

const SPACE = 0x20;
const QUOTE = 0x22;
const EQUALS = 0x3d;
const BACKSLASH = 0x5c;

/** For each byte, whether it ends a key or a value without quotes. */
const delimiters = Uint8Array.from({ length: 256 }, (_, byte) =>
  Number(byte <= SPACE || byte === QUOTE || byte === EQUALS),
);

/** Steps through the pairs of a line. The fields describe the current one. */
class PairReader {
  keyStart = 0;
  keyEnd = 0;
  start = 0;
  end = 0;
  /** The value, if it had escapes. */
  unescaped: string | undefined;
  /** Why the current pair is invalid. */
  #fault: string | undefined;
  #faultAt = 0;
  at = 0;
  readonly #line: Line;

  constructor(line: Line) {
    this.#line = line;
  }

  /** Goes to the next valid pair. Returns false at the end of the line or, if `strict`, with an error at an invalid pair. */
  next(strict: boolean): boolean {
    while (this.#read()) {
      if (this.#fault === undefined) return true;
      if (!strict) continue;
      const position = this.#faultAt - this.#line.start + 1;
      this.#line.failParser('LogfmtParserErr', `logfmt syntax error at pos ${position} : ${this.#fault}`);
      break;
    }
    return false;
  }

  #read(): boolean {
    const { bytes, end } = this.#line;
    let { at } = this;
    while (at < end && bytes[at]! <= SPACE) at++;
    if (at >= end) return false;
    this.#fault = this.unescaped = undefined;
    this.keyStart = at;
    let bits = 0;
    while (at < end && delimiters[bytes[at]!] === 0) bits |= bytes[at++]!;
    this.keyEnd = this.start = this.end = this.at = at;
    if (at < end && (bytes[at] === QUOTE || at === this.keyStart)) return this.#unexpected(at);
    if (bits >= 0x80 && this.#line.slice(this.keyStart, at).includes('\ufffd')) return this.#skip(at, 'invalid key');
    if (at === end || bytes[at] !== EQUALS) return true;
    if (++at < end && bytes[at] === QUOTE) return this.#quoted(at + 1);
    this.start = at;
    while (at < end && delimiters[bytes[at]!] === 0) at++;
    this.end = this.at = at;
    return at < end && bytes[at]! > SPACE ? this.#unexpected(at) : true;
  }

  #quoted(start: number): true {
    const { bytes, end } = this.#line;
    let hasEscapes = false;
    let at = start;
    for (; at < end && bytes[at] !== QUOTE; at++) {
      if (bytes[at] !== BACKSLASH) continue;
      hasEscapes = true;
      at++;
    }
    if (at >= end) return this.#fail(end, 'unterminated quoted value');
    this.start = start;
    this.end = at;
    this.at = at + 1;
    if (!hasEscapes) return true;
    const text = bytes.toString('utf8', start, at);
    this.unescaped = /[^ -\uffff]/.test(text)
      ? undefined
      : unescapeJson(text.replace(/\\./g, (pair) => (pair === "\\'" ? "'" : pair)));
    return this.unescaped === undefined ? this.#fail(at + 1, 'invalid quoted value') : true;
  }

  #fail(at: number, fault: string): true {
    this.#fault = fault;
    this.#faultAt = this.at = at;
    return true;
  }

  #skip(at: number, fault: string): true {
    const { bytes, end } = this.#line;
    this.#fail(at, fault);
    while (this.at < end && bytes[this.at]! > SPACE) this.at++;
    return true;
  }

  #unexpected(at: number): true {
    return this.#skip(at, this.#line.bytes[at] === QUOTE ? "unexpected '\"'" : "unexpected '='");
  }

  value(): string {
    return this.unescaped ?? this.#line.slice(this.start, this.end);
  }
}

type Options = Extract<Stage, { type: 'logfmt' }>;

/** `| logfmt`. Invalid pairs are skipped. With `strict`, the first one is an error and ends the line. */
export function logfmtStep(line: Line, { strict, keepEmpty }: Pick<Options, 'strict' | 'keepEmpty'>): Step {
  const reader = new PairReader(line);
  // Without `strict` there is no error to wait for.
  const neverFound = !strict && line.error.isAwaited ? 1 : 0;
  return () => {
    reader.at = line.start;
    while (line.missing > neverFound && reader.next(strict)) {
      if (!line.mayWant(false, reader.keyStart, reader.keyEnd)) continue;
      const { label } = line.keyAt(undefined, reader.keyStart, reader.keyEnd);
      const target = label && line.target(label);
      if (!target || (!keepEmpty && reader.start === reader.end)) continue;
      const value = reader.value();
      line.set(target, value.includes('\ufffd') ? value.replaceAll('\ufffd', ' ') : value);
    }
    return true;
  };
}

/** `| logfmt a, b="c"`. It replaces parsed labels, and the last of equal keys counts. A missing key gives an empty label. */
export function logfmtKeysStep(line: Line, { strict, extractions }: Options): Step {
  const reader = new PairReader(line);
  const keyOfName = new Map(extractions.map(({ name, path }) => [name, path[0]]));
  const fields = Array.from(keyOfName, ([name, key]) => ({ label: line.pin(name), key, isFound: false }));
  const keys = new Set(keyOfName.values());
  return () => {
    reader.at = line.start;
    while (line.missing > 0 && reader.next(strict)) {
      const { name } = line.keyAt(undefined, reader.keyStart, reader.keyEnd);
      for (const field of fields) {
        // As in Loki, a key with the name of the label counts too, unless it was chosen for another one.
        if (field.key !== name && (field.label.name !== name || keys.has(name))) continue;
        const value = reader.value();
        const target = line.renamed(field.label);
        if (target === field.label || !target.isExtracted) line.set(target, value.includes('\ufffd') ? '' : value);
        field.isFound = true;
      }
    }
    for (const field of fields) {
      if (!field.isFound && line.renamed(field.label) === field.label) line.set(field.label, '');
      field.isFound = false;
    }
    return true;
  };
}
