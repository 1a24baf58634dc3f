import { expect, it } from '@jest/globals';
import { withMemory, writerConfig } from '../../config.ts';
import { withLittleSpace } from './store-space.ts';

it.each([
  ['shortens the defaults of a signal', {}, true, 60_000],
  ['keeps what the operator has set', { snapshotAgeMsMax: 86_400_000 }, true, 86_400_000],
  ['keeps the snapshots of a user’s table', {}, false, 3_600_000],
])('a disk with little space %s', (_, settings, isSignal, expected) => {
  const space = { freeBytes: 2 ** 30, reserveBytes: 2 ** 28, pressure: 'low' } as const;
  const config = withLittleSpace(withMemory(writerConfig.parse(settings)), space, isSignal);
  expect(config.snapshotAgeMsMax).toEqual(expected);
});
