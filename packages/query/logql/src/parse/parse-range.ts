// The argument of a function such as `rate`: a log query with a range, and perhaps with `unwrap` and `offset`.
import type { RangeAggregation, Unwrap } from '../ast.ts';
import { parseDuration } from '../values/units.ts';
import { durationOf, parseLabelFilter, parseMatchers } from './parse-filters.ts';
import { parseStages } from './parse-stages.ts';
import type { Tokens } from './tokens.ts';

type LogRange = Pick<RangeAggregation, 'logs' | 'unwrap' | 'rangeNs' | 'offsetNs'>;
type Lines = Pick<LogRange, 'logs' | 'unwrap'>;

function parseUnwrap(tokens: Tokens): Unwrap | undefined {
  if (!tokens.take('|')) return undefined;
  tokens.expect('unwrap');
  const conversion = tokens.symbol(1) === '(' ? tokens.expect('duration', 'duration_seconds', 'bytes') : undefined;
  if (conversion) tokens.expect('(');
  const name = tokens.name();
  if (conversion) tokens.expect(')');
  const filters = [];
  while (tokens.take('|')) filters.push(parseLabelFilter(tokens));
  return { name, conversion, filters };
}

const parsePipeline = (tokens: Tokens, { matchers }: Pick<Lines['logs'], 'matchers'>): Lines => ({
  logs: { type: 'logs', matchers, stages: parseStages(tokens) },
  unwrap: parseUnwrap(tokens),
});

function parseOffset(tokens: Tokens): bigint {
  if (!tokens.take('offset')) return 0n;
  // The sign is a part of the duration, so no space may follow it.
  const sign = tokens.peek(1).start === tokens.peek().start + 1 && tokens.take('-') ? -1n : 1n;
  const ns = tokens.peek().kind === 'quantity' ? durationOf(tokens.peek().text) : undefined;
  if (ns === undefined) tokens.unexpected('a duration such as 5m');
  tokens.next();
  return sign * BigInt(ns);
}

/** The range may stand before or after the pipeline, and inside or outside of parentheses. */
function parsePart(tokens: Tokens): Lines | LogRange {
  const isEnclosed = tokens.take('(') !== undefined;
  const lines = isEnclosed
    ? tokens.nested(() => parsePart(tokens))
    : parsePipeline(tokens, { matchers: parseMatchers(tokens) });
  if (isEnclosed) tokens.expect(')');
  const { kind, text } = tokens.peek();
  if ('rangeNs' in lines || kind !== 'range') return lines;
  const rangeMs = parseDuration(text.slice(1, -1));
  if (rangeMs === undefined)
    tokens.fail(`not a valid duration string: ${text.slice(0, 50)}; write a range such as [5m] or [1h30m]`);
  tokens.next();
  const window = { rangeNs: BigInt(rangeMs) * 1_000_000n, offsetNs: parseOffset(tokens) };
  const hasPipeline = lines.logs.stages.length > 0 || lines.unwrap !== undefined;
  return { ...(hasPipeline ? lines : parsePipeline(tokens, lines.logs)), ...window };
}

export function parseLogRange(tokens: Tokens): LogRange {
  const part = parsePart(tokens);
  return 'rangeNs' in part ? part : tokens.unexpected('a stage, or a range such as [5m]');
}
