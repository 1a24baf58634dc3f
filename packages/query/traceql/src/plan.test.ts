import { expect, it } from '@jest/globals';
import { parseSearch } from './index.ts';

it.each<[query: string, isPerSpan: boolean, isOfSpanAlone: boolean]>([
  ['{ .a }', true, true],
  ['{ .a } | { .b } | select(.c)', true, true],
  ['{ .a } | count() > 1', false, false],
  ['({ .a } | select(.c)) | count() > 1', false, false],
  ['({ .a } | { .b }) | max(childCount) > 1', false, false],
  ['({ .a } | { rootName = "b" }) | { .c }', true, false],
  ['({ .a } | { rootName = "b" }) || { .c }', false, false],
  ['{ childCount > 1 }', true, false],
  ['{ nestedSetLeft > 1 }', true, false],
  ['{ .a } >> { .b }', false, false],
  ['{ parent.a && traceDuration > 1s }', true, false],
])('%s', (query, isPerSpan, isOfSpanAlone) => {
  const { plan } = parseSearch(query);
  expect([plan.isPerSpan, plan.isOfSpanAlone]).toEqual([isPerSpan, isOfSpanAlone]);
});
