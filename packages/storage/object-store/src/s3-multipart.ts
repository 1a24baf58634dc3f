import { open } from 'node:fs/promises';
import type { Client } from 'minio';
import { checksumHeader } from './s3-client.ts';
import { refusalOf } from './s3-errors.ts';
import { readPart } from './shared-files.ts';

export interface MultipartUpload {
  readonly client: Client;
  readonly bucket: string;
  readonly name: string;
  /** The local file to upload. */
  readonly path: string;
  readonly size: number;
  readonly partBytesMax: number;
  /** Runs one request, with retries. */
  call<T>(send: () => Promise<T>): Promise<T>;
  /** Runs the request that deletes a failed upload. Nobody waits for it. */
  cleanUp(send: () => Promise<void>): void;
}

/** S3's limit: https://docs.aws.amazon.com/AmazonS3/latest/userguide/qfacts.html */
const partsMax = 10_000;

/**
 * Uploads a file in parts, one after the other. Each part is held in memory, and a failed part is sent again alone. If
 * the upload fails, S3 is asked to delete the parts that it has, because it would keep and bill them for ever. This
 * needs the rights to write objects and to abort uploads, but not to list uploads.
 */
export async function uploadInParts(upload: MultipartUpload): Promise<void> {
  const { client, bucket, name, path, size, call, cleanUp } = upload;
  const partBytes = Math.max(upload.partBytesMax, Math.ceil(size / partsMax));
  const headers = { 'content-type': 'application/octet-stream' };
  const uploadId = await call(() => client.initiateNewMultipartUpload(bucket, name, headers));
  try {
    const etags: { part: number; etag: string }[] = [];
    {
      await using file = await open(path);
      for (let offset = 0; offset < size; offset += partBytes) {
        const bytes = Buffer.from((await readPart(file, offset, Math.min(partBytes, size - offset))).buffer);
        const part = etags.length + 1;
        etags.push({ part, etag: await call(() => putPart(upload, uploadId, part, bytes)) });
      }
    }
    let isRepeated = false;
    await call(async () => {
      try {
        await client.completeMultipartUpload(bucket, name, uploadId, etags);
      } catch (error) {
        // If the answer to the first request was lost, the second request finds the complete object instead of the
        // upload.
        const mayBeDone = isRepeated && refusalOf(error).code === 'NoSuchUpload';
        isRepeated = true;
        if (!mayBeDone || (await client.statObject(bucket, name)).size !== size) throw error;
      }
    });
  } catch (error) {
    cleanUp(() => client.abortMultipartUpload(bucket, name, encodeURIComponent(uploadId)));
    throw error;
  }
}

async function putPart(
  { client, bucket, name }: MultipartUpload,
  uploadId: string,
  part: number,
  bytes: Buffer,
): Promise<string> {
  const query = `partNumber=${part}&uploadId=${encodeURIComponent(uploadId)}`;
  const request = { method: 'PUT', bucketName: bucket, objectName: name, query, headers: await checksumHeader(bytes) };
  const response = await client.makeRequestAsyncOmit(request, bytes as never);
  return (response.headers.etag ?? '').replaceAll('"', '');
}
