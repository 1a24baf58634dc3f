// Patterns such as `<ip> - - <_> "<method> <path>"`, for the parser `pattern` and the filters `|>` and `!>`.
import { ArgumentError } from '@signaldb/query-kit/errors';
import { finderOf } from './find-text.ts';

/** `literals[0]`, `captures[0]`, `literals[1]` and so on. Only the first and the last literal may be empty. */
export interface LinePattern {
  readonly literals: readonly string[];
  /** Names, or `_`. */
  readonly captures: readonly string[];
}

/** @throws ArgumentError if two captures follow each other directly */
export function parseLinePattern(text: string): LinePattern {
  const parts = text.split(/<([a-zA-Z_]\w*)>/);
  const literals = parts.filter((_, i) => i % 2 === 0);
  const captures = parts.filter((_, i) => i % 2 === 1);
  const gap = literals.slice(1, -1).indexOf('');
  if (gap >= 0)
    throw new ArgumentError(
      `found consecutive capture '<${captures[gap]}><${captures[gap + 1]}>'; put text between them`,
    );
  return { literals, captures };
}

/** Returns a test of whether a line has the form. Each literal is taken at its first position, and no capture may be empty. */
export function linePatternTest({ literals, captures }: LinePattern): (line: string) => boolean {
  const finders = literals.map(finderOf<string>);
  const endsWithCapture = captures.length > 0 && literals.at(-1) === '';
  return (line) => {
    let at = 0;
    for (let i = 0; i < literals.length; i++) {
      const literal = literals[i]!;
      if (literal === '') continue;
      const found = finders[i]!(line, at);
      if (found < 0 || (i > 0 && found === at)) return false;
      at = found + literal.length;
    }
    return endsWithCapture === at < line.length;
  };
}
