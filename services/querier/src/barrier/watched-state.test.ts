import { expect, it } from '@jest/globals';
import type { JoinedService } from '@signaldb/cluster';
import type { LogEnd } from '@signaldb/protocol';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';
import { askLogs } from './ask-logs.ts';
import { Peers } from './peers.ts';
import { RecentFailures } from './recent-failures.ts';

const tables = [{ name: 'traces', location: '7.metadata.json' }];
const endOf = (logId: string) => (): LogEnd[] => [{ logId, epoch: 1, lsn: 7, writerId: 'w' }];
const fail = () => Promise.reject(new Error('no connection'));

/** A querier whose watch stands still. The scripts respond without a turn of the event loop, so no timer interferes. */
function scene(barrier: () => LogEnd[] | Promise<never> = endOf('l1'), failing: readonly string[] = []) {
  const cluster = new ScriptedCluster();
  cluster.addService('acceptor', 'a1', { barrier });
  cluster.addService('writer', 'w', { hot_files: () => [{}] });
  cluster.addLog({ logId: 'l1', acceptorId: 'a1', writerId: 'w', epoch: 1, behind: null });
  async function respond<T>(type: string, response: T): Promise<T> {
    cluster.asked.push({ location: 'flowctl', type, request: {} });
    return failing.includes(type) ? fail() : response;
  }
  const peers = new Peers();
  peers.join({ membership: { registered: true, state: cluster.state }, clients: {} } as JoinedService, {
    currentState: () => respond('state', cluster.state),
    currentVersions: () => respond('versions', { revision: cluster.state.revision, tables }),
  });
  const options = {
    currentState: () => peers.currentState(),
    watchedState: () => peers.watchedState(),
    clients: cluster,
    barrierTimeoutMs: 3_600_000,
    hotFilesTimeoutMs: 3_600_000,
    logMoveWaitMsMax: 0,
    silentAcceptors: new RecentFailures(Infinity),
    movingLogs: new RecentFailures(Infinity),
    findSetAside: async () => [],
  };
  async function ask() {
    const { versions, gaps } = await askLogs(options, { tenant: 't', tables: ['traces'], times: {} });
    const calls = cluster.asked.splice(0).map(({ type }) => type);
    return { calls: calls.join(' '), versions, gaps: gaps.length };
  }
  return { cluster, ask };
}

it('makes one call to each service, and the last to the control plane', async () => {
  expect(await scene().ask()).toEqual({ calls: 'barrier hot_files versions', versions: tables, gaps: 0 });
});

it('asks an acceptor that the watch has not delivered', async () => {
  const { cluster, ask } = scene();
  cluster.addService('acceptor', 'a2', { barrier: endOf('l2') });
  expect(await ask()).toEqual({ calls: 'barrier hot_files versions state barrier barrier hot_files', gaps: 0 });
  expect(await ask()).toEqual({ calls: 'state barrier barrier hot_files', gaps: 0 });
});

it('reads the state from a control plane that has no versions', async () => {
  const { ask } = scene(undefined, ['versions']);
  expect(await ask()).toEqual({ calls: 'barrier hot_files versions state', gaps: 0 });
});

it('does without a silent acceptor only if the state is confirmed', async () => {
  expect(await scene(fail, ['versions', 'state']).ask()).toMatchObject({ gaps: 1 });
  const { ask } = scene(fail);
  expect(await ask()).toMatchObject({ gaps: 0 });
  expect(await ask()).toMatchObject({ calls: 'hot_files versions', gaps: 0 });
});

it.each([
  ['fails', fail, 'barrier hot_files versions state barrier hot_files'],
  ['hangs', () => new Promise<never>(() => {}), 'barrier state barrier hot_files'],
])('asks the replacement of an acceptor that %s', async (_, respond, calls) => {
  const { cluster, ask } = scene(() => {
    cluster.addService('acceptor', 'a1', { barrier: endOf('l1') });
    return respond();
  });
  expect(await ask()).toEqual({ calls, gaps: 0 });
});
