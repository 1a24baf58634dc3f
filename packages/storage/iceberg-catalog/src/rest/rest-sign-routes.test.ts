import { expect, it } from '@jest/globals';
import { createTestTable } from '@signaldb/iceberg/testing/fixtures';
import { createS3Store } from '@signaldb/object-store';
import { createRestCatalogRoutes } from './rest-routes.ts';

const { signer } = createS3Store({ endpoint: 'http://minio:9000', bucket: 'b', accessKey: 'a', secretKey: 's' });
const path = '/v1/namespaces/default/tables/traces';

it('signs what reads the files of a tenant, for clients that ask for it', async () => {
  const { catalog } = await createTestTable();
  const routes = createRestCatalogRoutes(catalog, { signer });
  const load = async (headers = {}) => JSON.parse((await routes({ method: 'GET', path, headers })).body).config;
  expect(await load()).toBeUndefined();
  const config = await load({ 'x-iceberg-access-delegation': 'vended-credentials,remote-signing' });
  expect(config).toMatchObject({ 's3.endpoint': 'http://minio:9000', 's3.path-style-access': 'true' });

  const sign = async (uri: string, table = config['s3.signer.endpoint']) => {
    const body = JSON.stringify({ method: 'GET', region: 'us-east-1', uri, headers: { Range: ['bytes=0-9'] } });
    const answer = await routes({ method: 'POST', path: `/${table}`, body });
    return { status: answer.status, ...JSON.parse(answer.body) };
  };
  const file = 'http://minio:9000/b/default/traces/data/x.parquet';
  expect(await sign(file)).toMatchObject({ status: 200, uri: file, headers: { authorization: [expect.any(String)] } });
  expect(await sign(file.replace('default', 'other'))).toMatchObject({ status: 403 });
  expect(await sign(file, 'v1/namespaces/default/tables/none/sign')).toMatchObject({ status: 404 });
});

it.each([
  ['dropped', 'dropped/shop/namespace.json'],
  ['set-aside', 'set-aside/shop/orders/log-1-2.arrow'],
])('gives the namespace %s neither signatures nor keys, which would reach %s', async (namespace, key) => {
  const { catalog } = await createTestTable();
  const { schemas } = (await catalog.loadTable('default', 'traces')).metadata;
  await catalog.createNamespace(namespace);
  await catalog.createTable(namespace, { name: 't', schema: schemas[0]! });
  const issueKeys = async () => ({ accessKey: 'k', secretKey: 's', sessionToken: 't', expiresAtMs: 5 });
  const routes = createRestCatalogRoutes(catalog, { signer: { ...signer!, issueKeys }, canWrite: true });
  const table = `/v1/namespaces/${namespace}/tables/t`;
  for (const delegation of ['vended-credentials', 'remote-signing']) {
    const answer = await routes({ method: 'GET', path: table, headers: { 'x-iceberg-access-delegation': delegation } });
    expect(Object.keys(JSON.parse(answer.body)).sort()).toEqual(['metadata', 'metadata-location']);
  }
  const body = JSON.stringify({ method: 'GET', region: 'us-east-1', uri: `http://minio:9000/b/${key}`, headers: {} });
  const refusal = { status: 403, body: expect.stringContaining('also has files of other tenants') };
  expect(await routes({ method: 'POST', path: `${table}/sign`, body })).toMatchObject(refusal);
  expect(await routes({ method: 'GET', path: `${table}/credentials` })).toMatchObject(refusal);
});
