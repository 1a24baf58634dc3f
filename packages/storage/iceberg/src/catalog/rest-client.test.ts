import { expect, it } from '@jest/globals';
import { createRestCatalogClient } from './rest-client.ts';

it('reads go to the next address in time if a node never answers, and stay there', async () => {
  const asked: string[] = [];
  const send = (async (url: string, { signal }: RequestInit) => {
    const { hostname } = new URL(url);
    asked.push(hostname);
    if (hostname !== 'gone') return Response.json({ namespaces: [['n']] });
    return new Promise((_, reject) => signal!.addEventListener('abort', () => reject(signal!.reason)));
  }) as typeof fetch;
  const catalog = createRestCatalogClient({ uri: 'http://gone,http://b,http://c', fetch: send, timeoutMs: 150 });
  const together = [catalog.listNamespaces(), catalog.listNamespaces()];
  expect(await Promise.all(together)).toEqual([['n'], ['n']]);
  expect(await catalog.listNamespaces()).toEqual(['n']);
  expect(asked).toEqual(['gone', 'gone', 'b', 'b', 'b']);
});

it('repeats a read at its only address if the first connection stays silent', async () => {
  let calls = 0;
  const send = (async (_url: string, { signal }: RequestInit) => {
    if (++calls > 1) return Response.json({ namespaces: [['n']] });
    return new Promise((_, reject) => signal!.addEventListener('abort', () => reject(signal!.reason)));
  }) as typeof fetch;
  const catalog = createRestCatalogClient({ uri: 'http://service', fetch: send, timeoutMs: 100 });
  expect(await catalog.listNamespaces()).toEqual(['n']);
  expect(calls).toBe(2);
});
