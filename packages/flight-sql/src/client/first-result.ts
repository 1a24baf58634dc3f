import { GrpcError, Status } from '@signaldb/grpc';

/**
 * The result of a call that has at most one, or undefined. Reads the stream to its end, because leaving it early would
 * reset it, and servers close connections with many resets. An error after the result fails the call.
 */
export async function firstResult<T>(results: AsyncIterable<T>): Promise<T | undefined> {
  let first: T | undefined;
  for await (const result of results) first ??= result;
  return first;
}

/** The result of a call that must have one. Throws INTERNAL if there is none. */
export async function requiredResult<T>(results: AsyncIterable<T>): Promise<T> {
  const result = await firstResult(results);
  if (result === undefined) throw new GrpcError(Status.INTERNAL, 'the server sent no result');
  return result;
}
