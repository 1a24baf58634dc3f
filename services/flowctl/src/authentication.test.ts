import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { createAccess, openAccess } from '@signaldb/access';
import { ClusterKey, clusterFetch, connectControlPlane } from '@signaldb/cluster';
import { Status } from '@signaldb/grpc';
import { appendFiles, type Catalog, createRestCatalogClient } from '@signaldb/iceberg';
import { createLocalStore } from '@signaldb/object-store';
import { createLogger } from '@signaldb/runtime';
import { exampleService } from './testing/example-service.ts';
import { type RunningFlowctl, runFlowctl } from './testing/running-flowctl.ts';

const file = {
  users: [{ name: 'ada', password: 'a long password', tenants: ['acme'], write: true }],
  tokens: [
    { name: 'reader', token: 'reader-token', tenants: ['acme'] },
    { name: 'ada', token: 'ada-reads', tenants: ['acme'] },
    { name: 'root', token: 'root-token', tenants: '*', write: true },
  ],
};
const secret = 'a secret of thirty-two characters or more';
let dir: string;
let flowctl: RunningFlowctl | undefined;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-flowctl-'));
});
afterEach(async () => {
  await flowctl?.close();
  rmSync(dir, { recursive: true, force: true });
});

/** flowctl with authentication. */
async function start() {
  const path = join(dir, 'auth.json');
  writeFileSync(path, JSON.stringify(file));
  const clusterKey = new ClusterKey(secret);
  const config = { file: path, clusterKey: secret, bearerLifetimeMs: 60_000 };
  const access = createAccess({ config, clusterKey, logger: createLogger({ level: 'silent' }) });
  flowctl = await runFlowctl(dir, {}, access);
  return { clusterKey, address: `grpc://127.0.0.1:${flowctl.grpcPort}`, uri: `http://127.0.0.1:${flowctl.httpPort}` };
}

async function register(address: string, clusterKey: ClusterKey): Promise<void> {
  const client = connectControlPlane(address, { clusterKey });
  await client.register(exampleService('w1')).finally(() => client.close());
}

describe('the control plane', () => {
  it('is for services that have the cluster’s key, and gives it to nobody', async () => {
    const { address } = await start();
    await register(address, new ClusterKey(secret));
    for (const key of [new ClusterKey(), new ClusterKey(`${secret}!`)])
      await expect(register(address, key)).rejects.toMatchObject({
        code: Status.UNAUTHENTICATED,
        details: expect.stringContaining('auth.clusterKey'),
      });
  });

  it('without authentication makes a key, gives it to each service, and keeps it', async () => {
    const learned = async () => {
      flowctl = await runFlowctl(dir);
      const key = new ClusterKey();
      await register(`grpc://127.0.0.1:${flowctl.grpcPort}`, key);
      await flowctl.close();
      return key.secret;
    };
    const key = await learned();
    expect(key).toHaveLength(32);
    expect(await learned()).toEqual(key);
  });

  it('without authentication does not hand out a key that the operator chose', async () => {
    flowctl = await runFlowctl(dir, {}, openAccess(new ClusterKey(secret)));
    const address = `grpc://127.0.0.1:${flowctl.grpcPort}`;
    await register(address, new ClusterKey(secret));
    const key = new ClusterKey();
    await expect(register(address, key)).rejects.toThrow(/set auth.clusterKey to the same secret/);
    expect(key.known).toBe(false);
  });
});

