import { createAzureStore } from './azure/azure-store.ts';
import { parseAzureUrl } from './azure/azure-url.ts';
import { createLocalStore } from './local-store.ts';
import { type ObjectStore, ObjectStoreError } from './object-store.ts';
import { awsCredentials } from './s3-credentials.ts';
import { createS3Store, type S3StoreOptions } from './s3-store.ts';

export type OpenStoreOptions = Omit<S3StoreOptions, 'endpoint' | 'bucket' | 'prefix'> & {
  /** Default: the endpoint of AWS. */
  readonly endpoint?: string | undefined;
  readonly fsync?: boolean;
  /** Called with warnings about credentials, such as a failed renewal while the old ones are still valid. */
  readonly warn?: (message: string) => void;
};

/** The valid forms of a store's URL, for error messages. */
export const storeUrlForms =
  's3://bucket/prefix, file:///folder, /folder or ./folder, or abfss://container@account.dfs.core.windows.net/prefix';

const s3Url = /^s3:\/\/([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])(?:\/(.*))?$/;
const folderUrl = /^file:(?:\/\/)?(\/(?!\/).*)$/i;
const folderPath = /^(?:\/|\.\.?(?:\/|$)|[a-z]:[\\/])/i;

const folderOf = (url: string) => folderUrl.exec(url)?.[1] ?? (folderPath.test(url) ? url : undefined);

/**
 * Whether a text is the URL of a store. A bare name isn't accepted: the mistyped "s3//bucket" would be a folder, and
 * data would be stored in the wrong place.
 */
export function isStoreUrl(url: string): boolean {
  return s3Url.test(url) || parseAzureUrl(url) !== undefined || folderOf(url) !== undefined;
}

/**
 * Creates the store for a URL: a folder, or S3 or Azure with the endpoint and keys of `options`. Without keys, S3's
 * credentials are found like the AWS tools do it (see {@link awsCredentials}). No connection is opened; call `ready` to
 * check that the store works.
 * @throws ObjectStoreError INVALID_CONFIGURATION for any other URL
 */
export function openStore(url: string, options: OpenStoreOptions = {}): ObjectStore {
  const { fsync, warn, ...s3 } = options;
  const [, bucket, prefix] = s3Url.exec(url) ?? [];
  if (bucket !== undefined) {
    const endpoint = options.endpoint ?? 'https://s3.amazonaws.com';
    const region = options.region ?? process.env.AWS_REGION ?? process.env.AWS_DEFAULT_REGION ?? 'us-east-1';
    const credentials = options.credentials ?? (options.accessKey ? undefined : awsCredentials({ region, warn }));
    const tokenEndpoint = process.env.AWS_ENDPOINT_URL_STS;
    return createS3Store({ tokenEndpoint, ...s3, endpoint, region, bucket, credentials, ...(prefix && { prefix }) });
  }
  const azure = parseAzureUrl(url);
  if (azure) return createAzureStore(azure, options);
  const dir = folderOf(url);
  if (dir !== undefined) return createLocalStore({ dir, ...(fsync !== undefined && { fsync }) });
  throw new ObjectStoreError('INVALID_CONFIGURATION', `invalid URL of an object store: "${url}"; use ${storeUrlForms}`);
}
