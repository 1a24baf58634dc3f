// Reads what is needed of a statement that writes: what it does, to which table, and where its query is. DuckDB reads
// everything else.

import { blankText, isWord, type Token, tokensOf } from '@signaldb/duckdb/syntax';
import type { CopiedText } from '../statement/copied-text.ts';
import { AlterReader, type AlterStatement } from './alter-statement.ts';
import { isLiteralRows } from './literal-rows.ts';
import { StatementCursor, type TextRange, type WrittenTable } from './statement-cursor.ts';

interface Common {
  readonly sql: string;
  readonly table: WrittenTable;
}

export interface CreateStatement extends Common {
  readonly kind: 'CREATE_TABLE';
  readonly orReplace: boolean;
  readonly ifNotExists: boolean;
  /** The text after the name, which defines the columns. */
  readonly clauses: CopiedText;
}

export interface CreateAsStatement extends Omit<CreateStatement, 'kind'> {
  readonly kind: 'CREATE_TABLE_AS';
  /** The parts of the text that form its query. */
  readonly query: readonly TextRange[];
  /** The text after the query: WITH DATA or WITH NO DATA. */
  readonly ending: CopiedText;
}

export interface DropStatement extends Common {
  readonly kind: 'DROP_TABLE';
  readonly ifExists: boolean;
}

/** CREATE VIEW. It is read like a CREATE TABLE … AS that creates a table with the same columns. */
export interface CreateViewStatement extends Omit<CreateAsStatement, 'kind'> {
  readonly kind: 'CREATE_VIEW';
  /** New names for the columns of the query, beginning with the first one. */
  readonly columns: readonly string[];
}

export interface DropViewStatement extends Omit<DropStatement, 'kind'> {
  readonly kind: 'DROP_VIEW';
}

export interface InsertStatement extends Common {
  readonly kind: 'INSERT';
  /** The text between the name and the query: a list of columns, BY NAME, or DEFAULT VALUES. */
  readonly clauses: CopiedText;
  /** The parts of the text that form its query. Empty for DEFAULT VALUES. */
  readonly query: readonly TextRange[];
  /** Set if the query needs no check. See `isLiteralRows`. */
  readonly isLiteral?: true;
  /**
   * The row of VALUES, if the query consists only of one row and all of its parameters are `?`. Several rows of
   * parameters can then be combined.
   */
  readonly row?: TextRange;
  /** The original statement, if only primary-key tables support it. */
  readonly effect?: 'TRUNCATE' | 'REPLACE' | ChangeStatement['kind'];
}

/** UPDATE, DELETE, TRUNCATE (as a DELETE) and MERGE. See `changeAsInsert`. */
export interface ChangeStatement {
  readonly kind: 'UPDATE' | 'DELETE' | 'MERGE';
  readonly sql: string;
  readonly table: WrittenTable;
  readonly tokens: readonly Token[];
  /** The index of the word UPDATE, DELETE and so on. Tokens before it belong to WITH. */
  readonly verb: number;
  /** The first token of the table's name, and the first one after it. */
  readonly name: { readonly from: number; readonly to: number };
}

export type WriteStatement =
  | CreateStatement
  | CreateAsStatement
  | DropStatement
  | CreateViewStatement
  | DropViewStatement
  | AlterStatement
  | InsertStatement
  | ChangeStatement;

/**
 * Reads a statement as far as necessary to run it on a temporary table. Undefined if it doesn't write.
 * @throws GrpcError INVALID_ARGUMENT with the position, for statements that aren't supported
 */
export function parseWrite(sql: string): WriteStatement | undefined {
  const [first] = tokensOf(sql);
  if (!isWord(first, 'CREATE', 'DROP', 'ALTER', 'COMMENT', 'INSERT', 'WITH', ...changingWords)) return undefined;
  const tokens = [...tokensOf(sql)];
  if (isWord(first, 'CREATE')) return new Reader(sql, tokens).create();
  if (isWord(first, 'DROP')) return new Reader(sql, tokens).drop();
  if (isWord(first, 'ALTER')) return new AlterReader(sql, tokens).alter();
  if (isWord(first, 'COMMENT')) return new AlterReader(sql, tokens).comment();
  if (isWord(first, 'INSERT')) return new Reader(sql, tokens).insert(0);
  const verb = tokens.findIndex(
    (token) => token.depth === 0 && isWord(token, 'INSERT', 'SELECT', 'FROM', ...changingWords),
  );
  if (isWord(tokens[verb], 'INSERT')) return new Reader(sql, tokens).insert(verb);
  return isWord(tokens[verb], ...changingWords) ? new Reader(sql, tokens).change(verb) : undefined;
}

