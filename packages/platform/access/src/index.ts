export { tenantHeader } from '@signaldb/protocol';
export {
  type Access,
  type AccessOptions,
  admitRequest,
  certificateOf,
  challenge,
  createAccess,
  credentialHeaders,
  openAccess,
  openRequest,
} from './access.ts';
export { tokenDigest } from './access-file.ts';
export { type Account, accountOf, everyone, isOperator, mayName, theCluster } from './account.ts';
export type { OpenCall } from './grant.ts';
export { hashPassword } from './password-hash.ts';
export { requireClusterKey } from './require-cluster-key.ts';
export {
  checkTenant,
  checkWrite,
  defaultTenant,
  isTenant,
  tenantInHeader,
  tenantOf,
  tenantsOf,
} from './tenant.ts';
