// The syntax of the log search: words, "phrases", fields, comparisons, OR, AND, NOT and parentheses.

/** `:` ignores case and has wildcards, and `==` is exact. */
type Operator = ':' | '==' | '<' | '<=' | '>' | '>=';

/** Short names for labels. In quotes, such a name means the field itself. */
export const aliases: ReadonlyMap<string, string> = new Map([
  ['service', 'service_name'],
  ['level', 'detected_level'],
  ['severity', 'detected_level'],
]);

/** A word, a phrase, or a condition on a field. */
export interface Term {
  readonly type: 'term';
  /** The whole term without its quotes. */
  readonly text: string;
  /** In a phrase, `*` stands for itself. */
  readonly isPhrase: boolean;
  readonly field?: {
    readonly name: string;
    readonly isQuoted: boolean;
    readonly operator: Operator;
    readonly value: string;
  };
}

/** A search as it was typed. */
export type Search =
  | Term
  | { readonly type: 'not'; readonly of: Search }
  | { readonly type: 'and' | 'or'; readonly parts: readonly Search[] };

/** A group such as `level:(warn OR error)` has the name of its field. */
type Token = 'OR' | 'AND' | 'NOT' | ')' | { readonly type: 'group'; readonly name: string | undefined } | Search;

const depthMax = 20;
const traceparent = /^00-([0-9a-f]{32})-/;
const inQuotes = String.raw`"(?:\\.|[^"\\])+"`;
const fieldName = String.raw`([\p{L}_@][\p{L}\w.@-]*|${inQuotes})`;
const sticky = (source: string) => new RegExp(source, 'uy');
const syntax = {
  space: /\s+/y,
  operator: /(?:OR|AND|NOT|\|\||&&)(?=\(|\s+\S)/y,
  negation: /[-!](?=[^\s=!-])/y,
  group: sticky(String.raw`(?:${fieldName}[:=])?\((?!\))`),
  range: sticky(String.raw`${fieldName}:\[(\S+) TO ([^\s\]]+)\]`),
  // Without a colon, `List<String>` is no comparison.
  comparison: sticky(String.raw`${fieldName}(?::|\s*(?=[<>]=?\s*-?\.?\d)|(?<=\blevel)\s*)([<>]=?)\s*(?=\S)`),
  // `http://shop`, `std::vector` and `C:\temp` are words.
  equality: sticky(String.raw`${fieldName}(?:\s*(!=|==)\s*|\s+(=)\s+|(=|:(?!//|[:\\])))(?=\S)`),
  phrase: sticky(String.raw`${inQuotes}(?=\)*(?:\s|$))`),
  word: /\S+/y,
};

const unquoted = (text: string): string => (text[0] === '"' ? text.slice(1, -1).replace(/\\(["\\])/g, '$1') : text);
const countIn = (text: string, character: string) => text.split(character).length - 1;
const joined = (type: 'and' | 'or', parts: readonly Search[]): Search =>
  parts.length === 1 ? parts[0]! : { type, parts };

const fieldOf = (name: string, operator: Operator, value: string, text: string): Term => ({
  ...{ type: 'term', text, isPhrase: true },
  field: { name: unquoted(name), isQuoted: name[0] === '"', operator, value },
});

/** Undefined if a parenthesis stays open. */
function tokensOf(search: string, hasGroups: boolean): Token[] | undefined {
  const tokens: Token[] = [];
  let [at, depth] = [0, 0];
  function take(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = at;
    const match = pattern.exec(search);
    if (match) at = pattern.lastIndex;
    return match;
  }
  function takeValue(): { value: string; isPhrase: boolean } {
    const phrase = take(syntax.phrase);
    if (phrase) return { value: unquoted(phrase[0]), isPhrase: true };
    // A word keeps the parentheses that it opens, as in `run()`.
    const word = take(syntax.word)![0];
    let last = word.length;
    for (let closers = Math.min(depth, countIn(word, ')') - countIn(word, '(')); closers > 0; closers--)
      if (last > 1 && word[last - 1] === ')') last--;
    at -= word.length - last;
    return { value: word.slice(0, last), isPhrase: false };
  }
  function takeTerm(): Search {
    const range = take(syntax.range);
    if (range) {
      const ends = [['>=', range[2]!] as const, ['<=', range[3]!] as const].filter(([, end]) => end !== '*');
      if (ends.length === 0) return fieldOf(range[1]!, ':', '*', range[0]);
      return joined(
        'and',
        ends.map(([operator, end]) => fieldOf(range[1]!, operator, end, range[0])),
      );
    }
    const comparison = take(syntax.comparison);
    const prefix = comparison ?? take(syntax.equality);
    const { value, isPhrase } = takeValue();
    if (!prefix) return { type: 'term', isPhrase, text: traceparent.exec(value)?.[1] ?? value };
    const operator = comparison || prefix[2] === '==' ? (prefix[2] as Operator) : ':';
    const text = prefix[0] + value;
    // An empty field is the same as none.
    const term: Search =
      value === '""' && !isPhrase && !comparison
        ? { type: 'not', of: fieldOf(prefix[1]!, ':', '*', text) }
        : fieldOf(prefix[1]!, operator, value, text);
    return prefix[2] === '!=' ? { type: 'not', of: term } : term;
  }
  function takeToken(): Token {
    if (depth > 0 && search[at] === ')') {
      [at, depth] = [at + 1, depth - 1];
      return ')';
    }
    const operator = take(syntax.operator)?.[0];
    if (operator) return operator === '||' ? 'OR' : operator === '&&' ? 'AND' : (operator as Token);
    if (take(syntax.negation)) return 'NOT';
    const group = hasGroups && depth < depthMax && take(syntax.group);
    if (!group) return takeTerm();
    depth++;
    return { type: 'group', name: group[1] };
  }
  for (take(syntax.space); at < search.length; take(syntax.space)) tokens.push(takeToken());
  return depth === 0 ? tokens : undefined;
}

/** Reads tokens up to the end of their group. OR binds more tightly than AND, and an operator without a term is ignored. */
function groupOf(tokens: Iterator<Token>, name: string | undefined): Search {
  const all: Search[][] = [];
  let [isAlternative, isNegated] = [false, false];
  for (let { value: token } = tokens.next(); token && token !== ')'; token = tokens.next().value) {
    if (token === 'OR') isAlternative = all.length > 0;
    if (token === 'NOT') isNegated = !isNegated;
    if (typeof token === 'string') continue;
    let part: Search = token.type === 'group' ? groupOf(tokens, token.name ?? name) : token;
    if ('parts' in part && part.parts.length === 0) {
      [isAlternative, isNegated] = [false, false];
      continue;
    }
    if (name && part.type === 'term' && !part.field) part = fieldOf(name, ':', part.text, `${name}:${part.text}`);
    if (!isAlternative) all.push([]);
    all.at(-1)!.push(isNegated ? { type: 'not', of: part } : part);
    [isAlternative, isNegated] = [false, false];
  }
  return joined(
    'and',
    all.map((alternatives) => joined('or', alternatives)),
  );
}

/** Every text is a search: parentheses that don't match are searched for. */
export const parseSearch = (search: string): Search =>
  groupOf((tokensOf(search, true) ?? tokensOf(search, false)!).values(), undefined);
