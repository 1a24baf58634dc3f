import { GrpcError, Status } from '@signaldb/grpc';

/** A writer has stopped. Its rows are committed by now or with another writer, so the query starts again. */
export class WriterGoneError extends GrpcError {
  constructor(cause: GrpcError) {
    const message = `a writer became unavailable while its rows were read (${cause.details}); try again`;
    super(Status.UNAVAILABLE, message, undefined, { cause });
  }
}

/** Calls are cancelled when the querier learns that their writer has left. Before that, they find its port closed. */
const statusesOfStop: readonly number[] = [Status.CANCELLED, Status.UNAVAILABLE];

/**
 * Passes on the responses of a writer. Throws WriterGoneError if it stops.
 * @param signal the signal of the call, if it has one
 */
export async function* fromWriter<T>(responses: AsyncIterable<T>, signal?: AbortSignal): AsyncGenerator<T> {
  try {
    yield* responses;
  } catch (error) {
    if (signal?.aborted || !(error instanceof GrpcError) || !statusesOfStop.includes(error.code)) throw error;
    throw new WriterGoneError(error);
  }
}
