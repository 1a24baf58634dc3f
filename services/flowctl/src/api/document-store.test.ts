import { expect, it } from '@jest/globals';
import { createMemoryMachine } from '../testing/memory-machine.ts';
import { createDocumentStore } from './document-store.ts';

const key = { tenant: 'a', kind: 'silence', id: 'x' };

it.each([
  [{}, true],
  [{ tenant: 'b' }, false],
  [{ kind: 'receiver' }, false],
  [{ expiresAtMs: 1001 }, true],
  [{ expiresAtMs: 1000 }, false],
])('at 1000 ms, a document with %j is among a tenant’s silences: %s', async (fields, isListed) => {
  const store = createDocumentStore({ machine: createMemoryMachine(), now: () => 1000 });
  await store.change({ ...key, json: '1', ...fields });
  expect(await store.list(key)).toHaveLength(Number(isListed));
});

it.each([
  [{}, 0],
  [{ tenant: 'b' }, 1],
  [{ kind: 'receiver' }, 1],
  [{ id: 'y' }, 1],
])('the removal of a document with %j leaves %i', async (fields, count) => {
  const store = createDocumentStore({ machine: createMemoryMachine(), now: () => 1000 });
  await store.change({ ...key, json: '1' });
  await store.change({ ...key, ...fields });
  expect(await store.list({})).toHaveLength(count);
});
