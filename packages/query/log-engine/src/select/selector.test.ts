import { expect, it } from '@jest/globals';
import { parseLogQuery } from '@signaldb/logql';
import { planOf } from './plan.ts';
import { selectorOf } from './selector.ts';

it.each([
  ['a!="(x"', true],
  ['a=~"(x|y)"', true],
  ['a!~"kube-.*"', true],
  ['a=~".*x.+"', true],
  ['a=~".*x.*y.*"', false],
  ['a=~"(.?){500}x"', false],
  ['detected_level="error"', false],
  ['__tenant_id__="x"', false],
  ['original___tenant_id__="x"', false],
])('whether a writer applies %s: %s', (matcher, isApplied) => {
  const { matchers, stages } = parseLogQuery(`{app="shop", ${matcher}} | b="1"`);
  expect(selectorOf(planOf(matchers, stages))).toHaveLength(isApplied ? 2 : 1);
});
