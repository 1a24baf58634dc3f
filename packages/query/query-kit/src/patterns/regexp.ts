// Regular expressions in RE2's syntax that search in a string and capture groups.
import type { RE2JS } from 're2js';
import { boundedMatches, timeLimitFor } from './bounded-matches.ts';
import { type NativePattern, nativePattern } from './native.ts';
import { Program, type ProgramOptions } from './program.ts';

/** The whole match, and then the groups. A group that took no part in the match is `undefined`. */
type Groups = readonly (string | undefined)[];

/** One of several matches in a string. */
interface Match {
  readonly start: number;
  readonly end: number;
  readonly groups: Groups;
}

/** The strings that re2js requires of every match. `type` is 1 for `str`, 2 for all of `subs`, and 3 for any of them. */
export interface Prefilter {
  readonly type: number;
  readonly str: string;
  readonly subs: readonly Prefilter[];
}

/** An expression that isn't anchored. Its functions throw `SlowPatternError` if it is far slower than usual ones. */
export class Regexp {
  readonly source: string;
  /** The numbers of the named groups. */
  readonly names: ReadonlyMap<string, number>;
  readonly prefilter: Prefilter | null;
  /** The same expression for V8's engine, if it is simple. */
  readonly native: NativePattern | undefined;
  readonly test: (text: string) => boolean;
  readonly first: (text: string) => Groups | null;
  /** All matches that don't overlap. */
  readonly all: (text: string) => Match[];

  /** @throws ArgumentError if the expression is invalid or too large */
  constructor(source: string, options: ProgramOptions = {}) {
    const program = new Program(source, options);
    this.source = source;
    this.names = new Map(Object.entries(program.variantFor('').namedGroups()));
    this.prefilter = program.skeleton.re2().prefilter;
    const native = options.dotAll ? undefined : nativePattern(source);
    this.native = native;
    const global = native && new RegExp(native.regexp, `${native.regexp.flags}g`);
    this.test = boundedMatches((text) => (native?.suits(text) ? native.regexp.test(text) : program.test(text)));
    this.first = boundedMatches((text) =>
      native?.suits(text) ? native.regexp.exec(text) : program.variantFor(text).re2().findSubmatch(text),
    );
    this.all = boundedMatches((text) =>
      native?.suits(text) ? nativeMatches(global!, text) : allMatches(program.variantFor(text), text),
    );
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

function nativeMatches(global: RegExp, text: string): Match[] {
  const matches: Match[] = [];
  for (let groups = global.exec(text); groups; groups = global.exec(text)) {
    const [start, end] = [groups.index, global.lastIndex];
    if (start === end) global.lastIndex++;
    if (start < end || start !== matches.at(-1)?.end) matches.push({ start, end, groups });
  }
  return matches;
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