const changingWords = ['UPDATE', 'DELETE', 'TRUNCATE', 'MERGE'];

const otherObjects =
  'only tables and views can be created and dropped, with CREATE TABLE, CREATE TABLE … AS, CREATE VIEW, DROP TABLE and DROP VIEW';

const propertiesInstead = 'set properties afterwards, with ALTER TABLE … SET TBLPROPERTIES (…)';
/** Options of CREATE TABLE in Spark and Trino, and what to do instead. */
const tableOptions: Readonly<Record<string, string>> = {
  USING: 'all tables are Iceberg tables',
  PARTITIONED: 'partition the table afterwards, with ALTER TABLE … SET PARTITIONED BY (…)',
  WITH: propertiesInstead,
  TBLPROPERTIES: propertiesInstead,
  COMMENT: 'describe the table afterwards, with COMMENT ON TABLE … IS …',
};

class Reader extends StatementCursor {
  create(): CreateStatement | CreateAsStatement | CreateViewStatement {
    this.at = 1;
    const orReplace = this.words('OR', 'REPLACE');
    if (isWord(this.next, 'TEMP', 'TEMPORARY', 'LOCAL', 'GLOBAL'))
      throw this.refused(
        'temporary tables and views aren’t supported; use WITH, or create a table or view and drop it later',
      );
    if (this.words('VIEW')) return this.#createView(orReplace);
    if (!this.words('TABLE')) throw this.refused(otherObjects);
    const ifNotExists = this.words('IF', 'NOT', 'EXISTS');
    const table = this.tableName();
    const as = this.find(this.at, 'AS');
    this.#refuseOptions(this.at, as);
    const common = { sql: this.sql, table, orReplace, ifNotExists, clauses: this.copy(this.at, as) };
    if (as === undefined) return { kind: 'CREATE_TABLE', ...common };
    const end = this.#dataClause();
    return { kind: 'CREATE_TABLE_AS', ...common, query: [this.#queryFrom(as + 1, end)], ending: this.copy(end) };
  }

  /** Between the columns and AS, other engines have options. */
  #refuseOptions(from: number, to = this.tokens.length): void {
    for (let i = from; i < to; i++) {
      const { depth, text } = this.tokens[i]!;
      const instead = depth === 0 ? tableOptions[text.toUpperCase()] : undefined;
      if (instead !== undefined)
        throw this.refused(`CREATE TABLE doesn’t support ${text.toUpperCase()}; ${instead}`, i);
    }
  }

  #createView(orReplace: boolean): CreateViewStatement {
    const ifNotExists = this.words('IF', 'NOT', 'EXISTS');
    const table = this.tableName();
    const start = this.at;
    const columns: string[] = [];
    if (this.sign('(')) {
      do columns.push(this.name('the name of a column'));
      while (this.sign(','));
      if (!this.sign(')')) throw this.refused('expected , or )');
    }
    const clauses = this.copy(start, this.at);
    if (!this.words('AS')) throw this.refused('expected AS and a query');
    const query = [this.#queryFrom(this.at, this.tokens.length)];
    const ending = { text: 'WITH NO DATA', start: this.sql.length };
    return { kind: 'CREATE_VIEW', sql: this.sql, table, orReplace, ifNotExists, clauses, columns, query, ending };
  }

  drop(): DropStatement | DropViewStatement {
    this.at = 1;
    const isView = this.words('VIEW');
    if (!isView && !this.words('TABLE')) throw this.refused(otherObjects);
    const ifExists = this.words('IF', 'EXISTS');
    const table = this.tableName();
    // PURGE is Spark's word for deleting the files too, which happens anyway.
    if (isWord(this.next, 'CASCADE', 'RESTRICT', 'PURGE')) this.at++;
    if (this.next !== undefined)
      throw this.refused(`only one ${isView ? 'view' : 'table'} can be dropped per statement`);
    return { kind: isView ? 'DROP_VIEW' : 'DROP_TABLE', sql: this.sql, table, ifExists };
  }

  /** @param insert the index of the word INSERT, which may follow a WITH clause */
  insert(insert: number): InsertStatement {
    this.at = insert + 1;
    const isReplacing = this.words('OR', 'REPLACE');
    if (isWord(this.next, 'OR'))
      throw this.refused('OR IGNORE isn’t supported; use MERGE INTO … WHEN NOT MATCHED THEN INSERT');
    if (!this.words('INTO')) throw this.refused('expected INSERT INTO and the name of a table');
    this.words('TABLE');
    const table = this.tableName();
    if (isWord(this.next, 'AS')) throw this.refused('INSERT doesn’t support an alias for the table');
    this.#refuseClauses(this.at);
    const start = this.at;
    if (this.next?.text === '(' && !this.#isQueryAhead()) this.#skipParentheses();
    if (this.words('BY', 'NAME') || this.words('BY', 'POSITION')) {
      // DuckDB matches the columns.
    }
    const isDefault = isWord(this.next, 'DEFAULT');
    const clauses = this.copy(start, isDefault ? undefined : this.at);
    const effect = isReplacing ? { effect: 'REPLACE' as const } : {};
    const common = { kind: 'INSERT', sql: this.sql, table, clauses, ...effect } as const;
    if (isDefault) return { ...common, query: [] };
    if (this.next === undefined) throw this.refused('expected VALUES or a query');
    const row = insert === 0 ? this.#valuesRow() : undefined;
    const body = this.#queryFrom(this.at, this.tokens.length);
    const query = insert === 0 ? [body] : [{ start: 0, end: this.tokens[insert]!.start }, body];
    const isLiteral = insert === 0 && isLiteralRows(this.sql.slice(body.start, body.end));
    return { ...common, query, ...(row && { row }), ...(isLiteral && { isLiteral }) };
  }

  /** @param verb the index of the first word, which may follow a WITH clause */
  change(verb: number): ChangeStatement {
    this.at = verb + 1;
    const word = this.tokens[verb]!.text.toUpperCase();
    if (word === 'DELETE' && !this.words('FROM')) throw this.refused('expected DELETE FROM and the name of a table');
    if (word === 'MERGE' && !this.words('INTO')) throw this.refused('expected MERGE INTO and the name of a table');
    if (word === 'TRUNCATE') this.words('TABLE');
    const from = this.at;
    const table = this.tableName();
    const kind = word === 'TRUNCATE' ? 'DELETE' : (word as ChangeStatement['kind']);
    return { kind, sql: this.sql, table, tokens: this.tokens, verb, name: { from, to: this.at } };
  }

  #refuseClauses(from: number): void {
    for (let i = from; i < this.tokens.length; i++) {
      if (this.tokens[i]!.depth > 0) continue;
      if (isWord(this.tokens[i], 'RETURNING'))
        throw this.refused('RETURNING isn’t supported; the result is the number of rows', i);
      const isConflict = isWord(this.tokens[i], 'ON') && isWord(this.tokens[i + 1], 'CONFLICT');
      if (isConflict && (isWord(this.tokens[i + 2], 'DO') || this.tokens[i + 2]?.text === '('))
        throw this.refused(
          'ON CONFLICT isn’t supported; in a table with a primary key, INSERT replaces the row of the same key',
          i,
        );
    }
  }

  /** Whether a query in parentheses follows, and not a list of columns. */
  #isQueryAhead(): boolean {
    let at = this.at;
    while (this.tokens[at]?.text === '(') at++;
    return isWord(this.tokens[at], 'SELECT', 'VALUES', 'WITH', 'FROM', 'TABLE');
  }

