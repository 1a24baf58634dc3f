import { expect, test } from '@jest/globals';
import { type Completeness, confirm, expectBy, interrupt, phaseAt, recover } from './completeness.ts';

const down = interrupt(undefined, 0);
const recovering = recover(down, 10_000);

test.each<[string, Completeness, number]>([
  ['a gap lasts 1.5 times as long again, and one retry', recovering, 30_000],
  ['the wait for senders has a limit', recover(down, 3_600_000), 3_900_000],
  ['a second success changes nothing', recover(recovering, 20_000), 30_000],
  ['a failure during the recovery continues the gap', recover(interrupt(recovering, 20_000), 20_000), 55_000],
  ['a later failure begins a new gap', recover(interrupt(recovering, 40_000), 40_000), 45_000],
  ['a confirmation ends a gap early', confirm(expectBy(undefined, 0, 9000), 2000), 2000],
])('%s', (_, state, completeAtMs) => {
  expect([phaseAt(state, completeAtMs - 1), phaseAt(state, completeAtMs)]).toEqual(['recovering', 'complete']);
});

test('an interruption never ends by itself', () => {
  expect([phaseAt(undefined, 0), phaseAt(down, 1e15)]).toEqual(['complete', 'interrupted']);
});
