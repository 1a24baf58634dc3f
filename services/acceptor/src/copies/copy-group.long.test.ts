import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { GrpcError, Status } from '@signaldb/grpc';
import type { CopyLogRequest, LogCopies, ServiceEntry } from '@signaldb/protocol';
import { createLogger } from '@signaldb/runtime';
import { until } from '@signaldb/runtime/testing/until';
import { type CopyGroup, createCopyGroup } from './copy-group.ts';

/** A holder as the group sees it: the test says how far its copy is. */
interface Holder {
  syncedLsn: number;
  isConnected: boolean;
  isFenced: boolean;
  onChange(): void;
}

describe('the holders of copies', () => {
  let durableLsn: number;
  let healthy: string[];
  let record: LogCopies | undefined;
  let answer: (request: CopyLogRequest) => Promise<void>;
  let holders: Map<string, Holder>;
  let group: CopyGroup;
  /** Whether holders have offered their copies before they are asked. */
  let isFenced: boolean;
  /** The epoch of every other acceptor's registration. */
  let run: number;

  beforeEach(() => {
    durableLsn = 10;
    healthy = [];
    record = undefined;
    isFenced = false;
    run = 1;
    answer = async () => {};
    holders = new Map();
    const services = () =>
      healthy.map(
        (serviceId) =>
          ({ serviceId, role: 'acceptor', location: 'grpc://x', healthy: true, epoch: run }) as ServiceEntry,
      );
    group = createCopyGroup({
      logId: 'l',
      durableLsn: () => durableLsn,
      committedLsn: () => 0,
      membership: {
        serviceId: 'own',
        services,
        get state() {
          return {
            revision: 1,
            services: services(),
            logs: [
              {
                logId: 'l',
                acceptorId: 'own',
                writerId: '',
                epoch: 1,
                drained: false,
                behind: null,
                writerHasRows: true,
                copies: record,
              },
            ],
          };
        },
      },
      controlPlane: {
        async copyLog(request) {
          await answer(request);
          record = { holders: request.holders, epoch: request.copiesEpoch + 1 };
          return { epoch: record.epoch };
        },
      },
      startSender({ holderId, onChange }) {
        const holder = { syncedLsn: durableLsn, isConnected: !isFenced, isFenced, onChange };
        holders.set(holderId, holder);
        return Object.assign(holder, { wake() {}, close: async () => {} });
      },
      copies: 2,
      waitMsMax: 200,
      onChange() {},
      logger: createLogger({ level: 'silent' }),
    });
  });
  afterEach(() => group.close());

  const onRecord = (...ids: string[]) =>
    until(() => [...(record?.holders ?? [])].sort().join() === ids.join(), `${ids} on record`);
  function sync(id: string, lsn: number): void {
    const holder = holders.get(id)!;
    holder.syncedLsn = lsn;
    holder.onChange();
  }
  /** Whether a promise is settled after everything that can happen at once. */
  async function isSettled(promise: Promise<unknown>): Promise<boolean> {
    const pending = Symbol('pending');
    const now = new Promise((resolve) => setImmediate(() => resolve(pending)));
    return (await Promise.race([promise, now])) !== pending;
  }

  it('need not all have a record: a majority with this acceptor is enough', async () => {
    healthy = ['a', 'b'];
    await onRecord('a', 'b');
    durableLsn = 11;
    const copied = group.whenCopied(11, true);
    expect(await isSettled(copied)).toBe(false);
    sync('b', 11);
    expect(await copied).toBe(true);
    expect(group.copiedLsn).toBe(11);
  });

  it('are replaced when they are gone or too slow, and writes go on', async () => {
    healthy = ['a', 'b'];
    await onRecord('a', 'b');
    healthy = ['a', 'c'];
    await onRecord('a', 'c');
    healthy = ['a', 'c', 'd', 'e'];
    durableLsn = 12;
    const copied = group.whenCopied(12, true);
    await until(() => record!.holders.every((id) => id !== 'a' && id !== 'c'), 'others hold the copies');
    expect(await copied).toBe(true);
  });

  it('are not taken for slow ones because of the time that their restart took', async () => {
    healthy = ['a'];
    await onRecord('a');
    const { epoch } = record!;
    let ticks = 0;
    // It is asked once a tick, and 100 ticks are too slow. It registers again after 90, and connects after 110.
    Object.defineProperty(holders.get('a'), 'isConnected', {
      get() {
        if (++ticks === 90) run++;
        return ticks > 110;
      },
    });
    await until(() => ticks > 110 || record!.epoch > epoch, 'it has connected, or is replaced');
    expect(record).toEqual({ holders: ['a'], epoch });
  });

  it('count together with those before, as long as it isn’t certain which of them are on record', async () => {
    healthy = ['a'];
    await onRecord('a');
    const asked = Promise.withResolvers<void>();
    answer = async () => {
      asked.resolve();
      throw new GrpcError(Status.DEADLINE_EXCEEDED, 'no response');
    };
    healthy = ['b'];
    await asked.promise;
    durableLsn = 11;
    const copied = group.whenCopied(11, true);
    sync('a', 11);
    expect(await isSettled(copied)).toBe(false);
    sync('b', 11);
    expect(await copied).toBe(true);
  });

  it('are not waited for where there are none, except by those who need them', async () => {
    await until(() => group.copiedLsn === Number.POSITIVE_INFINITY, 'the record is known');
    expect(await group.whenCopied(10, false)).toBe(false);
    expect(() => group.check()).toThrow('start another acceptor');
    healthy = ['a'];
    await onRecord('a');
    group.check();
    healthy = [];
    durableLsn = 11;
    expect(await group.whenCopied(11, false)).toBe(false);
    expect(record!.holders).toEqual([]);
  });

  it('are put on record again by an acceptor whose control plane has lost that', async () => {
    healthy = ['a'];
    await onRecord('a');
    record = undefined;
    await onRecord('a');
    expect(record).toEqual({ holders: ['a'], epoch: 1 });
  });

  it('take writes again after they have offered their copies, under a new epoch', async () => {
    healthy = ['a'];
    await onRecord('a');
    const { epoch } = record!;
    holders.get('a')!.isFenced = true;
    await until(() => record!.epoch > epoch, 'the epoch rises');
    expect(record!.holders).toEqual(['a']);
  });

  it('can be acceptors that have offered an old copy, under a new epoch', async () => {
    isFenced = true;
    healthy = ['a'];
    await until(() => record !== undefined, 'the epoch rises');
    Object.assign(holders.get('a')!, { isFenced: false, isConnected: true });
    await onRecord('a');
  });
});
