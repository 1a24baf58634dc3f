import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import type { Membership } from '@signaldb/cluster';
import { GrpcError, Status } from '@signaldb/grpc';
import type { LogEntry } from '@signaldb/protocol';
import { createLogger, createMetrics } from '@signaldb/runtime';
import { until } from '@signaldb/runtime/testing/until';
import { acceptorMetrics } from '../metrics.ts';
import { KeptCopy } from './kept-copy.ts';
import { type LostOwners, watchLostOwners } from './lost-owners.ts';

let dir: string;
let copies: Map<string, KeptCopy>;
let owners: LostOwners;
const offered: string[] = [];
const deleted: string[] = [];
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'lost-owners-'));
});
afterEach(async () => {
  await owners.close();
  for (const copy of copies.values()) await copy.release();
  await rm(dir, { recursive: true });
  offered.length = deleted.length = 0;
});

/** The acceptor `own` has copies of logs whose acceptor is gone. */
function watch(logs: readonly LogEntry[], logIds: readonly string[], committed: readonly string[] = []): void {
  copies = new Map(logIds.map((logId) => [logId, new KeptCopy({ dir: join(dir, logId), logId, fsync: false })]));
  const unexpected = () => Promise.reject(new Error('not expected'));
  const membership = { serviceId: 'own', registered: true, state: { revision: 1, services: [], logs } };
  owners = watchLostOwners({
    kept: {
      all: copies,
      delete: async (logId) => {
        deleted.push(logId);
        copies.delete(logId);
      },
    },
    controlPlane: {
      offerCopy: async ({ logId }) => {
        offered.push(logId);
        if (committed.includes(logId)) throw new GrpcError(Status.ALREADY_EXISTS, 'everything is committed');
      },
      assignLog: unexpected,
      drainLog: unexpected,
      serviceStatus: unexpected,
    },
    membership: membership as Partial<Membership> as Membership,
    clients: { get: () => unexpected() as never },
    limits: { rowsMax: 1, bytesMax: 1, ageMsMax: 1, waitingBytesMax: 1, attributeColumnsMax: 1 },
    metrics: acceptorMetrics(createMetrics()),
    rebalanceDelayMs: 0,
    recoverAfterMs: 0,
    forgetAfterMs: 0,
    logger: createLogger({ level: 'silent' }),
  });
}

const lost = (logId: string, holders: readonly string[], drained = false): LogEntry => ({
  ...{ logId, acceptorId: 'gone', writerId: '', epoch: 1, drained, behind: null, writerHasRows: false },
  copies: { holders, epoch: 1 },
});

it('a copy that can’t be used doesn’t keep the others from being offered', async () => {
  await mkdir(join(dir, 'damaged', 'offered'), { recursive: true }); // this should be a file
  // The acceptor of `old` has continued without this copy. It may still be the best one that is left.
  watch([lost('damaged', ['own']), lost('whole', ['own']), lost('old', [])], ['damaged', 'whole', 'old']);
  await until(() => offered.length > 1, 'the others are offered');
  expect(offered).toEqual(['whole', 'old']);
});

it('copies are kept until the control plane says that everything in them is committed', async () => {
  // A control plane that was restored from a backup has an old record of a log, or none.
  const logs = [lost('committed', [], true), lost('newer', [], true)];
  watch(logs, ['newer', 'unknown', 'committed'], ['committed']);
  await until(() => deleted.length > 0, 'one is deleted');
  expect(offered).toEqual(['newer', 'unknown', 'committed']);
  expect(deleted).toEqual(['committed']);
});
