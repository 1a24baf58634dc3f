// What Azurite can't do: fail, and show the directories of a hierarchical namespace.
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { inspect } from 'node:util';
import { afterEach, expect, it } from '@jest/globals';
import { openStore } from '../open-store.ts';
import { azureCredential } from './azure-credential.ts';

type Respond = (response: ServerResponse) => unknown;

const url = 'abfss://box@acme.dfs.core.windows.net/tables';
let server: Server | undefined;
afterEach(() => void server?.close().closeAllConnections());

/** The last response is repeated. */
async function storeWith(responses: Respond[], silenceMsMax = 60_000) {
  server = createServer((request, response) =>
    request.resume().on('end', () => (responses.length > 1 ? responses.shift()! : responses[0]!)(response)),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}/acme`;
  return openStore(url, { endpoint, secretKey: btoa('key'), silenceMsMax, retry: { pauseMs: 1, attemptsMax: 20 } });
}

const xml =
  (status: number, body: string): Respond =>
  (response) =>
    response.writeHead(status, { 'content-type': 'application/xml' }).end(body);
const failure = (status: number, code: string) =>
  xml(status, `<Error><Code>${code}</Code><Message>no</Message></Error>`);
const begin = (response: ServerResponse) => response.writeHead(200, { 'content-length': 5, etag: '"1"' });

it.each<[string, Respond]>([
  ['is throttled', failure(503, 'ServerBusy')],
  ['times out in the server', failure(500, 'OperationTimedOut')],
  ['gets no response', () => {}],
  ['stalls in its body', (response) => begin(response).write('wh')],
  ['is cut off in its body', (response) => begin(response).write('wh', () => response.destroy())],
])('repeats a read that %s', async (_, first) => {
  const store = await storeWith([first, (response) => begin(response).end('whole')], 300);
  expect(Buffer.from(await store.get('a')).toString()).toBe('whole');
});

it.each([
  [503, 'ServerBusy'],
  [500, 'OperationTimedOut'],
])('takes %d %s for throttling', async (status, code) => {
  await expect((await storeWith([failure(status, code)])).get('a')).rejects.toMatchObject({ code: 'THROTTLED' });
});

it('sends a checksum, and repeats an upload that arrived damaged', async () => {
  const checksums: unknown[] = [];
  const accept: Respond = (response) => {
    checksums.push(response.req.headers['content-md5']);
    response.writeHead(201).end();
  };
  const store = await storeWith([failure(400, 'Md5Mismatch'), accept]);
  await store.put('a', Buffer.from('x'));
  await store.putIfAbsent('b', Buffer.from('x'));
  expect(checksums).toEqual(Array(2).fill(hash('md5', 'x', 'base64')));
});

it('deletes the other blobs if one has a legal hold', async () => {
  let deleted = 0;
  const accept: Respond = (response) => {
    deleted++;
    response.writeHead(202).end();
  };
  const store = await storeWith([failure(409, 'BlobImmutableDueToLegalHold'), accept]);
  await expect(store.delete(Array.from({ length: 70 }, (_, i) => `a${i}`))).rejects.toThrow('LegalHold');
  expect(deleted).toBe(69);
});

// No token is requested.
it.each([
  ['WorkloadIdentityCredential', { AZURE_TENANT_ID: 't', AZURE_FEDERATED_TOKEN_FILE: 'f' }],
  ['ClientSecretCredential', { AZURE_TENANT_ID: 't', AZURE_CLIENT_SECRET: 's' }],
  ['ManagedIdentityCredential', {}],
])('chooses %s for a client id and %j', async (name, env) => {
  expect((await azureCredential('acme', undefined, { AZURE_CLIENT_ID: 'c', ...env })()).constructor.name).toBe(name);
});

it('ends a read in its body with the reason of its signal', async () => {
  const store = await storeWith([(response) => begin(response).write('wh')]);
  const stop = new AbortController();
  const onProgress = () => stop.abort(new Error('enough'));
  await expect(store.get('a', { signal: stop.signal, onProgress })).rejects.toThrow('enough');
});

it('does not repeat a conditional write whose response was lost', async () => {
  const store = await storeWith([(response) => response.destroy(), failure(409, 'BlobAlreadyExists')]);
  await expect(store.putIfAbsent('a', Buffer.from('x'))).rejects.toMatchObject({ code: 'UNAVAILABLE' });
});

it('names the remedy for a rejected key, and no signature', async () => {
  const error = await (await storeWith([failure(403, 'AuthenticationFailed')])).ready().catch((thrown) => thrown);
  expect(error).toMatchObject({ code: 'ACCESS_DENIED', message: expect.stringContaining('store.secretKey') });
  expect(inspect(error, { depth: 10 })).not.toContain('SharedKey');
});

it('lists no directories, and goes on after an empty page', async () => {
  const blob = (name: string, metadata = '') =>
    `<Blob><Name>tables/${name}</Name><Properties><Content-Length>0</Content-Length></Properties>${metadata}</Blob>`;
  const page = (blobs: string, next: string) =>
    xml(200, `<EnumerationResults><Blobs>${blobs}</Blobs><NextMarker>${next}</NextMarker></EnumerationResults>`);
  const directory = blob('a', '<Metadata><hdi_isfolder>true</hdi_isfolder></Metadata>');
  const store = await storeWith([page(directory + blob('a/1'), 'x'), page('', 'y'), page(blob('a/2'), '')]);
  const keys: string[] = [];
  for await (const { key } of store.list('', { includeForeign: true })) keys.push(key);
  expect(keys).toEqual(['a/1', 'a/2']);
});

it('knows its own URIs in each spelling, and no others', async () => {
  const store = await storeWith([]);
  expect(store.keyOf('wasbs://box@acme.blob.core.windows.net/tables/a')).toBe('a');
  for (const other of [`${url}2/a`, `${url.replace('acme', 'other')}/a`, `${url}/../a`, 's3://box/tables/a'])
    expect(() => store.keyOf(other)).toThrow(expect.objectContaining({ code: 'INVALID_KEY' }));
});

it('says at once that it has no credentials', () => {
  delete process.env.AZURE_CLIENT_ID;
  expect(() => openStore(url)).toThrow(/set store.secretKey .* AZURE_CLIENT_ID/);
});
