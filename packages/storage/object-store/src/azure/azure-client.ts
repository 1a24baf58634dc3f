import type { ContainerClient } from '@azure/storage-blob';
import { localError } from '../local-errors.ts';
import { ObjectStoreError, type ObjectStoreErrorCode } from '../object-store.ts';
import { azureCredential, signatureOf } from './azure-credential.ts';
import type { AzureUrl } from './azure-url.ts';

export interface AzureAccess {
  /** The account's Blob service. Default: `https://ACCOUNT.blob.DOMAIN`. */
  readonly endpoint?: string | undefined;
  /** The account's key, or a SAS token. Default: the identity that the environment names. */
  readonly secretKey?: string | undefined;
}

/**
 * Checks the settings, and returns a function that loads Microsoft's SDK at its first call.
 * @throws ObjectStoreError INVALID_CONFIGURATION
 */
export function azureClient(
  { account, domain, container }: AzureUrl,
  access: AzureAccess,
): () => Promise<ContainerClient> {
  const { endpoint = `https://${account}.blob.${domain}`, secretKey } = access;
  if (!/^https?:\/\/[^?@]+$/.test(endpoint) || !URL.canParse(endpoint))
    throw new ObjectStoreError(
      'INVALID_CONFIGURATION',
      'store.endpoint has to be an HTTP URL without credentials, such as http://127.0.0.1:10000/ACCOUNT',
    );
  const signature = signatureOf(secretKey);
  const loadCredential = azureCredential(account, secretKey, process.env);
  async function load(): Promise<ContainerClient> {
    const { BlobServiceClient } = await import('@azure/storage-blob');
    const url = signature ? `${endpoint}?${signature}` : endpoint;
    const credential = await loadCredential();
    // The store repeats requests itself, because the SDK would also repeat a conditional write.
    return new BlobServiceClient(url, credential, { retryOptions: { maxTries: 1 } }).getContainerClient(container);
  }
  let client: Promise<ContainerClient> | undefined;
  return () => (client ??= load());
}

/** What the SDK's `RestError` and the errors of Node.js have. */
export interface AzureError extends NodeJS.ErrnoException {
  readonly statusCode?: number;
  /** The response to a HEAD request has its code only here. */
  readonly details?: { readonly errorCode?: string };
}

const codesByStatus: Readonly<Record<number, ObjectStoreErrorCode>> = {
  401: 'ACCESS_DENIED',
  403: 'ACCESS_DENIED',
  404: 'NOT_FOUND',
  408: 'UNAVAILABLE',
  416: 'INVALID_RANGE',
  429: 'THROTTLED',
};

const codesByName = new Map<string | undefined, ObjectStoreErrorCode>([
  ['ServerBusy', 'THROTTLED'],
  ['OperationTimedOut', 'THROTTLED'],
  // The bytes were changed on their way, so another attempt can succeed.
  ['Md5Mismatch', 'UNAVAILABLE'],
]);

const accessRemedy = '; check store.secretKey, or that the identity has the role Storage Blob Data Contributor';

/** Converts an error of a request. The result has no cause, because the SDK's errors hold the request's credentials. */
export function azureError(error: AzureError, what: string, uri: string): unknown {
  if (error instanceof ObjectStoreError) return error;
  if (error.path !== undefined || error.code === 'ENOSPC') return localError(error, what, uri);
  const { statusCode: status, code: name = error.details?.errorCode, message } = error;
  const other = status !== undefined && status >= 300 && status < 500 ? 'FAILED' : 'UNAVAILABLE';
  const code = codesByName.get(name) ?? codesByStatus[status ?? 0] ?? other;
  const reason = [status, name, message.split('\n', 1)[0]]
    .filter(Boolean)
    .join(' ')
    .replace(/\bsig=[^&\s]+/g, 'sig=…');
  return new ObjectStoreError(code, `cannot ${what} ${uri}: ${reason}${code === 'ACCESS_DENIED' ? accessRemedy : ''}`);
}
