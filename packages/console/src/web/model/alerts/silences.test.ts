import { expect, test } from '@jest/globals';
import { equalTo, matchersText, matching, withOperator } from './silences.ts';

const alerts = [{ pod: 'web-1' }, { pod: 'web-12' }, { pod: 'a,"b"' }, {}];

test.each([
  ['pod', '=', 'a,"b"', 'pod="a,\\"b\\""', 1],
  ['pod', '!=', 'web-1', 'pod!="web-1"', 3],
  ['pod', '=~', 'web-1|x', 'pod=~"web-1|x"', 1],
  ['pod', '!~', 'web.*', 'pod!~"web.*"', 2],
  ['constructor', '=', '', 'constructor=""', 4],
  ['k8s.pod', '=~', '(', '"k8s.pod"=~"("', undefined],
])('%s %s %s', (name, operator, value, text, count) => {
  const matchers = [withOperator(equalTo(name, value), operator)];
  expect([matchersText(matchers), matching(matchers, alerts as never)?.length]).toEqual([text, count]);
});
