// Faults of a provider. The suite `oidc` of tests/interop signs in at a real one.
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { ClusterKey } from '@signaldb/cluster';
import { Status } from '@signaldb/grpc';
import { createLogger } from '@signaldb/runtime';
import { parseAccessFile } from './access-file.ts';
import { OidcAccounts } from './oidc-accounts.ts';
import { signingKey, startIssuer } from './testing/token-issuer.ts';

const key = await signingKey('first');
let issuer: Awaited<ReturnType<typeof startIssuer>>;
let accounts: OidcAccounts;
let nowMs: number;
let log: string;

const clusterKey = new ClusterKey('a secret of thirty-two characters or more', { nowMs: () => nowMs });
const logger = createLogger({ level: 'info', format: 'json', destination: { write: (line) => (log += line) } });

function configure(change: object = {}): void {
  const mappings = [{ claims: { groups: 'shop' }, tenants: ['shop'] }];
  const oidc = { issuer: issuer.url, clientId: 'console', clientSecret: 'hidden-secret', mappings, ...change };
  accounts.configure(parseAccessFile(JSON.stringify({ oidc }), 'auth.json').oidc);
}

beforeEach(async () => {
  [nowMs, log, issuer] = [Date.now(), '', await startIssuer([key.jwk])];
  accounts = new OidcAccounts({ clusterKey, logger, sessionMsMax: 3_600_000 });
  configure();
});
afterEach(() => {
  accounts.configure(undefined);
  issuer.close();
});

/** Starts a sign-in, for which the provider has an opaque access token, and the groups at its UserInfo endpoint. */
async function start(ofIdToken: object = {}) {
  const { url, flow } = await accounts.signIn()!.start('https://signaldb.example.org/', false);
  const { nonce, state } = Object.fromEntries(new URL(url).searchParams);
  const iat = Math.floor(nowMs / 1000);
  const idToken = await key.sign({
    iss: issuer.url,
    aud: 'console',
    sub: 'ada',
    nonce,
    iat,
    exp: iat + 3000,
    ...ofIdToken,
  });
  const tokens = { access_token: 'hidden-access', refresh_token: 'hidden-refresh', id_token: idToken };
  issuer.responses.set('/token', [200, { ...tokens, token_type: 'Bearer', expires_in: 600 }]);
  issuer.responses.set('/userinfo', [200, { sub: 'ada', groups: ['shop'] }]);
  return (query = `?code=hidden-code&state=${state}`) => accounts.signIn()!.finish(flow, query);
}

it.each([[{}], [{ clientSecret: undefined }]])('a session expires with the access token: %j', async (change) => {
  configure(change);
  const { token, refresh } = await (await start())();
  expect(await accounts.account(token)).toMatchObject({ name: 'ada', tenants: ['shop'] });
  expect(await accounts.account(refresh!)).toBeUndefined();
  nowMs += 600_000;
  await expect(accounts.account(token)).rejects.toThrow('has expired');
  expect(await accounts.account((await accounts.signIn()!.refresh(refresh!)).token)).toMatchObject({ name: 'ada' });
});

it('ends a session whose client was replaced', async () => {
  const { token, refresh } = await (await start())();
  configure({ clientId: 'other' });
  await expect(accounts.account(token)).rejects.toThrow('was removed');
  await expect(accounts.signIn()!.refresh(refresh!)).rejects.toThrow('sign in again');
});

it.each([
  ['nonce', { nonce: 'other' }, undefined],
  ['aud', { aud: 'other' }, undefined],
  ['state', {}, '?code=a&state=other'],
])('rejects a response with a wrong %s', async (name, claims, query) => {
  await expect((await start(claims))(query)).rejects.toMatchObject({
    code: Status.UNAUTHENTICATED,
    details: expect.stringContaining(`"${name}"`),
  });
});

const respond = (path: string, status: number, body: object | string) => () =>
  issuer.responses.set(path, [status, body]);

it.each<[string, number, () => unknown]>([
  ['provider is unavailable', Status.UNAVAILABLE, () => Object.assign(issuer, { isDown: true })],
  ['provider is unavailable', Status.UNAVAILABLE, respond('/token', 502, '<html>')],
  ['provider is unavailable', Status.UNAVAILABLE, respond('/token', 429, { error: 'slow_down' })],
  ['provider is unavailable', Status.UNAVAILABLE, respond('/userinfo', 503, '')],
  [
    'cannot read oidc.clientSecretFile',
    Status.UNAVAILABLE,
    () => configure({ clientSecret: undefined, clientSecretFile: 'missing' }),
  ],
  ['check oidc.clientId and its secret', Status.UNAUTHENTICATED, respond('/token', 401, { error: 'invalid_client' })],
  ['invalid_grant', Status.UNAUTHENTICATED, respond('/token', 400, { error: 'invalid_grant' })],
  ['response is invalid', Status.UNAUTHENTICATED, respond('/token', 200, 'hidden-access')],
  ['sign in again', Status.UNAUTHENTICATED, () => (nowMs += 3_601_000)],
  ['sent no value for: groups', Status.PERMISSION_DENIED, respond('/userinfo', 200, { sub: 'bob', groups: ['shop'] })],
])('says "%s" (%d), without a secret', async (message, code, fault) => {
  const finish = await start();
  fault();
  const error = await finish().catch((thrown) => thrown);
  expect(error).toMatchObject({ code, details: expect.stringContaining(message) });
  expect(error.details + log).not.toContain('hidden');
});
