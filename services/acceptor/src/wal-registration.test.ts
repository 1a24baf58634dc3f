import { appendFile, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { emptyClusterState } from '@signaldb/protocol';
import { createLogger } from '@signaldb/runtime';
import { openLog } from '@signaldb/wal';
import { createWalRegistration } from './wal-registration.ts';

it('an acceptor says how far its log is without what may have been in an unfinished write', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'registration-'));
  const before = await openLog({ dir, fsync: false });
  for (let i = 0; i < 3; i++) await before.append({ kind: 1, tenant: 't', payload: Buffer.from('record') }).durable;
  await before.close();
  const [file] = (await readdir(dir)).filter((name) => name.endsWith('.wal'));
  await appendFile(join(dir, file!), Buffer.alloc(4000, 1));

  const log = await openLog({ dir, fsync: false });
  expect(log.nextLsn).toBeGreaterThan(4);
  const told: number[] = [];
  const registration = createWalRegistration({
    log,
    controlPlane: {
      async openLog({ nextLsn }) {
        told.push(nextLsn);
        return { firstLsn: 1000, lastLsn: 2 ** 32, epoch: 0 };
      },
      currentState: async () => emptyClusterState,
    },
    membership: { registered: true, serviceId: 'acceptor', state: emptyClusterState },
    logger: createLogger({ level: 'silent' }),
  });
  registration.request();
  await registration.registered;
  expect([told, log.nextLsn]).toEqual([[4], 1000]);
  registration.close();
  await log.close();
  await rm(dir, { recursive: true });
});

it('an acceptor doesn’t open a log at the control plane before it was compared with its copies', async () => {
  const done: string[] = [];
  const registration = createWalRegistration({
    log: {
      ...{ id: 'l', nextLsn: 5, durableLsn: 4, trimmedLsn: 0, skipped: [] },
      recovery: { segments: 1, records: 4, tornBytes: 0, broken: [], missing: [] },
      skipTo: async () => {},
    },
    controlPlane: {
      async openLog() {
        done.push('opened');
        return { firstLsn: 5, lastLsn: 2 ** 32, epoch: 0 };
      },
      currentState: async () => emptyClusterState,
    },
    membership: { registered: true, serviceId: 'acceptor', state: { ...emptyClusterState, revision: 1 } },
    logger: createLogger({ level: 'silent' }),
  });
  registration.request(async () => {
    done.push('compared');
    if (done.length < 3) throw new Error('the disk is full');
  });
  await registration.registered;
  expect(done).toEqual(['compared', 'compared', 'compared', 'opened']);
  registration.close();
});