  #skipParentheses(): void {
    const { depth } = this.next!;
    do this.at++;
    while (this.next !== undefined && this.next.depth > depth);
    this.at++;
  }

  /** WITH [NO] DATA at the end of CREATE TABLE AS doesn't belong to its query. */
  #dataClause(): number {
    const count = this.tokens.length;
    if (!isWord(this.tokens[count - 1], 'DATA')) return count;
    const length = isWord(this.tokens[count - 2], 'NO') ? 3 : 2;
    return isWord(this.tokens[count - length], 'WITH') ? count - length : count;
  }

  #queryFrom(from: number, to: number): TextRange {
    const [first, last] = [this.tokens[from], this.tokens[to - 1]];
    if (first === undefined || last === undefined || from >= to)
      throw this.refused('expected a query', this.tokens.length);
    return { start: first.start, end: last.end };
  }

  #valuesRow(): TextRange | undefined {
    const open = this.tokens[this.at + 1];
    const last = this.tokens.at(-1)!;
    const isOneRow =
      isWord(this.next, 'VALUES') &&
      open?.text === '(' &&
      last.text === ')' &&
      this.tokens.slice(this.at + 2, -1).every(({ depth }) => depth > open.depth);
    if (!isOneRow) return undefined;
    const parameters = this.tokens.filter(({ kind }) => kind === 'parameter');
    return parameters.every(({ text }) => text === '?') ? { start: open.start, end: last.end } : undefined;
  }
}

/** Replaces everything except some parts of the text by blanks, so that positions stay the same. */
export function onlyPieces(sql: string, pieces: readonly TextRange[]): string {
  let kept = '';
  for (const { start, end } of pieces) kept += blankText(sql.slice(kept.length, start)) + sql.slice(start, end);
  return kept;
}
