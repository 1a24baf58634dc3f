import { once } from 'node:events';
import { isIP } from 'node:net';
import { connect } from 'node:tls';
import type { OwnCertificate } from '@signaldb/cluster';

/** Where a server listens, according to its own settings. */
export interface Listener {
  readonly protocol: 'grpc' | 'http';
  readonly host: string;
  readonly port: number;
  readonly hasTls: boolean;
}

/** The URLs that were given, with a scheme and without a slash at the end. Default: the listener, from its own machine. */
export function serverUrl(given: string | undefined, { protocol, host, port, hasTls }: Listener): string {
  // Error messages show the URL.
  if (given?.includes('@'))
    throw new Error('An address must not contain credentials. Give them with --user and --password, or --token.');
  const scheme = hasTls ? { grpc: 'grpc+tls', http: 'https' }[protocol] : protocol;
  const complete = (url: string) => (url.includes('://') ? url : `${scheme}://${url}`).replace(/\/+$/, '');
  if (given)
    return given
      .split(',')
      .map((url) => complete(url.trim()))
      .join();
  // Certificates have names rather than addresses.
  const name = ['0.0.0.0', '::', '127.0.0.1'].includes(host) ? (hasTls ? 'localhost' : '127.0.0.1') : host;
  return `${scheme}://${isIP(name) === 6 ? `[${name}]` : name}:${port}`;
}

export const isTlsUrl = (url: string): boolean => /^(https|grpc\+tls):/.test(url);

export interface Unreachable {
  /** The URL. Of several, separated by commas, the first is examined. */
  readonly url: string;
  /** The setting that has it, such as `controlPlane.address`. */
  readonly setting: string;
  readonly tls?: Partial<OwnCertificate> | undefined;
  /** What the client said. */
  readonly reason: string;
}

/**
 * Finds out why a server can't be reached, by a TLS handshake with it. Clients report most causes as a closed connection.
 * @returns the cause and the remedy, and whether waiting may help
 */
export async function diagnose(server: Unreachable): Promise<{ text: string; isTransient: boolean }> {
  const { url, setting, tls, reason } = server;
  const flag = `--${setting.replace(/\.|(?=[A-Z])/g, '-').toLowerCase()}`;
  const lasting = (text: string) => ({ text, isTransient: false });
  const first = URL.parse(url.split(',', 1)[0]!);
  if (!first) return lasting(`this is not a valid URL. Correct ${flag}.`);
  const [plain, secure] = first.protocol.startsWith('grpc') ? ['grpc', 'grpc+tls'] : ['http', 'https'];
  const { code = '', message = '' } = (await handshake(first, tls)) ?? {};
  const isPlain = /WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG/.test(code);
  const isUntrusted = /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY)/.test(code);
  const wantsCertificate = /ALERT_(CERTIFICATE|UNKNOWN_CA|BAD_CERT|HANDSHAKE)/.test(code);
  if (!isTlsUrl(url)) {
    if (code === '' || wantsCertificate || isUntrusted || code.includes('CERT'))
      return lasting(
        `the server uses TLS. Set ${flag} ${secure}://${first.host}, and --tls-ca-file if your own authority signed its certificate.`,
      );
  } else if (isPlain) return lasting(`the server does not use TLS. Set ${flag} ${plain}://${first.host}.`);
  else if (isUntrusted)
    return lasting(
      `an unknown authority signed its TLS certificate (${message}). Name that authority with --tls-ca-file.`,
    );
  else if (wantsCertificate)
    return lasting(
      'the server requires a client certificate that it trusts. Give one with --tls-cert-file and --tls-key-file.',
    );
  else if (code.includes('CERT')) return lasting(`its TLS certificate is not valid for this connection (${message}).`);
  const cause = /ENOTFOUND|EAI_AGAIN/.test(code) ? `the name ${first.hostname} is unknown` : reason;
  return {
    text: `${cause}. Start SignalDB, or set ${setting} (${flag}) to the address that it has.`,
    isTransient: true,
  };
}

const handshakeMsMax = 3000;

/** Returns the error, if any. With TLS 1.3, a server refuses a client's certificate only after the handshake. */
async function handshake(url: URL, tls: Unreachable['tls']): Promise<NodeJS.ErrnoException | undefined> {
  const host = url.hostname.replace(/^\[(.*)\]$/, '$1');
  const port = Number(url.port || (url.protocol === 'http:' ? 80 : 443));
  const socket = connect({ ...tls, host, port, ALPNProtocols: ['h2'], ...(isIP(host) === 0 && { servername: host }) });
  socket.once('end', () => socket.destroy(Object.assign(new Error('closed'), { code: 'ECONNRESET' })));
  try {
    await once(socket, 'data', { signal: AbortSignal.timeout(handshakeMsMax) });
    return undefined;
  } catch (error) {
    return socket.authorized && (error as Error).name === 'AbortError' ? undefined : (error as NodeJS.ErrnoException);
  } finally {
    socket.destroy();
  }
}
