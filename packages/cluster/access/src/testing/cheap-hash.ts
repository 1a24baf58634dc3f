import { scryptSync } from 'node:crypto';

/** Hashes a password at the lowest cost that the authentication file accepts, which is 1/640 of the usual one. */
export function cheapHash(password: string): string {
  const salt = Buffer.alloc(16, 1);
  const key = scryptSync(password, salt, 32, { N: 2 ** 10, r: 1, p: 1 });
  return `scrypt:10:1:1:${salt.toString('base64url')}:${key.toString('base64url')}`;
}
