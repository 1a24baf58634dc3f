// The fields within a line: the members of its JSON objects, and its `key=value` pairs. Other text may stand between them.
// assembly/fields.ts has to divide a line in the same way.

const [SPACE, QUOTE, COMMA, COLON, EQUALS, BACKSLASH] = [0x20, 0x22, 0x2c, 0x3a, 0x3d, 0x5c];
const [OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] = [0x5b, 0x5d, 0x7b, 0x7d];
const depthMax = 64;

/** If a label has the name of a field within the line, that field is reached with this suffix, as after Loki's parsers. */
export const shadowedSuffix = '_extracted';

/** The label that stands for a field. An OTLP attribute of this name becomes the same label. */
export function labelOfField(name: string): string {
  const label = /^\w*$/.test(name) ? name : name.replace(/[^a-zA-Z0-9]+/g, '_');
  return /^\d/.test(label) ? `key_${label}` : label;
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: a terminal's commands begin with the escape character
const terminalCommand = /\x1b\[[\d;?]*[a-zA-Z]/g;

/** Removes a terminal's colour codes. */
export const withoutColors = (text: string): string =>
  text.includes('\x1b') ? text.replace(terminalCommand, '') : text;

const escapes = new Map([...'bfnrt"\\/'].map((letter, i) => [letter, '\b\f\n\r\t"\\/'[i]!]));

/** A string without JSON's escapes and without colours. Invalid escapes stay. */
export function readable(text: string): string {
  if (!text.includes('\\')) return withoutColors(text);
  const unescaped = text.replace(/\\(?:u([\da-fA-F]{4})|(.))/g, (all, code: string | undefined, letter: string) =>
    code ? String.fromCharCode(Number.parseInt(code, 16)) : (escapes.get(letter) ?? all),
  );
  return withoutColors(unescaped).toWellFormed();
}

/** A key begins its word, or follows a bracket as in `Order(id=7)`. */
const pairKey = /(?:^|[([{])([\p{L}\d_@][\p{L}\d_@./-]*)$/u;

/** In a sentence such as `saved (user=7, items=3)`, the punctuation isn't a part of the values. */
const bareValue = (text: string): string =>
  text.replace(/[([{]/.test(text) ? /(?<=.)[,;]$/ : /(?<=.)(?:[)\]}][,;]?|[,;])$/, '');

/** Reads one line. Faulty JSON, such as a line that was cut, has the members before its fault. */
class FieldReader {
  readonly names: string[] = [];
  readonly values: string[] = [];
  readonly #text: string;
  readonly #wanted: string | undefined;
  #at = 0;

  /** With `wanted`, it finds only the values of that name, also within arrays. */
  constructor(text: string, wanted?: string) {
    this.#text = withoutColors(text);
    this.#wanted = wanted;
  }

  read(): this {
    for (let first = this.#peek(); this.#at < this.#text.length; first = this.#peek()) {
      if (first !== OPEN_OBJECT || !this.#beginsObject()) this.#pair();
      else if (!this.#members('', 0)) break;
    }
    return this;
  }

  /** Skips spaces, and returns the next character, or NaN. */
  #peek(): number {
    while (this.#at < this.#text.length && this.#text.charCodeAt(this.#at) <= SPACE) this.#at++;
    return this.#at < this.#text.length ? this.#text.charCodeAt(this.#at) : Number.NaN;
  }

  #take(code: number): boolean {
    if (this.#peek() !== code) return false;
    this.#at++;
    return true;
  }

  #beginsObject(): boolean {
    const start = this.#at++;
    const next = this.#peek();
    this.#at = start;
    return next === QUOTE || next === CLOSE_OBJECT;
  }

  /** Moves to the next space, or to one of these characters. */
  #skipTo(a = SPACE, b = a, c = a): void {
    const text = this.#text;
    let at = this.#at;
    for (; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (code <= SPACE || code === a || code === b || code === c) break;
    }
    this.#at = at;
  }

  /** Moves from an opening quote to behind the closing one. Returns whether there is one. */
  #skipString(): boolean {
    const text = this.#text;
    for (let at = text.indexOf('"', this.#at + 1); at >= 0; at = text.indexOf('"', at + 1)) {
      let escaped = at;
      while (text.charCodeAt(escaped - 1) === BACKSLASH) escaped--;
      this.#at = at + 1;
      if ((at - escaped) % 2 === 0) return true;
    }
    this.#at = text.length;
    return false;
  }

  #add(name: string, value: string, position = this.values.length): void {
    if (value === '') return;
    this.names.push(name);
    this.values.splice(position, 0, value);
  }

  #pair(): void {
    const [text, wanted, start] = [this.#text, this.#wanted, this.#at];
    this.#skipTo(EQUALS, QUOTE);
    const keyEnd = this.#at;
    const hasValue = keyEnd > start && text[keyEnd] === '=';
    if (hasValue) this.#at++;
    const isQuoted = hasValue && text[this.#at] === '"';
    if (!isQuoted) this.#skipTo();
    else if (!this.#skipString()) return;
    if (!hasValue || (wanted !== undefined && !text.endsWith(wanted, keyEnd))) return;
    const name = pairKey.exec(text.slice(start, keyEnd))?.[1];
    if (name === undefined || name !== (wanted ?? name)) return;
    const value = text.slice(keyEnd + 1, this.#at);
    this.#add(name, isQuoted ? readable(value.slice(1, -1)) : bareValue(value));
  }

  /** These three return false at a fault. Without a prefix or a name, they only skip. */
  #members(prefix: string | undefined, depth: number): boolean {
    this.#at++;
    while (this.#peek() === QUOTE) {
      const start = this.#at + 1;
      if (!this.#skipString()) return false;
      const name = prefix === undefined ? undefined : prefix + readable(this.#text.slice(start, this.#at - 1));
      const isUsed = name !== undefined && (this.#wanted?.startsWith(name) ?? true);
      if (!this.#take(COLON) || !this.#value(isUsed ? name : undefined, depth)) return false;
      if (!this.#take(COMMA)) break;
    }
    return this.#take(CLOSE_OBJECT);
  }

  #elements(name: string | undefined, depth: number): boolean {
    this.#at++;
    while (this.#peek() !== CLOSE_ARRAY) {
      if (!this.#value(name, depth)) return false;
      if (!this.#take(COMMA)) break;
    }
    return this.#take(CLOSE_ARRAY);
  }

  #value(name: string | undefined, depth: number): boolean {
    const first = this.#peek();
    const start = this.#at;
    const position = this.values.length;
    const isListing = this.#wanted === undefined;
    if (depth > depthMax) return false;
    let isWhole: boolean;
    if (first === QUOTE) isWhole = this.#skipString();
    else if (first === OPEN_OBJECT) isWhole = this.#members(name === undefined ? name : `${name}.`, depth + 1);
    else if (first === OPEN_ARRAY) isWhole = this.#elements(isListing ? undefined : name, depth + 1);
    else {
      this.#skipTo(COMMA, CLOSE_OBJECT, CLOSE_ARRAY);
      isWhole = this.#at > start && this.#at < this.#text.length;
    }
    if (!isWhole || !name || (isListing ? first === OPEN_OBJECT : name !== this.#wanted)) return isWhole;
    const value = this.#text.slice(start, this.#at);
    if (value !== 'null') this.#add(name, first === QUOTE ? readable(value.slice(1, -1)) : value, position);
    return true;
  }
}

/** All values of a field, in the order of the line. An array is a value, and its elements follow it. */
export const valuesInLine = (text: string, name: string): string[] => new FieldReader(text, name).read().values;

/** The first value of each field. Nested keys are joined by dots, numbers keep their digits, and arrays stay JSON. */
export function fieldsOfLine(text: string): Map<string, string> {
  const { names, values } = new FieldReader(text).read();
  const fields = new Map<string, string>();
  for (const [i, name] of names.entries()) if (!fields.has(name)) fields.set(name, values[i]!);
  return fields;
}
