/** `writer` stands for `write: true`. */
export type Role = 'reader' | 'editor' | 'sender' | 'writer';

/** One role on some tenants. */
export interface RoleBinding {
  readonly role: Role;
  readonly tenants: readonly string[] | '*';
  /** If set, the role applies only to the rows that one of these matches. */
  readonly selectors?: readonly string[] | undefined;
  /** Set with `selectors`: the name of their team, or of the team of one that an entry with its own selectors is. */
  readonly owner?: string | undefined;
}

/** Where a call comes from, as fields of an audit record. All but the address are what the client claims. */
export type Client = Readonly<Partial<Record<'address' | 'forwarded_for' | 'grafana_user', string | undefined>>>;

/** An authenticated caller and its rights. Can be used as Flight's `Principal`. */
export interface Account {
  readonly name: string;
  /** The tenants whose data the caller may use; `*` means all. */
  readonly tenants: readonly string[] | '*';
  /** Whether the caller may change the data of all its tenants. */
  readonly write: boolean;
  /** Set if `write` is false, but the caller may change the data of these tenants. */
  readonly writeTenants?: readonly string[] | undefined;
  /** The tenants to which the role `sender` lets the caller send signals. It gives no other permission on them. */
  readonly sendTenants?: readonly string[] | '*' | undefined;
  /** All roles of the caller. Set only if one of them is `editor` or has selectors. */
  readonly bindings?: readonly RoleBinding[] | undefined;
  /** When a token or user of the authentication file expires, as Unix time. */
  readonly tokenExpiresMs?: number;
  /** When the caller's credentials expire, as Unix time. Set for those of an OpenID provider. */
  readonly expiresMs?: number;
  /** Set if the caller is another service of the cluster. */
  readonly internal?: boolean;
  /** Set on a copy of an account: the `identityOf` the original. */
  readonly identity?: string;
  readonly client?: Client;
  readonly [claim: string]: unknown;
}

/** The account of every caller if authentication is off. */
export const everyone: Account = { name: 'anonymous', tenants: '*', write: true, internal: true };

/** The account of the cluster's own services. */
export const theCluster: Account = { name: 'cluster', tenants: '*', write: true, internal: true };

/**
 * The account of a Flight call. Calls within the process and calls without authentication have no principal and get
 * `everyone`.
 */
export function accountOf(context: { readonly principal?: unknown }): Account {
  return (context.principal as Account | undefined) ?? everyone;
}

export function mayName(account: Pick<Account, 'tenants'>, tenant: string): boolean {
  return account.tenants === '*' || account.tenants.includes(tenant);
}

/** Whether the account may change the data of a tenant. */
export function mayWrite(account: Account, tenant: string): boolean {
  return account.write ? mayName(account, tenant) : (account.writeTenants?.includes(tenant) ?? false);
}

/** Whether the account may see and change the whole cluster. The control plane asks for the same rights. */
export const isOperator = ({ tenants, write }: Account): boolean => tenants === '*' && write;

/** The roles that let an account read a tenant. Empty if it has no `bindings`. */
export const bindingsOn = ({ bindings = [] }: Account, tenant: string): RoleBinding[] =>
  bindings.filter((binding) => binding.role !== 'sender' && mayName(binding, tenant));

/** The selectors that restrict what the account sees of a tenant, sorted. Undefined if none does. */
export function selectorsOf(account: Account, tenant: string): readonly string[] | undefined {
  const bindings = bindingsOn(account, tenant);
  if (bindings.length === 0 || bindings.some(({ selectors }) => !selectors)) return undefined;
  return [...new Set(bindings.flatMap(({ selectors }) => selectors!))].sort();
}

/** Whether the account may change any dashboards, rules and the like. `ownerAfterChange` decides about a particular one. */
export const mayEdit = (account: Account, tenant: string): boolean =>
  mayWrite(account, tenant) || bindingsOn(account, tenant).some(({ role }) => role === 'editor');
