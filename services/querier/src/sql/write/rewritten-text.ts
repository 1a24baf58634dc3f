import { DuckDbError, positionAt } from '@signaldb/duckdb';
import type { Token } from '@signaldb/duckdb/syntax';
import { GrpcError } from '@signaldb/grpc';
import { invalidAt } from '../errors/sql-errors.ts';

/** A range of tokens, without the one at `to`. */
export type TokenRange = readonly [from: number, to: number];

/** Text of the new statement, and where the user's text has it. */
interface Piece {
  readonly at: number;
  readonly start: number;
}

/** MERGE repeats conditions for each WHEN, so the text could grow with the square of the user's. */
const piecesMax = 200_000;

/** A statement that is put together from the tokens of the user's statement and added text. It knows where the user wrote each part. */
export class RewrittenText {
  readonly #original: string;
  readonly #tokens: readonly Token[];
  readonly #startOfAdded: number;
  /** `?` becomes `$1`, `$2` …, because the order of the parameters may change. */
  readonly #parameters = new Map<Token, string>();
  readonly #pieces: Piece[] = [];
  #text = '';

  /** @param startOfAdded the place in the user's text that errors in added text name */
  constructor(original: string, tokens: readonly Token[], startOfAdded: number) {
    this.#original = original;
    this.#tokens = tokens;
    this.#startOfAdded = startOfAdded;
    for (const token of tokens)
      if (token.kind === 'parameter' && token.text === '?')
        this.#parameters.set(token, `$${this.#parameters.size + 1}`);
  }

  get text(): string {
    return this.#text;
  }

  add(text: string): void {
    this.#append(text, this.#startOfAdded);
  }

  copy([from, to]: TokenRange): void {
    for (let at = from; at < to; at++) {
      const [before, token] = [this.#tokens[at - 1], this.#tokens[at]!];
      if (at === from || before!.end < token.start) this.#text += ' ';
      this.copyToken(token);
    }
  }

  copyToken(token: Token): void {
    this.#append(this.#parameters.get(token) ?? token.text, token.start);
  }

  #append(text: string, start: number): void {
    if (this.#pieces.length > Math.max(piecesMax, 4 * this.#tokens.length))
      throw invalidAt(
        this.#original,
        start,
        'the statement is too complex, because each WHEN repeats the conditions of those before it; use fewer of them',
      );
    this.#pieces.push({ at: this.#text.length, start });
    this.#text += text;
  }

  /** The error of the new statement, with its place in the user's text. */
  errorOf(error: unknown): unknown {
    if (error instanceof DuckDbError && error.position) {
      const position = positionAt(this.#original, this.#placeOf(error.position.offset));
      return new DuckDbError(error.kind, error.message, position, error.details);
    }
    const place = error instanceof GrpcError ? /^line 1, column (\d+): (.*)$/s.exec(error.details) : null;
    if (!place) return error;
    const offset = [...this.#text].slice(0, Number(place[1]) - 1).join('').length;
    const { line, column } = positionAt(this.#original, this.#placeOf(offset));
    return new GrpcError((error as GrpcError).code, `line ${line}, column ${column}: ${place[2]}`);
  }

  #placeOf(offset: number): number {
    return this.#pieces.findLast(({ at }) => at <= offset)?.start ?? 0;
  }
}
