// The modifiers that PromQL and LogQL share.

import type { Token, TokenStream } from '@signaldb/query-kit/syntax';
import type { Grouping, Matching } from '../operators.ts';

/** The tokens of either language. `names` reads label names in parentheses. */
type Tokens = Pick<TokenStream<Token>, 'take' | 'symbol'> & { names(): string[] };

/** Reads `by (…)` or `without (…)`, if one follows. */
export function parseGrouping(tokens: Tokens): Grouping | undefined {
  const keyword = tokens.take('by', 'without');
  return keyword && { without: keyword === 'without', names: tokens.names() };
}

/** Reads `on (…)` or `ignoring (…)` with its `group_left` or `group_right`, if one follows. */
export function parseMatching(tokens: Tokens): Matching | undefined {
  const keyword = tokens.take('on', 'ignoring');
  if (!keyword) return undefined;
  const grouping = { without: keyword === 'ignoring', names: tokens.names() };
  const group = tokens.take('group_left', 'group_right');
  if (!group) return { ...grouping, include: [] };
  const include = tokens.symbol() === '(' ? tokens.names() : [];
  return { ...grouping, many: group === 'group_left' ? 'left' : 'right', include };
}
