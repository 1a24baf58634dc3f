// Regular expressions in RE2's syntax. They are matched against the whole text, in time proportional to its length.
import { RE2JS, RE2JSSyntaxException } from 're2js';

/** A compiled regular expression. */
export interface Pattern {
  readonly matches: (value: string) => boolean;
  /** Every match contains one of these texts. Absent if this can't be determined. */
  readonly contains?: readonly string[];
}

/** The greatest cost of an expression. Compiling one of this size takes about 15 ms of CPU time. See {@link costOf}. */
export const patternCostMax = 5_000;

/**
 * Compiles a regular expression. It has to match the whole value, and `.` also matches line breaks. If it consists of
 * texts joined by `.*` and `|`, as in `.*cart.*` or `(GET|POST) .*`, a plain text search is used instead. The same holds
 * for a text in upper or lower case, as in `(?i).*cart.*`.
 * @throws Error if the expression is invalid or too large
 */
export function compilePattern(text: string): Pattern {
  const inAnyCase = textInAnyCase(text);
  if (inAnyCase !== undefined) {
    // Letters are the same for these flags as for RE2.
    const pattern = new RegExp(inAnyCase.replace(metacharactersOfText, '\\$&'), 'iu');
    return { matches: (value) => pattern.test(value) };
  }
  const alternatives = wildcardsOf(text);
  if (alternatives) return matchWildcards(alternatives);
  if (costOf(text) > patternCostMax) throw new Error('the regular expression is too large');
  const compiled = compileRe2(text);
  return { matches: (value) => compiled.matches(value) };
}

function compileRe2(text: string): RE2JS {
  try {
    return RE2JS.compile(text, RE2JS.DOTALL);
  } catch (error) {
    const reason = error instanceof RE2JSSyntaxException ? error.error : (error as Error).message;
    throw new Error(`invalid regular expression: ${reason}`, { cause: error });
  }
}

/** Texts that may have anything between them: `a.*b` is `['a', 'b']`, `.*a` is `['', 'a']`. */
type Wildcard = readonly string[];

const metacharacters = /[\\.+*?()|[\]{}^$]/;
const metacharactersOfText = new RegExp(metacharacters, 'g');
const special = /\\[ -/:-@[-`{-~]|\.\*|[\\.+*?()|[\]{}^$]/g;

/** The alternatives of an expression that consists of texts, `.*` and `|`; undefined for any other expression. */
function wildcardsOf(text: string): readonly Wildcard[] | undefined {
  if (!metacharacters.test(text)) return [[text]];
  const inner = /^\((?!\?).*\)$/s.test(text) ? text.slice(1, -1) : text;
  const alternatives: string[][] = [['']];
  const add = (part: string) => {
    const last = alternatives.at(-1)!;
    last[last.length - 1] += part;
  };
  let end = 0;
  for (const { 0: found, index } of inner.matchAll(special)) {
    add(inner.slice(end, index));
    end = index + found.length;
    if (found === '|') alternatives.push(['']);
    else if (found === '.*') alternatives.at(-1)!.push('');
    else if (found.length === 2) add(found[1]!);
    else return undefined;
    // Excludes `.*?`, `.**` and similar expressions.
    if (found === '.*' && /[*+?{]/.test(inner[end] ?? '')) return undefined;
  }
  add(inner.slice(end));
  return alternatives;
}

function matchWildcards(alternatives: readonly Wildcard[]): Pattern {
  const exact = new Set(alternatives.flatMap((parts) => (parts.length === 1 ? parts : [])));
  const open = alternatives.filter((parts) => parts.length > 1);
  const longest = alternatives.map((parts) => parts.reduce((a, b) => (b.length > a.length ? b : a)));
  return {
    matches: (value) => exact.has(value) || open.some((parts) => matchesWildcard(parts, value)),
    ...(!longest.includes('') && { contains: longest }),
  };
}

/** Longer texts would take too long to search for in any case. */
const anyCaseLengthMax = 1000;

/** The text that an expression such as `(?i).*cart.*` searches for. */
function textInAnyCase(text: string): string | undefined {
  if (!text.startsWith('(?i).*') || text.length > anyCaseLengthMax) return undefined;
  const [parts = [], ...others] = wildcardsOf(text.slice('(?i)'.length)) ?? [];
  const [before, wanted, after] = parts;
  return others.length === 0 && parts.length === 3 && before === '' && after === '' ? wanted : undefined;
}

/** Searches for each text at its first possible position. If any positions match, these do. */
function matchesWildcard(parts: Wildcard, value: string): boolean {
  const last = parts.at(-1)!;
  let from = parts[0]!.length;
  if (!value.startsWith(parts[0]!) || !value.endsWith(last)) return false;
  for (const part of parts.slice(1, -1)) {
    const found = value.indexOf(part, from);
    if (found < 0) return false;
    from = found + part.length;
  }
  return from + last.length <= value.length;
}

/**
 * The elements of an expression. A group such as `[` or `\p{` without an end extends to the end of the text. Users write
 * the text, so no part of it may match in two ways, and none may be read again because an end is missing.
 */
const elements = /\\[pP](?:\{[^}]*\}?|.)|\\.|\[(?:\\.|[^\\\]])*\]?|\{\d+(?:,\d*)?\}|./gs;

/**
 * The approximate size of the compiled expression: its characters, multiplied by counted repetitions such as
 * `(ab){50}`. The time and memory for compiling it are proportional. Texts joined by `.*` and `|` cost nothing, because
 * they aren't compiled.
 */
export function costOf(text: string): number {
  if (wildcardsOf(text)) return 0;
  // The cost of each open group, and of its last element.
  const groups = [{ sum: 0, last: 0 }];
  for (const [found] of text.matchAll(elements)) {
    const group = groups.at(-1)!;
    const repetition = /^\{(\d+),?(\d*)\}$/.exec(found);
    if (repetition) {
      const times = Math.max(Number(repetition[1]), Number(repetition[2]), 1);
      group.sum += group.last * (times - 1);
      group.last *= times;
    } else if (found === '(') {
      groups.push({ sum: 1, last: 0 });
    } else if (found === ')' && groups.length > 1) {
      const { sum } = groups.pop()!;
      const outer = groups.at(-1)!;
      outer.sum += sum;
      outer.last = sum;
    } else {
      group.last = /^\\[pP]/.test(found) ? 20 : found.startsWith('[') ? 1 + found.length / 4 : 1;
      group.sum += group.last;
    }
  }
  return groups.reduce((total, { sum }) => total + sum, 0);
}
