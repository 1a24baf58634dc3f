// Each route declares what it shows and who may call it. `admitAccounts` enforces this before the body is read.
import { type Account, checkEdit, checkOperator, checkWrite } from '@signaldb/access';
import type { FastifyRequest } from 'fastify';

/**
 * What a route shows to an account with selectors.
 * - `filtered`: only what the selectors permit. The route asks queriers through `QueryCall` or `sourceFor`.
 * - `shared`: nothing that comes from rows, so the same as to other accounts.
 * - `denied`: nothing. The request is rejected.
 */
export type RouteRows = 'filtered' | 'shared' | 'denied';

/** Who may call a route. Writers are also editors. */
export type RouteRole = 'reader' | 'editor' | 'writer' | 'operator';

interface RouteAccess {
  readonly rows: RouteRows;
  readonly role: RouteRole;
}

/** The options of a route that declare its access: `app.get(url, permit('reader', 'shared'), handler)`. */
export const permit = (role: RouteRole, rows: RouteRows): { config: { access: RouteAccess } } => ({
  config: { access: { role, rows } },
});

/** A route that declares nothing is denied to accounts with selectors, and needs a writer unless it is a GET. */
export function accessOf({ routeOptions, method, is404 }: FastifyRequest): RouteAccess {
  if (is404) return { role: 'reader', rows: 'shared' };
  const { access } = routeOptions.config as { access?: RouteAccess };
  return access ?? { role: method === 'GET' || method === 'HEAD' ? 'reader' : 'writer', rows: 'denied' };
}

/** @throws GrpcError PERMISSION_DENIED unless the account has the role on the tenant that the header names */
export function checkRole(account: Account, role: RouteRole, header: string | undefined): void {
  if (role === 'editor') checkEdit(account, header);
  else if (role === 'writer') checkWrite(account);
  else if (role === 'operator') checkOperator(account, 'see the whole cluster, or act as its operator');
}
