import { localErrorCode } from './local-errors.ts';
import { ObjectStoreError, type ObjectStoreErrorCode } from './object-store.ts';
import type { Answer } from './s3-transport.ts';

/** Keyed by S3's error code, https://docs.aws.amazon.com/AmazonS3/latest/API/ErrorResponses.html */
const byName: Record<string, ObjectStoreErrorCode> = {
  NoSuchKey: 'NOT_FOUND',
  NoSuchBucket: 'NOT_FOUND',
  NotFound: 'NOT_FOUND',
  NoSuchUpload: 'UNAVAILABLE',
  InvalidRange: 'INVALID_RANGE',
  AccessDenied: 'ACCESS_DENIED',
  InvalidAccessKeyId: 'ACCESS_DENIED',
  SignatureDoesNotMatch: 'ACCESS_DENIED',
  ExpiredToken: 'ACCESS_DENIED',
  InvalidToken: 'ACCESS_DENIED',
  TokenRefreshRequired: 'ACCESS_DENIED',
  XMinioStorageFull: 'NO_SPACE',
  QuotaExceeded: 'NO_SPACE',
  KeyTooLongError: 'INVALID_KEY',
  XMinioInvalidObjectName: 'INVALID_KEY',
  SlowDown: 'THROTTLED',
  SlowDownRead: 'THROTTLED',
  SlowDownWrite: 'THROTTLED',
  RequestLimitExceeded: 'THROTTLED',
  Throttling: 'THROTTLED',
  ThrottlingException: 'THROTTLED',
  TooManyRequests: 'THROTTLED',
  TooManyRequestsException: 'THROTTLED',
  RequestThrottled: 'THROTTLED',
  // A bucket that is encrypted with KMS passes these on with the status 400.
  'KMS.ThrottlingException': 'THROTTLED',
  'KMS.KMSInternalException': 'UNAVAILABLE',
  'KMS.DependencyTimeoutException': 'UNAVAILABLE',
  'KMS.KeyUnavailableException': 'UNAVAILABLE',
  // Another conditional write of the same key was in progress. This one had no effect, as if it was throttled.
  ConditionalRequestConflict: 'THROTTLED',
  // The body was damaged on its way.
  BadDigest: 'UNAVAILABLE',
  IncompleteBody: 'UNAVAILABLE',
  InternalError: 'UNAVAILABLE',
  ServiceUnavailable: 'UNAVAILABLE',
  RequestTimeout: 'UNAVAILABLE',
  OperationAborted: 'UNAVAILABLE',
  XMinioServerNotInitialized: 'UNAVAILABLE',
};

const byStatus: Record<number, ObjectStoreErrorCode> = {
  401: 'ACCESS_DENIED',
  403: 'ACCESS_DENIED',
  404: 'NOT_FOUND',
  408: 'UNAVAILABLE',
  416: 'INVALID_RANGE',
  429: 'THROTTLED',
  507: 'NO_SPACE',
};

/**
 * Converts an error of `minio`, of the connection or of a local file to an ObjectStoreError. `answer` is the last
 * answer, if one came.
 */
export function s3Error(error: unknown, what: string, uri: string, answer: Answer | undefined): ObjectStoreError {
  if (error instanceof ObjectStoreError) return error;
  const { cause } = error as Error;
  if (cause instanceof ObjectStoreError) return cause; // `minio` wraps errors of its credentials provider.
  const { name } = error as { name?: string };
  const { code, message } = answer?.refusal ?? refusalOf(error);
  const named = typeof code === 'string' ? byName[code] : name ? byName[name] : undefined;
  const mapped = named ?? localErrorCode(error) ?? byAnswer(answer);
  const detail = [typeof code === 'string' && code !== message ? code : undefined, message || name].filter(Boolean);
  const status = answer && answer.status >= 300 ? ` (HTTP ${answer.status})` : '';
  return new ObjectStoreError(
    error instanceof TypeError ? 'FAILED' : mapped,
    `cannot ${what} ${uri}: ${detail.join(': ')}${status}`,
    error,
  );
}

/** S3 can fail after it has sent the status 200. `minio` then throws the elements of the error document as they are. */
export function refusalOf(error: unknown): { readonly code: unknown; readonly message: string | undefined } {
  const { code, message, Code, Message } = error as {
    code?: unknown;
    message?: string;
    Code?: unknown;
    Message?: string;
  };
  return { code: code ?? Code, message: message ?? Message };
}

/** Converts an error that DeleteObjects reports for one key. */
export function errorOfKey(code: string | undefined, message: string | undefined, uri: string): ObjectStoreError {
  const reason = [code, message].filter(Boolean).join(': ') || 'no reason was given';
  return new ObjectStoreError(byName[code ?? 'InternalError'] ?? 'FAILED', `cannot delete ${uri}: ${reason}`);
}

/** The error for a request that was refused because the bucket is in another region; undefined for other failures. */
export function wrongRegionError(
  error: unknown,
  answer: Answer | undefined,
  { bucket, region }: { readonly bucket: string; readonly region: string },
): ObjectStoreError | undefined {
  if (answer?.status !== 301 && answer?.status !== 400) return undefined;
  // A store that accepts any region may name its own in every answer, also in one that has another cause.
  if (Object.hasOwn(byName, String((error as { code?: unknown }).code))) return undefined;
  // `minio` copies the elements of the error document into its error, among them <Region>.
  const actual = answer.bucketRegion ?? (error as { region?: string }).region;
  if (actual === region || (!actual && answer.status === 400)) return undefined;
  const message = actual
    ? `the bucket ${bucket} is in the region ${actual}, not in ${region}. Set store.region to ${actual}`
    : `the bucket ${bucket} isn't at this endpoint in the region ${region}. Check store.region and store.endpoint`;
  return new ObjectStoreError('INVALID_CONFIGURATION', message, error);
}

/** How a failure of a service that issues credentials counts, by its error code and its HTTP status if it answered. */
export function tokenServiceFailure(code: string | undefined, status: number | undefined): ObjectStoreErrorCode {
  // STS throttles with the status 400.
  if (status === 429 || byName[code ?? ''] === 'THROTTLED') return 'THROTTLED';
  const isRefusal =
    status !== undefined && status < 500 && status !== 408 && !code?.startsWith('IDPCommunicationError');
  return isRefusal ? 'ACCESS_DENIED' : 'UNAVAILABLE';
}

/** If there was no answer, or the beginning of a successful one, the connection has failed. */
function byAnswer(answer: Answer | undefined): ObjectStoreErrorCode {
  if (answer === undefined || answer.status < 300) return 'UNAVAILABLE';
  return byStatus[answer.status] ?? (answer.status >= 500 ? 'UNAVAILABLE' : 'FAILED');
}

const outdated: readonly unknown[] = ['ExpiredToken', 'TokenRefreshRequired', 'InvalidToken', 'InvalidAccessKeyId'];

/** Whether S3 refused a request because its credentials have expired or were replaced. New ones may help. */
export function isOutdatedCredentials(error: unknown, answer: Answer | undefined): boolean {
  const { code } = error as { code?: unknown };
  // The answer to a HEAD request has no body that could name the reason.
  return outdated.includes(code) || (code === '' && answer?.status === 400);
}

/** Whether S3 refused a conditional write because its condition isn't met. */
export function isPreconditionFailed(error: unknown, answer: Answer | undefined): boolean {
  return answer?.status === 412 || (error as { code?: unknown })?.code === 'PreconditionFailed';
}
