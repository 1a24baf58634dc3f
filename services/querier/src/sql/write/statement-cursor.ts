import { isWord, nameOf, type Token } from '@signaldb/duckdb/syntax';
import { invalidAt } from '../errors/sql-errors.ts';
import { bareText, type CopiedText } from '../statement/copied-text.ts';

/** Offsets in UTF-16 units. */
export interface TextRange {
  readonly start: number;
  readonly end: number;
}

/** The table that a statement writes to, as named in it. */
export interface WrittenTable extends TextRange {
  readonly catalog: string;
  readonly schema: string;
  readonly name: string;
}

/**
 * Reads the tokens of a statement one after another. It throws GrpcErrors INVALID_ARGUMENT with the position in the
 * text.
 */
export class StatementCursor {
  protected readonly sql: string;
  protected readonly tokens: readonly Token[];
  protected at = 0;

  constructor(sql: string, tokens: readonly Token[]) {
    this.sql = sql;
    this.tokens = withoutEnd(tokens);
    const end = this.tokens.findIndex(({ text }) => text === ';');
    if (end >= 0) throw this.refused('one statement at a time', end + 1);
  }

  protected get next(): Token | undefined {
    return this.tokens[this.at];
  }

  /** Skips these words if they follow. Returns whether they did. */
  protected words(...words: readonly string[]): boolean {
    if (!words.every((word, i) => isWord(this.tokens[this.at + i], word))) return false;
    this.at += words.length;
    return true;
  }

  /** Skips this sign if it follows. Returns whether it did. */
  protected sign(sign: string): boolean {
    if (this.next?.text !== sign) return false;
    this.at++;
    return true;
  }

  /** Reads a name. */
  protected name(what: string): string {
    const name = nameOf(this.next);
    if (name === undefined) throw this.refused(`expected ${what}`);
    this.at++;
    return name;
  }

  /** @param of `column` if another name follows after a dot */
  protected tableName(of?: 'column'): WrittenTable {
    const parts: string[] = [];
    const start = this.next?.start ?? this.sql.length;
    const isDotted = () => this.next?.text === '.' && (!of || this.tokens[this.at + 2]?.text === '.');
    do parts.push(this.name('the name of a table'));
    while (parts.length < 3 && isDotted() && this.sign('.'));
    const [name = '', schema = '', catalog = ''] = parts.toReversed();
    return { catalog, schema, name, start, end: this.tokens[this.at - 1]!.end };
  }

  /** Copies the text of some tokens, by default up to the last one. */
  protected copy(from: number, to?: number): CopiedText {
    return bareText(this.sql, this.tokens.slice(from, to));
  }

  protected find(from: number, word: string): number | undefined {
    const found = this.tokens.findIndex((token, i) => i >= from && token.depth === 0 && isWord(token, word));
    return found < 0 ? undefined : found;
  }

  protected refused(message: string, at = this.at): Error {
    const offset = this.tokens[at]?.start ?? this.sql.length;
    return invalidAt(this.sql, offset, message);
  }
}

/** Semicolons at the end are ignored. */
function withoutEnd(tokens: readonly Token[]): readonly Token[] {
  let end = tokens.length;
  while (tokens[end - 1]?.text === ';') end--;
  return tokens.slice(0, end);
}
