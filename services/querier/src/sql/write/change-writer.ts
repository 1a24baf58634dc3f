import { findName, isWord, nameOf, type Token } from '@signaldb/duckdb/syntax';
import { RewrittenText, type TokenRange } from './rewritten-text.ts';
import { StatementCursor } from './statement-cursor.ts';
import type { ChangeStatement, InsertStatement } from './write-statement.ts';

/** The table whose rows are changed. */
export interface ChangedTable {
  readonly columns: readonly string[];
  /** The SQL type of each column. */
  readonly types: readonly string[];
  readonly keys: readonly string[];
}

/** The column that tells an acceptor whether a row is written (`u`) or deletes its key (`d`). */
export const mergeChange = '_op';

/** An INSERT that has the effect of another statement. */
export interface ChangeAsInsert {
  readonly statement: InsertStatement;
  /** The error of the INSERT, with its place in the text that the user wrote. */
  errorOf(error: unknown): unknown;
}

/**
 * Which parameters after SET get the type of their column: none, those that are the whole value, or also operands of
 * `+`, `-`, `*`, `/`, `%` and `||`. With `intervals`, every operand that is added to a time is an interval.
 */
export type TypedParameters = 'none' | 'values' | 'operands' | 'intervals';

interface Assignment {
  readonly column: Token;
  readonly value: TokenRange;
}

const operators = new Set(['+', '-', '*', '/', '%', '|']);
const beforeOperand = ['CASE', 'WHEN', 'THEN', 'ELSE', 'AND', 'OR', 'NOT', 'BETWEEN', 'SELECT', 'FROM', 'WHERE'];

/** The first token of the arithmetic expression with which a range ends. */
function sumStart(tokens: readonly Token[], [from, to]: TokenRange): number {
  const { depth } = tokens[to]!;
  let openCases = 0;
  for (let at = to - 1; at >= from; at--) {
    const token = tokens[at]!;
    if (token.depth > depth) continue;
    if (isWord(token, 'END')) openCases++;
    else if (openCases > 0) openCases -= isWord(token, 'CASE') ? 1 : 0;
    else if (token.depth < depth || ',<=>'.includes(token.text) || isWord(token, ...beforeOperand)) return at + 1;
  }
  return from;
}

/** Rewrites a statement that changes rows as an INSERT of the rows that it changes. */
export abstract class ChangeWriter extends StatementCursor {
  protected readonly change: ChangeStatement;
  protected readonly table: ChangedTable;
  protected readonly out: RewrittenText;
  /** TRUNCATE if the query only counts the rows of a table without a primary key. */
  protected effect: ChangeStatement['kind'] | 'TRUNCATE';
  readonly #typed: TypedParameters;

  constructor(change: ChangeStatement, table: ChangedTable, typed: TypedParameters) {
    super(change.sql, change.tokens);
    this.change = change;
    this.table = table;
    this.effect = change.kind;
    this.#typed = typed;
    this.out = new RewrittenText(change.sql, change.tokens, change.tokens[change.name.from]!.start);
  }

  /** Writes a query for the changed rows. */
  protected abstract writeQuery(): void;

  write(): ChangeAsInsert {
    const { change, out } = this;
    const { name, verb } = change;
    const returning = this.find(0, 'RETURNING');
    if (returning !== undefined)
      throw this.refused('RETURNING isn’t supported; the result is the number of rows', returning);
    out.add('INSERT INTO ');
    const nameStart = out.text.length;
    out.copy([name.from, name.to]);
    const nameEnd = out.text.length;
    out.add(' BY NAME ');
    const queryStart = out.text.length;
    out.copy([0, verb]);
    this.writeQuery();
    const sql = out.text;
    const written = sql.slice(nameStart, nameEnd);
    const blanks = written.length - written.trimStart().length;
    return {
      statement: {
        kind: 'INSERT',
        sql,
        table: { ...change.table, start: nameStart + blanks, end: nameEnd },
        clauses: { text: 'BY NAME', start: nameEnd + 1 },
        query: [{ start: queryStart, end: sql.length }],
        effect: this.effect,
      },
      errorOf: (error) => out.errorOf(error),
    };
  }

  /** How the statement refers to the table, and the first token after that. */
  protected target(): { readonly alias: TokenRange; readonly next: number } {
    const { to } = this.change.name;
    const alias = isWord(this.tokens[to], 'AS') ? to + 1 : to;
    const token = this.tokens[alias];
    const isAlias =
      token?.kind === 'quoted' || (token?.kind === 'word' && !isWord(token, 'SET', 'USING', 'WHERE', 'FROM'));
    if (isAlias) return { alias: [alias, alias + 1], next: alias + 1 };
    if (alias > to) throw this.refused('expected a name', alias);
    return { alias: [to - 1, to], next: to };
  }

