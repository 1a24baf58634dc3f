/**
 * The certificate that a service presents when it connects to another service, and the signers that it trusts. PEM. It
 * may change between connections.
 */
export interface OwnCertificate {
  readonly cert: Buffer;
  readonly key: Buffer;
  /** Certificates of the signers to trust. Default: those that Node.js trusts. */
  readonly ca?: Buffer | undefined;
}

interface Material {
  readonly cert: Buffer;
  readonly key: Buffer;
  readonly trusted?: Buffer | undefined;
}

/**
 * TLS options for a client. The client presents the same certificate as the service's listeners, including after a
 * renewal.
 */
export function ownCertificate(tls: Material | undefined): { readonly tls?: OwnCertificate } {
  if (!tls) return {};
  const own = {
    get cert() {
      return tls.cert;
    },
    get key() {
      return tls.key;
    },
    get ca() {
      return tls.trusted;
    },
  };
  return { tls: own };
}
