import { createSecureContext } from 'node:tls';
import { InputError } from '../input/input-error.ts';
import { readTextFile } from '../input/text-file.ts';
import { oneLine, StartupError } from '../startup-error.ts';

/**
 * Certificates and key of a TLS server, in the form of `node:tls`. If `onChange` exists, they may change while they are
 * in use.
 */
export interface TlsMaterial {
  readonly cert: Buffer;
  readonly key: Buffer;
  /** Signers of clients' certificates. If set, clients must present a certificate. */
  readonly ca?: Buffer | undefined;
  readonly requestCert: boolean;
  /** Signers of the certificates of servers that this service connects to. Default: those that Node.js trusts. */
  readonly trusted?: Buffer | undefined;
  /** Calls a listener after each change. Returns a function that removes it. */
  onChange?(listener: () => void): () => void;
}

export interface TlsFiles {
  readonly certFile?: string | undefined;
  readonly keyFile?: string | undefined;
  readonly clientCaFile?: string | undefined;
  readonly caFile?: string | undefined;
}

/** Reads and checks certificates. @returns undefined if none are configured @throws StartupError `TLS_INVALID` */
export function loadTlsMaterial({ certFile, keyFile, clientCaFile, caFile }: TlsFiles): TlsMaterial | undefined {
  if (!certFile && !keyFile && !clientCaFile && !caFile) return undefined;
  if (!certFile || !keyFile)
    throw new StartupError('TLS_INVALID', 'TLS needs both a certificate (certFile) and its key (keyFile).');
  const material = {
    cert: read(certFile),
    key: read(keyFile),
    ...(clientCaFile && { ca: readAuthorities(clientCaFile) }),
    requestCert: Boolean(clientCaFile),
    ...(caFile && { trusted: readAuthorities(caFile) }),
  };
  try {
    createSecureContext(material);
    if (material.trusted) createSecureContext({ ca: material.trusted });
  } catch (error) {
    const reason = !material.cert.includes('CERTIFICATE-----')
      ? 'certFile contains no certificate in PEM format'
      : !material.key.includes('PRIVATE KEY-----')
        ? 'keyFile contains no private key in PEM format'
        : oneLine((error as Error).message);
    throw new StartupError(
      'TLS_INVALID',
      `The certificate ${certFile} and key ${keyFile} can't be used together: ${reason}.`,
      { cause: error },
    );
  }
  return material;
}

/** Reads the certificates of authorities. @throws StartupError `TLS_INVALID` */
export function readAuthorities(file: string): Buffer {
  const pem = read(file);
  const marks = pem.toString('latin1').split('CERTIFICATE-----').length - 1;
  if (marks === 0) throw new StartupError('TLS_INVALID', `${file} contains no certificate in PEM format.`);
  // OpenSSL would ignore the incomplete certificate, and clients that it signed would be refused.
  if (marks % 2 === 1) throw new StartupError('TLS_INVALID', `${file} ends in the middle of a certificate.`);
  return pem;
}

/** Reads PEM, also if it was pasted with indentation, or if two files were joined without a line end. */
function read(file: string): Buffer {
  try {
    const pem = readTextFile(file)
      .replace(/^[ \t]+|[ \t]+$/gm, '')
      .replaceAll('----------BEGIN', '-----\n-----BEGIN');
    if (/^(-----BEGIN ENCRYPTED|Proc-Type: 4,ENCRYPTED)/m.test(pem))
      throw new InputError('has a key with a passphrase. Remove it with: openssl pkey -in FILE -out NEW');
    return Buffer.from(pem);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    const binary = `${file} is not in PEM format. Convert DER and PKCS #12 files with openssl`;
    throw new StartupError('TLS_INVALID', `${error.line === undefined ? error.in(file) : binary}.`);
  }
}
