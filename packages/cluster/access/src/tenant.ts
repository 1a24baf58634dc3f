import { GrpcError, type Metadata, Status } from '@signaldb/grpc';
import { tenantHeader, tenantPattern } from '@signaldb/protocol';
import { type Account, isOperator, mayEdit, mayName, selectorsOf } from './account.ts';
import { isOnlyReadable, notedTenants, noteTenant, noteWrite, wasAdmittedTo } from './grant.ts';
import { unfilteredError } from './roles.ts';

/** The tenant of requests that name none, if the account allows it. */
export const defaultTenant = 'default';
const tenantsMax = 16;

/** Whether a text is a valid tenant name. */
export function isTenant(text: string): boolean {
  return tenantPattern.test(text);
}

/**
 * The tenant that the header of a gRPC call names. If several headers differ, one may come from the client and one from
 * a proxy that decides on its tenant. They are joined, as over HTTP, and `tenantsOf` refuses the result.
 */
export function tenantInHeader(metadata: Metadata): string | undefined {
  return [...new Set(metadata.getAll(tenantHeader))].join(', ') || undefined;
}

/** @throws PERMISSION_DENIED if the account may not use the tenant */
export function checkTenant(account: Account, tenant: string): void {
  if (mayName(account, tenant)) {
    noteTenant(account, tenant);
    return;
  }
  if (selectorsOf(account, tenant)) throw unfilteredError(account);
  if (isOnlyReadable(account, tenant)) throw readOnlyError(account, tenant);
  throw new GrpcError(Status.PERMISSION_DENIED, `"${account.name}" may not use the tenant "${tenant}"`);
}

/**
 * Call it before or after `checkTenant`. If the account may change only some of its tenants, it keeps only those.
 * @throws PERMISSION_DENIED if the account may only read
 */
export function checkWrite(account: Account): void {
  const { write, writeTenants } = account;
  const readOnly = writeTenants && notedTenants(account).find((tenant) => !writeTenants.includes(tenant));
  if (write || (writeTenants && !readOnly)) {
    noteWrite(account);
    return;
  }
  throw readOnlyError(account, readOnly);
}

/** @throws PERMISSION_DENIED unless the account is a writer or an editor of the tenant that the header names */
export function checkEdit(account: Account, header: string | undefined): void {
  const isEditor = account.bindings?.some(({ role }) => role === 'editor');
  if (isEditor && mayEdit(account, tenantOf(account, header))) return;
  checkWrite(account);
}

/** @throws PERMISSION_DENIED unless the account may see and change the whole cluster. `action` is what it has tried */
export function checkOperator(account: Account, action: string): void {
  if (isOperator(account)) return;
  const remedy = 'its tenants have to be "*", with "write: true"';
  throw new GrpcError(Status.PERMISSION_DENIED, `"${account.name}" may not ${action}: ${remedy}`);
}

function readOnlyError(account: Account, tenant: string | undefined): GrpcError {
  const entry = account.expiresMs === undefined ? 'it' : 'one of its mappings in the section "oidc"';
  return new GrpcError(
    Status.PERMISSION_DENIED,
    `the account "${account.name}" can only read${tenant ? ` the tenant "${tenant}"` : ''}; set "write: true" for ${entry} in the authentication file, or "role: sender" if it only sends signals. "role: editor" permits dashboards and rules, but no change of data`,
  );
}

/**
 * The tenants that a read names: `a|b` names two. Without the header, the account's only tenant is used, or else
 * `default`.
 * @throws INVALID_ARGUMENT for an invalid tenant name, PERMISSION_DENIED for a tenant that the account may not use
 */
export function tenantsOf(account: Account, header: string | undefined): readonly string[] {
  const tenants = header ? [...new Set(onceOf(header).split('|'))] : [tenantWithoutHeader(account)];
  if (tenants.length > tenantsMax)
    throw new GrpcError(
      Status.INVALID_ARGUMENT,
      `X-Scope-OrgID names ${tenants.length} tenants, at most ${tenantsMax} can be read at once`,
    );
  for (const tenant of tenants) {
    if (!isTenant(tenant)) throw new GrpcError(Status.INVALID_ARGUMENT, badTenant(tenant));
    checkTenant(account, tenant);
  }
  return tenants;
}

/** The tenant of a call that can use only one. Throws the same errors as `tenantsOf`. */
export function tenantOf(account: Account, header: string | undefined): string {
  const tenants = tenantsOf(account, header);
  if (tenants.length > 1)
    throw new GrpcError(
      Status.INVALID_ARGUMENT,
      'X-Scope-OrgID names several tenants, but only TraceQL, LogQL and PromQL read several at once; name one',
    );
  return tenants[0]!;
}

/** Some versions of Grafana send the header twice, which arrives as `a, a`. */
function onceOf(header: string): string {
  const [first, ...others] = header.split(', ');
  return others.every((other) => other === first) ? first! : header;
}

/** The error message for an invalid tenant name. */
function badTenant(text: string): string {
  return `invalid tenant ${JSON.stringify(text.slice(0, 80))} in X-Scope-OrgID: a tenant name has 1 to 64 of the characters A-Z a-z 0-9 _ . -, doesn't begin with a dot, and is neither "set-aside" nor "dropped"`;
}

function tenantWithoutHeader(account: Account): string {
  if (account.tenants === '*' || mayName(account, defaultTenant) || selectorsOf(account, defaultTenant))
    return defaultTenant;
  const [only, ...others] = account.tenants;
  // If reads without the header use `default`, a write must not change another tenant.
  if (only !== undefined && others.length === 0 && !wasAdmittedTo(account, defaultTenant)) return only;
  throw new GrpcError(
    Status.INVALID_ARGUMENT,
    only === undefined
      ? `"${account.name}" has access to no tenant`
      : `name the tenant in the header X-Scope-OrgID: "${account.name}" may use ${account.tenants.join(', ')}`,
  );
}
