import { expect, it } from '@jest/globals';
import { createTestTable } from '@signaldb/iceberg/testing/fixtures';
import type { RequestSigner } from '@signaldb/object-store';
import { createRestCatalogRoutes } from './rest-routes.ts';

const path = '/v1/namespaces/default/tables/traces';

it('gives temporary keys for a table to clients that ask for them', async () => {
  const { catalog } = await createTestTable();
  const asked: unknown[] = [];
  const signer: RequestSigner = {
    endpoint: 'http://minio:9000',
    region: 'r',
    pathStyle: true,
    signRead: () => Promise.reject(new Error('unused')),
    async issueKeys(...about) {
      asked.push(about);
      return { accessKey: 'k', secretKey: 's', sessionToken: 't', expiresAtMs: 5 };
    },
  };
  const routes = createRestCatalogRoutes(catalog, { signer, canWrite: true });
  const load = async (delegation: string, at = path) =>
    JSON.parse(
      (await routes({ method: 'GET', path: at, headers: { 'x-iceberg-access-delegation': delegation } })).body,
    );
  const { metadata, config, 'storage-credentials': credentials } = await load('vended-credentials,remote-signing');
  expect(config).toEqual({
    's3.endpoint': 'http://minio:9000',
    's3.region': 'r',
    'client.region': 'r',
    's3.path-style-access': 'true',
    's3.access-key-id': 'k',
    's3.secret-access-key': 's',
    's3.session-token': 't',
    's3.session-token-expires-at-ms': '5',
    'client.refresh-credentials-endpoint': `${path.slice(1)}/credentials`,
  });
  expect(credentials).toEqual([{ prefix: metadata.location, config }]);
  expect(await load('', `/${config['client.refresh-credentials-endpoint']}`)).toEqual({
    'storage-credentials': credentials,
  });
  expect(asked).toEqual(Array(2).fill([metadata.location, 'default/', { write: true }]));
  expect((await load('remote-signing')).config['s3.access-key-id']).toBeUndefined();

  const { 'metadata-location': location } = await catalog.loadTable('default', 'traces');
  await catalog.dropTable('default', 'traces');
  const register = async (delegation: string) => {
    const body = JSON.stringify({ name: 'traces', 'metadata-location': location, overwrite: true });
    const headers = { 'x-iceberg-access-delegation': delegation };
    const answer = await routes({ method: 'POST', path: '/v1/namespaces/default/register', body, headers });
    return JSON.parse(answer.body).config;
  };
  expect(await register('vended-credentials')).toEqual(config);
  expect(await register('remote-signing')).toMatchObject({ 's3.remote-signing-enabled': 'true' });
});
