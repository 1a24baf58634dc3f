import { describe, expect, it } from '@jest/globals';
import type { LogEntry } from '@signaldb/protocol';
import { createLogger } from '@signaldb/runtime';
import { LogRegistry } from './log-registry.ts';
import { startLostLogs } from './lost-logs.ts';

const assigned = { logId: 'log', acceptorId: 'acceptor', epoch: 1 };
const inSync: LogEntry = { ...assigned, writerId: 'writer', drained: false, behind: null, writerHasRows: true };

describe('the WAL of a lost acceptor', () => {
  it.each([
    ['as drained', [{ ...inSync, drained: true }]],
    ['with another writer', [{ ...inSync, writerId: 'other', epoch: 2 }]],
    ['no more', []],
  ])('can be queried until the watched state shows it %s', async (_, later) => {
    const logs = new LogRegistry();
    const stream = logs.open({ kind: 'opening', ...assigned, lostLsns: [] });
    const membership = { serviceId: 'writer', state: { revision: 1, services: [], logs: [inSync] } };
    const calls: object[] = [];
    const record = async (call: object) => void calls.push(call);
    const lost = startLostLogs({
      controlPlane: { drainLog: record, reportLog: record },
      membership,
      onChange: () => () => {},
      logs,
      logger: createLogger({ level: 'silent', format: 'text', name: 'test' }),
    });
    await lost.drain();
    await lost.drain();
    expect(stream.isLive).toBe(true);

    membership.state = { revision: 2, services: [], logs: later };
    await lost.drain();
    lost.close();
    expect(stream.isLive).toBe(false);
    expect(calls).toEqual([{ logId: 'log', epoch: 1, onlyInSync: true }]);
  });
});
