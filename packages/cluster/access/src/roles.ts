// The roles of the authentication file, and the permissions that they give.

import { GrpcError, Status } from '@signaldb/grpc';
import type { Account } from './account.ts';

/** The values of the key `role`. */
export const namedRoles = ['reader', 'sender'] as const;

/** `writer` stands for `write: true`. */
export type Role = (typeof namedRoles)[number] | 'writer';

/** What an account may do. */
export type Permissions = Pick<Account, 'tenants' | 'write' | 'writeTenants' | 'sendTenants'>;

type Tenants = Account['tenants'];

/** One role on some tenants. */
export interface RoleBinding {
  readonly role: Role;
  readonly tenants: Tenants;
}

/** Whether a set of tenants has none. */
export const isEmpty = (tenants: Tenants): boolean => tenants !== '*' && tenants.length === 0;

/** Combines roles. A sender's tenants aren't among `tenants`, so code that knows nothing of senders denies them. */
export function permissionsOfRoles(bindings: readonly RoleBinding[]): Permissions {
  const tenantsWith = (...roles: Role[]): Tenants => {
    const lists = bindings.filter(({ role }) => roles.includes(role)).map(({ tenants }) => tenants);
    return lists.includes('*') ? '*' : [...new Set(lists.flat())];
  };
  const has = (wanted: Role): boolean => bindings.some(({ role }) => role === wanted);
  const tenants = tenantsWith('reader', 'writer');
  const writable = tenantsWith('writer');
  const common = { tenants, ...(has('sender') && { sendTenants: tenantsWith('sender') }) };
  if (writable === '*' || (tenants !== '*' && writable.length === tenants.length))
    return { ...common, write: has('writer') };
  return { ...common, write: false, ...(writable.length > 0 && { writeTenants: writable }) };
}

/** `send` is for endpoints that do nothing but receive signals. */
export type Purpose = 'send' | 'other';

/**
 * The account as an endpoint sees it. Where signals are received, a sender counts as a writer.
 * @throws GrpcError PERMISSION_DENIED at any other endpoint, if the account has no other role
 */
export function forPurpose(account: Account, purpose: Purpose): Account {
  const { sendTenants, writeTenants = [], ...others } = account;
  if (!sendTenants) return account;
  if (purpose === 'send')
    return {
      ...others,
      ...permissionsOfRoles([
        { role: account.write ? 'writer' : 'reader', tenants: account.tenants },
        { role: 'writer', tenants: writeTenants },
        { role: 'writer', tenants: sendTenants },
      ]),
    };
  if (!isEmpty(account.tenants)) return account;
  throw new GrpcError(
    Status.PERMISSION_DENIED,
    `the account "${account.name}" has the role "sender", so it can only send traces, logs and metrics; use another account for this request`,
  );
}
