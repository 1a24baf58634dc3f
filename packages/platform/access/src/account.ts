/** An authenticated caller and its rights. Can be used as Flight's `Principal`. */
export interface Account {
  readonly name: string;
  /** The tenants whose data the caller may use; `*` means all. */
  readonly tenants: readonly string[] | '*';
  /** Whether the caller may change data. */
  readonly write: boolean;
  /** Set if the caller is another service of the cluster. */
  readonly internal?: boolean;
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

export function mayName(account: Account, tenant: string): boolean {
  return account.tenants === '*' || account.tenants.includes(tenant);
}

/** Whether the account may see and change the whole cluster. The control plane asks for the same rights. */
export const isOperator = ({ tenants, write }: Account): boolean => tenants === '*' && write;
