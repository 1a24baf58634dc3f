import { randomBytes } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { requestIdentity } from './request-identity.ts';

it.each([1, 100, 32 * 1024, 32 * 1024 + 1, 250_000])(
  'a request of %d bytes is known by its kind and every byte',
  (size) => {
    const body = randomBytes(size);
    const identity = requestIdentity(1, body);
    expect(identity).toMatch(/^1:[\w-]{22}$/);
    expect(requestIdentity(1, Buffer.from(body))).toBe(identity);
    const others = new Set([requestIdentity(2, body), requestIdentity(1, Buffer.concat([body, Buffer.alloc(1)]))]);
    for (const at of [0, size >> 1, size - 1]) {
      const changed = Buffer.from(body);
      changed[at]! ^= 1;
      others.add(requestIdentity(1, changed));
    }
    expect(others.has(identity)).toBe(false);
    expect(others.size).toBe(size === 1 ? 3 : 5);
  },
);
