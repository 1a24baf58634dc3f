import { createHash, createHmac } from 'node:crypto';
import type { S3Credentials } from './s3-credentials.ts';

const unsignedBody = 'UNSIGNED-PAYLOAD';
const encode = (text: string) =>
  encodeURIComponent(text).replace(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);

/**
 * Returns the headers of a signed request: those that were given, and new ones.
 * https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html
 *
 * The service `storage` is Google's, whose variant differs only in names.
 * https://cloud.google.com/storage/docs/authentication/signatures
 */
export function signAws(
  {
    method,
    url,
    headers,
  }: { readonly method: string; readonly url: URL; readonly headers: Readonly<Record<string, string>> },
  { accessKey, secretKey, sessionToken }: S3Credentials,
  {
    region,
    nowMs,
    service,
  }: { readonly region: string; readonly nowMs: number; readonly service: 's3' | 'sts' | 'storage' },
): Record<string, string> {
  const [version, own] = service === 'storage' ? ['GOOG4', 'x-goog'] : ['AWS4', 'x-amz'];
  const algorithm = `${version}-HMAC-SHA256`;
  const time = new Date(nowMs).toISOString().replace(/[-:]|\.\d+/g, '');
  const all: Record<string, string> = {
    [`${own}-content-sha256`]: unsignedBody,
    ...headers,
    [`${own}-date`]: time,
    ...(sessionToken && { [`${own}-security-token`]: sessionToken }),
  };
  const signed = Object.entries({ ...all, host: url.host }).sort(([a], [b]) => (a < b ? -1 : 1));
  const names = signed.map(([name]) => name).join(';');
  const parameters = [...url.searchParams].map(([name, value]) => `${encode(name)}=${encode(value)}`).sort();
  const request = [
    method,
    decodeURIComponent(url.pathname).split('/').map(encode).join('/'),
    parameters.join('&'),
    ...signed.map(([name, value]) => `${name}:${value.trim().replace(/ +/g, ' ')}`),
    '',
    names,
    all[`${own}-content-sha256`],
  ].join('\n');
  const scope = [time.slice(0, 8), region, service, `${version.toLowerCase()}_request`];
  const text = [algorithm, time, scope.join('/'), createHash('sha256').update(request).digest('hex')].join('\n');
  const hmac = (key: Buffer, part: string) => createHmac('sha256', key).update(part).digest();
  const signature = hmac(scope.reduce(hmac, Buffer.from(version + secretKey)), text).toString('hex');
  const credential = `${accessKey}/${scope.join('/')}`;
  return {
    ...all,
    authorization: `${algorithm} Credential=${credential},SignedHeaders=${names},Signature=${signature}`,
  };
}
