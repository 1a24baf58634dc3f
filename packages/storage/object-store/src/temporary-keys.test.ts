import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { signAws } from './aws-signature.ts';
import { createS3Store } from './s3-store.ts';
import { createKeyIssuer, tokenServiceOf } from './temporary-keys.ts';

const own = { accessKey: 'OWN', secretKey: 'secret', sessionToken: 'own session' };
const lifetimeMs = 3_600_000;
let nowMs: number;
/** The policies of the keys that the token service has given out. */
let policies: { Statement: { Action: string | string[]; Resource: string; Condition?: object }[] }[];
/** The next answers of the token service, before it gives keys again: HTTP status and error code. */
let failures: [number, string][];
let server: http.Server;
let endpoint: URL;

beforeEach(async () => {
  [nowMs, policies, failures] = [Date.now(), [], []];
  server = http.createServer(answer);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  endpoint = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
});
afterEach(() => {
  server.closeAllConnections();
  server.close();
});

/** The Security Token Service: gives keys for a role to those who sign their request for it. */
async function answer(request: http.IncomingMessage, response: http.ServerResponse): Promise<void> {
  const form = new URLSearchParams(await text(request));
  const { 'content-type': type, 'x-amz-content-sha256': digest, authorization } = request.headers;
  const headers = { 'content-type': type!, 'x-amz-content-sha256': String(digest) };
  const expected = signAws({ method: 'POST', url: endpoint, headers }, own, { region: 'r', nowMs, service: 'sts' });
  if (authorization !== expected.authorization || !form.get('RoleArn')?.endsWith(':iam::1:role/clients')) {
    const error = '<Error><Code>AccessDenied</Code><Message>not authorized</Message></Error>';
    return void response.writeHead(403).end(`<ErrorResponse>${error}</ErrorResponse>`);
  }
  const [status, code] = failures.shift() ?? [];
  if (status)
    return void response.writeHead(status).end(`<ErrorResponse><Error><Code>${code}</Code></Error></ErrorResponse>`);
  policies.push(JSON.parse(form.get('Policy')!));
  const expiration = new Date(nowMs + Number(form.get('DurationSeconds')) * 1000).toISOString();
  const keys = `<AccessKeyId>KEY${policies.length}</AccessKeyId><SecretAccessKey>s/+=</SecretAccessKey><SessionToken>t</SessionToken>`;
  response.end(
    `<AssumeRoleResponse><Credentials>${keys}<Expiration>${expiration}</Expiration></Credentials></AssumeRoleResponse>`,
  );
}

const issuer = (role = 'arn:aws:iam::1:role/clients') =>
  createKeyIssuer({ endpoint, region: 'r', role, bucket: 'b', credentials: async () => own, now: () => nowMs });

it('gives keys for one directory, the same ones until half of their time is over', async () => {
  const issue = issuer();
  const first = await issue('acme/t/', { write: false });
  expect(first).toMatchObject({ accessKey: 'KEY1', secretKey: 's/+=', sessionToken: 't' });
  expect(await issue('acme/t/', { write: false })).toBe(first);
  expect((await issue('acme/t/', { write: true })).accessKey).toBe('KEY2');
  nowMs += lifetimeMs / 2;
  expect((await issue('acme/t/', { write: false })).accessKey).toBe('KEY3');
  const files = policies.map(({ Statement: [statement] }) => statement!);
  expect(files.map(({ Resource }) => Resource)).toEqual(Array(3).fill('arn:aws:s3:::b/acme/t/*'));
  expect(files.map(({ Action }) => Action.includes('s3:PutObject'))).toEqual([false, true, false]);
});

it.each([
  ['arn:aws-cn:iam::1:role/clients', 'arn:aws-cn:s3:::b'],
  ['arn:aws-us-gov:iam::1:role/clients', 'arn:aws-us-gov:s3:::b'],
  ['any:iam::1:role/clients', 'arn:aws:s3:::b'],
])('keys for the role %s name the bucket %s', async (role, bucket) => {
  await issuer(role)('acme/t/', { write: false });
  const kmsKeys = role.startsWith('arn:') ? ['*'] : [];
  expect(policies[0]!.Statement.map(({ Resource }) => Resource)).toEqual([`${bucket}/acme/t/*`, bucket, ...kmsKeys]);
});

it('says why there are no keys', async () => {
  await expect(issuer('other')('acme/t/', { write: false })).rejects.toMatchObject({
    code: 'ACCESS_DENIED',
    message: expect.stringMatching(/the role other \(store\.clientRole\): AccessDenied: not authorized/),
  });
});

it.each(['s3://b/prod/other/t', 's3://b/prod/acme', 's3://b/prod/acme/../other/t'])(
  'a store gives no keys for %s to the tenant acme',
  async (uri) => {
    const store = createS3Store({ endpoint: 'http://minio', bucket: 'b', prefix: 'prod', ...own, clientRole: 'any' });
    const keys = store.signer!.issueKeys!(uri, 'acme/', { write: false });
    await expect(keys).rejects.toMatchObject({ code: expect.stringMatching(/ACCESS_DENIED|INVALID_KEY/) });
    expect(policies).toEqual([]);
    await store.close();
  },
);

it.each([
  ['https://s3.eu-central-1.amazonaws.com', 'eu-central-1', 'https://sts.eu-central-1.amazonaws.com'],
  ['https://s3.cn-north-1.amazonaws.com.cn', 'cn-north-1', 'https://sts.cn-north-1.amazonaws.com.cn'],
  ['http://minio:9000', 'eu-central-1', 'http://minio:9000'],
])('the keys for %s in %s come from %s', (s3, region, service) => {
  expect(tokenServiceOf(new URL(s3), region)).toBe(service);
});

it('lets S3 use the key of an encrypted bucket for a client', async () => {
  const issue = issuer();
  for (const write of [false, true]) await issue('acme/t/', { write });
  const Condition = { StringLike: { 'kms:ViaService': 's3.r.*' } };
  expect(policies.map(({ Statement }) => Statement.at(-1))).toMatchObject([
    { Action: ['kms:Decrypt'], Condition },
    { Action: ['kms:Decrypt', 'kms:GenerateDataKey'], Condition },
  ]);
});

it('asks again if the token service throttles or is unavailable, and does not call that a rejection', async () => {
  failures = [[400, 'Throttling']];
  expect(await issuer()('a/', { write: false })).toMatchObject({ accessKey: 'KEY1' });
  expect(JSON.stringify(policies)).toContain('kms:Decrypt');
  failures = Array(3).fill([503, 'ServiceUnavailable']);
  await expect(issuer()('a/', { write: false })).rejects.toMatchObject({ code: 'UNAVAILABLE' });
});
