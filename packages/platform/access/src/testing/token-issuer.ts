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

/** Serves the discovery document and the keys of a provider on a free port, and counts the requests for keys. */
export async function startIssuer(keys: JWK[]) {
  const server = createServer((request, response) => {
    if (issuer.isDown) return void request.socket.destroy();
    const isKeys = request.url === '/keys';
    if (isKeys) issuer.keyRequests++;
    response.end(JSON.stringify(isKeys ? { keys: issuer.keys } : { issuer: url, jwks_uri: `${url}/keys` }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const issuer = { url, keys, isDown: false, keyRequests: 0, close: () => server.close().closeAllConnections() };
  return issuer;
}
