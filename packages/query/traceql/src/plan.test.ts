import { expect, it } from '@jest/globals';
import { parseSearch } from './index.ts';

it.each<[query: string, isPerSpan: boolean, facts: string[]]>([
  ['{ .a }', true, []],
  ['{ .a } | { .b } | select(.c)', true, []],
  ['{ .a } | count() > 1', false, []],
  ['({ .a } | select(.c)) | count() > 1', false, []],
  ['({ .a } | { .b }) | max(childCount) > 1', false, ['childCount']],
  ['({ .a } | { rootName = "b" }) | { .c }', true, ['root']],
  ['({ .a } | { rootName = "b" }) || { .c }', false, ['root']],
  ['{ .a } >> { .b }', false, []],
  ['{ parent.a && traceDuration > 1s }', true, ['parent', 'duration']],
])('%s', (query, isPerSpan, facts) => {
  const { plan } = parseSearch(query);
  expect([plan.isPerSpan, [...plan.facts]]).toEqual([isPerSpan, facts]);
});
