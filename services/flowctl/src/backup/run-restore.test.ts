import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { recordKind } from '../journal/journal-record.ts';
import { readSnapshot } from '../journal/snapshot-file.ts';
import { hasOwnState, isOfNode } from '../journal/state-files.ts';
import { ReplicatedState } from '../replicated/replicated-state.ts';
import { exampleService } from '../testing/example-service.ts';
import { startOnlyNode } from '../testing/only-node.ts';
import { runFlowctl } from '../testing/running-flowctl.ts';
import { runRestore } from './run-restore.ts';

it('restores the state of one of several nodes with --if-empty only for a control plane on one node', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-run-restore-'));
  const dataDir = join(dir, 'flowctl');
  const restoreIfEmpty = (nodes?: string) =>
    runRestore({
      dataDir,
      store: { pathStyle: true },
      defaultStoreDir: join(dir, 'warehouse'),
      apply: true,
      ifEmpty: true,
      flowctl: { nodes },
    });
  try {
    const state = new ReplicatedState();
    const server = await startOnlyNode(dataDir, state);
    const register = { type: 'register', info: exampleService('a'), atMs: 1 };
    await server.propose(state.record(recordKind.command, register));
    await server.close();
    await restoreIfEmpty('one=grpc://one:8083');
    expect([isOfNode(dataDir), hasOwnState(dataDir)]).toEqual([true, false]);
    await restoreIfEmpty();
    expect([isOfNode(dataDir), hasOwnState(dataDir)]).toEqual([false, true]);
    const snapshot = await readSnapshot(dataDir, () => {});
    expect([...snapshot!.state.services.keys()]).toEqual(['a']);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
});

it('restores with --if-empty after a start without the lost state was rejected', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-run-restore-'));
  const dataDir = join(dir, 'flowctl');
  try {
    const flowctl = await runFlowctl(dir);
    await flowctl.catalog.createNamespace('before');
    await flowctl.close();
    rmSync(dataDir, { recursive: true });
    await expect(runFlowctl(dir)).rejects.toThrow('signaldb restore');
    const store = { pathStyle: true };
    const options = { dataDir, store, defaultStoreDir: join(dir, 'warehouse'), flowctl: { nodes: undefined } };
    const restoreIfEmpty = () => runRestore({ ...options, apply: true, ifEmpty: true });
    await restoreIfEmpty();
    const restored = await runFlowctl(dir);
    expect(await restored.catalog.listNamespaces()).toEqual(['before']);
    await restored.close();
    const files = readdirSync(dataDir);
    await restoreIfEmpty();
    expect(readdirSync(dataDir)).toEqual(files);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
});
