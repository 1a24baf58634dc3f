import { z } from 'zod';

/** The HTTP header and gRPC metadata key that names the tenant. */
export const tenantHeader = 'x-scope-orgid';

/** The pattern of a tenant's name. Each tenant is a folder in caches and in the object store, whose keys don't begin with a dot. */
export const tenantPattern = /^[A-Za-z0-9_-][A-Za-z0-9_.-]{0,63}$/;

/** The name of a tenant, in the header `X-Scope-OrgID` and in every message that concerns one tenant. */
export const tenantName = z
  .string()
  .regex(tenantPattern, 'must have 1 to 64 of the characters A-Z a-z 0-9 _ . - and not begin with a dot');

/** A time in nanoseconds since 1970: a bigint in the code, a decimal string in JSON. */
export const nanoseconds = z.codec(
  z.string().regex(/^-?\d{1,19}$/, 'must be a decimal string of nanoseconds'),
  z.bigint(),
  { decode: (text) => BigInt(text), encode: (time) => time.toString() },
);

/** A log sequence number (LSN), an epoch, or a count. */
export const count = z.number().int().min(0);

/** A text that must not be empty. */
export const text = z.string().min(1, 'must not be empty');
