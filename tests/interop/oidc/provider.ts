// A real OpenID provider on loopback, with one user, the console's client and a Collector's.
import assert from 'node:assert/strict';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import Provider from 'oidc-provider';

export const consoleSecret = 'the secret: a+b%c~d';
const collectorSecret = 'the-secret-of-the-collector';

/** Listens on a free port of loopback, and returns the origin. */
export async function listen(server: Server): Promise<string> {
  // A stalled client would otherwise send on a connection that the server has closed meanwhile.
  server.keepAliveTimeout = 0;
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

export type TestProvider = Awaited<ReturnType<typeof startProvider>>;

/** @param consoleUrl the console's registered redirect URI */
export async function startProvider(consoleUrl: string) {
  const state = {
    isDown: false,
    /** The lifetime of new tokens. */
    tokenSeconds: 3600,
    /** Those of the user `ada`. Most of them mean nothing to SignalDB. */
    groups: ['shop-team', ...Array.from({ length: 300 }, () => randomUUID())],
    /** The user's newest access token. */
    accessToken: '',
    /** Every token that was issued. */
    issued: [] as string[],
    revocations: 0,
  };
  const server = createServer((request, response) => {
    if (state.isDown) request.socket.destroy();
    else if (request.url?.startsWith('/interaction/')) void interact(provider, request, response);
    else void serve(request, response);
  });
  const issuer = await listen(server);
  const key = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' });
  const lifetime = () => state.tokenSeconds;
  const provider: Provider = new Provider(issuer, {
    clients: [
      {
        client_id: 'console',
        client_secret: consoleSecret,
        redirect_uris: [consoleUrl],
        grant_types: ['authorization_code', 'refresh_token'],
      },
      {
        client_id: 'collector',
        client_secret: collectorSecret,
        grant_types: ['client_credentials'],
        response_types: [],
      },
    ],
    jwks: { keys: [key] },
    cookies: { keys: [randomUUID()] },
    pkce: { required: () => true },
    claims: { openid: ['sub'], profile: ['preferred_username', 'groups'] },
    findAccount: (_, sub) => ({
      accountId: sub,
      claims: () => ({ sub, preferred_username: sub, groups: state.groups }),
    }),
    // As with Keycloak, the roles are nested, and only in the access token.
    extraTokenClaims: (_, token) =>
      'accountId' in token && token.accountId
        ? { groups: state.groups.slice(0, 1), realm_access: { roles: state.groups.length > 0 ? ['accountant'] : [] } }
        : undefined,
    issueRefreshToken: () => true,
    rotateRefreshToken: true,
    ttl: {
      ...{ AccessToken: lifetime, ClientCredentials: lifetime, IdToken: 3600 },
      ...{ RefreshToken: 3600, Interaction: 3600, Session: 3600, Grant: 3600 },
    },
    features: {
      devInteractions: { enabled: false },
      clientCredentials: { enabled: true },
      revocation: { enabled: true, allowedPolicy: (_, client, token) => token.clientId === client.clientId },
      resourceIndicators: {
        defaultResource: () => 'urn:signaldb',
        useGrantedResource: () => true,
        getResourceServerInfo: () => ({ scope: 'signals', audience: 'signaldb', accessTokenFormat: 'jwt' }),
      },
    },
  });
  provider.on('grant.success', (context) => {
    const tokens = context.body as Record<string, string | undefined>;
    if (tokens.id_token) state.accessToken = tokens.access_token!;
    state.issued.push(...[tokens.access_token, tokens.id_token, tokens.refresh_token].flatMap((token) => token ?? []));
  });
  provider.on('grant.revoked', () => state.revocations++);
  const serve = provider.callback();

  async function collectorToken(): Promise<string> {
    const response = await fetch(`${issuer}/token`, {
      method: 'POST',
      headers: { authorization: `Basic ${btoa(`collector:${collectorSecret}`)}` },
      body: new URLSearchParams({ grant_type: 'client_credentials' }),
    });
    assert.equal(response.status, 200);
    return ((await response.json()) as { access_token: string }).access_token;
  }
  return Object.assign(state, {
    issuer,
    collectorToken,
    collectorCredential: `collector:${collectorSecret}`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  });
}

const loginPage = `<!doctype html><link rel="icon" href="data:,"><form method="post">
<button name="as" value="ada">Sign in as Ada</button><button formaction="?cancel">Cancel</button></form>`;

async function interact(provider: Provider, request: IncomingMessage, response: ServerResponse): Promise<void> {
  if (request.method === 'GET') return void response.setHeader('content-type', 'text/html').end(loginPage);
  if (request.url?.endsWith('?cancel'))
    return provider.interactionFinished(request, response, { error: 'access_denied' });
  const grant = new provider.Grant({ accountId: 'ada', clientId: 'console' });
  grant.addOIDCScope('openid profile');
  grant.addResourceScope('urn:signaldb', 'signals');
  const result = { login: { accountId: 'ada' }, consent: { grantId: await grant.save() } };
  return provider.interactionFinished(request, response, result);
}
