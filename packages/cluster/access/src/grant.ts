import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { GrpcError, Status } from '@signaldb/grpc';
import { type Account, mayName, mayWrite } from './account.ts';
import { type CallSource, clientOf } from './caller.ts';
import { policyTextsOf } from './owners.ts';
import { forPurpose, type Permissions, type Purpose } from './roles.ts';

/**
 * The account that one call was admitted with, and the rights that the call has used. An open call ends when the
 * authentication file takes one of these away. It goes on if the account loses only other rights.
 */
interface Grant {
  /**
   * Finds the account in the current file. Undefined if it was removed, or if its secret has changed.
   * @throws GrpcError if the call has to end for another reason
   */
  readonly current: () => Account | undefined;
  readonly tenants: Set<string>;
  hasWritten: boolean;
  /** The account as the call began, before a write has reduced its tenants. */
  readonly admitted: Entry;
  /** Tells apart accounts of one name: the kind of credentials, or the subject at an OpenID provider. */
  readonly realm: string;
}

const grants = new WeakMap<Account, Grant>();

/** Creates the account of one call from an entry of the authentication file. `find` looks the entry up, now and later. */
export function grant(find: () => Entry | undefined, realm = 'token'): Account | undefined {
  const entry = find();
  if (!entry) return undefined;
  const { name, expiresMs, tokenExpiresMs } = entry;
  const account = {
    name,
    ...permissionsOf(entry),
    ...(expiresMs !== undefined && { expiresMs }),
    ...(tokenExpiresMs !== undefined && { tokenExpiresMs }),
  };
  grants.set(account, { current: find, tenants: new Set(), hasWritten: false, admitted: entry, realm });
  return account;
}

type Entry = Pick<Account, 'name' | 'expiresMs' | 'tokenExpiresMs'> & Permissions;

const permissionsOf = ({ tenants, write, writeTenants, sendTenants, bindings }: Entry): Permissions => ({
  tenants,
  write,
  writeTenants,
  sendTenants,
  bindings,
});

/** A call that writes can use only the tenants that its account may change. */
const forWriting = (entry: Entry): Entry =>
  entry.writeTenants ? { name: entry.name, tenants: entry.writeTenants, write: true } : entry;

/** The same for all calls of an account, as long as it may read the same rows. Another account has another. */
export function identityOf(account: Account): string {
  if (account.identity) return account.identity;
  const { admitted = account, realm = '' } = grants.get(account) ?? {};
  return hash('sha256', JSON.stringify([realm, admitted.name, admitted.tenants, admitted.bindings]), 'base64url');
}

export function noteTenant(account: Account, tenant: string): void {
  grants.get(account)?.tenants.add(tenant);
}

/** The tenants that the call has named so far. */
export const notedTenants = (account: Account): string[] => [...(grants.get(account)?.tenants ?? [])];

/** Whether the account could read a tenant when its call began. */
export const wasAdmittedTo = (account: Account, tenant: string): boolean =>
  mayName(grants.get(account)?.admitted ?? account, tenant);

/** Whether a call that writes has lost a tenant for that reason: its account can only read it. */
export function isOnlyReadable(account: Account, tenant: string): boolean {
  const granted = grants.get(account);
  return granted?.hasWritten === true && mayName(granted.admitted, tenant) && !mayWrite(granted.admitted, tenant);
}

/** From here on, the call's account has only the tenants that it may change. */
export function noteWrite(account: Account): void {
  const granted = grants.get(account);
  if (!granted) return;
  granted.hasWritten = true;
  Object.assign(account, permissionsOf(forWriting(account)));
}

/** A call that can be ended while it is open: gRPC's `ServerCall`, Flight's `CallContext`, or `openRequest`. */
export interface OpenCall extends CallSource {
  readonly recheck?: ((check: () => void) => void) | undefined;
}

/**
 * The account with which a call proceeds. It follows the authentication file while the call is open.
 * @throws GrpcError PERMISSION_DENIED if the account's role excludes the purpose
 */
export function follow(
  found: Account | undefined,
  call: OpenCall | undefined,
  purpose: Purpose = 'other',
): Account | undefined {
  const current = found && grants.get(found)?.current;
  if (!current) return found;
  const account = grant(() => {
    const now = current();
    return now && forPurpose(now, purpose);
  }, grants.get(found)!.realm);
  if (account) call?.recheck?.(() => renew(account, grants.get(account)!));
  return account && call?.peer ? Object.assign(account, { client: clientOf(call) }) : account;
}

/** Gives the account its current rights. @throws GrpcError if its call must end */
function renew(account: Account, { current, tenants, hasWritten }: Grant): void {
  const now = current();
  if (!now)
    throw new GrpcError(
      Status.UNAUTHENTICATED,
      `the account "${account.name}" was removed from the authentication file, or its secret was changed`,
    );
  // A call that has named no tenant, such as one of the catalog, may rely on all of its rights.
  const usesAll = tenants.size === 0;
  const used = usesAll ? [account.tenants].flat() : [...tenants];
  const lost = used.find((tenant) => !mayName(now, tenant));
  if (lost !== undefined)
    throw new GrpcError(Status.PERMISSION_DENIED, `the account "${account.name}" has lost the tenant "${lost}"`);
  if (used.some((tenant) => !isDeepStrictEqual(policyTextsOf(account, tenant), policyTextsOf(now, tenant))))
    throw new GrpcError(Status.PERMISSION_DENIED, `the selectors of the account "${account.name}" have changed`);
  const written = hasWritten || account.write ? used : (account.writeTenants ?? []);
  if ((hasWritten || usesAll) && !written.every((tenant) => mayWrite(now, tenant)))
    throw new GrpcError(Status.PERMISSION_DENIED, `the account "${account.name}" has lost permission to write`);
  Object.assign(account, permissionsOf(hasWritten ? forWriting(now) : now));
}
