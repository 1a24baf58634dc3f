import { expect, it } from '@jest/globals';
import { serviceInfo } from '@signaldb/protocol';
import { createMemoryMachine } from '../testing/memory-machine.ts';
import { watchClusterState } from './cluster-state.ts';

function watched() {
  const machine = createMemoryMachine();
  const stop = new AbortController();
  const states = watchClusterState(machine, stop.signal);
  return {
    machine,
    stop,
    register: () => machine.propose({ type: 'register', info: serviceInfo({ serviceId: 'a' }), atMs: 0 }),
    nextRevision: async () => (await states.next()).value?.revision,
  };
}

it('gives the state now, and after every change of the watched part', async () => {
  const { machine, register, nextRevision } = watched();
  expect(await nextRevision()).toBe(0);
  for (const revision of [1, 2]) {
    const next = nextRevision();
    await machine.propose({ type: 'create-namespace', namespace: `n${revision}`, properties: [] });
    await register();
    expect(await next).toBe(revision);
  }
});

it('lets a slow reader miss states, never the last', async () => {
  const { register, nextRevision } = watched();
  expect(await nextRevision()).toBe(0);
  for (let i = 0; i < 100; i++) await register();
  expect(await nextRevision()).toBe(100);
});

it('ends without an error when the signal aborts', async () => {
  const { stop, nextRevision } = watched();
  await nextRevision();
  setImmediate(() => stop.abort());
  expect(await nextRevision()).toBeUndefined();
});

it('gives nothing if the signal has aborted before', async () => {
  const { stop, nextRevision } = watched();
  stop.abort();
  expect(await nextRevision()).toBeUndefined();
});