  /** Writes a SELECT of the table's rows, in which some columns are replaced. `assigned` is the list after SET. */
  protected writeReplaced(alias: TokenRange, assigned: TokenRange): void {
    const { out } = this;
    const assignments = this.#assignments(assigned);
    out.add('SELECT ');
    out.copy(alias);
    out.add('.* REPLACE (');
    assignments.forEach(({ column, value }, i) => {
      if (i > 0) out.add(', ');
      out.add('(');
      this.#writeValue(value, column, alias);
      out.add(') AS ');
      out.copyToken(column);
    });
    out.add(')');
  }

  #writeValue(value: TokenRange, column: Token, alias: TokenRange): void {
    const { out } = this;
    let [start] = value;
    for (let at = start; at < value[1]; at++) {
      if (!this.#isTyped(at, value)) continue;
      // In a SELECT, such a parameter has no type. With coalesce, DuckDB gives it the column's.
      out.copy([start, at]);
      out.add(' coalesce(');
      out.copy([at, at + 1]);
      out.add(',');
      const timeType = ['+', '-'].includes(this.tokens[at - 1]!.text) ? this.#timeTypeOf(column) : undefined;
      if (timeType) this.#writeRestOfTime(at, value, timeType);
      else {
        out.copy(alias);
        out.add('.');
        out.copyToken(column);
      }
      out.add(')');
      start = at + 1;
    }
    out.copy([start, value[1]]);
  }

  /** The type of a column of timestamps. Undefined for other columns. */
  #timeTypeOf(column: Token): string | undefined {
    const { columns, types } = this.table;
    const type = types[columns.indexOf(findName(columns, nameOf(column) ?? '') ?? '')];
    return type?.startsWith('TIMESTAMP') ? type : undefined;
  }

  /**
   * Writes an expression with the type of a parameter after `+` or `-`, in a sum that gives a time. That is a time minus
   * the terms before `+`: an interval if they are a time, and a time if they are an interval.
   */
  #writeRestOfTime(at: number, value: TokenRange, timeType: string): void {
    const { out } = this;
    const from = sumStart(this.tokens, [value[0], at - 1]);
    const before = Array.from({ length: at - 1 - from }, (_, i) => from + i);
    const isInterval = this.#typed === 'intervals' || this.tokens[at - 1]!.text === '-' || before.length === 0;
    if (isInterval || before.some((place) => this.#isTyped(place, value))) out.add('NULL::INTERVAL');
    else {
      out.add(`NULL::${timeType} - (`);
      out.copy([from, at - 1]);
      out.add(')');
    }
  }

  #isTyped(at: number, [from, to]: TokenRange): boolean {
    if (this.#typed === 'none' || this.tokens[at]!.kind !== 'parameter') return false;
    if (to - from === 1) return true;
    const isOperator = (place: number) => place >= from && place < to && operators.has(this.tokens[place]!.text);
    const hasCast = this.tokens[at + 1]?.text === ':';
    return this.#typed !== 'values' && !hasCast && (isOperator(at - 1) || isOperator(at + 1));
  }

  #assignments(range: TokenRange): Assignment[] {
    return this.split(range, 0).map(([from, to]) => {
      const column = this.tokens[from]!;
      if (column.text === '(') throw this.refused('assign each column by itself: SET a = 1, b = 2', from);
      if (this.tokens[from + 1]?.text !== '=' || from + 2 >= to)
        throw this.refused('expected a column, = and a value', from);
      const name = nameOf(column) ?? column.text;
      if (this.table.keys.some((key) => key.toLowerCase() === name.toLowerCase()))
        throw this.refused(
          `${name} is part of the primary key and can’t be changed; insert a row with the new key, and delete the old one`,
          from,
        );
      return { column, value: [from + 2, to] };
    });
  }

  /** The parts of a range between its commas, as far as these are at the given depth of parentheses. */
  protected split([from, to]: TokenRange, depth: number): TokenRange[] {
    const parts: TokenRange[] = [];
    let start = from;
    for (let at = from; at <= to; at++) {
      const token = this.tokens[at];
      if (at < to && !(token!.text === ',' && token!.depth === depth)) continue;
      if (start === at) throw this.refused('expected a value', at);
      parts.push([start, at]);
      start = at + 1;
    }
    return parts;
  }
}
