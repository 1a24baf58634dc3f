import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import type { LogEntry, ServiceEntry } from '@signaldb/protocol';
import { chooseWriter } from './choose-writer.ts';
import { watchForMove } from './rebalance.ts';

/** The WAL is with the writer `old`, and belongs to the first of `writers`. */
function setUp(writers: string[], { unreachable = 0, onCommit = () => {} } = {}) {
  const steps: string[] = [];
  const due = Promise.withResolvers<string[]>();
  const services = () => writers.map((serviceId) => ({ serviceId }) as ServiceEntry);
  let notify = () => {};
  watchForMove({
    ...{ owner: () => services()[0], writerId: 'old', delayMs: 0 },
    membership: {
      services,
      onChange(listener) {
        notify = listener as () => void;
        return () => {};
      },
    },
    async reach({ serviceId }) {
      steps.push(`reach ${serviceId}`);
      if (steps.length <= unreachable) throw new Error('no connection');
    },
    reachControlPlane: async () => {},
    async commit() {
      steps.push('commit');
      onCommit();
      return false;
    },
    onDue: ({ serviceId }) => due.resolve([...steps, `move to ${serviceId}`]),
  });
  return { due: due.promise, notify: () => notify() };
}

describe('a WAL that belongs to another writer', () => {
  it('moves when that one responds and the present one was asked to commit', async () => {
    const { due } = setUp(['new', 'old'], { unreachable: 1 });
    expect(await due).toEqual(['reach new', 'reach new', 'commit', 'move to new']);
  });

  it('waits for no commit of a writer that is lost', async () => {
    expect(await setUp(['new']).due).toEqual(['reach new', 'move to new']);
  });

  it('stays if the other writer leaves meanwhile', async () => {
    const writers = ['new', 'old'];
    const asked = Promise.withResolvers<void>();
    const { due, notify } = setUp(writers, {
      onCommit() {
        writers.shift();
        notify();
        asked.resolve();
      },
    });
    await asked.promise;
    expect(await Promise.race([due, setImmediate('stays')])).toBe('stays');
  });
});

describe('the writers of WALs', () => {
  const service = (serviceId: string) => ({ serviceId, healthy: true }) as ServiceEntry;
  const numbered = (count: number, name: string) => Array.from({ length: count }, (_, i) => `${name}${i}`);

  /** Each acceptor chooses once, at the same time or one after the other. Returns the number of moves. */
  function choose(logs: LogEntry[], writers: string[], isAtOnce: boolean): number {
    const before = [...logs];
    const state = { logs: isAtOnce ? before : logs, services: logs.map(({ acceptorId }) => service(acceptorId)) };
    for (const [i, log] of [...before.entries()].reverse())
      logs[i] = { ...log, writerId: chooseWriter(state, writers.map(service), log)!.serviceId };
    return logs.filter((log, i) => log.writerId !== before[i]!.writerId).length;
  }

  it.each([
    [2, 2, true],
    [3, 3, true],
    [3, 3, false],
    [4, 3, true],
    [2, 5, false],
    [11, 4, true],
    [10, 10, false],
  ])('are balanced for %i WALs and %i writers through a rolling restart', (logCount, writerCount, isAtOnce) => {
    const logs = numbered(logCount, 'log').map((logId) => ({ logId, acceptorId: logId, writerId: '' }) as LogEntry);
    const writers = numbered(writerCount, 'old');
    const counts = () => writers.map((id) => logs.filter(({ writerId }) => writerId === id).length);
    function settle(): number {
      const moves = choose(logs, writers, isAtOnce);
      expect(Math.max(...counts()) - Math.min(...counts())).toBeLessThanOrEqual(1);
      expect(choose(logs, writers, isAtOnce)).toBe(0);
      return moves;
    }
    settle();
    for (const next of numbered(writerCount, 'new')) {
      const [orphans] = counts();
      writers.shift();
      expect(settle()).toBe(orphans);
      writers.push(next);
      expect(settle()).toBe(Math.floor(logCount / writerCount));
    }
  });

  it('ignore WALs that are drained, lost or recovered', () => {
    const others = [{ drained: true }, { acceptorId: 'lost' }, { copies: { holders: ['a'], epoch: 1 } }];
    const logs = [...others, {}].map((log, i) => ({ logId: `${i}`, acceptorId: 'a', writerId: 'w0', ...log }));
    const state = { logs: logs as LogEntry[], services: [service('a')] };
    for (const logId of ['2', '3'])
      expect(chooseWriter(state, numbered(2, 'w').map(service), { logId })?.serviceId).toBe('w0');
  });
});
