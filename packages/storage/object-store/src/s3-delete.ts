import type { Client } from 'minio';
import { hasControlCharacter } from './keys.ts';
import { errorOfKey } from './s3-errors.ts';

export interface Deletion {
  readonly client: Client;
  readonly bucket: string;
  /** Whether the store has DeleteObjects. Google Cloud Storage is asked for each object. */
  readonly hasBatches: boolean;
  /** Runs one request, with retries. */
  call(name: string, send: () => Promise<void>): Promise<void>;
}

/** S3's limit: https://docs.aws.amazon.com/AmazonS3/latest/API/API_DeleteObjects.html */
const batchNamesMax = 1000;
const singlesAtOnce = 16;

/** Deletes objects by their names in the bucket. Missing ones are ignored. */
export async function deleteObjects(deletion: Deletion, names: readonly string[]): Promise<void> {
  // Stores that have real folders delete only empty ones. So markers come last, the deepest one first.
  const markers = names.filter((name) => name.endsWith('/')).sort((a, b) => b.length - a.length);
  const ordered = [...names.filter((name) => !name.endsWith('/')), ...markers];
  // XML can't carry control characters, but a URL can. Some providers charge for a POST, but not for a DELETE.
  const fitsBatch = (name: string) => deletion.hasBatches && names.length > 1 && !hasControlCharacter(name);
  const singles = ordered.filter((name) => !fitsBatch(name));
  for (const some of slices(singles, singlesAtOnce)) await Promise.all(some.map((name) => deleteOne(deletion, name)));
  for (const some of slices(ordered.filter(fitsBatch), batchNamesMax)) await deleteBatch(deletion, some);
}

function deleteOne({ client, bucket, call }: Deletion, objectName: string): Promise<void> {
  return call(objectName, async () => {
    await client.makeRequestAsyncOmit({ method: 'DELETE', bucketName: bucket, objectName }, '', [200, 204, 404]);
  });
}

/** DeleteObjects answers 200 and lists the objects that it couldn't delete. */
function deleteBatch({ client, bucket, call }: Deletion, names: string[]): Promise<void> {
  return call(names[0]!, async () => {
    // The types of `minio` put these fields below `Error`, but its results have them at the top.
    const failures = (await client.removeObjects(bucket, names)) as { Key?: string; Code?: string; Message?: string }[];
    const errors = failures
      .filter(({ Code }) => Code !== 'NoSuchKey')
      .map(({ Key = names[0], Code, Message }) => errorOfKey(Code, Message, `s3://${bucket}/${Key}`));
    // Another attempt can't succeed if one of the errors is permanent.
    const error = errors.find(({ retryable }) => !retryable) ?? errors[0];
    if (error) throw error;
  });
}

function* slices(names: readonly string[], size: number): Generator<string[]> {
  for (let i = 0; i < names.length; i += size) yield names.slice(i, i + size);
}
