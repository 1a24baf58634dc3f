// The roles of the authentication file, and the permissions that they give.

import { GrpcError, Status } from '@signaldb/grpc';
import type { Account, Role, RoleBinding } from './account.ts';

/** The values of the key `role`. */
export const namedRoles = ['reader', 'editor', 'sender'] as const;

/** What an account may do. */
export type Permissions = Pick<Account, 'tenants' | 'write' | 'writeTenants' | 'sendTenants' | 'bindings'>;

type Tenants = Account['tenants'];

/** Whether a set of tenants has none. */
export const isEmpty = (tenants: Tenants): boolean => tenants !== '*' && tenants.length === 0;

/** Combines roles. A sender's tenants aren't among `tenants`, so code that knows nothing of senders denies them. */
export function permissionsOfRoles(bindings: readonly RoleBinding[]): Permissions {
  const tenantsWith = (...roles: Role[]): Tenants => {
    const lists = bindings.filter(({ role }) => roles.includes(role)).map(({ tenants }) => tenants);
    return lists.includes('*') ? '*' : [...new Set(lists.flat())];
  };
  const has = (wanted: Role): boolean => bindings.some(({ role }) => role === wanted);
  const tenants = tenantsWith('reader', 'editor', 'writer');
  const writable = tenantsWith('writer');
  const common = {
    tenants,
    ...(has('sender') && { sendTenants: tenantsWith('sender') }),
    ...(bindings.some(({ role, selectors }) => role === 'editor' || selectors) && { bindings }),
  };
  if (writable === '*' || (tenants !== '*' && writable.length === tenants.length))
    return { ...common, write: has('writer') };
  return { ...common, write: false, ...(writable.length > 0 && { writeTenants: writable }) };
}

/**
 * `send` is for endpoints that do nothing but receive signals. `filtered` is for those that apply an account's selectors,
 * or return nothing that comes from rows.
 */
export type Purpose = 'send' | 'filtered' | 'other';

/** The error for a request that selectors can't filter. */
export const unfilteredError = ({ name }: Account): GrpcError =>
  new GrpcError(
    Status.PERMISSION_DENIED,
    `the account "${name}" has selectors, and this request can't be filtered by them; query traces, logs and metrics, or use an account without selectors`,
  );

/**
 * The account as an endpoint sees it. Where signals are received, a sender counts as a writer. An endpoint that knows
 * nothing of selectors doesn't get the tenants that they restrict.
 * @throws GrpcError PERMISSION_DENIED if the account has no role for the purpose
 */
export function forPurpose(account: Account, purpose: Purpose): Account {
  if (purpose === 'other' && account.bindings?.some(({ selectors }) => selectors)) {
    const { tenants } = permissionsOfRoles(account.bindings.filter(({ selectors }) => !selectors));
    if (isEmpty(tenants)) throw unfilteredError(account);
    return { ...account, tenants };
  }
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
