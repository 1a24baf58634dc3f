import { GrpcError, Status } from '@signaldb/grpc';
import { ObjectStoreError } from '@signaldb/object-store';
import { isFileGone } from '../files/fetch-file.ts';

const attemptsMax = 3;

/** Repeats an attempt to list and read tables if a listed file or batch is gone. Errors of the store are converted. */
export async function whileFilesVanish<T>(attempt: () => Promise<T>): Promise<T> {
  for (let attempts = 1; ; attempts++) {
    try {
      return await attempt();
    } catch (error) {
      if (!isFileGone(error) || attempts >= attemptsMax) throw storeError(error);
    }
  }
}

export const unreadable = (cause: string): GrpcError =>
  new GrpcError(Status.UNAVAILABLE, `the tables can’t be read now: ${cause}`);

/** Converts an error of the object store for callers, and returns other errors unchanged. */
export const storeError = (error: unknown): unknown =>
  error instanceof ObjectStoreError ? unreadable(`the object store failed: ${error.message}`) : error;
