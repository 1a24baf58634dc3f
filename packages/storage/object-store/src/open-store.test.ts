import { describe, expect, it } from '@jest/globals';
import { openStore } from './open-store.ts';

describe('openStore', () => {
  it.each([
    ['/data/warehouse', {}, 'file:///data/warehouse/k'],
    ['file:///data/warehouse', {}, 'file:///data/warehouse/k'],
    ['file:/data/warehouse', {}, 'file:///data/warehouse/k'],
    ['./warehouse', {}, `file://${process.cwd()}/warehouse/k`],
    ['s3://bucket', {}, 's3://bucket/k'],
    ['s3://bucket/some/prefix/', { endpoint: 'http://127.0.0.1:9000' }, 's3://bucket/some/prefix/k'],
  ])('opens %s', (url, options, uri) => {
    expect(openStore(url, options).uri('k')).toBe(uri);
  });

  it.each([
    ['gs://bucket', {}, /invalid URL of an object store: "gs:.* use s3:\/\/bucket/],
    ...[
      's3://',
      's3:///prefix',
      '',
      's3://b',
      's3://Bucket_1/x',
      's3//bucket',
      's3:/bucket',
      's3/bucket',
      'warehouse',
      'file:',
      'file://data',
      '.x',
    ].map((url): [string, object, RegExp] => [url, {}, /invalid URL of an object store/]),
    ['s3://bucket', { endpoint: 'minio:9000' }, /invalid S3 endpoint/],
    ['s3://bucket', { endpoint: 'ftp://minio' }, /invalid S3 endpoint/],
    ['s3://bucket', { endpoint: 'http://minio/path' }, /invalid S3 endpoint/],
    ['s3://bucket', { partBytesMax: 1 }, /[Pp]art size/],
  ])('rejects %j with %o', (url, options, message) => {
    expect(() => openStore(url, options)).toThrow(
      expect.objectContaining({ code: 'INVALID_CONFIGURATION', message: expect.stringMatching(message) }),
    );
  });
});
