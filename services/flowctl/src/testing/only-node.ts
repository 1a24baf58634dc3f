import { join } from 'node:path';
import { createInprocNetwork } from '@signaldb/flight';
import { createArrowFlightTransport, createRaftServer, type RaftServer } from '@signaldb/raft';
import { replicaFolder } from '../journal/state-files.ts';
import type { ReplicatedState } from '../replicated/replicated-state.ts';
import type { Outcome } from '../state/command.ts';

/** Replicates the state on a single node, `one`, which is the leader as soon as it answers. */
export function startOnlyNode(dir: string, state: ReplicatedState): Promise<RaftServer<Outcome>> {
  const endpoint = 'inproc://one';
  return createRaftServer({
    config: {
      cluster_id: 'test',
      node_id: 'one',
      node_endpoints: { one: endpoint },
      data_dir: join(dir, replicaFolder),
    },
    machine: state,
    transport: createArrowFlightTransport(endpoint, { inproc: createInprocNetwork() }),
    onFatal: () => {},
  });
}
