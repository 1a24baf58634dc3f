import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { payload, temporaryLogs, texts } from './testing/test-log.ts';

let logs: Awaited<ReturnType<typeof temporaryLogs>>;
beforeEach(async () => {
  logs = await temporaryLogs();
});
afterEach(() => logs.remove());

const far = 2 ** 45;

describe('a log that skips LSNs', () => {
  it('goes on above them, reads all records, and misses none after a restart', async () => {
    const before = await logs.open();
    await before.append(payload('a')).durable;
    await before.close();
    const log = await logs.open();
    await log.skipTo(far);
    expect([log.nextLsn, log.durableLsn]).toEqual([far, far - 1]);
    await log.append(payload('b')).durable;
    await log.append(payload('c')).durable;
    expect(await texts(log)).toEqual(['1:a', `${far}:b`, `${far + 1}:c`]);
    await log.close();
    const again = await logs.open();
    expect(again.recovery).toMatchObject({ records: 3, missing: [], broken: [] });
    expect(again.nextLsn).toBe(far + 2);
    expect(again.skipped).toEqual([{ from: 2, to: far - 1 }]);
  });

  it.each([0, 1, 2])('takes records after %i more restarts without any', async (restarts) => {
    let log = await logs.open();
    await log.append(payload('a')).durable;
    await log.skipTo(far);
    for (let i = 0; i < restarts; i++) {
      await log.close();
      log = await logs.open();
      expect(log.nextLsn).toBe(far);
    }
    expect(await log.append(payload('b')).durable).toBeUndefined();
    expect(await texts(log)).toEqual(['1:a', `${far}:b`]);
  });

  it('never goes back', async () => {
    const log = await logs.open();
    await log.append(payload('a')).durable;
    await log.skipTo(1);
    expect(log.append(payload('b')).lsn).toBe(2);
  });
});
