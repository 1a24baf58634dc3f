/** A word, a name, a literal or a symbol of an SQL text. Blanks and comments aren't tokens. */
export interface Token {
  /** `escaped` is a text whose end isn't simply the next quote: `E'…'` and `$tag$…$tag$`. */
  readonly kind: 'word' | 'quoted' | 'text' | 'escaped' | 'number' | 'parameter' | 'sign';
  /** Offsets in the units of the given text. */
  readonly start: number;
  readonly end: number;
  /** How many parentheses, brackets and braces enclose it. */
  readonly depth: number;
  /** As it is written in the text. */
  readonly text: string;
}

/** The class of each ASCII character. All other characters belong to words, as in DuckDB. */
const classes = new Uint8Array(128);
const [space, digit, letter] = [1, 2, 3];
for (const c of ' \t\n\r\v\f') classes[c.charCodeAt(0)] = space;
for (let c = 48; c < 58; c++) classes[c] = digit;
for (let c = 65; c < 91; c++) classes[c] = classes[c + 32] = letter;
classes['_'.charCodeAt(0)] = letter;

const classAt = (sql: string, at: number): number => {
  const code = sql.charCodeAt(at);
  return code < 128 ? classes[code]! : code >= 128 ? letter : 0;
};

/**
 * The tokens of a text from an offset on, by the rules of DuckDB's scanner. Users write the text, so each character is
 * read a limited number of times, whatever the text is. A token without an end, such as an open quote, extends to the
 * end of the text, and DuckDB refuses it. The text may also have bytes as characters (`latin1`), because all characters
 * beyond ASCII belong to words.
 */
export function* tokensOf(sql: string, from = 0): Generator<Token> {
  let depth = 0;
  for (let at = blankEnd(sql, from); at < sql.length; at = blankEnd(sql, at)) {
    const start = at;
    const kind = kindAt(sql, at);
    at = endOf(sql, at, kind);
    const text = sql.slice(start, at);
    if (text === ')' || text === ']' || text === '}') depth--;
    yield { kind, text, start, end: at, depth };
    if (text === '(' || text === '[' || text === '{') depth++;
  }
}

function kindAt(sql: string, at: number): Token['kind'] {
  const first = sql[at];
  if (first === "'") return 'text';
  if (first === '"' || first === '`') return 'quoted';
  if (first === '?') return 'parameter';
  if (first === '$') return tagEnd(sql, at) > 0 ? 'escaped' : classAt(sql, at + 1) > space ? 'parameter' : 'sign';
  if ((first === 'e' || first === 'E') && sql[at + 1] === "'") return 'escaped';
  const of = classAt(sql, at);
  return of === letter ? 'word' : of === digit ? 'number' : 'sign';
}

function endOf(sql: string, at: number, kind: Token['kind']): number {
  switch (kind) {
    case 'text':
    case 'quoted':
      return quoteEnd(sql, at);
    case 'escaped':
      return sql[at] === '$' ? dollarEnd(sql, at) : escapedEnd(sql, at + 1);
    case 'word':
      return wordEnd(sql, at + 1, '$');
    case 'number':
      return wordEnd(sql, at + 1, '.');
    case 'parameter':
      return wordEnd(sql, at + 1, '');
    case 'sign':
      return at + 1;
  }
}

/** The position after blanks and comments. A line comment also ends at `\r`, and block comments can be nested. */
function blankEnd(sql: string, at: number): number {
  for (;;) {
    while (classAt(sql, at) === space) at++;
    if (sql.startsWith('--', at)) at = lineEnd(sql, at + 2);
    else if (sql.startsWith('/*', at)) at = commentEnd(sql, at + 2);
    else return at;
  }
}

function lineEnd(sql: string, at: number): number {
  while (at < sql.length && sql[at] !== '\n' && sql[at] !== '\r') at++;
  return at;
}

function commentEnd(sql: string, at: number): number {
  for (let open = 1; at < sql.length; at++) {
    const isSign = (sql[at] === '/' && sql[at + 1] === '*') || (sql[at] === '*' && sql[at + 1] === '/');
    if (!isSign) continue;
    open += sql[at] === '/' ? 1 : -1;
    at++;
    if (open === 0) return at + 1;
  }
  return sql.length;
}

/** Two quotes stand for one. */
function quoteEnd(sql: string, start: number): number {
  const quote = sql[start]!;
  for (let at = start + 1; ; at += 2) {
    at = sql.indexOf(quote, at);
    if (at < 0) return sql.length;
    if (sql[at + 1] !== quote) return at + 1;
  }
}

/** The position after `'…'` with escapes. */
function escapedEnd(sql: string, start: number): number {
  for (let at = start + 1; at < sql.length; at++) {
    if (sql[at] === '\\') at++;
    else if (sql[at] === "'" && sql[++at] !== "'") return at;
  }
  return sql.length;
}

/** The position after the second `$` of an opening tag. 0 if there is no tag. */
function tagEnd(sql: string, start: number): number {
  if (classAt(sql, start + 1) === digit) return 0;
  const end = wordEnd(sql, start + 1, '');
  return sql[end] === '$' ? end + 1 : 0;
}

function dollarEnd(sql: string, start: number): number {
  const from = tagEnd(sql, start);
  const tag = sql.slice(start, from);
  const end = sql.indexOf(tag, from);
  return end < 0 ? sql.length : end + tag.length;
}

function wordEnd(sql: string, at: number, also: string): number {
  while (classAt(sql, at) > space || (also !== '' && sql[at] === also)) at++;
  return at;
}

/** The name that a word or a quoted name stands for. Undefined for other tokens. */
export function nameOf(token: Token | undefined): string | undefined {
  if (token?.kind !== 'quoted') return token?.kind === 'word' ? token.text : undefined;
  const quote = token.text[0]!;
  return token.text.slice(1, -1).replaceAll(quote + quote, quote);
}

/** Whether a token is one of the keywords, which are given in capitals. */
export const isWord = (token: Token | undefined, ...words: readonly string[]): boolean =>
  token?.kind === 'word' && words.includes(token.text.toUpperCase());

/**
 * The offsets at which the statements of a text begin. Blanks, comments and single semicolons don't begin a statement.
 */
export function statementStarts(sql: string): number[] {
  const starts: number[] = [];
  let isBetween = true;
  for (const { text, start } of tokensOf(sql)) {
    if (text === ';') isBetween = true;
    else if (isBetween) {
      starts.push(start);
      isBetween = false;
    }
  }
  return starts;
}

/** Comments, and blanks beyond ASCII that DuckDB accepts as blanks outside of quotes. */
const wideSpaces = /[\u00a0\u2000-\u200b\u202f\u205f\u2060\u3000\ufeff]/g;
const commentStarts = /--|\/\*/;

/**
 * Replaces comments and special blanks by plain blanks. The result is the statement that is checked and run. Otherwise,
 * DuckDB's time would grow with the square of the number of comments. It also counts a wide blank as one byte, so its
 * positions would be wrong.
 */
export function withoutComments(sql: string): string {
  if (!commentStarts.test(sql) && sql.search(wideSpaces) < 0) return sql;
  let plain = '';
  for (const { kind, text, start } of tokensOf(sql))
    plain += blankText(sql.slice(plain.length, start)) + (kind === 'word' ? text.replace(wideSpaces, ' ') : text);
  return plain + blankText(sql.slice(plain.length));
}

/** Replaces a text by blanks, but keeps its line breaks. */
export const blankText = (text: string): string => text.replace(/[^\n]/g, ' ');
