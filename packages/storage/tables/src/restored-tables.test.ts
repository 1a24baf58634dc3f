import { expect, it } from '@jest/globals';
import { userTableProperty } from './index.ts';
import { formatHold, holdOf, nameOfReplaced, retentionHoldProperty } from './restored-tables.ts';
import { retainedSignalOf } from './retained-signal.ts';

it.each([
  [1000, 999, true],
  [1000, 1000, false],
  [Infinity, 1e15, true],
])('a hold until %d ms applies at %d ms: %s', (untilMs, nowMs, applies) => {
  const hold = { bytes: 5, untilMs };
  expect(holdOf({ [retentionHoldProperty]: formatHold(hold) }, nowMs)).toEqual(applies ? hold : undefined);
  expect(holdOf({}, nowMs)).toBeUndefined();
});

it.each([
  ['logs', {}, 'logs'],
  [nameOfReplaced('logs'), {}, 'logs'],
  [nameOfReplaced(nameOfReplaced('logs')), {}, 'logs'],
  [nameOfReplaced('logs'), { [userTableProperty]: 'true' }, undefined],
  [`${nameOfReplaced('logs')}_kept`, {}, undefined],
  ['logs_replaced_2026', {}, undefined],
])('%s with the properties %j has the retention of %s', (name, properties, signal) => {
  expect(retainedSignalOf(name, properties)?.name).toBe(signal);
});
