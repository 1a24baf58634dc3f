import { ArgumentError, type Position, QueryError } from '../errors/index.ts';
import { patternBudget } from '../patterns/index.ts';
import { parserLimits } from './limits.ts';
import type { Scanner, Token } from './scanner.ts';

/** Set while `parseSelectors` runs. */
let sharedBudget: ReturnType<typeof patternBudget> | undefined;

/**
 * Parses the selectors of one request. Their regular expressions share the limit of one query.
 * @throws QueryError
 */
export function parseSelectors<Selector>(texts: readonly string[], parse: (text: string) => Selector): Selector[] {
  if (texts.length > parserLimits.selectorsMax)
    throw new QueryError(
      'BAD_QUERY',
      `the request has more than ${parserLimits.selectorsMax} selectors; list values in one, as in {job=~"a|b"}`,
    );
  sharedBudget = patternBudget();
  try {
    return texts.map((text) => parse(text));
  } finally {
    sharedBudget = undefined;
  }
}

/** A cursor over tokens for a recursive descent parser. It enforces `parserLimits`. Its errors are `ParseError`s. */
export class TokenStream<T extends Token> {
  /** The limit for all regular expressions of the query. */
  readonly spend = sharedBudget ?? patternBudget();
  protected readonly tokens: readonly T[];
  protected index = 0;
  readonly #scanner: Scanner;
  #depth = 0;
  #operators = 0;

  constructor(scanner: Scanner, tokens: Iterable<T>) {
    this.#scanner = scanner;
    this.tokens = [...tokens];
  }

  peek(ahead = 0): T {
    return this.tokens[this.index + ahead] ?? this.tokens.at(-1)!;
  }

  next(): T {
    const token = this.peek();
    this.index++;
    return token;
  }

  /** The symbol or the keyword of a token. Returns "" for a literal, so that "(" in quotes isn't a parenthesis. */
  symbol(ahead = 0): string {
    const { kind, text } = this.peek(ahead);
    if (kind === 'word') return this.#scanner.syntax.ignoresCase ? text.toLowerCase() : text;
    return kind === 'symbol' ? text : '';
  }

  /** Consumes the next token if it is one of these symbols or keywords. */
  take<S extends string>(...symbols: readonly S[]): S | undefined {
    const symbol = this.symbol() as S;
    if (!symbols.includes(symbol)) return undefined;
    this.index++;
    return symbol;
  }

  expect<S extends string>(...symbols: readonly S[]): S {
    return this.take(...symbols) ?? this.unexpected(symbols.map((symbol) => `"${symbol}"`).join(' or '));
  }

  /** Reads one or more items with commas between them. */
  list<Item>(item: () => Item): Item[] {
    const items = [item()];
    while (this.take(',')) this.checkListLength(items.push(item()));
    return items;
  }

  protected checkListLength(length: number): void {
    if (length > parserLimits.listItemsMax) this.fail(`a list has more than ${parserLimits.listItemsMax} items`);
  }

  /** Runs `parse` one level deeper. */
  nested<Result>(parse: () => Result): Result {
    if (++this.#depth > parserLimits.depthMax)
      this.fail(`the query is nested more than ${parserLimits.depthMax} levels deep`);
    const result = parse();
    this.#depth--;
    return result;
  }

  /** Counts operators that each make the tree one level deeper. Functions walk the tree recursively. */
  countOperators(count = 1, max: number = parserLimits.operatorsMax): void {
    this.#operators += count;
    if (this.#operators > max)
      this.fail(`the query has more than ${max} operators, not counting lists of alternatives`);
  }

  /** Runs `compile` on an argument. Its `ArgumentError` gets the argument's position. */
  compiledAt<Result>({ start }: Pick<Token, 'start'>, compile: () => Result): Result {
    try {
      return compile();
    } catch (error) {
      if (error instanceof ArgumentError) this.fail(error.message, start);
      throw error;
    }
  }

  unexpected(expected: string): never {
    return this.fail(this.#scanner.syntax.unexpected(this.peek(), expected));
  }

  /** `at` is an offset or a position. */
  fail(reason: string, at: number | Position = this.peek().start): never {
    return this.#scanner.fail(reason, at);
  }
}

/** Up to this length, a list keeps the shape in which it is written. */
const unbalancedMax = 32;

/**
 * Joins the operands of an associative operator, in their order. A long list becomes a balanced tree, so that it counts
 * for few operators.
 */
export function joinBalanced<Node>(
  tokens: Pick<TokenStream<Token>, 'countOperators'>,
  operands: readonly Node[],
  join: (left: Node, right: Node) => Node,
): Node {
  let level = operands;
  while (level.length > unbalancedMax) {
    tokens.countOperators();
    level = level.flatMap((node, i, all) => (i % 2 === 1 ? [] : [i + 1 < all.length ? join(node, all[i + 1]!) : node]));
  }
  tokens.countOperators(level.length - 1);
  return level.reduce((left, right) => join(left, right));
}
