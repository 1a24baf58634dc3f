import { createCipheriv, createSecretKey, hash } from 'node:crypto';

/** Above this size, the authentication code costs less than SHA-256, which needs less preparation. */
const hashedBytesMax = 32 * 1024;
/** 132 bits in base64. */
const length = 22;
// The key is constant, so that every acceptor computes the same identity. It protects no secret.
const key = createSecretKey(Buffer.from('signaldb-request'));
const nonce = Buffer.alloc(12);

/**
 * Identifies an OTLP request by the kind of its WAL record and its bytes, so that a client's retry is recognized. Two
 * different requests have the same identity with a probability below 2^-100. Large requests are identified by their
 * AES-GCM authentication code. For 250 kB, this takes 14 µs of CPU, which is 0.3 % of what the request costs. SHA-256
 * takes 144 µs. A sender could construct two requests with the same code and lose one of them. Both would have to be
 * its own, because it has to know every byte. CRC-32 is no faster, and its collisions would lose data.
 */
export function requestIdentity(kind: number, body: Uint8Array): string {
  return `${kind}:${body.length <= hashedBytesMax ? hash('sha256', body, 'base64url').slice(0, length) : authenticationCode(body)}`;
}

function authenticationCode(body: Uint8Array): string {
  const cipher = createCipheriv('aes-128-gcm', key, nonce);
  cipher.setAAD(body);
  cipher.final();
  return cipher.getAuthTag().toString('base64url');
}
