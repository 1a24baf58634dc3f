// The parsers `pattern` and `regexp`.
import type { Regexp } from '@signaldb/query-kit/patterns';
import { finderOf } from '../values/find-text.ts';
import type { LinePattern } from '../values/line-pattern.ts';
import type { Line, Step } from './line.ts';

/** Up to this length, a search that compares at each position is faster than a call of `indexOf`, and still linear. */
const shortLiteralMax = 16;

function findLong({ bytes, end }: Line, find: (bytes: Buffer) => number, from: number): number {
  const found = find(bytes.subarray(from, end));
  return found < 0 ? -1 : from + found;
}

/** The first position of a literal in the rest of the line, or -1. */
function findShort(line: Line, literal: Buffer, from: number): number {
  const { bytes, end } = line;
  const { length } = literal;
  const first = literal[0]!;
  for (let at = line.find(first, from); at <= end - length; at = line.find(first, at + 1)) {
    let same = 1;
    while (same < length && bytes[at + same] === literal[same]) same++;
    if (same === length) return at;
  }
  return -1;
}

/** `| pattern`. If a literal is missing, the capture before it takes the rest of the line, and is the last. */
export function patternStep(line: Line, { literals, captures }: LinePattern): Step {
  const [first, ...following] = literals.map((literal) => Buffer.from(literal)) as [Buffer, ...Buffer[]];
  const finders = following.map((literal) => literal.length > shortLiteralMax && finderOf<Buffer>(literal));
  const labels = captures.map((name) => (name === '_' ? undefined : line.pin(name)));
  const count = labels.findLastIndex((label) => label?.isWanted) + 1;
  return () => {
    let at = line.start + first.length;
    if (line.start === line.end || at > line.end || !line.has(first, line.start, at)) return true;
    for (let i = 0; i < count; i++) {
      const literal = following[i]!;
      const find = finders[i];
      const found = find ? findLong(line, find, at) : literal.length === 0 ? -1 : findShort(line, literal, at);
      const label = labels[i];
      const target = label && line.target(label);
      if (target) line.set(target, line.slice(at, found < 0 ? line.end : found));
      if (found < 0) break;
      at = found + literal.length;
    }
    return true;
  };
}

/** `| regexp`. A group that takes no part in the match gives an empty label. */
export function regexpStep(line: Line, regexp: Regexp): Step {
  const groups = [...regexp.names]
    .map(([name, number]) => ({ label: line.pin(line.key(undefined, name).name), number }))
    .filter(({ label }) => label.isWanted);
  return () => {
    const found = groups.length > 0 && regexp.first(line.text);
    if (found) for (const { label, number } of groups) line.extract(label, found[number] ?? '');
    return true;
  };
}
