import { expect, it } from '@jest/globals';
import type { JoinedService } from '@signaldb/cluster';
import { emptyClusterState } from '@signaldb/protocol';
import { Peers } from './peers.ts';

it('returns the newest state that was received if the control plane doesn’t answer', async () => {
  const membership = { registered: true, state: { ...emptyClusterState, revision: 1 } };
  const peers = new Peers();
  peers.join({ membership, clients: {} } as JoinedService, {
    async currentState() {
      membership.state = { ...emptyClusterState, revision: 2 };
      throw new Error('no response');
    },
  });
  expect(await peers.currentState()).toEqual({ state: membership.state, isCurrent: false });
});
