export { checkKey } from './keys.ts';
export { localFolders } from './local-folders.ts';
export { createLocalStore } from './local-store.ts';
export {
  type GetOptions,
  ifPresent,
  isNotFound,
  isRemote,
  isStoreFailure,
  keyInStore,
  type ObjectBody,
  type ObjectIdentity,
  type ObjectStat,
  type ObjectStore,
  ObjectStoreError,
  readString,
} from './object-store.ts';
export { openStore } from './open-store.ts';
export { LocalCopies } from './outages/local-copies.ts';
export { watchStore } from './outages/watch-store.ts';
export { type CopySource, withFallback } from './outages/with-fallback.ts';
export type { RequestSigner } from './request-signer.ts';
export { createS3Store } from './s3-store.ts';
export { defaultWarehouse, openConfiguredStore, openWarehouse, type StoreConfig, storeConfig } from './store-config.ts';
export { writeThenRename } from './write-then-rename.ts';
