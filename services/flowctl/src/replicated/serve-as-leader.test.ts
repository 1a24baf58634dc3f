import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { openAccess } from '@signaldb/access';
import { ClusterKey } from '@signaldb/cluster';
import { createLocalStore } from '@signaldb/object-store';
import { createLogger, createMetrics, createReadiness, defineConfig, loadConfig } from '@signaldb/runtime';
import { flowctlConfig } from '../config.ts';
import { startOnlyNode } from '../testing/only-node.ts';
import { ReplicatedState } from './replicated-state.ts';
import { serveAsLeader } from './serve-as-leader.ts';

it('corrects the entry of a former leader that arrives late', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-turn-'));
  const argv = ['--flowctl.host', '127.0.0.1', '--flowctl.grpcPort', '0', '--flowctl.httpPort', '0'];
  const state = new ReplicatedState();
  const server = await startOnlyNode(dir, state);
  await server.read();
  const services = await serveAsLeader({
    config: loadConfig(defineConfig({ flowctl: flowctlConfig }), { argv }).flowctl,
    store: createLocalStore({ dir: join(dir, 'warehouse') }),
    logger: createLogger({ level: 'silent' }),
    metrics: createMetrics(),
    readiness: createReadiness(),
    access: openAccess(new ClusterKey()),
    fail: () => {},
    id: 'one',
    nodes: { own: 'one', endpoints: new Map() },
    server,
    state,
  });
  const serving = async () => {
    for (let i = 0; i < 5000 && state.serving?.id !== 'one'; i++) await pause(2);
    return state.serving?.id;
  };
  try {
    services.check();
    expect(await serving()).toBe('one');
    await server.propose(state.servingEntry({ id: 'two', grpcPort: 1, httpPort: 1 }));
    expect(await serving()).toBe('one');
  } finally {
    await services.close();
    await server.close();
    rmSync(dir, { recursive: true, force: true });
  }
});