describe('the Iceberg catalog', () => {
  const code = (call: Promise<unknown>) =>
    call.then(
      () => 'done',
      (error: { code: string }) => error.code,
    );

  it('shows each account its own namespaces, and lets writers alone change them', async () => {
    const { clusterKey, uri } = await start();
    const as = (authorization?: string): Catalog =>
      createRestCatalogClient({ uri, ...(authorization && { headers: { authorization } }) });
    const cluster = createRestCatalogClient({ uri, fetch: clusterFetch(clusterKey) });
    for (const namespace of ['acme', 'other']) await cluster.createNamespace(namespace);
    const basic = `Basic ${Buffer.from('ada:a long password').toString('base64')}`;
    const [ada, reader, root] = [as(basic), as('Bearer reader-token'), as('Bearer root-token')];
    const schema = { type: 'struct' as const, 'schema-id': 0, fields: [] };

    expect(await ada.listNamespaces()).toEqual(['acme']);
    expect(await root.listNamespaces()).toEqual(['acme', 'other']);
    expect(await code(ada.createTable('acme', { name: 't', schema }))).toBe('done');
    expect(await reader.listTables('acme')).toEqual(['t']);
    const refused = [
      ada.listTables('other'),
      ada.createNamespace('mine'),
      ada.loadTable('other', 't'),
      ada.renameTable({ namespace: 'acme', name: 't' }, { namespace: 'other', name: 't' }),
      reader.dropTable('acme', 't'),
      reader.createTable('acme', { name: 'u', schema }),
      reader.commitTable('acme', 't', { requirements: [], updates: [] }),
    ];
    expect(new Set(await Promise.all(refused.map(code)))).toEqual(new Set(['ForbiddenException']));
    expect(await code(as().listNamespaces())).toBe('NotAuthorizedException');
    expect(await code(as('Bearer nobody').config())).toBe('NotAuthorizedException');
  });

  it('doesn’t say where the directory of the object store is if it disappears', async () => {
    const { uri } = await start();
    const root = createRestCatalogClient({ uri, headers: { authorization: 'Bearer root-token' } });
    await root.createNamespace('acme');
    rmSync(join(dir, 'warehouse'), { recursive: true });
    const schema = { type: 'struct' as const, 'schema-id': 0, fields: [] };
    const error = await root.createTable('acme', { name: 't', schema }).catch((thrown) => thrown);
    expect(error).toMatchObject({ status: 503, message: expect.stringContaining('has disappeared') });
    expect(error.message).not.toContain(dir);
  });

  it('rejects a stranger before the request’s body has come', async () => {
    const { uri } = await start();
    const socket = connect(Number(new URL(uri).port), '127.0.0.1');
    socket.write(
      'POST /v1/namespaces HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\ncontent-length: 9999\r\n\r\n',
    );
    const [answer] = await once(socket, 'data');
    expect(String(answer)).toMatch(/^HTTP\/1.1 401 /);
    socket.destroy();
  });

  it('rejects a snapshot of someone else’s files', async () => {
    const { uri } = await start();
    const root = createRestCatalogClient({ uri, headers: { authorization: 'Bearer root-token' } });
    await root.createNamespace('acme');
    const ada = createRestCatalogClient({ uri, headers: { 'x-api-key': 'nobody' } });
    expect(await code(ada.listNamespaces())).toBe('NotAuthorizedException');
    const basic = `Basic ${Buffer.from('ada:a long password').toString('base64')}`;
    const own = createRestCatalogClient({ uri, headers: { authorization: basic } });
    const { metadata } = await own.createTable('acme', {
      name: 't',
      schema: { type: 'struct', 'schema-id': 0, fields: [] },
    });
    const home = metadata.location.replace(/[^/]+$/, '');
    const commit = (list: string) =>
      own.commitTable('acme', 't', {
        requirements: [],
        updates: [
          {
            action: 'add-snapshot',
            snapshot: {
              'snapshot-id': 1n,
              'sequence-number': 1,
              'timestamp-ms': Date.now(),
              'manifest-list': list,
              summary: { operation: 'append' },
              'schema-id': 0,
            },
          },
        ],
      } as never);
    for (const list of [home.replace('acme', 'other'), `${home}t/../../other/x.avro`, '/etc/passwd', ''])
      expect(await code(commit(list))).toBe('ForbiddenException');
    // In its own folder, but there is no such file.
    expect(await code(commit(`${metadata.location}/metadata/snap-1.avro`))).toBe('ValidationException');
  });

  it('rejects a snapshot whose manifest names someone else’s file, also without authentication', async () => {
    const fields = [{ id: 1, name: 'x', required: false, type: 'int' as const }];
    const schema = { type: 'struct' as const, 'schema-id': 0, fields };
    const store = createLocalStore({ dir: join(dir, 'warehouse') });
    const append = (catalog: Catalog, path: string) => {
      const file = { 'file-path': path, 'file-size-in-bytes': 9, 'record-count': 1, partition: [] };
      return code(appendFiles({ catalog, store, ns: 'acme', table: 't', files: [file] }));
    };
    const stolen = store.uri('other/t/data/secret.parquet');
    const secured = createRestCatalogClient({
      uri: (await start()).uri,
      headers: { authorization: 'Bearer root-token' },
    });
    await secured.createNamespace('acme');
    await secured.createTable('acme', { name: 't', schema });
    expect(await append(secured, stolen)).toBe('ForbiddenException');
    expect(await append(secured, store.uri('acme/t/data/own.parquet'))).toBe('done');
    await flowctl?.close();
    flowctl = await runFlowctl(dir);
    const open = createRestCatalogClient({ uri: `http://127.0.0.1:${flowctl.httpPort}` });
    expect(await append(open, stolen)).toBe('ForbiddenException');
  });

  const askForToken = async (uri: string, form: Record<string, string>, headers = {}) => {
    const response = await fetch(`${uri}/v1/oauth/tokens`, {
      method: 'POST',
      headers,
      body: new URLSearchParams(form),
    });
    return { status: response.status, body: (await response.json()) as Record<string, unknown> };
  };

  it('gives a token for user and password, as OAuth2’s client credentials', async () => {
    const { uri } = await start();
    const ask = (form: Record<string, string>) => askForToken(uri, form);
    const grant = { grant_type: 'client_credentials', client_id: 'ada' };
    const { status, body } = await ask({ ...grant, client_secret: 'a long password', scope: 'catalog' });
    expect([status, body.token_type, body.expires_in]).toEqual([200, 'bearer', expect.any(Number)]);
    const catalog = createRestCatalogClient({ uri, headers: { authorization: `Bearer ${body.access_token}` } });
    expect(await catalog.listNamespaces()).toEqual([]);
    expect(await ask({ ...grant, client_secret: 'wrong' })).toMatchObject({
      status: 401,
      body: { error: 'invalid_client' },
    });
    expect(await ask({ grant_type: 'password' })).toMatchObject({ status: 400 });
  });

  it('gives a new token for one that would expire, as Iceberg’s Java library asks', async () => {
    const { uri } = await start();
    const grant = { grant_type: 'client_credentials', client_id: 'ada', client_secret: 'a long password' };
    const { body } = await askForToken(uri, grant);
    const exchange = (token: unknown, authorization = `Bearer ${token}`) =>
      askForToken(
        uri,
        {
          grant_type: 'urn:ietf:params:oauth:grant-type:token-exchange',
          subject_token: String(token),
          subject_token_type: 'urn:ietf:params:oauth:token-type:access_token',
          scope: 'catalog',
        },
        { authorization },
      );
    const renewed = await exchange(body.access_token);
    expect(renewed).toMatchObject({ status: 200, body: { token_type: 'bearer', expires_in: expect.any(Number) } });
    const authorization = `Bearer ${renewed.body.access_token}`;
    expect(await createRestCatalogClient({ uri, headers: { authorization } }).listNamespaces()).toEqual([]);
    const { body: lasting } = await exchange('root-token');
    expect([lasting.access_token, lasting.expires_in]).toEqual(['root-token', undefined]);
    expect(await exchange('guessed')).toMatchObject({ status: 400, body: { error: 'invalid_request' } });
    const withPassword = (password: string) => exchange('expired', `Basic ${btoa(`ada:${password}`)}`);
    expect(await withPassword('a long password')).toMatchObject({ status: 200, body: { token_type: 'bearer' } });
    expect(await withPassword('guessed')).toMatchObject({ status: 401, body: { error: 'invalid_client' } });
  });

  it('gives no token of a user for a token with the user’s name', async () => {
    const { uri } = await start();
    const form = { grant_type: 'client_credentials' };
    const answer = await askForToken(uri, form, { authorization: 'Bearer ada-reads' });
    expect(answer).toMatchObject({ status: 401, body: { error: 'invalid_client' } });
  });
});
