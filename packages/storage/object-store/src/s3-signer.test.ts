import { describe, expect, it } from '@jest/globals';
import { signAws } from './aws-signature.ts';
import { createS3Signer } from './s3-signer.ts';

const credentials = { accessKey: 'AKIAIOSFODNN7EXAMPLE', secretKey: 'wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY' };

// https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html
it.each([
  ['test.txt', { range: 'bytes=0-9' }, 'f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41'],
  ['?max-keys=2&prefix=J', {}, '34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7'],
])('signs the example %s of AWS', (path, headers, signature) => {
  const url = new URL(`https://examplebucket.s3.amazonaws.com/${path}`);
  const empty = { 'x-amz-content-sha256': 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855' };
  const time = { region: 'us-east-1', nowMs: Date.UTC(2013, 4, 24), service: 's3' as const };
  const signed = signAws({ method: 'GET', url, headers: { ...empty, ...headers } }, credentials, time);
  expect(signed.authorization).toContain(`Signature=${signature}`);
});

describe('a signer', () => {
  const signer = createS3Signer({
    endpoint: new URL('http://minio:9000'),
    region: 'us-east-1',
    pathStyle: true,
    bucket: 'signals',
    prefix: 'prod/',
    credentials: async () => credentials,
  });
  const sign = (method: string, path: string, headers = {}) =>
    signer.signRead({ method, uri: new URL(path, 'http://minio:9000').href, headers }, 'acme/');

  it.each([
    ['GET', '/signals/prod/acme/t/data/time%20x.parquet?x-id=GetObject'],
    ['HEAD', '/signals/prod/acme/t/data/x.parquet'],
    ['GET', '/signals?list-type=2&prefix=prod/acme/t/&delimiter=/'],
  ])('signs %s %s', async (method, path) => {
    const { uri, headers } = await sign(method, path, { 'X-Amz-Content-Sha256': ['UNSIGNED-PAYLOAD'] });
    expect(uri).toBe(`http://minio:9000${path}`);
    expect(Object.keys(headers).sort()).toEqual(['authorization', 'x-amz-date']);
  });

  it.each([
    ['GET', '/signals/prod/other/t/data/x.parquet'],
    ['GET', '/signals/prod/acme/../other/x.parquet'],
    ['GET', '/signals/prod/acme/%2e%2e/other/x.parquet'],
    ['GET', '/signals/prod/acme%2F..%2Fother/x.parquet'],
    ['GET', '/signals/prod/acme/%zz'],
    ['GET', '/other/prod/acme/x.parquet'],
    ['GET', '//signals/prod/acme/x.parquet'],
    ['GET', 'http://signals.minio:9000/prod/acme/x.parquet'],
    ['GET', '/signals/prod/acme/x.parquet?acl'],
    ['GET', '/signals?list-type=2'],
    ['GET', '/signals?list-type=2&prefix=prod/acme'],
    ['GET', '/signals?list-type=2&prefix=prod/acme/&prefix='],
    ['GET', '/signals?uploads&prefix=prod/acme/'],
    ['PUT', '/signals/prod/acme/x.parquet'],
    ['DELETE', '/signals/prod/acme/x.parquet'],
    ['POST', '/signals?delete'],
  ])('rejects %s %s', async (method, path) => {
    await expect(sign(method, path)).rejects.toMatchObject({ code: 'ACCESS_DENIED' });
  });
});
