import { expect, it } from '@jest/globals';
import type { LogIo } from '../disk/log-io.ts';
import { createKeyIndex, type KeyEntry } from './idempotency.ts';

const write = (lsn: number, timeMs: number): KeyEntry => ({ kind: 1, tenant: 't', key: 'k', lsn, timeMs });

it('remembers a write whose key was used so long before that it counts as another one', () => {
  const keys = createKeyIndex({ io: {} as LogIo, dir: '', limits: { keysMax: 10, ageMsMax: 1000 } });
  keys.add(write(1, 5000));
  keys.add(write(2, 6000));
  expect(keys.find(write(0, 0), 6000)?.lsn).toBe(1);
  expect(keys.find(write(0, 0), 6001)).toBeUndefined();
  keys.add(write(3, 6001));
  expect(keys.find(write(0, 0), 7001)?.lsn).toBe(3);
  keys.expire(7001);
  expect(keys.find(write(0, 0), 7001)?.lsn).toBe(3);
  expect(keys.size).toBe(1);
});
