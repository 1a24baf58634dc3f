import { GrpcError, Status } from '@signaldb/grpc';
import { type Account, mayName } from './account.ts';

/**
 * The account that one call was admitted with, and the rights that the call has used. An open call ends when the
 * authentication file takes one of these away. It goes on if the account loses only other rights.
 */
interface Grant {
  /** Finds the account in the current file. Undefined if it was removed, or if its secret has changed. */
  readonly current: () => Account | undefined;
  readonly tenants: Set<string>;
  hasWritten: boolean;
}

const grants = new WeakMap<Account, Grant>();

/** Creates the account of one call from an entry of the authentication file. `find` looks the entry up, now and later. */
export function grant(find: () => Pick<Account, 'name' | 'tenants' | 'write'> | undefined): Account | undefined {
  const entry = find();
  if (!entry) return undefined;
  const account = { name: entry.name, tenants: entry.tenants, write: entry.write };
  grants.set(account, { current: find, tenants: new Set(), hasWritten: false });
  return account;
}

export function noteTenant(account: Account, tenant: string): void {
  grants.get(account)?.tenants.add(tenant);
}

export function noteWrite(account: Account): void {
  const granted = grants.get(account);
  if (granted) granted.hasWritten = true;
}

/** A call that can be ended while it is open: gRPC's `ServerCall`, Flight's `CallContext`, or `openRequest`. */
export interface OpenCall {
  readonly recheck?: ((check: () => void) => void) | undefined;
}

/** Makes an open call follow the authentication file. */
export function follow<A extends Account | undefined>(account: A, call: OpenCall | undefined): A {
  const granted = account && grants.get(account);
  if (granted) call?.recheck?.(() => renew(account, granted));
  return account;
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
  if (account.write && !now.write && (hasWritten || usesAll))
    throw new GrpcError(Status.PERMISSION_DENIED, `the account "${account.name}" has lost permission to write`);
  Object.assign(account, { tenants: now.tenants, write: now.write });
}
