import { X509Certificate } from 'node:crypto';

/** The time in which a certificate is valid, in milliseconds since 1970. */
export interface Validity {
  readonly fromMs: number;
  readonly untilMs: number;
}

const pemCertificate = /-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----[^-]*-----END [A-Z0-9 ]*CERTIFICATE-----/g;

/**
 * How long a PEM file can be used. A certificate chain is valid until its first certificate expires. A bundle of
 * authorities is valid until its last one expires, because it may contain old authorities beside new ones. @throws
 * Error if the file contains no certificate
 */
export function validityOf(pem: Buffer, kind: 'chain' | 'authorities'): Validity {
  const found = (pem.toString('latin1').match(pemCertificate) ?? []).map((text) => {
    const { validFromDate, validToDate } = new X509Certificate(text);
    return { fromMs: validFromDate.getTime(), untilMs: validToDate.getTime() };
  });
  found.sort((a, b) => a.untilMs - b.untilMs);
  const validity = found.at(kind === 'chain' ? 0 : -1);
  if (!validity) throw new Error('The file contains no certificate.');
  return validity;
}

const dayMs = 86_400_000;

/**
 * Whether a certificate should have been renewed by now: less than a quarter of its lifetime is left, or less than 14
 * days of a long one.
 */
export function isExpiring({ fromMs, untilMs }: Validity, nowMs: number): boolean {
  return untilMs - nowMs < Math.min((untilMs - fromMs) / 4, 14 * dayMs);
}
