import { expect, it } from '@jest/globals';
import type { Value } from '@signaldb/traceql';
import { anyValueOf } from './any-value.ts';

it.each<[Value, unknown]>([
  [undefined, undefined],
  [1n, { intValue: '1' }],
  [Number.NaN, { doubleValue: 'NaN' }],
  [{ type: 'status', code: 2 }, { stringValue: 'error' }],
  [[1n, 'x'], { arrayValue: { values: [{ intValue: '1' }, { stringValue: 'x' }] } }],
  // by() makes a group of each of these, so their labels must differ.
  [true, { boolValue: true }],
  [[true], { arrayValue: { values: [{ boolValue: true }] } }],
  [[], { arrayValue: { values: [] } }],
])('value %# in a response', (value, json) => {
  expect(anyValueOf(value)).toEqual(json);
});
