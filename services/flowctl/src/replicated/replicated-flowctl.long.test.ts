import { once } from 'node:events';
import { mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { createRestCatalogClient, readStoreRecord, storeRecordKey } from '@signaldb/iceberg';
import { createLocalStore, type ObjectStore } from '@signaldb/object-store';
import {
  createLogger,
  createMetrics,
  createReadiness,
  defineConfig,
  loadConfig,
  type Readiness,
} from '@signaldb/runtime';
import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { restoreState } from '../backup/restore-state.ts';
import { flowctlConfig } from '../config.ts';
import { runFlowctl } from '../testing/running-flowctl.ts';
import { readNodes } from './nodes.ts';
import { createReplicatedFlowctl } from './replicated-flowctl.ts';

const names = ['a', 'b', 'c'];
/** Only ends a test that hangs: elections take long on a busy machine. */
const timeoutMs = 120_000;

let dir: string;
let ports: number[];
const running = new Map<string, { readonly readiness: Readiness; close(): Promise<void> }>();
/** The nodes that have failed, and why. They are started again, as by a supervisor. */
const failures: [name: string, message: string][] = [];
beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-replicated-'));
  ports = await freePorts(2 * names.length);
});
afterEach(async () => {
  await stopAll();
  failures.length = 0;
  rmSync(dir, { recursive: true, force: true });
});

const store = () => createLocalStore({ dir: join(dir, 'warehouse') });
const catalogAt = (name: string) =>
  createRestCatalogClient({ uri: `http://127.0.0.1:${ports[names.length + names.indexOf(name)]}`, timeoutMs: 2000 });

async function start(name: string): Promise<void> {
  const { failure } = await startOnce(name, ports, store());
  void failure.then(async (error) => {
    failures.push([name, (error as Error).message]);
    await stop(name);
    await start(name);
  });
}

async function startOnce(name: string, nodePorts: readonly number[], nodeStore: ObjectStore) {
  const nodes = names.map((node, i) => `${node}=grpc://127.0.0.1:${nodePorts[i]}`).join();
  const settings = { host: '127.0.0.1', grpcPort: 0, httpPort: ports[names.length + names.indexOf(name)], nodes };
  const { flowctl: config } = loadConfig(defineConfig({ flowctl: flowctlConfig }), {
    argv: Object.entries({ ...settings, node: name, electionTimeoutMs: 500 }).flatMap(([key, value]) => [
      `--flowctl.${key}`,
      String(value),
    ]),
  });
  const readiness = createReadiness();
  const failed = Promise.withResolvers<unknown>();
  const node = await createReplicatedFlowctl({
    config,
    nodes: readNodes(config, false)!,
    dataDir: join(dir, name),
    store: nodeStore,
    logger: createLogger({ level: 'silent' }),
    metrics: createMetrics(),
    readiness,
    fail: failed.resolve,
  });
  running.set(name, { readiness, close: node.close });
  return { failure: failed.promise };
}

async function stop(name: string): Promise<void> {
  await running.get(name)?.close();
  running.delete(name);
}
const stopAll = () => Promise.all([...running.keys()].map(stop));

/** Repeats a call until there is a leader that answers it. */
async function until<T>(call: () => Promise<T>, isDone = (_result: T) => true): Promise<T> {
  for (;;) {
    const result = await call().then(
      (value) => ({ value }),
      () => undefined,
    );
    if (result && isDone(result.value)) return result.value;
    await pause(50);
  }
}

const isReady = async (name: string) => (await running.get(name)?.readiness.report())?.ready;

it(
  'nodes without a directory join the one with the state of a single node, although all start at once',
  async () => {
    const single = await runFlowctl(dir);
    await single.catalog.createNamespace('before');
    await single.close();
    renameSync(join(dir, 'flowctl'), join(dir, 'a'));
    await Promise.all(names.map(start));
    for (const name of names) await until(() => isReady(name), Boolean);
    for (const name of names) expect(await catalogAt(name).listNamespaces()).toEqual(['before']);
    expect(failures).toEqual([]);
  },
  timeoutMs,
);

async function restoreFirstNode({ hasRecord }: { hasRecord: boolean }): Promise<void> {
  await Promise.all(names.map(start));
  await until(() => catalogAt('a').createNamespace('before'));
  await until(
    () => readStoreRecord(store()),
    (record) => record?.namespaces.length === 1,
  );
  await stopAll();
  if (!hasRecord) rmSync(join(dir, 'warehouse', storeRecordKey));
  await restoreState({ dir: join(dir, 'a'), store: store(), apply: true, print: () => {}, now: Date.now });
}

it.each(['first', 'last', 'last, without the store’s record,'])(
  'a restored node that starts %s keeps its state, and those with the former one join it',
  async (place) => {
    await restoreFirstNode({ hasRecord: !place.includes('without') });
    const others = ['b', 'c']; // They have a majority of the former nodes.
    if (place !== 'first') {
      await Promise.all(others.map(start));
      const serve = () => catalogAt('b').listNamespaces();
      expect(await until(async () => (failures.length > 0 ? 'refused' : serve()))).toBe('refused');
    }
    await start('a');
    await until(() => catalogAt('a').createNamespace('after'));

    if (place === 'first') await Promise.all(others.map(start));
    const hasJoined = async (name: string) =>
      readdirSync(join(dir, name)).some((file) => file.startsWith('replaced-')) && isReady(name);
    for (const name of others) await until(() => hasJoined(name), Boolean);
    for (const name of names) expect(await until(() => catalogAt(name).listNamespaces())).toEqual(['after', 'before']);
    const reasons = /delete the data directories of all others|Start this node again: it joins them/;
    for (const failure of failures)
      expect(failure).toEqual([expect.stringMatching(/^[bc]$/), expect.stringMatching(reasons)]);
  },
  timeoutMs,
);

it(
  'a closed node leaves its directory alone if it then learns that another one was restored',
  async () => {
    await restoreFirstNode({ hasRecord: true });
    const port = (await freePorts(1))[0]!;
    await startOnce('a', ports.with(0, port), store());
    const passes = Promise.withResolvers<void>();
    const gate = createServer((client) => {
      client.on('error', () => {});
      void passes.promise.then(() => pipeline(client, connect(port, '127.0.0.1'), client, () => {}));
    }).listen(ports[0], '127.0.0.1');
    await once(gate, 'listening');
    try {
      // The leader of the former nodes reads the store's record, and then asks the restored node, whose answer is late.
      const leader = Promise.withResolvers<string>();
      for (const name of ['b', 'c']) {
        const own = store();
        const get: ObjectStore['get'] = (key, ...more) =>
          own.get(key, ...more).finally(() => key === storeRecordKey && leader.resolve(name));
        await startOnce(name, ports, { ...own, get });
      }
      const name = await leader.promise;
      await pause(50);
      await stop(name);
      const files = readdirSync(join(dir, name));
      passes.resolve();
      await pause(1000);
      expect(readdirSync(join(dir, name))).toEqual(files);
    } finally {
      gate.close();
    }
  },
  timeoutMs,
);
