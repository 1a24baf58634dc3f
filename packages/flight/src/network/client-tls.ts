import { isIP } from 'node:net';
import type { ConnectionOptions } from 'node:tls';

/**
 * How a client checks its server, and its own certificate. It is read for each connection, so certificates may be
 * renewed.
 */
export interface ClientTls {
  /** Trusted certificates, PEM. Default: those that Node.js trusts. */
  readonly ca?: Uint8Array | string | undefined;
  /** The client's certificate and key, PEM, for servers that require them. */
  readonly cert?: Uint8Array | string;
  readonly key?: Uint8Array | string;
  /** The name to expect in the server's certificate, if it differs from the location's host. */
  readonly serverName?: string;
  /** Replaces the check of the server's name, as in `tls.connect`. The certificate's signer is checked all the same. */
  readonly checkServerIdentity?: ConnectionOptions['checkServerIdentity'];
}

/** Converts the settings to those of Node. */
export function tlsOptions(host: string, tls: ClientTls): ConnectionOptions {
  const { ca, cert, key, serverName, checkServerIdentity } = tls;
  const name = serverName ?? host;
  return {
    host,
    ALPNProtocols: ['h2'],
    ...(isIP(name) === 0 && { servername: name }),
    ...(ca !== undefined && { ca: pem(ca) }),
    ...(cert !== undefined && { cert: pem(cert) }),
    ...(key !== undefined && { key: pem(key) }),
    ...(checkServerIdentity && { checkServerIdentity }),
  };
}

function pem(text: Uint8Array | string): Buffer {
  return Buffer.from(text as string);
}
