export { checkKey } from './keys.ts';
export { localFolders } from './local-folders.ts';
export { createLocalStore, type LocalStoreOptions } from './local-store.ts';
export { type EndedOperation, measureStore } from './measured-store.ts';
export {
  type ByteRange,
  type CallOptions,
  type GetOptions,
  ifPresent,
  isNotFound,
  keyInStore,
  type ListOptions,
  type ObjectBody,
  type ObjectStat,
  type ObjectStore,
  ObjectStoreError,
  type ObjectStoreErrorCode,
  readString,
} from './object-store.ts';
export { type OpenStoreOptions, openStore } from './open-store.ts';
export type { RequestSigner, S3Request, TemporaryKeys } from './request-signer.ts';
export type { RetryPolicy } from './retry.ts';
export { awsCredentials, type S3CredentialSource, type S3Credentials } from './s3-credentials.ts';
export { createS3Store, type S3StoreOptions } from './s3-store.ts';
export {
  type ConfiguredStoreOptions,
  defaultWarehouse,
  openConfiguredStore,
  openWarehouse,
  type StoreConfig,
  storeConfig,
} from './store-config.ts';
export { writeThenRename } from './write-then-rename.ts';
