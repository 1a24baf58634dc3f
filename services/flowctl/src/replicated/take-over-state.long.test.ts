import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { createLogger } from '@signaldb/runtime';
import { openEmbeddedMachine } from '../journal/embedded-machine.ts';
import { startOnlyNode } from '../testing/only-node.ts';
import { ReplicatedState } from './replicated-state.ts';
import { takeOverState } from './take-over-state.ts';

it('takes over a state that is larger than what clients may propose', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-take-over-'));
  const options = { dir, logger: createLogger({ level: 'silent' }), restoreCommand: 'flowctl restore' };
  try {
    const machine = await openEmbeddedMachine({ ...options, snapshotEveryCommands: 1000, onFatal: () => {} });
    const configYaml = 'x'.repeat(61 * 2 ** 20);
    await machine.propose({ type: 'create-run', runId: 'a', pipelineName: '', configYaml, componentIds: [], atMs: 1 });
    await machine.close();

    const state = new ReplicatedState();
    const server = await startOnlyNode(dir, state);
    await takeOverState({ ...options, server, state });
    await server.close();
    expect([...state.flow.runs.keys()]).toEqual(['a']);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
});
