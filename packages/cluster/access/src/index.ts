export { tenantHeader } from '@signaldb/protocol';
export {
  type Access,
  admitRequest,
  certificateOf,
  challenge,
  createAccess,
  credentialHeaders,
  openAccess,
  openRequest,
} from './access.ts';
export { type Account, accountOf, isOperator, mayName, mayWrite, theCluster } from './account.ts';
export type { OpenCall } from './grant.ts';
export { requireClusterKey } from './require-cluster-key.ts';
export {
  checkOperator,
  checkTenant,
  checkWrite,
  defaultTenant,
  isTenant,
  tenantInHeader,
  tenantOf,
  tenantsOf,
} from './tenant.ts';
