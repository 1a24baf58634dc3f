// Regular expressions in RE2's syntax. A match takes time proportional to the length of the text.
import { boundedMatches, compilePattern, costOf, patternCostMax, timeLimitFor } from '@signaldb/query-kit';
import { RE2JS, RE2JSSyntaxException } from 're2js';
import { ArgumentError } from '../errors.ts';

/** What every matching line has. An index or a search of bytes can exclude the other lines. */
export type Needs =
  | { readonly type: 'text'; readonly text: string; readonly ignoreCase: boolean }
  | { readonly type: 'trace'; readonly id: string }
  | { readonly type: 'and' | 'or'; readonly of: readonly Needs[] };

/** Joins needs. `undefined` stands for "nothing is needed". */
export function joinNeeds(type: 'and' | 'or', parts: readonly (Needs | undefined)[]): Needs | undefined {
  const of = parts.filter((part) => part !== undefined);
  if (type === 'or' && of.length < parts.length) return undefined;
  return of.length > 1 ? { type, of } : of[0];
}

/** The need for a part of the line. */
export const needsText = (text: string, ignoreCase = false): Needs | undefined =>
  text === '' ? undefined : { type: 'text', text, ignoreCase };

/** The whole match, and then the groups. A group that took no part in the match is `undefined`. */
type Groups = readonly (string | undefined)[];

/** One of several matches in a text. */
interface Match {
  readonly start: number;
  readonly end: number;
  readonly groups: Groups;
}

function compile(source: string): RE2JS {
  if (source.length > 20 * patternCostMax || costOf(source) > patternCostMax)
    throw new ArgumentError('the regular expression is too large');
  try {
    return RE2JS.compile(source);
  } catch (error) {
    if (!(error instanceof RE2JSSyntaxException)) throw error;
    throw new ArgumentError(error.message);
  }
}

/** The texts that re2js requires of every match: 1 is one text, 2 is all of `subs`, 3 is any of them. */
interface Prefilter {
  readonly type: number;
  readonly str: string;
  readonly subs: readonly Prefilter[];
}

function needsOf(filter: Prefilter | null, ignoreCase: boolean): Needs | undefined {
  if (filter?.type === 1) return needsText(filter.str, ignoreCase);
  if (filter?.type !== 2 && filter?.type !== 3) return undefined;
  return joinNeeds(
    filter.type === 2 ? 'and' : 'or',
    filter.subs.map((sub) => needsOf(sub, ignoreCase)),
  );
}

/** An expression that isn't anchored. Its functions throw `SlowPatternError` if it is far slower than usual ones. */
export class Regexp {
  readonly source: string;
  /** The numbers of the named groups. */
  readonly names: ReadonlyMap<string, number>;
  readonly test: (text: string) => boolean;
  readonly first: (text: string) => Groups | null;
  /** All matches that don't overlap. */
  readonly all: (text: string) => Match[];
  readonly #compiled: RE2JS;

  /** @throws ArgumentError if the expression is invalid or too large */
  constructor(source: string) {
    const compiled = compile(source);
    this.source = source;
    this.#compiled = compiled;
    this.names = new Map(Object.entries(compiled.namedGroups()));
    this.test = boundedMatches((text) => compiled.test(text));
    this.first = boundedMatches((text) => compiled.re2().findSubmatch(text));
    this.all = boundedMatches((text) => allMatches(compiled, text));
  }

  get needs(): Needs | undefined {
    // re2js finds no texts where case is ignored, so it is asked about the expression without the flag.
    const rest = /^\(\?i\)(?![*+?{])(.*)$/s.exec(this.source)?.[1];
    return needsOf((rest === undefined ? this.#compiled : compile(rest)).re2().prefilter, rest !== undefined);
  }

  /** Replaces `$1`, `${1}` and `$name` by groups of a match, and `$$` by `$`. `check` is told the size so far. */
  expand(template: string, groups: Groups, check: (length: number) => void): string {
    let length = 0;
    return template.replace(
      /\$(?:\$|([\p{L}\p{Nd}_]+)|\{([\p{L}\p{Nd}_]+)\})/gu,
      (_, bare?: string, braced?: string) => {
        const name = bare ?? braced;
        if (name === undefined) return '$';
        const text = groups[/^(?:0|[1-9]\d*)$/.test(name) ? Number(name) : (this.names.get(name) ?? -1)] ?? '';
        length += text.length;
        check(length);
        return text;
      },
    );
  }
}

/** Each search may read to the end of the text, as that for `a*b|a` does. So all of them together have a limit of time. */
function allMatches(compiled: RE2JS, text: string): Match[] {
  const checkTime = timeLimitFor(text);
  const matches: Match[] = [];
  const matcher = compiled.matcher(text);
  while (matcher.find()) {
    checkTime();
    const [start, end] = [matcher.start(), matcher.end()];
    // Go ignores an empty match directly after another match.
    if (start === end && start === matches.at(-1)?.end) continue;
    const groups = Array.from({ length: compiled.groupCount() + 1 }, (_, i) => matcher.group(i) ?? undefined);
    matches.push({ start, end, groups });
  }
  return matches;
}

export type MatchOperator = '=' | '!=' | '=~' | '!~';

/** A condition on one label. A line without the label has the value "". */
export interface Matcher {
  readonly name: string;
  readonly operator: MatchOperator;
  readonly value: string;
  readonly matches: (value: string) => boolean;
}

function wholeMatch(source: string): (value: string) => boolean {
  if (source === '.+') return (value) => value !== '';
  try {
    const { matches } = compilePattern(source);
    return costOf(source) === 0 ? matches : boundedMatches(matches);
  } catch (error) {
    throw new ArgumentError((error as Error).message);
  }
}

/**
 * Creates a matcher. A regular expression has to match the whole value.
 * @throws ArgumentError if the regular expression is invalid
 */
export function createMatcher(name: string, operator: MatchOperator, value: string): Matcher {
  const test = operator.endsWith('~') ? wholeMatch(value) : (text: string) => text === value;
  return { name, operator, value, matches: operator.startsWith('!') ? (text) => !test(text) : test };
}

/**
 * Creates the matcher of a label filter. As in Loki, it differs from that of a selector in two ways: the empty expression
 * matches every value, and `.` matches a line break only in `.+` alone and in a `.*` at either end.
 */
export function createFilterMatcher(name: string, operator: MatchOperator, value: string): Matcher {
  if (!operator.endsWith('~')) return createMatcher(name, operator, value);
  const inner = value.replace(/^(?:\(\?i\))?\.\*|\\.|\.\*$/gs, '');
  const source = value === '' ? '.*' : inner.includes('.') && value !== '.+' ? `(?-s)${value}` : value;
  return { ...createMatcher(name, operator, source), value };
}
