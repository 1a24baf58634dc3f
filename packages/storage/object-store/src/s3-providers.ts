// What differs between the providers of S3: the addresses of AWS, and the conditional writes of Google Cloud Storage.
import type { IncomingHttpHeaders, OutgoingHttpHeaders, RequestOptions } from 'node:http';
import { signAws } from './aws-signature.ts';
import type { S3Credentials } from './s3-credentials.ts';

/** The endpoint that stands for AWS as a whole. Requests go to {@link regionalEndpoint}. */
export const awsHost = 's3.amazonaws.com';

/**
 * The endpoint of AWS in a region, or the given one if it isn't AWS. `minio` has a list of regions, and sends requests for
 * newer ones to the global endpoint, which doesn't serve them.
 */
export function regionalEndpoint(endpoint: URL, region: string): URL {
  if (endpoint.hostname !== awsHost) return endpoint;
  const regional = new URL(endpoint);
  regional.hostname = `s3.${region}.${awsDomainOf(region)}`;
  return regional;
}

function awsDomainOf(region: string): string {
  if (region.startsWith('cn-')) return 'amazonaws.com.cn';
  return region.startsWith('eusc-') ? 'amazonaws.eu' : 'amazonaws.com';
}

export const isGoogleEndpoint = ({ hostname }: URL): boolean => hostname.endsWith('.googleapis.com');

/** Recognizes Google Cloud Storage behind another name, such as that of a proxy. All of its answers have this header. */
export const isGoogleAnswer = (headers: IncomingHttpHeaders): boolean => 'x-guploader-uploadid' in headers;

/**
 * Headers that make a PUT fail with 412 if the object exists. Google ignores `If-None-Match` on writes, and the others
 * ignore Google's header. https://cloud.google.com/storage/docs/request-preconditions
 */
export const ifAbsentHeaders = { 'if-none-match': '*', 'x-goog-if-generation-match': '0' };

/**
 * Signs a request again, in Google's variant of Signature Version 4. Google refuses requests that have both `x-goog-` and
 * `x-amz-` headers, and the signature of AWS needs the latter.
 */
export function signForGoogle(
  request: RequestOptions,
  credentials: S3Credentials,
  region: string,
): OutgoingHttpHeaders {
  const { host, authorization: _, ...given } = request.headers as Record<string, string>;
  const kept = Object.entries(given).filter(([name]) => !name.startsWith('x-amz-') && name !== 'if-none-match');
  // Proxies may change other headers, such as User-Agent.
  const headers = Object.fromEntries(kept.filter(([name]) => /^(x-goog-.*|content-(md5|type))$/.test(name)));
  const url = new URL(`${request.protocol}//${host}${request.path}`);
  const scope = { region, nowMs: Date.now(), service: 'storage' } as const;
  return {
    host,
    ...Object.fromEntries(kept),
    ...signAws({ method: request.method!, url, headers }, credentials, scope),
  };
}
