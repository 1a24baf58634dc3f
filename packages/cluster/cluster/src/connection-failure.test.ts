import { expect, it } from '@jest/globals';
import { connectFlight } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { connectionFailure } from './connection-failure.ts';

it('tells a service that can’t be reached from one that itself reaches no other', async () => {
  const client = connectFlight('grpc://127.0.0.1:1');
  const error = await client.getSchema({ path: [] }).catch((thrown) => thrown);
  await client.close();
  expect(connectionFailure(error)).toBe('connection refused');
  const passedOn = new GrpcError(Status.UNAVAILABLE, (error as GrpcError).details);
  expect(connectionFailure(passedOn)).toBeUndefined();
});
