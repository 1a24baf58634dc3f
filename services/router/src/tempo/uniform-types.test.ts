import { expect, it } from '@jest/globals';
import type { KeyValueJson, SpanSetJson } from '@signaldb/protocol';
import { typeUnifier } from './uniform-types.ts';

const spanSetOf = (value: KeyValueJson['value']): SpanSetJson => {
  const attributes = [
    { key: 'a', value },
    { key: 'other', value: { intValue: '1' } },
  ];
  return { spans: [{ spanID: '1', startTimeUnixNano: '1', durationNanos: '1', attributes }], matched: 1, attributes };
};

it.each([
  [{ intValue: '10' }, { doubleValue: 19.5 }, { doubleValue: 10 }, { doubleValue: 19.5 }],
  [{ doubleValue: 'NaN' }, { intValue: '0' }, { doubleValue: 'NaN' }, { doubleValue: 0 }],
  [{ intValue: '9007199254740993' }, { doubleValue: 0.5 }, { stringValue: '9007199254740993' }, { stringValue: '0.5' }],
  [{ intValue: '200' }, { stringValue: '404' }, { stringValue: '200' }, { stringValue: '404' }],
  [{ boolValue: false }, { intValue: '1' }, { stringValue: 'false' }, { stringValue: '1' }],
])('%j and %j under one key get one type', (a, b, newA, newB) => {
  const spanSets = [a, b].map(spanSetOf);
  expect(spanSets.map(typeUnifier(spanSets)!)).toEqual([newA, newB].map(spanSetOf));
});

it('changes nothing if each key has one type', () => {
  expect(typeUnifier([{ intValue: '1' }, { intValue: '2' }].map(spanSetOf))).toBeUndefined();
});
