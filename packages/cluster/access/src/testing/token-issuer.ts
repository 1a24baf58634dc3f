import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { exportJWK, generateKeyPair, type JWK, SignJWT } from 'jose';

/** A key pair that signs tokens with any claims. */
export async function signingKey(kid: string) {
  const { publicKey, privateKey } = await generateKeyPair('ES256');
  return {
    jwk: { ...(await exportJWK(publicKey)), kid },
    sign: (claims: object, header: object = {}) =>
      new SignJWT({ ...claims }).setProtectedHeader({ alg: 'ES256', kid, ...header }).sign(privateKey),
  };
}

/** A provider on a free port. It serves its discovery document and keys, and the `responses` that a test sets by path. */
export async function startIssuer(keys: JWK[]) {
  const responses = new Map<string, readonly [status: number, body: object | string]>();
  const server = createServer((request, response) => {
    if (issuer.isDown) return void request.socket.destroy();
    if (request.url === '/keys') issuer.keyRequests++;
    const metadata = {
      issuer: url,
      jwks_uri: `${url}/keys`,
      authorization_endpoint: `${url}/authorize`,
      token_endpoint: `${url}/token`,
      userinfo_endpoint: `${url}/userinfo`,
      id_token_signing_alg_values_supported: ['ES256'],
    };
    const standard = request.url === '/keys' ? { keys: issuer.keys } : metadata;
    const [status, body] = responses.get(request.url!) ?? [200, standard];
    response.writeHead(status, { 'content-type': 'application/json' });
    response.end(typeof body === 'string' ? body : JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const issuer = {
    url,
    keys,
    responses,
    isDown: false,
    keyRequests: 0,
    close: () => server.close().closeAllConnections(),
  };
  return issuer;
}
