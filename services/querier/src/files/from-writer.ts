import { GrpcError, Status } from '@signaldb/grpc';

/**
 * Passes on the answers of a writer. When a writer leaves the cluster, the calls to it are cancelled. Its rows are then
 * committed or with another writer, so they count as gone, and the query starts again.
 * @param signal the signal of the call, if it has one
 */
export async function* fromWriter<T>(answers: AsyncIterable<T>, signal?: AbortSignal): AsyncGenerator<T> {
  try {
    yield* answers;
  } catch (error) {
    if (signal?.aborted || !(error instanceof GrpcError) || error.code !== Status.CANCELLED) throw error;
    throw new GrpcError(Status.NOT_FOUND, 'a writer has stopped while its rows were read; try again');
  }
}
