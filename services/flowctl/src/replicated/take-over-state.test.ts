import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { createLogger } from '@signaldb/runtime';
import { openEmbeddedMachine } from '../journal/embedded-machine.ts';
import { replicaFolder } from '../journal/state-files.ts';
import { exampleService } from '../testing/example-service.ts';
import { startOnlyNode } from '../testing/only-node.ts';
import { ReplicatedState } from './replicated-state.ts';
import { takeOverState } from './take-over-state.ts';

it('takes over the state of one node again after the control plane went back to one node', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-take-over-'));
  const options = { dir, logger: createLogger({ level: 'silent' }), restoreCommand: 'flowctl restore' };
  try {
    for (const id of ['first', 'second']) {
      const machine = await openEmbeddedMachine({ ...options, snapshotEveryCommands: 1000, onFatal: () => {} });
      await machine.propose({ type: 'register', info: exampleService(id), atMs: 1 });
      await machine.close();

      const state = new ReplicatedState();
      const server = await startOnlyNode(dir, state);
      await takeOverState({ ...options, server, state });
      await server.close();
      expect([...state.flow.services.keys()]).toEqual([id]);
      rmSync(join(dir, replicaFolder), { recursive: true }); // as the command `restore` does
    }
    expect(readdirSync(dir).sort()).toEqual(['before-replication', 'before-replication-2']);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
});
